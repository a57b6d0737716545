package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.OffsetReset;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.DiskFaults;
import io.lograft.it.fixtures.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Slow and hung disks below a single broker, whose leaderships have nowhere to go. */
@Tag("faults")
@Tag("long")
class DiskFaultsTest {
    private static final int HUNG_PARTITIONS = 70;
    private static final Duration DELAY = Duration.ofMillis(700);
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @RegisterExtension
    final ClusterProcesses broker = new ClusterProcesses(1).withDiskFaults();

    @TempDir
    Path directory;

    @Test
    void aWriteWaitsForItsDiskUntilThatIsHealed() throws Exception {
        broker.start(directory, "default.replication.factor=1", "min.insync.replicas=1");
        DiskFaults disk = broker.disk(1);
        try (Lograft cluster = Lograft.connect(broker.bootstrap());
                Producer producer = cluster.producer()) {
            cluster.admin().createTopic(NewTopic.of("forced").withPartitions(1));
            cluster.admin().createTopic(NewTopic.of("cached").withPartitions(1).withConfig("flush.mode", "os"));
            assertThat(send(producer, "forced")).succeedsWithin(PATIENCE);
            assertThat(send(producer, "cached")).succeedsWithin(PATIENCE);

            disk.slow(broker.logDirectory(1), DiskFaults.Affected.FSYNCS, DELAY);
            long startNs = System.nanoTime();
            assertThat(send(producer, "forced")).succeedsWithin(PATIENCE);
            assertThat(Duration.ofNanos(System.nanoTime() - startNs)).isGreaterThan(DELAY.minusMillis(1));

            disk.hang(broker.logDirectory(1), DiskFaults.Affected.FSYNCS);
            assertThat(send(producer, "cached")).succeedsWithin(PATIENCE);
            assertWaitsUntilHealed(send(producer, "forced"));

            disk.hang(broker.logDirectory(1), DiskFaults.Affected.ALL);
            assertWaitsUntilHealed(send(producer, "cached"));
        }
    }

    @Test
    void aHungDiskLeavesTheOtherOneWorking() throws Exception {
        String[] settings = {"default.replication.factor=1", "min.insync.replicas=1", "balance.mode=off"};
        // The first topic is made while the broker has only one directory.
        broker.start(directory, settings);
        try (Lograft cluster = Lograft.connect(broker.bootstrap());
                Producer producer = cluster.producer()) {
            cluster.admin().createTopic(NewTopic.of("hung").withPartitions(HUNG_PARTITIONS));
            assertThat(sendLargeBatches(producer)).succeedsWithin(PATIENCE);
        }
        broker.stop(broker.ids());
        broker.withSpareDirectories().restart(broker.ids());
        try (Lograft cluster = Lograft.connect(broker.bootstrap());
                Lograft other = Lograft.connect(broker.bootstrap());
                Producer waiting = cluster.producer();
                Producer working = other.producer()) {
            cluster.admin().createTopic(NewTopic.of("sound").withPartitions(1));
            assertThat(send(working, "sound")).succeedsWithin(PATIENCE);
            assertThat(ClusterProcesses.spareDirectory(directory, 1).resolve("sound-0"))
                    .exists();

            broker.disk(1).hang(broker.logDirectory(1), DiskFaults.Affected.READS);
            // One consumer has one stream for both topics. The restart has left the older records only on the disk.
            try (Consumer consumer = cluster.consumer(
                    ConsumerOptions.builder().offsetReset(OffsetReset.EARLIEST).build())) {
                consumer.assignTopics(List.of("hung", "sound"));
                List<String> topics = new ArrayList<>();
                pollUntil(consumer, topics, "a read hangs", () -> broker.disk(1).waitingCount() > 0);
                assertThat(send(working, "sound")).succeedsWithin(PATIENCE);
                pollUntil(consumer, topics, "the other disk is read", () -> topics.size() >= 2);
                assertThat(topics).containsExactly("sound", "sound");
                broker.disk(1).heal();
                pollUntil(consumer, topics, "the healed disk is read", () -> topics.size() == 2 + HUNG_PARTITIONS);
            }

            broker.disk(1).hang(broker.logDirectory(1), DiskFaults.Affected.FSYNCS);
            CompletableFuture<?> stuck = sendLargeBatches(waiting);
            Eventually.holds(
                    PATIENCE,
                    "all flush threads of the disk hang",
                    () -> broker.disk(1).waitingCount() >= 64);
            // Each of its logs needs an fsync to record this.
            other.admin().alterTopic("hung", Map.of("flush.mode", "os"), List.of());
            assertThat(send(working, "sound")).succeedsWithin(PATIENCE);
            assertWaitsUntilHealed(stuck);
        }
    }

    /** They are too large for the journal. */
    private static CompletableFuture<?> sendLargeBatches(Producer producer) {
        return CompletableFuture.allOf(IntStream.range(0, HUNG_PARTITIONS)
                .mapToObj(number -> producer.send(
                        ProducerRecord.of("hung", "x".repeat(70_000)).withPartition(number)))
                .toArray(CompletableFuture[]::new));
    }

    private static void pollUntil(Consumer consumer, List<String> topics, String what, BooleanSupplier condition) {
        Eventually.holds(PATIENCE, what, () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> topics.add(record.topic()));
            return condition.getAsBoolean();
        });
    }

    private void assertWaitsUntilHealed(CompletableFuture<?> work) {
        Eventually.holds(
                PATIENCE, "a call waits for the disk", () -> broker.disk(1).waitingCount() > 0);
        Faults.pause(DELAY);
        assertThat(work).isNotDone();
        broker.disk(1).heal();
        assertThat(work).succeedsWithin(PATIENCE);
    }

    private static CompletableFuture<?> send(Producer producer, String topic) {
        return producer.send(ProducerRecord.of(topic, "value"));
    }
}
