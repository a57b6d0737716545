package io.lograft.broker.replica;

import static io.lograft.broker.replica.ReplicaFixture.broker;
import static io.lograft.model.FlushMode.COMMIT;
import static io.lograft.model.FlushMode.OS;
import static io.lograft.model.FlushMode.QUORUM;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.replica.PartitionLeaderAndIsr.Member;
import io.lograft.broker.replica.ReplicaEffect.ProposeIsr;
import io.lograft.broker.replica.ReplicaEffect.SendAck;
import io.lograft.broker.sim.SimBatch;
import io.lograft.broker.sim.SimLog;
import io.lograft.model.FlushMode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** How leaders and followers behave with the commit mode QUORUM, and how a leader changes the commit mode. */
class QuorumCommitTest {
    private static final Member THIRD_IN_SYNC = new Member(broker(3), 103, true, false, true, false);
    private static final Member THIRD_ELIGIBLE = new Member(broker(3), 103, false, true, false, false);
    private static final Member THIRD_DOUBTFUL = new Member(broker(3), 103, false, false, true, true);
    private static final Member THIRD_OUT = new Member(broker(3), 103, false, false, false, false);

    private final ReplicaFixture f = new ReplicaFixture();
    private int partitionEpoch;

    @Test
    void aCommitDoesNotWaitForAFollowerThatSaysItsFsyncIsLate() {
        leadWithQuorum();
        long request = f.produce(1, RequiredAcks.ALL);
        f.flush();
        f.ack(2, 1, 1, 1);
        assertThat(f.outcome(request))
                .as("before the third replica has the record")
                .isNull();

        f.ack(3, 1, 1, 0);

        assertThat(f.outcome(request)).isInstanceOf(ProduceOutcome.Acknowledged.class);
    }

    @Test
    void aCommitWaitsForTheLeadersFsyncOnlyUntilItIsLate() {
        leadWithQuorum();
        f.produce(1, RequiredAcks.ALL);
        f.ack(2, 1, 1, 1);
        f.ack(3, 1, 1, 0);
        assertThat(f.replica.highWatermark()).as("with one fsync").isZero();

        f.ack(3, 1, 1, 1);
        assertThat(f.replica.highWatermark()).as("while the fsync is in time").isZero();
        assertThat(f.replica.nextDeadlineMs()).isEqualTo(f.nowMs + LateFlushTimer.LATE_MS);
        f.tickAt(f.replica.nextDeadlineMs());

        assertThat(f.replica.highWatermark()).isEqualTo(1);
    }

    @Test
    void theLogStartWaitsForTheLocalFsync() {
        leadWithQuorum();
        f.produce(1, RequiredAcks.ALL);
        f.ack(2, 1, 1, 1);
        f.ack(3, 1, 1, 1);

        f.tickAt(f.nowMs + LateFlushTimer.LATE_MS);
        f.turn(new ReplicaEvent.DeletionRequested(9, 1, f.nowMs + 1_000));
        assertThat(f.log.logStartOffset()).isZero();
        f.flush();

        assertThat(f.log.logStartOffset()).isEqualTo(1);
    }

    @Test
    void aSmallerIsrIsConfirmedOnlyWhenItHasFsyncedWhatIsCommitted() {
        leadWithQuorum();
        f.produce(1, RequiredAcks.ALL);
        f.flush();
        f.ack(2, 1, 1, 0);
        f.ack(3, 1, 1, 1);

        configure(1, THIRD_ELIGIBLE, QUORUM, QUORUM);
        assertThat(f.seen(ProposeIsr.class)).isEmpty();
        f.ack(2, 1, 1, 1);

        assertThat(f.only(ProposeIsr.class).commitMode()).isEqualTo(COMMIT);
        assertThat(f.only(ProposeIsr.class).members()).hasSize(2);
    }

    @Test
    void nothingIsCommittedUntilTheControllerHasTheConfirmation() {
        leadWithQuorum();
        configure(1, THIRD_DOUBTFUL, QUORUM, QUORUM);
        f.produce(1, RequiredAcks.ALL);
        f.flush();
        f.ack(2, 1, 1, 1);
        assertThat(f.replica.highWatermark()).isZero();

        configure(1, THIRD_OUT, COMMIT, QUORUM);

        assertThat(f.replica.highWatermark()).isEqualTo(1);
    }

