package io.lograft.it.faults;

import io.lograft.client.Lograft;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.ReplicaFiles;
import io.lograft.it.fixtures.TestTopic;
import io.lograft.it.load.KafkaLoad;
import io.lograft.it.load.LoadShape;
import io.lograft.it.load.RecordLoad;
import io.lograft.testing.TestSeeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * One fault after the other under load of our and Kafka's clients, each healed before the next; then all is audited. With
 * {@code -Dit.records} the load is cut into one part for each fault, which comes in the middle of its part.
 */
final class FaultSeries {
    private static final Duration HEALING_MAX = Duration.ofMinutes(3);
    private static final Duration LOAD_MAX = Duration.ofMinutes(10);

    private FaultSeries() {}

    /** Starts the brokers in this directory, and stops them in the end. */
    static void run(ClusterProcesses brokers, Path directory, List<FaultKind> kinds) throws Exception {
        long seed = TestSeeds.one();
        System.out.println("seed " + seed);
        brokers.start(directory);
        ReplicaFiles files;
        try (Lograft cluster = Lograft.connect(brokers.bootstrap())) {
            TestTopic.createWithDefaultFlushMode(cluster);
            Faults.awaitHealth(cluster, HEALING_MAX);
            Faults faults = new Faults(brokers, cluster, new Random(seed));
            try (RecordLoad load = RecordLoad.start(cluster, TestTopic.NAME, LoadShape.DEFAULT);
                    KafkaLoad kafka = KafkaLoad.start(cluster, brokers.kafkaBootstrap())) {
                load.awaitAcknowledged(2_000, HEALING_MAX);
                int part = LoadShape.DEFAULT.recordsMin() / kinds.size();
                int partEnd = 0;
                for (FaultKind kind : kinds) {
                    if (part > 0) {
                        partEnd += part;
                        load.holdAt(partEnd);
                        load.awaitAcknowledged(partEnd - part / 2, LOAD_MAX);
                    }
                    System.out.println(FaultRun.run(faults, kind, cluster, load, HEALING_MAX));
                    kafka.check();
                }
                load.finish(LOAD_MAX);
                load.audit(cluster);
                System.out.println("Kafka's clients: " + kafka.finish(HEALING_MAX));
            }
            files = ReplicaFiles.of(cluster, TestTopic.NAME);
        }
        brokers.stop(brokers.ids());
        files.assertSameEverywhere(brokers);
    }
}
