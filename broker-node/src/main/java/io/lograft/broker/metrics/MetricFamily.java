package io.lograft.broker.metrics;

import java.util.List;

/**
 * The values of one metric for one scrape, in the text format of Prometheus. For topics and groups, which come and go
 * and may be tens of thousands: in the registry each would cost memory all the time. For one thread.
 */
public final class MetricFamily {
    private final String name;
    private final List<String> labels;
    private final StringBuilder text = new StringBuilder();

    private MetricFamily(String name, String type, String description, String... labels) {
        this.name = name;
        this.labels = List.of(labels);
        text.append("# HELP " + name + " " + description + "\n# TYPE " + name + " " + type + "\n");
    }

    public static MetricFamily gauge(String name, String description, String... labels) {
        return new MetricFamily(name, "gauge", description, labels);
    }

    public static MetricFamily counter(String name, String description, String... labels) {
        return new MetricFamily(name + "_total", "counter", description, labels);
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
        text.append("} ").append(value).append('\n');
    }

    public String text() {
        return text.toString();
    }
}
