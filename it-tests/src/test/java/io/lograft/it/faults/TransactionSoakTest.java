package io.lograft.it.faults;

import static io.lograft.it.faults.FaultSoak.HEALING_MAX;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.ReplicaFiles;
import io.lograft.it.fixtures.TestTopic;
import io.lograft.it.hosts.Hosts;
import io.lograft.it.transactions.ClientLibraries;
import io.lograft.it.transactions.TransactionLoad;
import io.lograft.testing.TestSeeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * The random faults of {@link SoakTest} under transactions of four client libraries, which are themselves killed and
 * fenced. {@code make soak} runs it long. The summary, the journal and all logs are left in {@code
 * target/transaction-soak}.
 */
@Tag("faults")
@Tag("long")
class TransactionSoakTest {
    private static final int BROKERS = Integer.getInteger("soak.brokers", 3);
    private static final int COMMITS_PER_MINUTE_MIN = 10;
    private static final Duration PAUSE_MAX = Duration.ofMillis(300);

    @RegisterExtension
    final ClusterProcesses brokers =
            (Hosts.arePossible() ? ClusterProcesses.onHosts(BROKERS) : new ClusterProcesses(BROKERS)).withKafka();

    @TempDir
    Path directory;

    @Test
    void transactionsStayAtomicUnderRandomFaults() throws Exception {
        long seed = TestSeeds.one();
        System.out.println("seed " + seed);
        FaultSoak soak = FaultSoak.prepare(brokers, "transaction-soak");
        // Segments are small, so that transactions span them and the coordinators load compacted logs.
        brokers.start(
                directory,
                "log.segment.bytes=65536",
                "log.cleaner.backoff.ms=1000",
                "offsets.topic.num.partitions=3",
                "offsets.topic.segment.bytes=65536",
                "transaction.state.log.num.partitions=3",
                "transaction.state.log.segment.bytes=65536");
        ReplicaFiles files;
        String summary;
        try (Lograft cluster = Lograft.connect(brokers.bootstrap());
                TransactionLoad load = new TransactionLoad(
                        cluster, Map.of("bootstrap.servers", brokers.kafkaBootstrap()), soak.reports())) {
            load.start(seed, ClientLibraries.available(brokers), PAUSE_MAX);
            load.awaitCommits(HEALING_MAX);
            String faults = soak.suffer(cluster, seed, load::note, () -> {
                load.awaitCommits(HEALING_MAX);
                System.out.println("commits " + load.commitCounts());
            });
            summary = faults
                    + load.finish(
                            COMMITS_PER_MINUTE_MIN * (1 + (int) soak.time().toMinutes()), HEALING_MAX);
            Faults.awaitHealth(cluster, HEALING_MAX);
            files = ReplicaFiles.of(cluster, TestTopic.NAME);
        } finally {
            soak.keepBrokerLogs();
        }
        brokers.stop(brokers.ids());
        files.assertSameEverywhere(brokers);
        soak.report(summary);
    }
}
