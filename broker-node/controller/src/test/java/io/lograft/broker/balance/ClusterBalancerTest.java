package io.lograft.broker.balance;

import static io.lograft.broker.balance.SimulatedCluster.GB;
import static io.lograft.broker.balance.SimulatedCluster.HOUR;
import static io.lograft.broker.balance.SimulatedCluster.MINUTE;
import static io.lograft.broker.balance.SimulatedCluster.id;
import static io.lograft.broker.balance.SimulatedCluster.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.balance.BalanceSettings.Mode;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealingState;
import io.lograft.metadata.command.HealthVerdict;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.PlannedMove;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.Retirement;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.testing.TestSeeds;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the balancer does for each kind of event, in a {@link SimulatedCluster}. */
@Tag("slow")
final class ClusterBalancerTest {

    @Test
    void aSlowRollingRestartMovesNothing() {
        SimulatedCluster cluster = new SimulatedCluster("aabbcc");
        cluster.mode(Mode.EVEN);
        cluster.topic(24, 3, GB, 1e6);
        for (int id = 1; id <= 6; id++) {
            cluster.stop(id);
            cluster.run(50 * MINUTE);
            cluster.start(id);
            cluster.run(MINUTE);
        }
        assertThat(cluster.takeMoves()).isEmpty();
    }

    @Test
    void aBrokerThatIsStartingAfterALongCleanStopIsNotDead() {
        SimulatedCluster cluster = new SimulatedCluster("----");
        cluster.topic(12, 3, GB, 0);
        cluster.stop(4);
        cluster.run(50 * MINUTE);

        cluster.register(4);
        cluster.run(14 * MINUTE);
        assertThat(cluster.takeMoves()).isEmpty();

        cluster.register(4);
        cluster.run(2 * MINUTE);
        assertThat(cluster.takeMoves()).as("starts that keep failing").isNotEmpty();
    }

    @Test
    void healingFillsNoBrokerBeyondItsLimitOfReplicas() {
        SimulatedCluster cluster = new SimulatedCluster("---");
        cluster.topic(12, 2, GB, 0);
        for (int id = 1; id <= 2; id++) {
            cluster.submit(new MetadataCommand.AlterSettings(
                    SettingsOwner.broker(new BrokerId(id)),
                    new TreeMap<>(Map.of("max.broker.partitions", "10")),
                    new TreeSet<>(),
                    false));
        }
        cluster.kill(3);
        cluster.run(HOUR);

        assertThat(cluster.takeMoves()).hasSize(4);
        assertThat(cluster.status().toString()).contains("REPLICA_LIMIT");
    }

    @Test
    void eachFailureOfABrokerGetsTheWholeWaitingTime() {
        SimulatedCluster cluster = new SimulatedCluster("----");
        cluster.topic(12, 3, GB, 0);
        for (int failure = 0; failure < 3; failure++) {
            cluster.kill(4);
            cluster.run(14 * MINUTE);
            cluster.start(4);
        }
        assertThat(cluster.takeMoves()).isEmpty();
    }

    @Test
    void aClockThatJumpsAheadKillsNoBrokerAtOnce() {
        SimulatedCluster cluster = new SimulatedCluster("----");
        cluster.topic(12, 3, GB, 0);
        cluster.kill(4);
        cluster.run(MINUTE);
        cluster.skip(HOUR);
        cluster.run(MINUTE);
        assertThat(cluster.takeMoves()).isEmpty();
    }

    @Test
    void aSplitNetworkHealsOnlyPartitionsThatRefuseWrites() {
        SimulatedCluster cluster = new SimulatedCluster("-------");
        cluster.topic(42, 3, GB, 0);
        cluster.kill(5, 6, 7);
        List<PartitionId> refusing =
                cluster.partitions(one -> one.hasLeader() && one.isr().size() == 1);
        cluster.run(2 * HOUR);
        assertThat(cluster.takeMoves())
                .extracting(PlannedMove::partition)
                .isNotEmpty()
                .hasSameElementsAs(refusing);
        assertThat(cluster.image().belowMinimumCount()).isZero();
    }

