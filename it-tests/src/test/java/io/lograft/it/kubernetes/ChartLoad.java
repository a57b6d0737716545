package io.lograft.it.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.client.NewTopic;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.it.load.KafkaLoad;
import io.lograft.it.load.LoadShape;
import io.lograft.it.load.RecordLoad;
import java.io.IOException;
import java.io.Reader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;

/** Clients that write and read until their standard input ends, and then audit every record. */
final class ChartLoad implements AutoCloseable {
    private static final String RUNNING = "the load is running";
    private static final Duration WAIT_MAX = Duration.ofMinutes(3);
    private static final LoadShape SHAPE = new LoadShape(1, 1, 0, 100, Duration.ofMinutes(2));

    private final Process process;
    private final Path output;

    private ChartLoad(Process process, Path output) {
        this.process = process;
        this.output = output;
    }

    /** The arguments are a user's directory, a topic, the address for the SDK, and optionally that for Kafka's clients. */
    static ChartLoad start(Path hosts, String... arguments) throws IOException {
        List<String> command = ServiceNames.javaWith(hosts, ChartLoad.class, arguments);
        Path output = Path.of(hosts + ".out");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(output.toFile());
        return new ChartLoad(builder.start(), output);
    }

    boolean isRunning() throws IOException {
        String printed = Files.readString(output);
        assertThat(process.isAlive()).as(printed).isTrue();
        return printed.contains(RUNNING);
    }

    /** Fails if a record has failed, or is lost, doubled or out of order. Returns the audits. */
    List<String> finish() throws IOException, InterruptedException {
        process.getOutputStream().close();
        boolean hasEnded = process.waitFor(WAIT_MAX.toSeconds(), TimeUnit.SECONDS);
        String printed = Files.readString(output);
        assertThat(hasEnded && process.exitValue() == 0).as(printed).isTrue();
        return printed.lines().filter(line -> line.startsWith("audited")).toList();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    public static void main(String[] arguments) throws IOException {
        Path user = Path.of(arguments[0]);
        String topic = arguments[1];
        try (Lograft cluster = Lograft.connect(LograftOptions.of(arguments[2]), Credentials.of(user))) {
            // The first TLS handshakes of a new process can outlast a request on a busy machine.
            Eventually.holds(
                    WAIT_MAX,
                    "the cluster answers",
                    () -> !cluster.admin().describeCluster().brokers().isEmpty());
            ReplicatedTopics.create(
                    cluster.admin(), NewTopic.of(topic).withPartitions(6).withReplication(3));
            try (RecordLoad sdk = RecordLoad.start(cluster, topic, SHAPE);
                    KafkaLoad kafka =
                            arguments.length > 3 ? KafkaLoad.start(cluster, kafkaSettings(user, arguments[3])) : null) {
                sdk.awaitMore(SHAPE.rate(), WAIT_MAX);
                System.out.println(RUNNING);
                System.in.readAllBytes();
                sdk.awaitMore(SHAPE.rate(), WAIT_MAX);
                sdk.finish(WAIT_MAX);
                sdk.audit(cluster);
                if (kafka != null) {
                    System.out.println(kafka.finish(WAIT_MAX));
                }
            }
        }
    }

    private static Map<String, Object> kafkaSettings(Path user, String bootstrap) throws IOException {
        Properties file = new Properties();
        try (Reader reader = Files.newBufferedReader(user.resolve("client.properties"))) {
            file.load(reader);
        }
        Map<String, Object> settings = new HashMap<>(Map.of("bootstrap.servers", bootstrap));
        file.stringPropertyNames().forEach(key -> settings.put(key, file.getProperty(key)));
        return settings;
    }
}
