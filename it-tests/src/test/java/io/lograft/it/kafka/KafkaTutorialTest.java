package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What tutorials for Kafka have their readers type, with the files that Kafka ships; only the ports are others. */
@Tag("kafka")
class KafkaTutorialTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final Path SHIPPED = Shell.ROOT.resolve("broker-node/app/src/test/resources/kafka-server");

    @TempDir
    Path directory;

    private final Shell shell = Shell.asBuilt();
    private int port;

    @AfterEach
    void stop() throws Exception {
        if (port != 0) {
            type("bin/kafka-server-stop.sh");
        }
    }

    private Shell.Result type(String line) throws Exception {
        return shell.run(TIMEOUT, "bash", "-c", line.replace("localhost:9092", "localhost:" + port));
    }

    @Test
    void worksAsItIsWritten() throws Exception {
        port = FreePorts.forBrokers(1);
        assertThat(type("bin/kafka-storage.sh random-uuid").orFail()).matches("[\\w-]{22}\n");
        assertThat(type("bin/kafka-storage.sh format -t ID -c config/server.properties")
                        .orFail())
                .isEmpty();
        assertThat(type("bin/zookeeper-server-start.sh config/zookeeper.properties")
                        .err())
                .startsWith("note: there is nothing to do, as Lograft needs no ZooKeeper");
        String places =
                "listeners=PLAINTEXT://localhost:%d,CONTROLLER://localhost:%d,grpc://localhost:%d,http://localhost:%d"
                        .formatted(port, port + 1, port + 2, port + 3);
        Shell.Result started = type("bin/kafka-server-start.sh -daemon " + SHIPPED.resolve("kraft-4.properties")
                + " --override " + places + " --override advertised.listeners=PLAINTEXT://localhost:9092"
                + " --override controller.quorum.bootstrap.servers=localhost:" + (port + 1) + " --override log.dirs="
                + directory);
        assertThat(started.orFail()).startsWith("broker 1 is ready at localhost:" + (port + 2));
        assertThat(started.err())
                .startsWith("note: ignored, because Lograft does not need these Kafka settings: ")
                .endsWith("note: " + directory + " had no data, so this is a new cluster, without topics\n")
                .hasLineCount(2);

        assertThat(type("bin/kafka-topics.sh --create --topic quickstart-events --bootstrap-server localhost:9092")
                        .orFail())
                .isEqualTo("Created topic quickstart-events.\n");
        assertThat(type("bin/kafka-topics.sh --describe --topic quickstart-events --bootstrap-server localhost:9092"
                                + " | awk '/Leader/ { print $4, $6 }'")
                        .orFail())
                .isEqualTo("0 1\n");
        type("printf 'a:first event\\nb:second event\\n' | bin/kafka-console-producer.sh --topic quickstart-events"
                        + " --broker-list localhost:9092 --property parse.key=true --property key.separator=:")
                .orFail();
        assertThat(type("bin/kafka-console-consumer.sh --topic quickstart-events --from-beginning --group readers"
                                + " --max-messages 2 --property print.key=true --bootstrap-server localhost:9092")
                        .orFail())
                .isEqualTo("a\tfirst event\nb\tsecond event\n");
        assertThat(type("bin/kafka-consumer-groups.sh --bootstrap-server localhost:9092 --describe --group readers"
                                + " | awk '$2 == \"quickstart-events\" { print $4, $5, $6 }'")
                        .orFail())
                .isEqualTo("2 2 0\n");
        type("bin/kafka-configs.sh --bootstrap-server localhost:9092 --entity-type topics --entity-name quickstart-events"
                        + " --alter --add-config retention.ms=3600000")
                .orFail();
        assertThat(type("bin/kafka-get-offsets.sh --bootstrap-server localhost:9092 --topic quickstart-events")
                        .orFail())
                .isEqualTo("quickstart-events:0:2\n");
        type("bin/kafka-topics.sh --delete --topic quickstart-events --bootstrap-server localhost:9092")
                .orFail();
        assertThat(type("bin/kafka-topics.sh --list --exclude-internal --bootstrap-server localhost:9092")
                        .orFail())
                .isEmpty();
        type("bin/kafka-server-stop.sh").orFail();
        assertThat(type("bin/kafka-server-stop.sh").out()).isEqualTo("No kafka server to stop\n");
        port = 0;
    }

    @Test
    @Tag("long")
    void theShippedFileGivesOneClusterFromEachWorkingDirectory() throws Exception {
        port = FreePorts.forBrokers(1);
        Path data = directory.resolve("data/server");
        Path former = Files.createDirectories(directory.resolve("former/data/server"));
        Files.createFile(former.resolve("meta.properties"));

        Shell.Result refused = startShippedFile("former");
        assertThat(refused.status()).isOne();
        assertThat(refused.err()).contains(former + " has a broker's data, but log.dirs is " + data);

        Shell.Result first = startShippedFile("first");
        assertThat(first.orFail()).contains("output in " + data.resolve("broker.out"));
        assertThat(first.err()).contains(data + " had no data, so this is a new cluster");
        type("bin/kafka-topics.sh --create --topic kept --bootstrap-server localhost:9092")
                .orFail();
        type("bin/kafka-server-stop.sh").orFail();

        assertThat(startShippedFile("second").err()).doesNotContain("new cluster");
        assertThat(type("bin/kafka-topics.sh --list --bootstrap-server localhost:9092")
                        .orFail())
                .isEqualTo("kept\n");
    }

    private Shell.Result startShippedFile(String workingDirectory) throws Exception {
        return type("""
                mkdir -p '%1$s/%2$s' && cd '%1$s/%2$s' &&
                LOGRAFT_HOME='%1$s' '%3$s/bin/kafka-server-start.sh' -daemon '%3$s/config/server.properties' \\
                  --override listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:%4$d,grpc://localhost:%5$d,http://localhost:%6$d \\
                  --override advertised.listeners=PLAINTEXT://localhost:9092 \\
                  --override controller.quorum.bootstrap.servers=localhost:%4$d
                """.formatted(directory, workingDirectory, Shell.ROOT, port + 1, port + 2, port + 3));
    }

    /** Their scripts start one after the other, and expect no broker to wait for the next. */
    @Test
    @Tag("long")
    void threeFilesMakeOneCluster() throws Exception {
        port = FreePorts.forBrokers(3);
        String voters = "controller.quorum.voters="
                + List.of(1, 2, 3).stream()
                        .map(id -> id + "@localhost:" + (port + 10 * id - 9) + "/" + (port + 10 * id - 8))
                        .collect(java.util.stream.Collectors.joining(","));
        String shipped = Files.readString(SHIPPED.resolve("kraft-3.properties"));
        for (int id = 1; id <= 3; id++) {
            int own = port + 10 * id - 10;
            Path file = Files.writeString(
                    directory.resolve("server-" + id + ".properties"),
                    shipped.replace("node.id=1", "node.id=" + id)
                            .replace("controller.quorum.voters=1@localhost:9093", voters)
                            .replace("PLAINTEXT://:9092", "PLAINTEXT://:" + own)
                            .replace("PLAINTEXT://localhost:9092", "PLAINTEXT://localhost:" + own)
                            .replace("CONTROLLER://:9093", "CONTROLLER://:" + (own + 1))
                            .replace(
                                    "/tmp/kraft-combined-logs",
                                    directory.resolve("logs-" + id).toString()));
            type("bin/kafka-server-start.sh -daemon " + file).orFail();
        }
        assertThat(type("bin/kafka-topics.sh --create --topic my-replicated-topic --partitions 1 --replication-factor 3"
                                + " --bootstrap-server localhost:9092")
                        .orFail())
                .isEqualTo("Created topic my-replicated-topic.\n");
    }
}
