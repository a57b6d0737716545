package io.lograft.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.lograft.broker.sim.queue.QueueChecker;
import io.lograft.broker.sim.transaction.SimTransaction.Told;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clusters under faults, by seed: always the same ones, unless {@code -Dtests.seed=N} asks for one or {@code -Dtests.seeds=N}
 * for that many. {@code -Dsim.mutation=NAME} makes a mistake on purpose, and {@code -Dsim.trace=N} sets how many
 * events are printed with a failure.
 */
@Tag("simulation")
class SimulationTest {
    private static final int FIXED_SEEDS = TestSize.of(20, 200);
    private static final int FIXED_COMPACTED_SEEDS = TestSize.of(4, 40);
    private static final int FIXED_TRANSACTION_SEEDS = TestSize.of(3, 60);
    private static final int FIXED_COMPACTED_TRANSACTION_SEEDS = TestSize.of(2, 30);
    private static final int FIXED_FOLLOWER_SEEDS = TestSize.of(5, 60);
    private static final int FIXED_FOLLOWER_TRANSACTION_SEEDS = TestSize.of(1, 20);
    private static final int FIXED_QUEUE_SEEDS = TestSize.of(3, 60);
    private static final int FIXED_COMPACTED_QUEUE_SEEDS = TestSize.of(2, 30);
    private static final int FIXED_TIERED_SEEDS = TestSize.of(6, 90);
    private static final int FIXED_TIERED_TRANSACTION_SEEDS = TestSize.of(1, 20);
    private static final int FIXED_BACKUP_SEEDS = TestSize.of(3, 40);

    @Test
    @Tag("seeded")
    void noSeedBreaksAPromise() {
        run(SimWorkload.PLAIN, FIXED_SEEDS);
    }

    @Test
    @Tag("seeded")
    void noSeedBreaksAPromiseOfACompactedTopic() {
        run(SimWorkload.COMPACTED, FIXED_COMPACTED_SEEDS);
    }

    @Test
    @Tag("seeded")
    void noSeedBreaksAPromiseOfTransactions() {
        run(SimWorkload.TRANSACTIONS, FIXED_TRANSACTION_SEEDS);
    }

    @Test
    @Tag("seeded")
    @Tag("slow")
    void noSeedBreaksAPromiseOfTransactionsInACompactedTopic() {
        run(SimWorkload.COMPACTED_TRANSACTIONS, FIXED_COMPACTED_TRANSACTION_SEEDS);
    }

    @Test
    @Tag("seeded")
    void noSeedBreaksAPromiseToReadersOfFollowers() {
        run(SimWorkload.FOLLOWER_READS, FIXED_FOLLOWER_SEEDS);
    }

    @Test
    @Tag("seeded")
    @Tag("slow")
    void noSeedBreaksAPromiseOfTransactionsToReadersOfFollowers() {
        run(SimWorkload.FOLLOWER_TRANSACTIONS, FIXED_FOLLOWER_TRANSACTION_SEEDS);
    }

    @Test
    @Tag("seeded")
    void noSeedBreaksAPromiseOfAQueue() {
        run(SimWorkload.QUEUES, FIXED_QUEUE_SEEDS);
    }

    @Test
    @Tag("seeded")
    @Tag("slow")
    void noSeedBreaksAPromiseOfAQueueOnACompactedTopic() {
        run(SimWorkload.COMPACTED_QUEUES, FIXED_COMPACTED_QUEUE_SEEDS);
    }

    @Test
    @Tag("seeded")
    void noSeedBreaksAPromiseOfATieredTopic() {
        run(SimWorkload.TIERED, FIXED_TIERED_SEEDS);
    }

    @Test
    @Tag("seeded")
    @Tag("slow")
    void noSeedBreaksAPromiseOfTransactionsInATieredTopic() {
        run(SimWorkload.TIERED_TRANSACTIONS, FIXED_TIERED_TRANSACTION_SEEDS);
    }

    @Test
    @Tag("seeded")
    void noSeedBreaksAPromiseOfABackup() {
        run(SimWorkload.BACKED_UP, FIXED_BACKUP_SEEDS);
    }

