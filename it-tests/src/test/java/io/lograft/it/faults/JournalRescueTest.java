package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.RecoveryPage;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Follows the steps of {@code docs/repair/damage.md} for a partition whose only replica has lost its journal. */
@Tag("faults")
@Tag("long")
class JournalRescueTest {
    private static final String TOPIC = "orders";
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final List<Integer> BROKER = List.of(1);

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(1);

    @TempDir
    Path directory;

    @Test
    void theRecordsThatTheSegmentHoldsAreServedAgain() throws Exception {
        brokers.start(directory);
        Path logs = brokers.logDirectory(1);
        Path partition = logs.resolve(TOPIC + "-0");
        writeAndAwaitCheckpoint(logs, "a", "b", "c");
        brokers.kill(BROKER);
        Path segment = fileIn(partition, ".log");
        Files.write(segment, Arrays.copyOf(Files.readAllBytes(segment), (int) Files.size(segment) - 1));
        Files.delete(fileIn(logs, ".journal"));
        brokers.restart(BROKER);
        Eventually.holds(
                PATIENCE, "the broker keeps the files", () -> brokers.said(1).contains("damaged files are kept"));
        assertThat(brokers.said(1)).contains("relies on this journal");

        assertThat(lograft("log", "repair", logs.toString()).status())
                .as("beside a running broker")
                .isNotZero();
        brokers.stop(BROKER);

        assertThat(lograft("log", "dump", "--verify", partition.toString()).status())
                .isNotZero();
        RecoveryPage page = new RecoveryPage("repair/damage.md", new Operator(brokers));
        page.replace("/var/lib/lograft/log", logs.toString());
        page.type("log repair");
        lograft("log", "dump", "--verify", partition.toString()).orFail();
        brokers.restart(BROKER);
        page.type("elect-leader");

        assertThat(lograft("consume", TOPIC, "--from-beginning", "--until-end").orFail())
                .isEqualTo("a\nb\n");

        Path rescue = Files.createDirectory(directory.resolve("rescue"));
        lograft("topic", "delete", TOPIC).orFail();
        Files.move(fileIn(logs, "-kept"), rescue.resolve(TOPIC + "-0"));
        Shell.Result imported = lograft("kafka", "import", rescue.toString(), "--incomplete");
        assertThat(lograft("consume", TOPIC, "--from-beginning", "--until-end").orFail())
                .as("%s", imported)
                .isEqualTo("a\nb\n");
    }

    private void writeAndAwaitCheckpoint(Path logs, String... values) {
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                Producer producer = cluster.producer()) {
            cluster.admin().createTopic(NewTopic.of(TOPIC).withPartitions(1));
            for (String value : values) {
                producer.send(ProducerRecord.of(TOPIC, value)).join();
            }
        }
        Path checkpoint = logs.resolve("recovery-point-offset-checkpoint");
        Eventually.holds(
                PATIENCE,
                "a checkpoint covers the records",
                () -> Files.exists(checkpoint)
                        && Files.readAllLines(checkpoint).contains(TOPIC + " 0 " + values.length));
    }

    private Shell.Result lograft(String... arguments) throws Exception {
        return Shell.lograft(brokers.bootstrap(), "", arguments);
    }

    private static Path fileIn(Path folder, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
