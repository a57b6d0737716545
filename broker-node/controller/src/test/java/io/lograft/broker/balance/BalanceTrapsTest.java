package io.lograft.broker.balance;

import static io.lograft.broker.balance.SimulatedCluster.GB;
import static io.lograft.broker.balance.SimulatedCluster.HOUR;
import static io.lograft.broker.balance.SimulatedCluster.MINUTE;
import static io.lograft.broker.balance.SimulatedCluster.id;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.balance.BalanceSettings.Mode;
import io.lograft.metadata.command.HealingState;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.PlannedMove;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.PartitionId;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The ways in which other balancers have failed. Each story must pass as it is, and must fail for the named reason once
 * the mistake is planted. {@code CatchUpSendThrottleTest} and {@code BalancerRuntimeTest} have the traps of throttling.
 */
@Tag("slow")
final class BalanceTrapsTest {

    private static void trap(BalanceMistake mistake, String failure, String racks, Consumer<SimulatedCluster> story) {
        story.accept(new SimulatedCluster(racks));
        assertThatThrownBy(() -> story.accept(new SimulatedCluster(racks, mistake, 1)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(failure);
    }

    @Test
    void oldReportsDoNotFillOneBrokerAgainAndAgain() {
        trap(BalanceMistake.MOVES_UNDER_WAY_ARE_NOT_COUNTED, "the disk of broker 4", "---", cluster -> {
            cluster.topic(40, 3, 4 * GB, 0);
            cluster.add('-', 100 * GB);
            cluster.kill(3);
            cluster.run(MINUTE);
            cluster.reportEvery(0);
            cluster.run(3 * HOUR);
            assertThat(cluster.disks(4).share(0)).isBetween(0.85, 0.9);
        });
    }

    @Test
    void aDiskDoesNotHoverAtItsLimit() {
        trap(BalanceMistake.ONE_THRESHOLD, "moves while the disk wobbles", "----", cluster -> {
            cluster.topic(200, 2, GB, 0);
            cluster.disks(1).fillTo(0, 0.79);
            cluster.run(HOUR);
            assertThat(cluster.takeMoves()).isEmpty();
            cluster.disks(1).fillTo(0, 0.81);
            cluster.run(HOUR);
            assertThat(cluster.takeMoves()).isNotEmpty().allMatch(move -> move.reason() == MoveReason.FULL_DISK);
            cluster.disks(1).fillTo(0, cluster.disks(1).share(0) + 0.04);
            cluster.run(HOUR);
            assertThat(cluster.takeMoves()).as("moves while the disk wobbles").isEmpty();
        });
    }

    @Test
    void racksAreNotRepairedOntoTheDiskThatWasRelieved() {
        trap(BalanceMistake.TWO_PLANNERS, "the disk of broker 1", "abb", cluster -> {
            cluster.topic(30, 2, 10 * GB, 0);
            cluster.disks(1).fillTo(0, 0.97);
            cluster.run(4 * HOUR);
            assertThat(cluster.disks(1).share(0)).isLessThanOrEqualTo(0.9);
            assertThat(cluster.mostInOneRack()).isEqualTo(2);
            cluster.takeMoves();
            cluster.run(4 * HOUR);
            assertThat(cluster.takeMoves()).isEmpty();

            cluster.disks(1).fillTo(0, 0.4);
            cluster.run(4 * HOUR);
            assertThat(cluster.mostInOneRack()).isOne();
        });
    }

    @Test
    void maintenanceMovesNothingAndEndsByItself() {
        trap(BalanceMistake.MAINTENANCE_IS_IGNORED, "moves during maintenance", "----", cluster -> {
            cluster.topic(12, 3, GB, 0);
            cluster.submit(new MetadataCommand.SetMaintenance(id(2), cluster.nowMs() + 4 * HOUR));
            cluster.kill(2);
            cluster.run(4 * HOUR - MINUTE);
            assertThat(cluster.takeMoves()).as("moves during maintenance").isEmpty();
            cluster.run(20 * MINUTE);
            cluster.assertWhole();
        });
    }

    @Test
    void oneBrokersMaintenanceHoldsUpNeitherHealingNorADecommission() {
        trap(BalanceMistake.MAINTENANCE_STOPS_EVERYTHING, "not whole", "-----", cluster -> {
            cluster.topic(20, 3, GB, 0);
            cluster.submit(new MetadataCommand.SetMaintenance(id(1), cluster.nowMs() + 4 * HOUR));
            cluster.kill(2);
            cluster.retire(3, Optional.empty());
            cluster.run(HOUR);
            cluster.assertWhole();
            assertThat(cluster.replicaCount(3)).isZero();
        });
    }

    @Test
    void aNewControllerListensBeforeItTakesBrokersForDead() {
        trap(BalanceMistake.NEW_CONTROLLER_DOES_NOT_LISTEN, "moves after the outage", "-----", cluster -> {
            cluster.topic(20, 3, GB, 0);
            cluster.kill(4, 5);
            cluster.run(MINUTE);
            cluster.skip(5 * HOUR);
            cluster.electController();
            cluster.run(MINUTE);
            cluster.start(4);
            cluster.start(5);
            cluster.run(HOUR);
            assertThat(cluster.takeMoves()).as("moves after the outage").isEmpty();
        });
    }

    @Test
    void aLostRackStartsNoStormOfCopies() {
        trap(BalanceMistake.RACKS_ARE_NOT_SEEN, "moves while the rack is away", "aabbcc", cluster -> {
            cluster.topic(24, 3, GB, 0);
            cluster.kill(5, 6);
            cluster.run(3 * HOUR);
            assertThat(cluster.takeMoves()).as("moves while the rack is away").isEmpty();
            assertThat(cluster.status().blockedCount()).isEqualTo(24);
            assertThat(cluster.broker(5).healing().observed().obstacle()).contains("a whole rack");
            cluster.start(5);
            cluster.start(6);
            cluster.run(MINUTE);
            assertThat(cluster.broker(5).healing()).isEqualTo(HealingState.NONE);
        });
    }

    @Test
    void aFailureIsHealedOnceThoughItFellIntoAPauseAndControllersKeepChanging() {
        trap(BalanceMistake.FAILURES_ARE_NOT_STORED, "not whole", "----", cluster -> {
            cluster.topic(12, 3, GB, 0);
            cluster.mode(Mode.OFF);
            cluster.kill(4);
            cluster.run(HOUR);
            assertThat(cluster.takeMoves()).isEmpty();
            cluster.mode(Mode.HEAL);
            for (int term = 0; term < 10; term++) {
                cluster.electController();
                cluster.run(3 * MINUTE);
            }
            cluster.assertWhole();
            assertThat(cluster.takeMoves())
                    .extracting(PlannedMove::partition)
                    .hasSize(9)
                    .doesNotHaveDuplicates();
        });
    }

    @Test
    void healingNeedsNoReports() {
        trap(BalanceMistake.WAITS_FOR_ALL_REPORTS, "not whole", "----", cluster -> {
            cluster.topic(12, 3, GB, 0);
            cluster.reportEvery(0);
            cluster.kill(4);
            cluster.run(HOUR);
            cluster.assertWhole();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aSecondFailureStrandsNoMove(boolean isOfTheNewReplica) {
        trap(BalanceMistake.MOVES_ARE_NEVER_REDIRECTED, "not whole", "------", cluster -> {
            PartitionId partition = cluster.topic(1, 3, 100 * GB, 0);
            cluster.kill(cluster.partition(partition).leader());
            cluster.run(20 * MINUTE);
            PartitionImage moving = cluster.partition(partition);
            cluster.kill(
                    isOfTheNewReplica
                            ? moving.reassignment()
                                    .orElseThrow()
                                    .added()
                                    .getFirst()
                                    .value()
                            : moving.leader());
            cluster.electController();
            cluster.run(2 * HOUR);
            cluster.assertWhole();
        });
    }

    @Test
    void noMoveFillsTheSmallerOfTwoDirectories() {
        trap(BalanceMistake.DIRECTORIES_ARE_NOT_NAMED, "the disk of broker 4", "---", cluster -> {
            cluster.topic(30, 3, 10 * GB, 0);
            cluster.add('-', 50 * GB, 1_000 * GB);
            cluster.kill(3);
            cluster.run(4 * HOUR);
            cluster.assertWhole();
        });
    }

    @Test
    void anOperatorsMovesStay() {
        trap(BalanceMistake.PINS_ARE_NOT_SEEN, "moves against the operator", "aabb", cluster -> {
            cluster.mode(Mode.EVEN);
            cluster.topic(12, 2, GB, 1e6);
            cluster.partitions(any -> true).forEach(partition -> cluster.reassign(partition, 1, 2));
            cluster.run(4 * HOUR);
            assertThat(cluster.takeMoves()).as("moves against the operator").isEmpty();
            assertThat(cluster.status().blocked().keySet())
                    .isNotEmpty()
                    .allMatch(why -> why.cause() == MoveBlockedReason.Cause.PINNED);

            cluster.kill(2);
            cluster.run(HOUR);
            cluster.assertWhole();
        });
    }

    @Test
    void blockedMovesHaveAnExplanation() {
        trap(BalanceMistake.HOLDUPS_ARE_NOT_TOLD, "without an explanation", "---", cluster -> {
            cluster.topic(3, 3, 30 * GB, 0);
            cluster.kill(3);
            cluster.run(5 * MINUTE);
            assertThat(cluster.status().brokers())
                    .extracting(BrokerHealingStatus::text)
                    .containsExactly(
                            "has been down since 2027-01-15T08:00:30Z. Its 3 replicas will be replaced if it is not back by 2027-01-15T08:15:30Z, in 10 min");
            assertThat(cluster.status().blockedCount()).isZero();
            cluster.run(15 * MINUTE);
            assertThat(cluster.status().blocked().keySet())
                    .extracting(MoveBlockedReason::text)
                    .containsExactly("broker 3 is down, but no other broker is free to take a replica");
            assertThat(cluster.status().blockedCount()).isEqualTo(3);

            cluster.add('-', 1_000 * GB);
            cluster.run(MINUTE);
            assertThat(cluster.status().moves())
                    .extracting(BalanceStatus.Move::secondsLeft)
                    .containsExactly(570L);
            assertThat(cluster.status().blocked().keySet())
                    .extracting(MoveBlockedReason::cause)
                    .containsExactly(MoveBlockedReason.Cause.QUEUED);
        });
    }
}
