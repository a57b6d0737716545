package io.lograft.metadata.control;

import static io.lograft.metadata.control.MetadataWorld.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.metadata.command.EpochGap;
import io.lograft.metadata.command.IsrProposal;
import io.lograft.metadata.command.LostReplica;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.command.PartitionTarget;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import io.lograft.model.PartitionId;
import io.lograft.model.PartitionWaitReason;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Elections among restarted replicas, of which one may have lost records without knowing. */
class RestartElectionTest {
    private static final long WAIT_MS = 20_000;
    private static final long COMMITTED_END = 900;
    private static final long SHORT_END = 400;

    private final MetadataWorld world = MetadataWorld.withBrokers(3);
    private PartitionId id;

    @BeforeEach
    void createTopic() {
        id = world.topic("orders", 1, 3, Map.of());
    }

    @ParameterizedTest
    @MethodSource("io.lograft.metadata.control.PowerLossElectionTest#outages")
    void aReplicaThatHasLostItsEndNeverLeads(List<Integer> order, int damaged, int fencedCount) {
        for (int broker = 1; broker <= fencedCount; broker++) {
            world.fence(broker);
        }
        order.forEach(world::register);

        restart(order.get(0), order.get(0) == damaged ? SHORT_END : COMMITTED_END);
        assertThat(partition().hasLeader()).as("on one replica's word").isFalse();
        restart(order.get(1), order.get(1) == damaged ? SHORT_END : COMMITTED_END);

        assertThat(partition().leader()).isPositive().isNotEqualTo(damaged);
        assertThat(partition().lastUncleanEpoch()).isNegative();
    }

    @Test
    void anOrdinaryFailoverComparesNothing() {
        restart(1, COMMITTED_END + 5);

        assertThat(partition().leader()).isEqualTo(2);
        assertThat(partition().doubtful()).isEqualTo(ids(1));

        world.propose(world.proposal(id, 2, 3));
        assertThat(partition().doubtful()).isEmpty();
    }

    @Test
    void theOnlySurvivorLeadsAfterTheWaitAlthoughItHasLeftTheIsrFirst() {
        ElectionWaitTracker waits = new ElectionWaitTracker(WAIT_MS);
        restart(1, COMMITTED_END);
        world.fence(2, 3);

        assertThat(waits.dueElections(world.image(), 1_000)).isEmpty();
        assertThat(waits.dueElections(world.image(), 999 + WAIT_MS)).isEmpty();
        world.submit(waits.dueElections(world.image(), 1_000 + WAIT_MS).orElseThrow());

        assertThat(partition().leader()).isEqualTo(1);
        assertThat(partition().lastUncleanEpoch()).isNegative();
        assertThat(waits.dueElections(world.image(), 2 * WAIT_MS)).isEmpty();
    }

    @Test
    void theWaitBeginsAgainWhenTheSurvivorDoesOrTheControllerChanges() {
        ElectionWaitTracker waits = new ElectionWaitTracker(WAIT_MS);
        world.fence(1, 2, 3);
        restart(1, COMMITTED_END);
        assertThat(waits.dueElections(world.image(), 0)).isEmpty();
        world.fence(1);
        assertThat(waits.dueElections(world.image(), WAIT_MS)).isEmpty();
        restart(1, COMMITTED_END);
        assertThat(waits.dueElections(world.image(), WAIT_MS + 1)).isEmpty();

        waits.reset();

        assertThat(waits.dueElections(world.image(), 3 * WAIT_MS)).isEmpty();
        assertThat(waits.dueElections(world.image(), 4 * WAIT_MS)).isPresent();
    }

    @Test
    void eachWaitHasAReasonThatIsReportedOnce() {
        id = world.topic("payments", 1, 3, Map.of("min.insync.replicas", "3"));
        PartitionWaitTracker waits = new PartitionWaitTracker();
        assertThat(newReason(waits)).isEmpty();

        world.fence(1, 2, 3);
        assertThat(newReason(waits)).containsExactly(PartitionWaitReason.WAITING_FOR_MEMBER);
        world.register(1);
        assertThat(newReason(waits)).isEmpty();
        restart(1, COMMITTED_END);
        assertThat(newReason(waits)).containsExactly(PartitionWaitReason.WAITING_FOR_SPARE_REPORT);
        restart(2, COMMITTED_END);
        assertThat(newReason(waits)).containsExactly(PartitionWaitReason.WAITING_FOR_MIN_ISR);

        world.fence(1, 2);
        for (int broker = 1; broker <= 3; broker++) {
            world.start(broker, LostReplica.withoutMissingLog(id, LostReplica.Cause.DISK, -1, 0));
        }
        assertThat(newReason(waits)).containsExactly(PartitionWaitReason.WAITING_FOR_OPERATOR);
    }

    private List<PartitionWaitReason> newReason(PartitionWaitTracker waits) {
        return waits.newWaits(world.image()).entrySet().stream()
                .filter(begun -> begun.getValue().contains(id))
                .map(Map.Entry::getKey)
                .toList();
    }

    @Test
    void aReplicaThatKnowsOfItsLossIsNoSpare() {
        world.fence(1, 2, 3);
        world.start(1, LostReplica.withoutMissingLog(id, LostReplica.Cause.DISK, 0, COMMITTED_END));
        restart(2, SHORT_END);

        assertThat(partition().hasLeader()).isFalse();
    }

    @Test
    void theElectionDoesNotWaitOnceAllMembersHaveReported() {
        world.fence(3);
        world.propose(world.proposal(id, 1, 2));
        world.fence(1, 2);
        world.start(1, LostReplica.withoutMissingLog(id, LostReplica.Cause.DISK, -1, 0));

        restart(2, COMMITTED_END);

        assertThat(partition().leader()).isEqualTo(2);
        assertThat(partition().reports()).isEmpty();
    }

