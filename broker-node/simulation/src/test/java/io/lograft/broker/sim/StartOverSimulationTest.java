package io.lograft.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.LogReadSizeLimit;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.sim.tiering.SimTiering;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.model.BrokerId;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Replicas of a tiered partition start over inside an aborted transaction, and one of them uploads the rest of it.
 * Random faults seldom get there, because the uploads must stand still from the loss of a disk until a change of leader.
 */
@Tag("simulation")
@Tag("long")
class StartOverSimulationTest {
    private static final int ROUNDS = 2;
    private static final long SEARCH_MS = 40_000;

    @Test
    @Tag("seeded")
    void readersGetTheSameWhicheverReplicaHasUploadedAnObject() {
        TestSeeds.of(TestSize.of(1, 30)).stream().forEach(StartOverSimulationTest::run);
    }

    /** Shows that the runs reach the state that they are about. */
    @Test
    @Tag("long")
    void twoObjectsListOneTransactionFromDifferentOffsets() {
        assertThat(LongStream.range(1, 20).mapToObj(StartOverSimulationTest::run))
                .anyMatch(cluster -> cluster.tiering().orElseThrow().checker().hasUnequalAbortedLists());
    }

    private static SimCluster run(long seed) {
        SimCluster cluster = SimCluster.withSafeDefaults(seed, SimWorkload.TIERED_TRANSACTIONS);
        try {
            cluster.run(() -> {
                for (int round = 0; round < ROUNDS; round++) {
                    awaitTransactionAcrossTheLocalStart(cluster).ifPresent(leader -> startOver(cluster, leader));
                }
            });
        } catch (SimulationFailure failure) {
            throw new AssertionError(
                    "seed " + seed + ": " + failure + "\n" + cluster.world().lastEvents(), failure);
        }
        return cluster;
    }

    private static Optional<ReplicaWatch> awaitTransactionAcrossTheLocalStart(SimCluster cluster) {
        SimWorld world = cluster.world();
        long limitMs = world.nowMs() + SEARCH_MS;
        Optional<ReplicaWatch> found = Optional.empty();
        while (found.isEmpty() && world.nowMs() < limitMs) {
            world.runUntil(world.nowMs() + 20);
            found = cluster.machines().stream()
                    .flatMap(machine -> machine.process().replicas().stream())
                    .filter(replica -> cluster.userPartitions().contains(replica.partition()))
                    .filter(replica -> replica.core().isLeader() && beginsInsideAnAbort(replica))
                    .findFirst();
        }
        return found;
    }

    /** Returns true if an aborted transaction began below the local start, and its marker is not uploaded. */
    private static boolean beginsInsideAnAbort(ReplicaWatch leader) {
        PartitionLog log = leader.log().real();
        long remoteEnd = log.remote().endOffset();
        LogReadSizeLimit oneBatch = new LogReadSizeLimit(1, Integer.MAX_VALUE);
        try {
            return log
                    .readCommitted(remoteEnd, oneBatch, log.logEndOffset(), SegmentReadCache.unshared())
                    .aborted()
                    .stream()
                    .anyMatch(aborted -> aborted.firstOffset() < log.logStartOffset());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** Gives each follower an empty disk in turn, and then kills the leader, while nothing is uploaded. */
    private static void startOver(SimCluster cluster, ReplicaWatch leader) {
        SimTiering tiering = cluster.tiering().orElseThrow();
        tiering.refuseAllCalls();
        SimMachine first = leader.process().machine();
        for (BrokerId replica :
                cluster.partitionImage(leader.partition()).orElseThrow().replicaIds()) {
            SimMachine follower = cluster.machine(replica.value());
            if (follower != first) {
                follower.crash();
                follower.storage().wipeAll();
                restart(cluster, follower);
            }
        }
        first.crash();
        restart(cluster, first);
        tiering.heal();
        cluster.world().runUntil(cluster.world().nowMs() + 10_000);
    }

    private static void restart(SimCluster cluster, SimMachine machine) {
        machine.start();
        cluster.await(
                "broker " + machine.id() + " to be in sync",
                () -> machine.process().isSettled()
                        && cluster.partitions().stream()
                                .map(partition ->
                                        cluster.partitionImage(partition).orElseThrow())
                                .allMatch(image ->
                                        image.isr().size() == image.replicas().size()));
    }
}
