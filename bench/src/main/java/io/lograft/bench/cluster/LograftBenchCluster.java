package io.lograft.bench.cluster;

import io.lograft.client.Credentials;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
    private BenchObjectStore store;

    /** Creates a cluster of the brokers of a built checkout, which may have another version. */
    public LograftBenchCluster(BenchEnvironment workbench, BenchClusterSpec shape, String checkout) throws IOException {
        super(workbench, shape, "lograft");
        launcher = workbench.source(checkout + "/bin/lograft");
    }

    @Override
    void configure(int id) throws Exception {
        String http = shape.services().contains(BenchClusterSpec.Service.HTTP)
                ? ",rest://" + bound("rest", id) + ",registry://" + bound("registry", id)
                : "";
        List<String> lines = new ArrayList<>(List.of(
                "broker.id=" + id,
                "listeners=grpc://%s,raft://%s,http://%s,kafka://%s"
                                .formatted(bound("grpc", id), bound("raft", id), bound("http", id), bound("kafka", id))
                        + http,
                "advertised.address=" + advertised("grpc", id),
                "advertised.listeners=kafka://" + advertised("kafka", id),
                "metadata.voters=" + voters(),
                "metadata.dir=" + directory.resolve("metadata-" + id),
                "log.dirs=" + logDirectory(id)));
        if (hasTls()) {
            lines.add("security.dir=" + certificateFiles(id));
        }
        if (shape.services().contains(BenchClusterSpec.Service.OBJECT_STORE)) {
            if (store == null) {
                store = new BenchObjectStore(workbench, directory.resolve("store"));
            }
            lines.addAll(store.awaitBrokerSettings());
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

    @Override
    public List<String> script(String name, String kafkaClass) {
        return List.of(Path.of(launcher).resolveSibling(name).toString());
    }

    @Override
    public String saslAddresses() throws IOException {
        return kafkaAddresses();
    }

    /** Connects to the listener {@code http}, {@code rest} or {@code registry} of a broker. */
    public BenchHttpConnection connect(String listener, int id) throws IOException {
        return new BenchHttpConnection(HOST, port(listener, id));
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

    public String launcher() {
        return launcher;
    }

    /** Returns the command that runs the command line against this cluster. */
    public List<String> lograftCommand(String... arguments) throws IOException {
        return Stream.concat(Stream.of(launcher, "--bootstrap", grpcAddresses()), Stream.of(arguments))
                .toList();
    }

    /** Runs the command line against this cluster, and returns its output. */
    public String commandLine(String... arguments) throws IOException, InterruptedException {
        return workbench.run(lograftCommand(arguments).toArray(String[]::new));
    }

    /** The sum of a metric without labels over all brokers. */
    public double metric(String name) throws IOException {
        double sum = 0;
        for (int id : ids()) {
            try (BenchHttpConnection http = connect("http", id)) {
                String line = http.get("/metrics")
                        .text()
                        .lines()
                        .filter(each -> each.startsWith(name + " "))
                        .findFirst()
                        .orElseThrow(() -> new IOException("the brokers have no metric " + name));
                sum += Double.parseDouble(line.substring(name.length()));
            }
        }
        return sum;
    }

    @Override
    public void close() throws IOException {
        if (store != null) {
            store.close();
        }
        super.close();
    }
}
