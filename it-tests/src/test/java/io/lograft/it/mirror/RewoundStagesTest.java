package io.lograft.it.mirror;

import static io.lograft.it.mirror.MirrorChecks.PATIENCE;
import static io.lograft.it.mirror.MirrorChecks.awaitAll;
import static io.lograft.it.mirror.MirrorChecks.awaitEnd;
import static io.lograft.it.mirror.MirrorChecks.lograft;
import static io.lograft.it.mirror.MirrorChecks.records;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Stages and a queue finish input whose results are not copied, and delete it. The standby takes over before they have
 * caught up, and hands back. Each cluster is a single broker.
 */
@Tag("groups")
@Tag("long")
class RewoundStagesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final TopicPartition SHUFFLE = new TopicPartition("shuffle", 0);
    private static final TopicPartition MISSED = new TopicPartition("missed", 0);

    @RegisterExtension
    final ClusterProcesses eastBroker = new ClusterProcesses(1).withKafka();

    @RegisterExtension
    final ClusterProcesses westBroker = new ClusterProcesses(1).withKafka();

    @TempDir
    Path directory;

    private Lograft east;
    private Lograft west;

    @Test
    void noInputIsSkippedInSilence() throws Exception {
        String[] settings = Stream.concat(
                        Stream.of(MirrorChecks.SETTINGS), Stream.of("share.coordinator.state.topic.num.partitions=1"))
                .toArray(String[]::new);
        eastBroker.startSome(List.of(), directory.resolve("east"), settings);
        eastBroker.launch(eastBroker.ids());
        westBroker.start(directory.resolve("west"), settings);
        eastBroker.awaitReady(eastBroker.ids());
        try (Lograft atEast = Lograft.connect(eastBroker.bootstrap());
                Lograft atWest = Lograft.connect(westBroker.bootstrap())) {
            east = atEast;
            west = atWest;
            aDeletionFollowsWithTheOffsets();
            finishInputWhoseResultsAreNotCopied();
            failOver();
            takeTheWayBack();
        }
    }

    private void aDeletionFollowsWithTheOffsets() {
        Stream.of("orders", "shuffle", "missed", "results")
                .forEach(topic -> east.admin().createTopic(NewTopic.of(topic).withPartitions(1)));
        Stream.of("orders", "shuffle", "missed").forEach(topic -> write(east, topic, 100));
        east.admin().groups().alter("nightly", Map.of(ORDERS, 0L));
        east.admin().groups().alter("slow", Map.of(MISSED, 100L));
        east.admin().groups().alter("streams", Map.of(SHUFFLE, 0L));
        lograft(eastBroker, "queue create mail --topic orders").orFail();
        lograft(westBroker, "mirror create old --from " + eastBroker.kafkaBootstrap())
                .orFail();
        awaitEnd(west, "old", "shuffle-0", 100);

        finishAndPurge(5);
        Eventually.holds(PATIENCE, "the deletion follows", () -> start(west, SHUFFLE) == 5);
        assertThat(west.admin().groups().committed("streams")).isEqualTo(Map.of(SHUFFLE, 5L));
    }

    /** An open transaction holds the results back, while the other topics are copied. */
    private void finishInputWhoseResultsAreNotCopied() throws Exception {
        lograft(westBroker, "mirror pause old").orFail();
        awaitAll(west, "old", "stopped");
        try (KafkaProducer<String, String> holder = MirrorChecks.producer(
                eastBroker.kafkaBootstrap(), Map.of("transactional.id", "t", "transaction.timeout.ms", "600000"))) {
            holder.initTransactions();
            holder.beginTransaction();
            holder.send(new org.apache.kafka.clients.producer.ProducerRecord<>("results", 0, "t", "open"))
                    .get();
            write(east, "results", 100);
            east.admin().groups().alter("nightly", Map.of(ORDERS, 100L));
            east.admin().queues().reset("mail", Map.of(ORDERS, 100L));
            finishAndPurge(100);
            write(east, "shuffle", 1);
            write(east, "missed", 30);
            east.admin().groups().alter("slow", Map.of(MISSED, 130L));
            east.admin().deleteRecords(Map.of(MISSED, 130L));

            lograft(westBroker, "mirror resume old").orFail();
            awaitEnd(west, "old", "shuffle-0", 101);
            awaitEnd(west, "old", "missed-0", 130);
            lograft(westBroker, "mirror pause old").orFail();
            awaitAll(west, "old", "stopped");
            holder.commitTransaction();
        }
        east.admin().groups().alter("unseen", Map.of(ORDERS, 100L, SHUFFLE, 100L));
    }

    private void failOver() {
        assertThat(lograft(westBroker, "mirror failover old --dry-run").orFail())
                .containsPattern("shuffle +0 +stopped")
                .contains("group slow would skip up to 30 deleted records of missed");

        assertThat(lograft(westBroker, "mirror failover old").orFail())
                .contains("group slow skips up to 30 deleted records of missed")
                .doesNotContain("group streams", "group nightly", "group mail");
        assertThat(west.admin().groups().committed("streams")).isEqualTo(Map.of(SHUFFLE, 5L));
        assertThat(records(westBroker.kafkaBootstrap(), "shuffle")).hasSize(96);
        write(west, "results", 10);
        west.admin().groups().alter("nightly", Map.of(ORDERS, 10L));
    }

    private void takeTheWayBack() throws IOException {
        Path saved = directory.resolve("saved.jsonl");
        String back = "mirror create back --reverse --save " + saved + " --from " + westBroker.kafkaBootstrap();
        String groups = "saved.jsonl.offsets: mail, nightly, slow, streams, unseen";
        assertThat(lograft(eastBroker, back + " --dry-run").orFail())
                .containsPattern("shuffle +1 +recopy")
                .containsPattern("orders +1 +reverse")
                .contains(groups);

        assertThat(lograft(eastBroker, back).orFail()).contains("saved 101 records", groups);
        assertThat(Files.readAllLines(directory.resolve("saved.jsonl.offsets")))
                .hasSize(6)
                .contains(
                        "{\"group\":\"nightly\",\"queue\":false,\"topic\":\"orders\",\"partition\":0,\"offset\":100}");
        assertThat(lograft(eastBroker, "mirror promote back").orFail())
                .contains("continue at the source's offsets: mail, nightly, slow, streams")
                .contains("have committed here, and continue where they are: unseen");

        assertThat(records(eastBroker.kafkaBootstrap(), "results")).hasSize(10);
        assertThat(records(eastBroker.kafkaBootstrap(), "shuffle")).hasSize(96);
        assertThat(east.admin().groups().committed("nightly")).isEqualTo(Map.of(ORDERS, 10L));
        assertThat(east.admin().groups().committed("streams")).isEqualTo(Map.of(SHUFFLE, 5L));
        assertThat(east.admin().groups().committed("unseen")).isEqualTo(Map.of(ORDERS, 0L, SHUFFLE, 5L));
        assertThat(east.admin()
                        .queues()
                        .describe("mail")
                        .partitions()
                        .getFirst()
                        .startOffset())
                .isZero();
    }

    private void finishAndPurge(long offset) {
        east.admin().groups().alter("streams", Map.of(SHUFFLE, offset));
        east.admin().deleteRecords(Map.of(SHUFFLE, offset));
    }

    private static long start(Lograft cluster, TopicPartition partition) {
        return cluster.admin().beginningOffsets(List.of(partition)).get(partition);
    }

    private static void write(Lograft cluster, String topic, int count) {
        try (Producer producer = cluster.producer()) {
            IntStream.range(0, count)
                    .mapToObj(i -> producer.send(ProducerRecord.of(topic, "record " + i)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }
}
