package io.lograft.it;

import io.lograft.broker.report.Json;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** A Prometheus that scrapes some brokers every three seconds, with the shipped alerts, which fire at once here and end soon. */
public final class Prometheus implements AutoCloseable {
    private final String address = "127.0.0.1:" + FreePorts.forBrokers(1);
    private final Process process;

    Prometheus(Path directory, ClusterProcesses brokers) throws IOException {
        Files.createDirectories(directory);
        Files.writeString(
                directory.resolve("rules.yml"),
                rules().replaceAll(" +for: .*\n", "").replaceAll("\\[\\d+m]", "[10s]"));
        Files.writeString(directory.resolve("prometheus.yml"), """
                global: {scrape_interval: 3s, evaluation_interval: 500ms}
                rule_files: [rules.yml]
                scrape_configs: [{job_name: lograft, params: {detail: [topic]}, static_configs: [{targets: %s}]}]
                """.formatted(Json.write(
                brokers.ids().stream().map(brokers::httpAddress).toList())));
        process = new ProcessBuilder(
                        "prometheus",
                        "--config.file=prometheus.yml",
                        "--storage.tsdb.path=data",
                        "--web.listen-address=" + address)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("out").toFile())
                .start();
    }

    static String rules() throws IOException {
        return Files.readString(Shell.ROOT.resolve("config/prometheus/lograft-rules.yml"));
    }

    /** Returns once the expression has a result. */
    void finds(String expression) {
        Eventually.holds(
                Operator.WAIT,
                () -> "Prometheus finds " + expression + "; its alerts are " + query("ALERTS"),
                () -> query(expression).contains("\"value\":"));
    }

    private String query(String expression) {
        try {
            return get("http://" + address + "/api/v1/query?query="
                    + URLEncoder.encode(expression, StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static String get(String url) throws IOException {
        try (InputStream in = URI.create(url).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** The value of a metric's first line on a page of {@code /metrics}. */
    public static double value(String page, String name) {
        return page.lines()
                .filter(line -> line.startsWith(name))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
