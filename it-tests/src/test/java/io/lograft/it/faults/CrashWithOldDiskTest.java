package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicDescription;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * All brokers are killed, and broker 1 returns with a recent copy of its disk, which it cannot tell from the disk itself.
 * Broker 2 returns with it, and broker 3 only after the controller has stopped waiting.
 */
@Tag("faults")
@Tag("long")
class CrashWithOldDiskTest {
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final int PARTITIONS = 3;
    private static final String QUORUM = "quorum";
    private static final String COMMIT = "commit";
    /** The topics with two replicas. Their partition on the brokers 1 and 3 has only the old copy for a while. */
    private static final String PAIR = "pair";

    private static final String LONE_PAIR = "lone-pair";
    private static final List<String> TOPICS = List.of(QUORUM, COMMIT, PAIR, LONE_PAIR);

    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(3);

    @TempDir
    Path directory;

    @Test
    void recordsAreLostOnlyWhereOneReplicaMayCommitAloneAndThenTheyAreSaved() throws Exception {
        brokers.start(directory, "leader.election.wait.ms=1000");
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            createTopics(cluster);
            write(cluster, "old");
            Path copy = copyLogsOfFirstBroker();
            write(cluster, "new");
            int lonePartition = partitionOnFirstAndThird(cluster, LONE_PAIR).number();
            awaitHighWatermarks(3, LONE_PAIR + " " + lonePartition + " 2");

            brokers.kill(brokers.ids());
            ClusterProcesses.deleteTree(brokers.logDirectory(1));
            Files.move(copy, brokers.logDirectory(1));
            brokers.restart(List.of(1, 2));

            assertThat(read(QUORUM)).containsExactlyInAnyOrderElementsOf(allValues());
            assertThat(read(COMMIT)).containsExactlyInAnyOrderElementsOf(allValues());
            Eventually.holds(
                    PATIENCE,
                    "the old copy leads after the wait, and commits alone where it may",
                    () -> partitionOnFirstAndThird(cluster, PAIR).leader() == 1
                            && partitionOnFirstAndThird(cluster, LONE_PAIR).leader() == 1
                            && partitionOnFirstAndThird(cluster, LONE_PAIR)
                                    .eligible()
                                    .isEmpty());

            brokers.restart(List.of(3));

            awaitInSync(cluster);
            assertThat(read(PAIR)).containsExactlyInAnyOrderElementsOf(allValues());
            assertThat(partitionOnFirstAndThird(cluster, PAIR).lastUncleanEpoch())
                    .isNegative();
            assertThat(partitionOnFirstAndThird(cluster, LONE_PAIR).lastUncleanEpoch())
                    .isPositive();
            assertThat(brokers.said(3)).contains("the leader lacks committed records", "they are kept in the folder");
        }
    }

    private static void createTopics(Lograft cluster) {
        Stream.of(
                        NewTopic.of(QUORUM).withReplication(3),
                        NewTopic.of(COMMIT).withReplication(3).withConfig("flush.mode", COMMIT),
                        NewTopic.of(PAIR).withReplication(2),
                        NewTopic.of(LONE_PAIR).withReplication(2).withConfig("min.insync.replicas", "1"))
                .forEach(topic -> ReplicatedTopics.create(cluster.admin(), topic.withPartitions(PARTITIONS)));
    }

    private static void write(Lograft cluster, String age) {
        try (Producer producer = cluster.producer()) {
            for (String topic : TOPICS) {
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    producer.send(ProducerRecord.of(topic, age + partition).withPartition(partition))
                            .join();
                }
            }
        }
    }

    private static List<String> allValues() {
        return Stream.of("old", "new")
                .flatMap(age -> IntStream.range(0, PARTITIONS).mapToObj(partition -> age + partition))
                .toList();
    }

    /** The broker is paused meanwhile, as for a snapshot of its volume. */
    private Path copyLogsOfFirstBroker() throws IOException {
        Path logs = brokers.logDirectory(1);
        Path copy = directory.resolve("copy");
        brokers.pause(1);
        try (Stream<Path> files = Files.walk(logs)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(logs.relativize(file)));
            }
        } finally {
            brokers.resume(1);
        }
        return copy;
    }

    private void awaitHighWatermarks(int broker, String line) {
        Path checkpoint = brokers.logDirectory(broker).resolve("replication-offset-checkpoint");
        Eventually.holds(
                PATIENCE,
                "broker " + broker + " has stored the high watermark " + line,
                () -> Files.exists(checkpoint) && Files.readAllLines(checkpoint).contains(line));
    }

    private static void awaitInSync(Lograft cluster) {
        Eventually.holds(
                PATIENCE,
                "all replicas are in sync",
                () -> TOPICS.stream()
                        .flatMap(topic -> cluster.admin().describeTopic(topic).partitions().stream())
                        .noneMatch(partition -> partition.isOffline() || partition.isUnderReplicated()));
    }

    private static TopicDescription.Partition partitionOnFirstAndThird(Lograft cluster, String topic) {
        return cluster.admin().describeTopic(topic).partitions().stream()
                .filter(partition -> partition.replicas().containsAll(List.of(1, 3)))
                .findFirst()
                .orElseThrow();
    }

    private List<String> read(String topic) throws Exception {
        return Shell.lograft(brokers.bootstrap(), "", "consume", topic, "--from-beginning", "--until-end")
                .orFail()
                .lines()
                .toList();
    }
}
