package io.lograft.it.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.client.Admin;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.ConsumerRecord;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.OffsetReset;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicDescription;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.ReplicatedTopics;
import io.lograft.it.fixtures.SharedCluster;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Old records are deleted, on all brokers, and stay deleted. */
@Tag("storage")
class RetentionTest {
    private static final Duration WAIT = Duration.ofSeconds(60);
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @RegisterExtension
    final SharedCluster shared = SharedCluster.forOneClass(3, "log.retention.check.interval.ms=200");

    private ClusterProcesses brokers;
    private Lograft cluster;
    private Admin admin;

    @BeforeEach
    void connect() {
        brokers = shared.brokers();
        cluster = Lograft.connect(shared.bootstrap());
        admin = cluster.admin();
    }

    @AfterEach
    void disconnect() {
        Optional.ofNullable(cluster).ifPresent(Lograft::close);
    }

    @Test
    void aNewLimitOnTheSizeDeletesTheOldestSegments() {
        writeSmallSegments();

        admin.alterTopic("orders", Map.of("retention.bytes", "50000"), List.of());

        Eventually.holds(WAIT, () -> "old segments go: " + log(), () -> log().sizeBytes() < 60_000);
        assertThat(log().sizeBytes()).isGreaterThanOrEqualTo(50_000);
        assertThat(log().logStart()).isBetween(1L, 2_999L);
    }

    @Test
    @Tag("long")
    void aNewLimitOnTheAgeEmptiesAllReplicasAndReadersContinueAtTheNewStart() {
        writeSmallSegments();

        admin.alterTopic("orders", Map.of("retention.ms", "500"), List.of());

        Eventually.holds(WAIT, () -> "everything goes: " + log(), () -> log().logStart() == 3_000);
        awaitBytesOnDisk(1);
        admin.alterTopic("orders", Map.of(), List.of("retention.ms"));
        produce(100);
        assertThat(read(7, OffsetReset.EARLIEST)).isEqualTo(offsets(3_000, 3_100));
        assertThatThrownBy(() -> read(7, OffsetReset.ERROR)).hasMessageContaining("OFFSET_OUT_OF_RANGE");
    }

    @Test
    void aDeletionNeitherLowersTheStartNorPassesTheEnd() {
        writeThousandAndDelete600();

        assertThat(admin.deleteRecords(Map.of(ORDERS, 10L)))
                .as("nothing is left to delete there")
                .containsExactly(Map.entry(ORDERS, 600L));
        assertThatThrownBy(() -> admin.deleteRecords(Map.of(ORDERS, 1_001L)))
                .hasMessageContaining("OFFSET_OUT_OF_RANGE")
                .hasMessageContaining("600")
                .hasMessageContaining("1000");
    }

    @Test
    void aDeletionIsRefusedForACompactedOrUnknownTopic() {
        ReplicatedTopics.create(admin, replicated("table").withConfig("cleanup.policy", "compact"));

        assertThatThrownBy(() -> admin.deleteRecords(Map.of(new TopicPartition("table", 0), 0L)))
                .hasMessageContaining("POLICY_VIOLATION");
        assertThatThrownBy(() -> admin.deleteRecords(Map.of(new TopicPartition("nothing", 0), 0L)))
                .hasMessageContaining("UNKNOWN_TOPIC");
    }

    @Test
    @Tag("long")
    void deletedRecordsStayDeletedThroughFailoverAndRestart() {
        writeThousandAndDelete600();

        int leader = admin.describeTopic("orders").partitions().get(0).leader();
        brokers.kill(List.of(leader));
        Eventually.holds(
                WAIT,
                () -> "another leader: " + admin.describeTopic("orders"),
                () -> log().logStart() == 600
                        && admin.describeTopic("orders").partitions().get(0).leader() != leader);
        assertThat(read(0, OffsetReset.EARLIEST)).isEqualTo(offsets(600, 1_000));
        brokers.restart(List.of(leader));

        brokers.kill(brokers.ids());
        brokers.restart(brokers.ids());
        Eventually.holds(WAIT, () -> "the log is led again", () -> log().highWatermark() == 1_000);
        assertThat(log().logStart()).isEqualTo(600);

        assertThat(admin.deleteRecords(Map.of(ORDERS, Admin.UP_TO_HIGH_WATERMARK)))
                .containsExactly(Map.entry(ORDERS, 1_000L));
        produce(5);
        assertThat(read(0, OffsetReset.EARLIEST)).isEqualTo(offsets(1_000, 1_005));
    }

    private void writeSmallSegments() {
        ReplicatedTopics.create(admin, replicated("orders").withConfig("segment.bytes", "8192"));
        produce(3_000);
        assertThat(log().logStart()).isZero();
        assertThat(log().sizeBytes()).isGreaterThan(100_000);
    }

    private void writeThousandAndDelete600() {
        ReplicatedTopics.create(admin, replicated("orders"));
        produce(1_000);
        assertThat(admin.deleteRecords(Map.of(ORDERS, 600L))).containsExactly(Map.entry(ORDERS, 600L));
    }

    private static NewTopic replicated(String name) {
        return NewTopic.of(name).withPartitions(1).withReplication(3);
    }

    private void produce(int count) {
        try (Producer producer = cluster.producer()) {
            for (int i = 0; i < count; i++) {
                producer.send(ProducerRecord.of("orders", "a record with some text in it, number " + i));
                if (i % 20 == 19) {
                    producer.flush();
                }
            }
        }
    }

    private TopicDescription.Log log() {
        return admin.describeTopic("orders").partitions().get(0).log().orElseThrow();
    }

    /** Reads from there to the end; the offsets of what there is. */
    private List<Long> read(long offset, OffsetReset reset) {
        long end = log().highWatermark();
        List<Long> found = new ArrayList<>();
        try (Consumer consumer =
                cluster.consumer(ConsumerOptions.builder().offsetReset(reset).build())) {
            consumer.assign(ORDERS);
            consumer.seek(ORDERS, offset);
            long deadline = System.nanoTime() + WAIT.toNanos();
            while ((found.isEmpty() || found.getLast() < end - 1) && System.nanoTime() < deadline) {
                for (ConsumerRecord record : consumer.poll(Duration.ofSeconds(1))) {
                    found.add(record.offset());
                }
            }
        }
        return found;
    }

    private static List<Long> offsets(long from, long to) {
        return LongStream.range(from, to).boxed().toList();
    }

    /** Returns once no broker has so many bytes of the partition. */
    private void awaitBytesOnDisk(long limit) {
        for (int id : brokers.ids()) {
            Path log = brokers.logDirectory(id).resolve("orders-0");
            Eventually.holds(
                    WAIT,
                    () -> "broker " + id + " has less than " + limit + " bytes in "
                            + List.of(log.toFile().list()),
                    () -> bytes(log) < limit);
        }
    }

    private static long bytes(Path log) throws IOException {
        long bytes = 0;
        try (Stream<Path> files = Files.list(log)) {
            for (Path file : files.toList()) {
                String name = file.getFileName().toString();
                bytes += name.endsWith(".log") || name.endsWith(".deleted") ? Files.size(file) : 0;
            }
        }
        return bytes;
    }
}