    @Test
    void theBrokersOfALostRackMayReturnOneAfterTheOther() {
        SimulatedCluster cluster = new SimulatedCluster("aaabbbccc");
        cluster.topic(18, 3, GB, 0);
        cluster.kill(7, 8, 9);
        cluster.run(HOUR);

        cluster.start(7);
        cluster.run(2 * MINUTE);
        cluster.start(8);
        cluster.run(2 * MINUTE);
        assertThat(cluster.takeMoves()).isEmpty();

        cluster.run(20 * MINUTE);
        assertThat(cluster.replicaCount(9)).as("on the one that stays away").isZero();
    }

    @Test
    void aRackIsLostEvenIfOneOfItsBrokersIsInMaintenance() {
        SimulatedCluster cluster = new SimulatedCluster("aaabbbccc");
        cluster.topic(18, 3, GB, 0);
        cluster.submit(new MetadataCommand.SetMaintenance(id(7), cluster.nowMs() + 4 * HOUR));

        cluster.kill(7, 8, 9);
        cluster.run(HOUR);

        assertThat(cluster.takeMoves()).isEmpty();
    }

    @Test
    void partitionsWithTheFewestReplicasInSyncComeFirst() {
        SimulatedCluster cluster = new SimulatedCluster("------");
        cluster.topic(60, 3, 10 * GB, 0);
        cluster.kill(5, 6);
        List<PartitionId> refusing = cluster.partitions(one -> one.isr().size() == 1);
        cluster.run(16 * MINUTE);
        assertThat(cluster.takeMoves().getFirst().partition()).isIn(refusing);
    }

    @Test
    void aBrokerThatReturnsKeepsTheReplicasWhoseCopiesAreLessThanHalfDone() {
        SimulatedCluster cluster = new SimulatedCluster("---");
        PartitionId partition = cluster.topic(1, 3, 100 * GB, 0);
        cluster.add('-', 1_000 * GB);
        cluster.kill(3);
        cluster.run(20 * MINUTE);
        assertThat(cluster.partition(partition).isReplica(id(4))).isTrue();
        cluster.start(3);
        cluster.run(MINUTE);
        assertThat(cluster.partition(partition).replicaIds()).containsExactlyInAnyOrderElementsOf(ids(1, 2, 3));
        assertThat(cluster.partition(partition).isPinned()).isFalse();
    }

    @Test
    void aCopyGoesElsewhereIfItsNewDiskStaysSick() {
        SimulatedCluster cluster = new SimulatedCluster("---");
        PartitionId partition = cluster.topic(1, 3, 100 * GB, 0);
        cluster.add('-', 1_000 * GB);
        cluster.kill(3);
        cluster.run(20 * MINUTE);
        cluster.add('-', 1_000 * GB);
        HealthVerdict hung = new HealthVerdict(
                cluster.disks(4).ids().getFirst(),
                HealthVerdict.Kind.HUNG_DISK,
                "it hangs",
                HealthVerdict.Stage.EXCLUDED,
                cluster.nowMs(),
                15_000);
        cluster.submit(new MetadataCommand.JudgeBroker(cluster.broker(4).ref(), List.of(hung)));

        cluster.run(2 * MINUTE);
        assertThat(cluster.partition(partition).isReplica(id(4))).isTrue();
        cluster.run(HOUR);
        assertThat(cluster.partition(partition).isr()).hasSameElementsAs(ids(1, 2, 5));
    }

    @Test
    void theReplicasOfADeadDiskAreReplaced() {
        SimulatedCluster cluster = new SimulatedCluster("---");
        cluster.add('-', 500 * GB, 500 * GB);
        cluster.topic(16, 3, GB, 0);
        cluster.submit(new MetadataCommand.ReportDirectories(
                cluster.broker(4).ref(), cluster.disks(4).ids().subList(0, 1), List.of()));
        cluster.run(14 * MINUTE);
        assertThat(cluster.takeMoves()).isEmpty();
        cluster.run(10 * MINUTE);
        assertThat(cluster.takeMoves()).hasSize(6).allMatch(move -> move.reason() == MoveReason.DEAD_DISK);
        cluster.assertWhole();
    }