    @Test
    @Tag("seeded")
    @Tag("slow")
    void uploadsAreCommittedTheSameWayEveryTime() {
        // The faults of some seeds leave little time for uploads.
        long commits = 0;
        for (long seed : TestSeeds.atLeast(10).toArray()) {
            SimCluster cluster = new SimCluster(seed, SimWorkload.TIERED, Mutation.NONE, false);
            assertThat(cluster.run()).isEqualTo(new SimCluster(seed, SimWorkload.TIERED, Mutation.NONE, true).run());
            commits += cluster.tiering().orElseThrow().checker().commits();
            if (commits > 20) {
                break;
            }
        }
        assertThat(commits).isGreaterThan(20);
    }

    @Test
    @Tag("slow")
    void aQueueFinishesAndBuriesRecordsTheSameWayEveryTime() {
        SimCluster cluster = new SimCluster(1, SimWorkload.QUEUES, Mutation.NONE, false);

        assertThat(cluster.run()).isEqualTo(new SimCluster(1, SimWorkload.QUEUES, Mutation.NONE, true).run());
        QueueChecker checker = cluster.queues().orElseThrow().checker();
        assertThat(checker.confirmedCount()).isGreaterThan(50);
        assertThat(checker.deadLetterCount()).isPositive();
    }

    @Test
    void followersServeConsumers() {
        SimCluster cluster = new SimCluster(1, SimWorkload.FOLLOWER_READS, Mutation.NONE, false);
        cluster.run();

        assertThat(cluster.followerBatches()).isGreaterThan(20);
    }

    private static void run(SimWorkload workload, int fixedSeeds) {
        if (TestSeeds.isReplay()) {
            long only = TestSeeds.one();
            System.out.println("simulation: seed " + only + ": " + SimRunner.runOne(workload, only));
        } else {
            TestSeeds seeds = TestSeeds.of(fixedSeeds);
            SimRunner.run(workload, seeds.first(), seeds::contains);
        }
    }

    @Test
    @Tag("slow")
    @Tag("seeded")
    void aSeedLeadsToTheSameRunEveryTime() {
        assumeThat(TestSeeds.isReplay()).as("a single seed was asked for").isFalse();
        for (long seed : TestSeeds.of(TestSize.of(2, 8)).toArray()) {
            assertThat(new SimCluster(seed, Mutation.NONE, false).run())
                    .isEqualTo(new SimCluster(seed, Mutation.NONE, true).run());
        }
    }

    @Test
    @Tag("slow")
    void transactionsCommitAndFailTheSameWayEveryTime() {
        SimWorkload workload = SimWorkload.COMPACTED_TRANSACTIONS;
        SimCluster cluster = new SimCluster(1, workload, Mutation.NONE, false);

        assertThat(cluster.run()).isEqualTo(new SimCluster(1, workload, Mutation.NONE, true).run());
        assertThat(cluster.transactionChecker().count(Told.COMMITTED)).isGreaterThan(10);
        assertThat(cluster.transactionChecker().count(Told.NOT_COMMITTED)).isPositive();
        assertThat(cluster.compactions().removedValues()).isPositive();
    }

    @Test
    @Tag("seeded")
    @Tag("slow")
    void compactionRemovesValuesAndTombstonesTheSameWayEveryTime() {
        // The faults of some seeds leave no time for a tombstone to expire.
        long removedValues = 0;
        long removedTombstones = 0;
        for (long seed : TestSeeds.atLeast(10).toArray()) {
            SimCluster cluster = new SimCluster(seed, SimWorkload.COMPACTED, Mutation.NONE, false);
            assertThat(cluster.run()).isEqualTo(new SimCluster(seed, SimWorkload.COMPACTED, Mutation.NONE, true).run());
            removedValues += cluster.compactions().removedValues();
            removedTombstones += cluster.compactions().removedTombstones();
            if (removedTombstones > 0) {
                break;
            }
        }
        assertThat(removedValues).isPositive();
        assertThat(removedTombstones).isPositive();
    }
}
