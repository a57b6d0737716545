package io.lograft.broker.metrics;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Formats the values of one metric for one scrape, in the Prometheus text format. Per-topic and per-group metrics use
 * it instead of staying in the metrics registry, because topics and groups come and go, and may number tens of
 * thousands. Not thread-safe.
 */
public final class MetricFamily {
    private final String name;
    private final List<String> labels;
    private final StringBuilder text = new StringBuilder();

    /** Creates a family without values. */
    public MetricFamily(MetricDefinition metric) {
        this.name = metric.baseName() + (metric.type() == MetricDefinition.Type.COUNTER ? "_total" : "");
        this.labels = metric.labels();
        String type = metric.type().name().toLowerCase(Locale.ROOT);
        text.append("# HELP " + name + " " + metric.description() + "\n# TYPE " + name + " " + type + "\n");
    }

    /** Adds a value with a text for each label, which may hold any characters. */
    public void add(Number value, String... texts) {
        line("", labels, value, texts);
    }

    /** Adds the buckets, the sum and the count of a histogram. */
    public void add(TimeHistogram times, String... texts) {
        List<String> withBound = Stream.concat(labels.stream(), Stream.of("le")).toList();
        String[] textsWithBound = Arrays.copyOf(texts, texts.length + 1);
        long count = 0;
        for (int bucket = 0; bucket < TimeHistogram.BUCKET_COUNT; bucket++) {
            count += times.count(bucket);
            textsWithBound[texts.length] = TimeHistogram.boundText(bucket);
            line("_bucket", withBound, count, textsWithBound);
        }
        line("_sum", labels, times.sumSeconds(), texts);
        line("_count", labels, count, texts);
    }

    private void line(String suffix, List<String> names, Number value, String[] texts) {
        text.append(name).append(suffix);
        for (int i = 0; i < names.size(); i++) {
            String escaped =
                    texts[i].replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
            text.append(i == 0 ? '{' : ',')
                    .append(names.get(i))
                    .append("=\"")
                    .append(escaped)
                    .append('"');
        }
        text.append(names.isEmpty() ? " " : "} ").append(value).append('\n');
    }

    public String text() {
        return text.toString();
    }
}