    @Test
    void aFullDiskIsRelievedWithinItsBrokerFirst() {
        SimulatedCluster cluster = new SimulatedCluster("---");
        cluster.add('-', 100 * GB, 1_000 * GB);
        cluster.topic(40, 3, 6 * GB, 0);
        assertThat(cluster.disks(4).share(0)).isGreaterThan(0.8);
        cluster.run(HOUR);
        assertThat(cluster.disks(4).share(0)).isBetween(0.65, 0.75);
        assertThat(cluster.takeMoves()).isEmpty();
    }

    @Test
    void aNewBrokerGetsTheShareOfItsDiskSpaceWhateverHappensToTheController() {
        SimulatedCluster cluster = new SimulatedCluster("----");
        cluster.topic(60, 2, 2 * GB, 0);
        cluster.add('-', 2_000 * GB);
        cluster.run(4 * MINUTE);
        assertThat(cluster.takeMoves()).isEmpty();
        for (int term = 0; term < 12; term++) {
            cluster.run(10 * MINUTE);
            cluster.electController();
        }
        assertThat(cluster.replicaCount(5)).isBetween(38, 40);
        assertThat(cluster.broker(5).healing()).isEqualTo(HealingState.NONE);
        cluster.assertWhole();
    }

    @Test
    void disksThatOtherFilesHaveFilledAreNamedAndGetReplicasOnceTheLimitIsLifted() {
        SimulatedCluster cluster = new SimulatedCluster("----");
        cluster.topic(12, 3, GB / 10, 0);
        cluster.add('-', 1_000 * GB);
        IntStream.rangeClosed(1, 5).forEach(id -> cluster.disks(id).fillTo(0, 0.97));
        cluster.retire(1, Optional.empty());
        cluster.run(HOUR);
        assertThat(cluster.takeMoves()).isEmpty();
        assertThat(cluster.status().notes())
                .contains("no replica moves to brokers 2, 3, 4, 5, whose disks are over 90 % full; free some space, or"
                        + " raise balance.disk.max.percent");
        assertThat(cluster.status().blocked().keySet())
                .singleElement()
                .matches(holdup -> holdup.isBlocking() && holdup.remedy().contains("balance.disk.max.percent"));

        cluster.limitDisksTo(100);
        cluster.run(2 * HOUR);
        int newest = cluster.add('-', 1_000 * GB);
        cluster.disks(newest).fillTo(0, 0.97);
        cluster.run(HOUR);

        assertThat(cluster.replicaCount(1)).isZero();
        assertThat(cluster.replicaCount(newest)).isBetween(6, 8);
        assertThat(cluster.status().notes()).isEmpty();
    }

    @Test
    void adviceShowsTheMovesAndMakesNone() {
        SimulatedCluster cluster = new SimulatedCluster("----");
        cluster.topic(4, 3, GB, 0);
        cluster.mode(Mode.ADVISE);
        cluster.kill(4);
        cluster.run(HOUR);
        assertThat(cluster.takeMoves()).isEmpty();
        assertThat(cluster.status().moves()).hasSize(3).allMatch(BalanceStatus.Move::isAdvice);
        assertThat(cluster.status().blockedCount()).isZero();
    }

    @Test
    void anOperatorsMoveIsLeftAloneEvenWhenItIsStuck() {
        SimulatedCluster cluster = new SimulatedCluster("---");
        PartitionId partition = cluster.topic(1, 3, 100 * GB, 0);
        cluster.add('-', 1_000 * GB);
        cluster.add('-', 1_000 * GB);
        cluster.reassign(partition, 1, 2, 4);
        cluster.kill(4);
        cluster.run(2 * HOUR);
        assertThat(cluster.takeMoves()).isEmpty();
        assertThat(cluster.status().moves())
                .extracting(BalanceStatus.Move::waitsFor)
                .containsExactly(Optional.of(id(4)));
    }

