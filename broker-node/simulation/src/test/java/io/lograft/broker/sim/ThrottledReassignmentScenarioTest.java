package io.lograft.broker.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.app.member.BrokerReplicationStack;
import io.lograft.broker.replica.transport.CatchUpRateAdjuster;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.PartitionTarget;
import io.lograft.model.BrokerId;
import io.lograft.testing.TestSeeds;
import io.lograft.testing.TestSize;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The run has no fault, so {@link NeedlessCureChecker} fails it on any verdict. */
@Tag("simulation")
class ThrottledReassignmentScenarioTest {
    private SimCluster cluster;

    /**
     * The log is so small that the first message brings the new replica to its end. Then the throttle is used up.
     */
    @Test
    @Tag("seeded")
    void aTargetThatCaughtUpOnceAndWaitsForItsThrottleIsNotSick() {
        TestSeeds.of(TestSize.of(1, 24)).stream().forEach(this::run);
    }

    /** With this seed, a write arrives before the replica has joined the ISR. */
    @Test
    void aTargetThatAWriteOvertakesBeforeItJoinsIsNotSick() {
        run(11);
    }

    @Test
    @Tag("long")
    void anOperatorsMoveWithoutAThrottleIgnoresTheBrokersRate() {
        cluster = SimCluster.withSafeDefaults(11, SimWorkload.PLAIN);
        cluster.allowSingleReplica();
        cluster.run(() -> {
            cluster.steadyClients();
            reassign(0, 1);
            cluster.await("two replicas to be removed", () -> !isReassigning());
            cluster.world().runUntil(cluster.world().nowMs() + 1_000);

            limitCopies(1);
            reassign(0, 1, 2, 3);
            cluster.world().runUntil(cluster.world().nowMs() + 3_000);

            assertThat(isReassigning()).isFalse();
            limitCopies(0);
        });
    }

    private void limitCopies(long bytesPerSecond) {
        BrokerReplicationStack leader = cluster.process(1).member();
        new CatchUpRateAdjuster(leader.followers().throttle(), leader.leaders().intake()).limit(bytesPerSecond);
    }

    private void run(long seed) {
        cluster = SimCluster.withSafeDefaults(seed, SimWorkload.PLAIN);
        cluster.run(() -> {
            cluster.steadyClients();
            reassign(0, 1, 2);
            cluster.await("the third replica to be removed", () -> !isReassigning());
            cluster.world().runUntil(cluster.world().nowMs() + 500);
            reassign(100, 1, 2, 3);
            cluster.world().runUntil(cluster.world().nowMs() + 8_000);
            reassign(0, 1, 2, 3);
        });
    }

    private void reassign(long bytesPerSecond, int... brokers) {
        List<BrokerId> replicas = IntStream.of(brokers).mapToObj(BrokerId::new).toList();
        List<PartitionTarget> targets = cluster.userPartitions().stream()
                .map(partition -> new PartitionTarget(partition, replicas))
                .toList();
        cluster.await(
                "the reassignment",
                () -> cluster.quorum()
                        .administer(new MetadataCommand.ReassignPartitions(targets, bytesPerSecond, false))
                        .isPresent());
    }

    private boolean isReassigning() {
        return cluster.userPartitions().stream()
                .flatMap(partition -> cluster.partitionImage(partition).stream())
                .anyMatch(partition -> partition.reassignment().isPresent());
    }
}
