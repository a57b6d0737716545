package io.lograft.it.faults;

import io.lograft.client.Lograft;
import io.lograft.it.ClusterProcesses;
import io.lograft.it.ReplicaFiles;
import io.lograft.it.TestTopic;
import io.lograft.it.hosts.Hosts;
import io.lograft.it.transactions.TransactionLoad;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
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
@Tag("programs")
class TransactionSoakTest {
    private static final Duration TIME = Integer.getInteger("soak.minutes") == null
            ? Duration.ofSeconds(25)
            : Duration.ofMinutes(Integer.getInteger("soak.minutes"));
    private static final int BROKERS = Integer.getInteger("soak.brokers", 3);
    private static final int COMMITS_MIN = 10 * (1 + (int) TIME.toMinutes());
    private static final Duration HEALING_MAX = Duration.ofMinutes(5);
    private static final Path REPORTS = Path.of("target", "transaction-soak").toAbsolutePath();
    /** Even a short run has every coordinator and partition recover its open transactions. */
    private static final RandomFault FIRST_FAULT =
            new RandomFault(FaultKind.KILL_ALL, Faults.duration(FaultKind.KILL_ALL), false);

    @RegisterExtension
    final ClusterProcesses brokers =
            (Hosts.arePossible() ? ClusterProcesses.onHosts(BROKERS) : new ClusterProcesses(BROKERS)).withKafka();

    @TempDir
    Path directory;

    @Test
    void transactionsStayAtomicUnderRandomFaults() throws Exception {
        long seed = Long.getLong("soak.seed", 1);
        System.out.println("seed " + seed);
        clearReports();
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
                TransactionLoad load = new TransactionLoad(cluster, brokers, REPORTS)) {
            load.start(seed);
            load.awaitCommits(HEALING_MAX);
            int faultCount = suffer(cluster, load, new Random(seed));
            summary = "seed %d, %d faults in %d s, %s faults of the network%n%s"
                    .formatted(
                            seed,
                            faultCount,
                            TIME.toSeconds(),
                            brokers.isOnHosts() ? "with" : "without",
                            load.finish(COMMITS_MIN, HEALING_MAX));
            Faults.awaitHealth(cluster, HEALING_MAX);
            files = ReplicaFiles.of(cluster, TestTopic.NAME);
        } finally {
            for (int id : brokers.ids()) {
                Files.writeString(REPORTS.resolve("broker-" + id + ".log"), brokers.said(id));
            }
        }
        brokers.stop(brokers.ids());
        files.assertSameEverywhere(brokers);
        Files.writeString(REPORTS.resolve("summary.txt"), summary);
        System.out.println(summary);
    }

    /** Returns the number of faults, once the cluster has healed from the last. */
    private int suffer(Lograft cluster, TransactionLoad load, Random random) {
        Faults faults = new Faults(brokers, cluster, random);
        long endNs = System.nanoTime() + TIME.toNanos();
        int count = 0;
        for (; System.nanoTime() < endNs; count++) {
            RandomFault fault = count == 0 ? FIRST_FAULT : RandomFault.draw(brokers, random);
            load.note("fault: " + fault.kind().text());
            int victim = fault.inject(faults);
            load.note("end of the fault of broker " + victim);
            if (!fault.isHasty()) {
                Faults.awaitHealth(cluster, HEALING_MAX);
                load.awaitCommits(HEALING_MAX);
            }
            Faults.pause(RandomFault.extraTime(random));
            System.out.printf("%s (broker %d), commits %s%n", fault.kind().text(), victim, load.commitCounts());
        }
        Faults.awaitHealth(cluster, HEALING_MAX);
        load.awaitCommits(HEALING_MAX);
        return count;
    }

    private static void clearReports() throws IOException {
        List<Path> old;
        try (Stream<Path> files = Files.list(Files.createDirectories(REPORTS))) {
            old = files.toList();
        }
        for (Path file : old) {
            Files.delete(file);
        }
    }
}