    @Test
    void aDecommissionIsCarriedOutInEveryModeAndCanBeTakenBack() {
        SimulatedCluster cluster = new SimulatedCluster("aabbcc");
        cluster.mode(Mode.OFF);
        cluster.topic(12, 3, 50 * GB, 0);
        cluster.retire(6, Optional.empty());
        cluster.run(MINUTE);
        cluster.submit(new MetadataCommand.RetireBroker(id(6), Optional.empty()));
        cluster.run(MINUTE);
        cluster.assertWhole();
        assertThat(cluster.replicaCount(6)).isEqualTo(6);

        cluster.retire(6, Optional.empty());
        cluster.run(3 * HOUR);
        assertThat(cluster.replicaCount(5))
                .as("the other broker of its rack has all")
                .isEqualTo(12);
        assertThat(cluster.broker(6).draining()).isTrue();
        cluster.start(6);
        assertThat(cluster.broker(6).isRetiring()).isFalse();
    }

    @Test
    @Tag("seeded")
    void aReplacementEndsWhateverStepsAreLostAndHoweverOftenTheControllerChanges() {
        for (long seed : TestSeeds.of(20).toArray()) {
            SimulatedCluster cluster = new SimulatedCluster("----", BalanceMistake.NONE, seed);
            cluster.mode(Mode.OFF);
            cluster.voters.addAll(ids(1, 2, 3));
            cluster.topic(8, 3, GB, 0);
            List<PartitionId> held = cluster.partitions(one -> one.isReplica(id(3)));
            cluster.add('-', 1_000 * GB);
            cluster.kill(3);
            cluster.loseEffects(0.6);
            for (int round = 0; round < 80 && cluster.broker(3) != null; round++) {
                assertThat(cluster.retire(3, Optional.of(id(5))).isOk()).isTrue();
                cluster.electController();
                cluster.run(MINUTE / 2);
                assertThat(cluster.voters).as("seed %d", seed).hasSizeBetween(3, 4);
            }
            assertThat(cluster.image().brokers()).as("seed %d", seed).doesNotContainKey(id(3));
            assertThat(cluster.voters).isEqualTo(ids(1, 2, 5));
            assertThat(cluster.partitions(one -> one.isReplica(id(5)))).isEqualTo(held);
            cluster.assertWhole();
        }
    }

    @Test
    void theStatusSaysWhyAVoteIsNotHandedOver() {
        SimulatedCluster cluster = new SimulatedCluster("----");
        assertThat(cluster.retire(3, Optional.of(id(4))).isOk()).isTrue();
        ClusterBalancer balancer = new ClusterBalancer(0);
        BalanceSettings settings = new BalanceSettings(Mode.HEAL, 15 * MINUTE, 80, 50_000_000);
        balancer.votersChanged(Optional.of("broker 4 does not catch up"));

        assertThat(balancer.decide(cluster.image(), ids(1, 2, 3), settings, 0)
                        .status()
                        .notes())
                .contains("a vote cannot be handed over yet: broker 4 does not catch up");
        assertThat(balancer.decide(cluster.image(), ids(1, 2, 4), settings, 0)
                        .status()
                        .notes())
                .noneMatch(note -> note.contains("vote"));
    }

    @Test
    void aSuccessorMustBeAnotherLiveBrokerThatDoesNotVote() {
        SimulatedCluster cluster = new SimulatedCluster("-----");
        cluster.kill(5);
        assertThat(cluster.retire(3, Optional.of(id(3))).message()).contains("cannot replace itself");
        assertThat(cluster.retire(3, Optional.of(id(5))).message()).contains("broker 5 is fenced");
        assertThat(cluster.retire(3, Optional.of(id(9))).error()).isEqualTo(ErrorCode.UNKNOWN_BROKER);
        assertThat(BrokerRetirementSteps.refusal(
                        cluster.broker(3), new Retirement(Optional.of(id(2)), true, 0), ids(1, 2, 3)))
                .hasValueSatisfying(why -> assertThat(why).contains("would shrink to 2 voters"));
        assertThat(cluster.retire(3, Optional.of(id(4))).isOk()).isTrue();
        assertThat(cluster.retire(2, Optional.of(id(4))).message()).contains("still replacing broker 3");
    }

