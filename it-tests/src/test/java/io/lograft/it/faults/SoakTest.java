package io.lograft.it.faults;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.ReplicaFiles;
import io.lograft.it.fixtures.TestTopic;
import io.lograft.it.hosts.Hosts;
import io.lograft.it.load.Audit;
import io.lograft.it.load.KafkaLoad;
import io.lograft.it.load.LoadShape;
import io.lograft.it.load.NamedLoad;
import io.lograft.it.load.RecordLoad;
import io.lograft.testing.TestSeeds;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random faults, one every few seconds, under a load of producers, with and without names, of consumers, of a group whose
 * members come and go, and of Kafka's Java clients; at the end all is healed, audited and compared, and a summary is printed and written to {@code target/soak.txt}. {@code make soak MINUTES=30 SEED=…} runs it
 * long. Brokers are on hosts of their own where that is possible, else on loopback and without faults of the network.
 */
@Tag("faults")
@Tag("long")
class SoakTest {
    private static final Duration TIME = Integer.getInteger("soak.minutes") == null
            ? Duration.ofSeconds(10)
            : Duration.ofMinutes(Integer.getInteger("soak.minutes"));
    private static final int BROKERS = Integer.getInteger("soak.brokers", 3);
    private static final int RATE = Integer.getInteger("soak.rate", 3_000);
    private static final Duration HEALING_MAX = Duration.ofMinutes(5);
    /** Shorter than {@code metadata.max.age.ms}, after which a consumer would look around by itself. */
    private static final Duration READING_MAX = Duration.ofMinutes(3);

    @RegisterExtension
    final ClusterProcesses brokers =
            (Hosts.arePossible() ? ClusterProcesses.onHosts(BROKERS) : new ClusterProcesses(BROKERS)).withKafka();

    @TempDir
    Path directory;

    @Test
    void randomFaultsLoseNothing() throws Exception {
        long seed = TestSeeds.one();
        SoakSummary summary = new SoakSummary(seed, BROKERS, brokers.isOnHosts(), RATE);
        System.out.println(summary.begin());
        brokers.start(directory, "log.segment.bytes=16777216");
        ReplicaFiles files;
        String others;
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            TestTopic.create(cluster);
            Faults.awaitHealth(cluster, HEALING_MAX);
            LoadShape shape = new LoadShape(3, 3, 0, RATE, Duration.ofMinutes(10));
            try (RecordLoad load = RecordLoad.start(cluster, TestTopic.NAME, shape);
                    NamedLoad named = NamedLoad.start(cluster, seed);
                    KafkaLoad kafka = KafkaLoad.start(cluster, brokers.kafkaBootstrap())) {
                load.awaitAcknowledged(1_000, HEALING_MAX);
                suffer(cluster, load, kafka, new Random(seed), summary);
                load.finish(Duration.ofMinutes(10));
                named.finish(HEALING_MAX);
                Audit.Report report = load.auditWithFailures(cluster);
                summary.end(load, report);
                Files.createDirectories(Path.of("target"));
                Files.writeString(Path.of("target", "soak.txt"), summary.toString());
                System.out.println(summary);
                report.assertClean();
                others = named.audit() + "Kafka clients " + kafka.finish(HEALING_MAX) + "\n";
            }
            files = ReplicaFiles.of(cluster, TestTopic.NAME);
        }
        brokers.stop(brokers.ids());
        files.assertSameEverywhere(brokers);
        Files.writeString(Path.of("target", "soak.txt"), summary + others + SoakSummary.VERIFIED);
        System.out.println(others + SoakSummary.VERIFIED);
    }

    private void suffer(Lograft cluster, RecordLoad load, KafkaLoad kafka, Random random, SoakSummary summary) {
        Faults faults = new Faults(brokers, cluster, random);
        long end = System.nanoTime() + TIME.toNanos();
        boolean isWhole = true;
        while (System.nanoTime() < end) {
            RandomFault fault = RandomFault.draw(brokers, random);
            FaultKind kind = fault.kind();
            boolean isHasty = fault.isHasty();
            load.beginWindow();
            long begun = System.nanoTime();
            int victim = fault.inject(faults);
            long ended = System.nanoTime();
            if (isHasty) {
                summary.hasty(kind);
                Faults.pause(RandomFault.extraTime(random));
            } else {
                load.awaitAcknowledged(load.acknowledgedCount() + 200, HEALING_MAX);
                Faults.awaitHealth(cluster, HEALING_MAX);
                summary.healed(kind, isWhole, load.longestPause(), Duration.ofNanos(System.nanoTime() - ended));
                kafka.awaitReaders(READING_MAX);
            }
            isWhole = !isHasty;
            load.check();
            System.out.printf(
                    "%s (broker %d) for %d ms%s, %d records acknowledged%n",
                    kind.text(),
                    victim,
                    Duration.ofNanos(ended - begun).toMillis(),
                    isHasty
                            ? ", no time to heal"
                            : ", longest pause " + load.longestPause().toMillis() + " ms",
                    load.acknowledgedCount());
        }
        load.awaitAcknowledged(load.acknowledgedCount() + 200, HEALING_MAX);
        Faults.awaitHealth(cluster, HEALING_MAX);
    }
}
