package io.lograft.broker.metrics;

import java.util.List;
import java.util.Locale;

/**
 * The values of one metric for one scrape, in the text format of Prometheus. For topics and groups, which come and go
 * and may be tens of thousands: in the registry each would cost memory all the time. For one thread.
 */
public final class MetricFamily {
    private final String name;
    private final List<String> labels;
    private final StringBuilder text = new StringBuilder();

    /** Has no values yet. */
    public MetricFamily(Metric metric) {
        this.name = metric.baseName() + (metric.type() == Metric.Type.COUNTER ? "_total" : "");
        this.labels = metric.labels();
        String type = metric.type().name().toLowerCase(Locale.ROOT);
        text.append("# HELP " + name + " " + metric.description() + "\n# TYPE " + name + " " + type + "\n");
    }

    /** Adds a value with a text for each label, which may hold any characters. */
    public void add(Number value, String... texts) {
        text.append(name);
        for (int i = 0; i < labels.size(); i++) {
            String escaped =
                    texts[i].replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
            text.append(i == 0 ? '{' : ',')
                    .append(labels.get(i))
                    .append("=\"")
                    .append(escaped)
                    .append('"');
        }
        text.append(labels.isEmpty() ? " " : "} ").append(value).append('\n');
    }

    public String text() {
        return text.toString();
    }
}