    @Test
    void aRebalanceGivesANewBrokerItsShareAndThenFindsNothingToDo() {
        SimulatedCluster cluster = new SimulatedCluster("---");
        cluster.mode(Mode.OFF);
        cluster.topic(12, 3, GB / 10, 0);
        cluster.add('-', 1_000 * GB);
        cluster.rebalance();
        cluster.run(10 * MINUTE);
        for (int id = 1; id <= 4; id++) {
            assertThat(List.of(cluster.replicaCount(id), cluster.preferredCount(id)))
                    .containsExactly(9, 3);
        }
        cluster.takeMoves();
        cluster.rebalance();
        assertThat(cluster.takeMoves()).isEmpty();
    }

    @Test
    @Tag("seeded")
    void aRebalanceSpreadsAnyClusterOverItsRacksAndReleasesWhatItMoves() {
        for (long seed : TestSeeds.of(30).toArray()) {
            Random random = new Random(seed);
            SimulatedCluster cluster = new SimulatedCluster("aaabbc", BalanceMistake.NONE, seed);
            cluster.mode(Mode.OFF);
            List<Integer> brokers = new ArrayList<>(List.of(1, 2, 3, 4, 5));
            for (int left = 1 + random.nextInt(20); left > 0; left--) {
                Collections.shuffle(brokers, random);
                int count = 1 + random.nextInt(3);
                cluster.reassign(
                        cluster.topic(1, count, random.nextLong(GB), 0),
                        brokers.stream().limit(count).mapToInt(id -> id).toArray());
            }
            cluster.run(10 * MINUTE);
            cluster.rebalance();
            cluster.run(10 * MINUTE);
            assertThat(cluster.mostInOneRack()).as("seed %d", seed).isOne();
            assertThat(cluster.takeMoves())
                    .noneMatch(move -> cluster.partition(move.partition()).isPinned());
            cluster.rebalance();
            assertThat(cluster.takeMoves()).as("seed %d", seed).isEmpty();
        }
    }

    @Test
    void aPlanThatAnOperatorHasOvertakenIsRefused() {
        SimulatedCluster cluster = new SimulatedCluster("----");
        PartitionId partition = cluster.topic(1, 1, GB, 0);
        PartitionImage seen = cluster.partition(partition);
        cluster.reassign(partition, 1, 2, 3);
        cluster.submit(new MetadataCommand.MoveReplicas(List.of(new PlannedMove(
                partition,
                seen.partitionEpoch(),
                List.of(new ReplicaAssignment(id(4), DirectoryId.UNASSIGNED)),
                MoveReason.RACKS,
                0))));
        assertThat(cluster.partition(partition).reassignment().orElseThrow().target())
                .isEqualTo(ids(1, 2, 3));
    }

    @Test
    void aNewBrokerThatRackRepairHasGivenManySmallReplicasStillGetsItsShareOfBytes() {
        SimulatedCluster cluster = new SimulatedCluster("aab");
        cluster.topic(26, 3, GB / 1_000, 0);
        cluster.topic(12, 2, 20 * GB, 0);
        int added = cluster.add('c', 1_000 * GB);
        cluster.run(3 * HOUR);

        assertThat(cluster.disks(added).share(0))
                .as("a quarter of the bytes is 12 percent")
                .isBetween(0.09, 0.15);
        assertThat(cluster.mostInOneRack()).isOne();
        cluster.takeMoves();
        cluster.run(3 * HOUR);
        assertThat(cluster.takeMoves()).isEmpty();
    }

    @Test
    void aBrokerThatOnlyLacksTheOneLargePartitionIsLeftAlone() {
        SimulatedCluster cluster = new SimulatedCluster("----");
        cluster.topic(1, 3, 100 * GB, 0);
        cluster.topic(12, 3, GB / 1_000, 0);
        cluster.run(HOUR);

        assertThat(cluster.takeMoves()).isEmpty();
        assertThat(cluster.status().notes()).isEmpty();
    }
}
