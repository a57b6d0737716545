package io.lograft.it.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.DiskFaults;
import io.lograft.it.fixtures.Eventually;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Slow and hung disks below a single broker, whose leaderships have nowhere to go. */
@Tag("faults")
class DiskFaultsTest {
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
