package io.lograft.it.faults;

import static io.lograft.it.faults.FaultSoak.HEALING_MAX;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.hosts.Hosts;
import io.lograft.it.queues.WorkerLoad;
import io.lograft.testing.TestSeeds;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The random faults of {@link SoakTest} under workers of both protocols on one queue. {@code make soak} runs it long.
 * The summary, the workers' turns and the brokers' logs are left in {@code target/queue-soak}.
 */
@Tag("faults")
@Tag("long")
class QueueSoakTest {
    private static final int BROKERS = Integer.getInteger("soak.brokers", 3);
    private static final int JOBS_PER_SECOND = Integer.getInteger("soak.jobs", 30);

    @RegisterExtension
    final ClusterProcesses brokers =
            (Hosts.arePossible() ? ClusterProcesses.onHosts(BROKERS) : new ClusterProcesses(BROKERS)).withKafka();

    @TempDir
    Path directory;

    @Test
    void aQueueKeepsItsPromisesUnderRandomFaults() throws Exception {
        long seed = TestSeeds.one();
        System.out.println("seed " + seed);
        FaultSoak soak = FaultSoak.prepare(brokers, "queue-soak");
        // Segments are small, so that the queue's state is loaded from compacted logs.
        brokers.start(
                directory,
                "log.cleaner.backoff.ms=1000",
                "offsets.topic.num.partitions=3",
                "share.coordinator.state.topic.num.partitions=3",
                "share.coordinator.state.topic.segment.bytes=65536");
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                WorkerLoad load = new WorkerLoad(
                        cluster, brokers.kafkaBootstrap(), soak.reports().resolve("turns.txt"))) {
            load.start(seed, JOBS_PER_SECOND);
            load.awaitProgress(HEALING_MAX);
            String faults = soak.suffer(
                    cluster,
                    seed,
                    event -> System.out.printf(
                            "%d %s, confirmed %s%n", System.currentTimeMillis(), event, load.confirmedCounts()),
                    () -> load.awaitProgress(HEALING_MAX));
            soak.report(faults + load.finish(HEALING_MAX));
        } finally {
            soak.keepBrokerLogs();
        }
    }
}
