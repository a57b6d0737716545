package io.lograft.bench.cluster;

import io.lograft.client.Credentials;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A benchmark cluster of Lograft, started with {@code bin/lograft broker start}. The brokers also take settings from
 * the environment.
 */
public final class LograftBenchCluster extends BenchCluster {
    private final String launcher;

    /** Creates a cluster of this checkout's brokers. */
    public LograftBenchCluster(BenchEnvironment workbench, BenchClusterSpec shape) throws IOException {
        this(workbench, shape, ".");
    }

    /** Creates a cluster of the brokers of a built checkout, which may have another version. */
    public LograftBenchCluster(BenchEnvironment workbench, BenchClusterSpec shape, String checkout) throws IOException {
        super(workbench, shape, "lograft");
        launcher = workbench.source(checkout + "/bin/lograft");
    }

    @Override
    void configure(int id) throws IOException {
        List<String> lines = new ArrayList<>(List.of(
                "broker.id=" + id,
                "listeners=grpc://%s,raft://%s,http://%s,kafka://%s"
                        .formatted(bound("grpc", id), bound("raft", id), bound("http", id), bound("kafka", id)),
                "advertised.address=" + advertised("grpc", id),
                "advertised.listeners=kafka://" + advertised("kafka", id),
                "metadata.voters=" + voters(),
                "metadata.dir=" + directory.resolve("metadata-" + id),
                "log.dirs=" + logDirectory(id)));
        if (hasTls()) {
            lines.add("security.dir=" + certificateFiles(id));
        }
        shape.settings().forEach((name, value) -> lines.add(name + "=" + value));
        Files.write(settingsFile(id), lines);
    }

    @Override
    List<String> command(int id) {
        return List.of(launcher, "broker", "start", "-c", settingsFile(id).toString());
    }

    @Override
    String voterAddress(int id) throws IOException {
        return bound("raft", id) + "/" + port("grpc", id);
    }

    @Override
    public Map<String, String> flushModeSettings(String mode) {
        return Map.of("flush.mode", mode);
    }

    public Credentials credentials() {
        return hasTls() ? Credentials.of(adminFiles()) : Credentials.none();
    }

    public String grpcAddresses() throws IOException {
        return addresses("grpc");
    }

    public String consoleUrl(int id) throws IOException {
        return "http://" + bound("http", id);
    }

    /** Runs the command line against this cluster, and returns its output. */
    public String commandLine(String... arguments) throws IOException, InterruptedException {
        Stream<String> command = Stream.of(workbench.source("bin/lograft"), "--bootstrap", grpcAddresses());
        return workbench.run(Stream.concat(command, Stream.of(arguments)).toArray(String[]::new));
    }

    /** Returns the body of a page of a broker's HTTP listener. */
    public String page(int id, String path) throws IOException {
        try (InputStream body = URI.create(consoleUrl(id) + path).toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** The sum of a metric without labels over all brokers. */
    public double metric(String name) throws IOException {
        double sum = 0;
        for (int id : ids()) {
            String line = page(id, "/metrics")
                    .lines()
                    .filter(each -> each.startsWith(name + " "))
                    .findFirst()
                    .orElseThrow(() -> new IOException("the brokers have no metric " + name));
            sum += Double.parseDouble(line.substring(name.length()));
        }
        return sum;
    }
}
