package io.lograft.it.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three files for Kafka's dynamic quorum. The first node is a controller only, and loses its disk. */
@Tag("kafka")
@Tag("long")
class KafkaFilesTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);
    private static final int NODES = 3;

    @TempDir
    Path directory;

    private final Shell shell = Shell.asBuilt();
    private final int firstPort = FreePorts.forBrokers(NODES);

    @AfterEach
    void stop() throws Exception {
        for (int id = 1; id <= NODES; id++) {
            kill(id);
        }
    }

    @Test
    void theyMeanWhatTheyMeanInKafka() throws Exception {
        assertThat(launch(1, "process.roles=controller\ndelete.topic.enable=false")
                        .err())
                .contains("waits for a second broker");
        start(2, "process.roles=broker,controller");
        start(3, "process.roles=broker,controller");
        lograft(2, "metadata add-voter 2").orFail();
        lograft(2, "metadata add-voter 3").orFail();
        lograft(2, "topic create orders -p 6").orFail();
        assertThat(lograft(2, "broker list | awk 'NR > 1 { print $1, $6 }'").orFail())
                .isEqualTo("1 0\n2 6\n3 6\n");
        assertThat(lograft(2, "topic delete orders").err()).contains("TOPIC_DELETION_DISABLED", "broker 1");
        assertThat(type("bin/kafka-topics.sh --delete --topic orders --bootstrap-server localhost:" + (grpcPort(3) + 3))
                        .err())
                .contains("delete.topic.enable=false");

        kill(1);
        type("rm -r " + directory.resolve("1")).orFail();
        start(1, "process.roles=controller");
        assertThat(lograft(1, "topic list").orFail()).contains("orders");
    }

    private void start(int id, String settings) throws Exception {
        assertThat(launch(id, settings).orFail()).contains("is ready");
    }

    private Shell.Result launch(int id, String settings) throws Exception {
        String bootstrap = IntStream.rangeClosed(1, NODES)
                .mapToObj(node -> "localhost:" + (grpcPort(node) + 1) + "/" + grpcPort(node))
                .collect(Collectors.joining(","));
        int port = grpcPort(id);
        String listeners = "CONTROLLER://localhost:%d,http://localhost:%d".formatted(port + 1, port + 2)
                + (id == 1 ? "" : ",PLAINTEXT://localhost:" + (port + 3));
        Path file = Files.writeString(
                directory.resolve(id + ".properties"),
                String.join(
                        "\n",
                        settings,
                        "node.id=" + id,
                        "listeners=" + listeners,
                        "controller.listener.names=CONTROLLER",
                        "controller.quorum.bootstrap.servers=" + bootstrap,
                        "log.dirs=" + directory.resolve(Integer.toString(id))));
        return type("bin/kafka-server-start.sh -daemon " + file);
    }

    private void kill(int id) throws Exception {
        Path pid = directory.resolve(id + "/broker.pid");
        if (Files.exists(pid)) {
            ProcessHandle.of(Long.parseLong(Files.readString(pid).strip().split("\\s", -1)[0]))
                    .ifPresent(process -> {
                        process.destroyForcibly();
                        process.onExit().join();
                    });
        }
    }

    private int grpcPort(int id) {
        return firstPort + 10 * (id - 1);
    }

    private Shell.Result lograft(int id, String command) throws Exception {
        return type("bin/lograft -b localhost:" + grpcPort(id) + " " + command);
    }

    private Shell.Result type(String line) throws Exception {
        return shell.run(TIMEOUT, "bash", "-c", line);
    }
}