    @Test
    void noFsyncIsSkippedWhileAProposalMayHaveEndedTheMode() {
        leadWithQuorum();
        configureWithinTheEpoch(1, THIRD_IN_SYNC, QUORUM, COMMIT);
        assertThat(f.only(ProposeIsr.class).commitMode()).isEqualTo(COMMIT);
        configureWithinTheEpoch(1, THIRD_IN_SYNC, QUORUM, QUORUM);

        f.produce(1, RequiredAcks.ALL);
        f.ack(2, 1, 1, 1);
        f.ack(3, 1, 1, 1);
        f.tickAt(f.nowMs + LateFlushTimer.LATE_MS);

        assertThat(f.replica.highWatermark()).isZero();
    }

    @Test
    void theModeBeginsWhenAllReplicasHaveAnswered() {
        configure(1, THIRD_IN_SYNC, COMMIT, QUORUM);
        join(2);
        assertThat(f.seen(ProposeIsr.class)).isEmpty();

        join(3);

        assertThat(f.only(ProposeIsr.class).commitMode()).isEqualTo(QUORUM);
    }

    @Test
    void aLeaderWithFlushModeOsConfirmsASmallerIsrAtOnce() {
        configure(1, THIRD_ELIGIBLE, OS, OS);

        assertThat(f.only(ProposeIsr.class).commitMode()).isEqualTo(OS);
    }

    @Test
    void aFollowerAcknowledgesUnflushedRecordsOnlyWhenItsFsyncIsLate() {
        f.following();
        configure(2, THIRD_IN_SYNC, QUORUM, QUORUM);
        receiveRecord();
        assertThat(f.seen(SendAck.class)).isEmpty();
        assertThat(f.replica.nextDeadlineMs()).isEqualTo(f.nowMs + LateFlushTimer.LATE_MS);

        f.tickAt(f.replica.nextDeadlineMs());
        receiveRecord();

        assertThat(f.seen(SendAck.class)).map(SendAck::logEndOffset).containsExactly(1L, 2L);
        assertThat(f.seen(SendAck.class)).map(SendAck::flushedOffset).containsOnly(0L);
        assertThat(f.replica.nextDeadlineMs()).isGreaterThan(f.nowMs + LateFlushTimer.LATE_MS);
    }

    @Test
    void theAcknowledgementOfOneFsyncLeavesOutTheRecordsOfTheNext() {
        f.following();
        configure(2, THIRD_IN_SYNC, QUORUM, QUORUM);
        receiveRecord();
        receiveRecord();

        f.log.flushedTo(1);
        f.turn(ReplicaEvent.Flushed.INSTANCE);
        f.tickAt(f.nowMs + LateFlushTimer.LATE_MS);

        assertThat(f.seen(SendAck.class)).map(SendAck::logEndOffset).containsExactly(1L, 2L);
    }

    @Test
    void aFollowerWithTheCommitModeCommitWaitsForItsFsync() {
        f.following();
        receiveRecord();

        f.tickAt(f.nowMs + 1_000);

        assertThat(f.seen(SendAck.class)).isEmpty();
    }

    private void leadWithQuorum() {
        configure(1, THIRD_IN_SYNC, QUORUM, QUORUM);
        join(2);
        join(3);
        f.effects.clear();
    }

    private void join(int follower) {
        f.follow(follower, 1);
        f.ack(follower, 1, 0, 0);
    }

    private void receiveRecord() {
        long offset = f.log.logEndOffset();
        SimLog leaders = new SimLog(COMMIT);
        for (long next = 0; next <= offset; next++) {
            leaders.append(SimBatch.fromClient(-1, -1, -1, 1, "record " + next), 1);
        }
        f.turn(new ReplicaEvent.AppendReceived(7, 1, 1, offset, offset + 1, 0, 0, leaders.read(offset, 1_000)));
    }

    private void configure(int leader, Member third, FlushMode current, FlushMode wanted) {
        partitionEpoch++;
        configureWithinTheEpoch(leader, third, current, wanted);
    }

    private void configureWithinTheEpoch(int leader, Member third, FlushMode current, FlushMode wanted) {
        List<Member> members = List.of(
                new Member(broker(1), 101, true, false, true, false),
                new Member(broker(2), 102, true, false, true, false),
                third);
        f.metadata(new PartitionLeaderAndIsr(
                broker(1),
                101,
                Optional.of(broker(leader)),
                1,
                partitionEpoch,
                members,
                2,
                COMMIT,
                -1,
                0,
                new CommitModes(current, wanted, Set.of()),
                ElectionState.NONE));
    }
}