    @Test
    void anOperatorEndsTheWaitWithoutAnUncleanEpoch() {
        world.fence(1, 2, 3);
        restart(2, COMMITTED_END);

        world.submit(new MetadataCommand.ElectLeaders(List.of(id), PartitionElectionKind.UNCLEAN));

        assertThat(partition().leader()).isEqualTo(2);
        assertThat(partition().lastUncleanEpoch()).isNegative();
    }

    @Test
    void aWinnerGivesWayToALongerLogButNotToAnEqualOne() {
        electAfterWait(3);

        restart(1, SHORT_END);
        assertThat(partition().leader()).isEqualTo(3);
        restart(2, COMMITTED_END);

        assertThat(partition().leader()).isEqualTo(2);
        assertThat(partition().doubtful()).isEqualTo(ids(1, 3));
    }

    @Test
    void aWinnerGivesWayToAReplicaThatHasNotRestarted() {
        electAfterWait(1);
        world.propose(world.proposal(id, 1));

        world.submit(new MetadataCommand.UnfenceBroker(world.ref(3), List.of()));

        assertThat(partition().leader()).isEqualTo(3);
        assertThat(partition().doubtful()).isEqualTo(ids(1));
    }

    @Test
    void aWinnersLaterAppendsDoNotOutrankCommittedRecords() {
        electAfterWait(1);
        world.start(
                1,
                LostReplica.withoutMissingLog(
                        id, LostReplica.Cause.RESTART, partition().leaderEpoch(), SHORT_END + 1));

        restart(2, COMMITTED_END);

        assertThat(partition().leader()).isEqualTo(2);
    }

    @Test
    void aWinnerIsTheTargetOfAReassignmentOnlyAfterItsConfirmation() {
        electAfterWait(1);

        world.submit(new MetadataCommand.ReassignPartitions(List.of(new PartitionTarget(id, ids(1))), 0, false));
        assertThat(partition().replicas()).hasSize(3);
        world.propose(world.proposal(id, 1));

        assertThat(partition().replicaIds()).isEqualTo(ids(1));
    }

    @Test
    void anOldCopyThatEndsInAnEpochGapIsLost() {
        IsrProposal plain = world.proposal(id, 1, 2, 3);
        world.propose(new IsrProposal(
                id,
                plain.leader(),
                plain.leaderEpoch(),
                plain.partitionEpoch(),
                plain.members(),
                FlushMode.COMMIT,
                new EpochGap(0, 2)));
        world.fence(1, 2, 3);

        world.start(1, LostReplica.withoutMissingLog(id, LostReplica.Cause.RESTART, 1, SHORT_END));
        restart(2, COMMITTED_END);
        restart(3, COMMITTED_END);

        assertThat(partition().leader()).isEqualTo(2);
    }

    @Test
    void aLeaderIsLostIfAMemberHasCommittedRecordsThatItLacks() {
        int leaderEpoch = partition().leaderEpoch();

        assertThat(reportMissingRecords(3, leaderEpoch)).isEqualTo(ErrorCode.NONE);

        assertThat(partition().isr()).isEqualTo(ids(2, 3));
        assertThat(partition().eligible()).isEmpty();
        assertThat(partition().lastUncleanEpoch()).isNegative();
        assertThat(reportMissingRecords(3, leaderEpoch)).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
    }

    @Test
    void anEpochIsUncleanIfItsLeaderHasCommittedWithoutTheReplicaThatHasMore() {
        world.propose(world.proposal(id, 1, 2));

        reportMissingRecords(3, partition().leaderEpoch());

        assertThat(partition().leader()).isEqualTo(1);
        assertThat(partition().isr()).isEqualTo(ids(1, 2));
        assertThat(partition().isUnclean()).isTrue();
    }

    @Test
    void aReplicaThatIsNoMemberWaitsWithTheWinnerForTheMembers() {
        world.propose(world.proposal(id, 1, 3));
        electAfterWait(1);
        world.start(2);

        assertThat(reportMissingRecords(2, partition().leaderEpoch())).isEqualTo(ErrorCode.UNSAFE_CHANGE);

        assertThat(partition().leader()).isEqualTo(1);
        assertThat(partition().eligible()).isEqualTo(ids(3));
        assertThat(partition().lastUncleanEpoch()).isNegative();
    }

    @Test
    void ofEqualLogsTheFirstInTheAssignmentWins() {
        world.submit(new MetadataCommand.ReassignPartitions(List.of(new PartitionTarget(id, ids(3, 2, 1))), 0, false));
        world.fence(1, 2, 3);

        restart(1, COMMITTED_END);
        restart(2, COMMITTED_END);

        assertThat(partition().leader()).isEqualTo(2);
    }

    private ErrorCode reportMissingRecords(int follower, int leaderEpoch) {
        return world.submit(
                        new MetadataCommand.ReportMissingRecords(id, world.ref(follower), leaderEpoch, COMMITTED_END))
                .error();
    }

    /** Lets a replica that has lost its end win, because the others are away for too long. */
    private void electAfterWait(int broker) {
        world.fence(1, 2, 3);
        restart(broker, SHORT_END);
        world.submit(new MetadataCommand.ElectLeaders(List.of(id), PartitionElectionKind.AFTER_WAIT));
        assertThat(partition().leader()).isEqualTo(broker);
    }

    private void restart(int broker, long logEndOffset) {
        world.start(broker, LostReplica.withoutMissingLog(id, LostReplica.Cause.RESTART, 0, logEndOffset));
    }

    private PartitionImage partition() {
        return world.partition(id);
    }
}
