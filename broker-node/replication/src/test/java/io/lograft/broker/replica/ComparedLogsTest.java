package io.lograft.broker.replica;

import static io.lograft.broker.replica.ReplicaFixture.broker;
import static io.lograft.model.FlushMode.COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.replica.PartitionLeaderAndIsr.Member;
import io.lograft.broker.replica.ReplicaEffect.ProposeIsr;
import io.lograft.broker.sim.SimBatch;
import io.lograft.broker.sim.SimLog;
import io.lograft.metadata.command.EpochGap;
import io.lograft.model.BrokerId;
import io.lograft.model.EpochStart;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** What leaders and followers do so that an election may compare the logs of restarted replicas. */
class ComparedLogsTest {
    private static final int RECORDS_EPOCH = 1;
    private static final long END = 2;

    private ReplicaFixture f = withRecords(0);
    private int partitionEpoch;
    private int minimum = 2;
    private Set<BrokerId> target = Set.of();
    private Set<BrokerId> absent = Set.of();
    private Set<BrokerId> missing = Set.of();
    private EpochGap storedGap = EpochGap.NONE;

    @Test
    void aLeaderCommitsNothingUntilItHasConfirmedTheSmallerIsr() {
        configure(1, 2, inSync(1), inSync(2), doubtful(3));
        join(2, END);
        assertThat(f.only(ProposeIsr.class).members()).hasSize(2);
        assertThat(f.replica.highWatermark()).isZero();

        configure(1, 2, inSync(1), inSync(2), out(3));

        assertThat(f.replica.highWatermark()).isEqualTo(END);
    }

    @Test
    void aLeaderCommitsNothingWhileAMissingLogMayReturnAndEndsThatByAProposal() {
        missing = Set.of(broker(3));
        configure(1, 2, inSync(1), inSync(2), out(3));
        join(2, END);

        assertThat(f.only(ProposeIsr.class).members()).hasSize(2);
        assertThat(f.replica.highWatermark()).isZero();

        missing = Set.of();
        configure(1, 2, inSync(1), inSync(2), out(3));
        assertThat(f.replica.highWatermark()).isEqualTo(END);
    }

    @Test
    void recordsOfEarlierEpochsAreCommittedAllAtOnce() {
        configure(1, 2, inSync(1), inSync(2), out(3));
        join(2, 1);
        assertThat(f.replica.highWatermark()).isZero();

        f.ack(2, 1, END, END);

        assertThat(f.replica.highWatermark()).isEqualTo(END);
        assertThat(f.seen(ProposeIsr.class)).isEmpty();
    }

    @Test
    void anEpochGapIsStoredBeforeTheRecordsBelowItAreCommitted() {
        configure(1, 3, inSync(1), inSync(2), out(3));
        assertThat(f.seen(ProposeIsr.class))
                .as("before the follower has truncated")
                .isEmpty();
        join(2, END);
        assertThat(f.replica.highWatermark()).isZero();

        storedGap = f.only(ProposeIsr.class).epochGap();
        configure(1, 3, inSync(1), inSync(2), out(3));

        assertThat(storedGap).isEqualTo(new EpochGap(RECORDS_EPOCH, 3));
        assertThat(f.replica.highWatermark()).isEqualTo(END);
    }

    @Test
    void aRecordOfTheLeadersEpochMakesTheGapNeedless() {
        configure(1, 3, inSync(1), inSync(2), out(3));
        f.produce(1, RequiredAcks.ALL);
        f.flush();
        join(2, END);
        f.ack(2, 1, END + 1, END + 1);

        assertThat(f.replica.highWatermark()).isEqualTo(END + 1);
        assertThat(f.seen(ProposeIsr.class)).isEmpty();
    }

    @Test
    void aWinnerLetsNoFencedMemberTruncateButOneWithAFullDisk() {
        absent = Set.of(broker(3));
        configure(
                1,
                2,
                winner(),
                new Member(broker(2), 102, false, false, false, true),
                new Member(broker(3), 103, false, true, false, false));

        f.follow(2, 1);
        f.follow(3, 1);

        assertThat(f.only(ReplicaEffect.SendFollowing.class).follower()).isEqualTo(broker(2));
        assertThat(f.only(ReplicaEffect.RefuseFollow.class).follower()).isEqualTo(broker(3));
    }

    @Test
    void aWinnersIsrGrowsOnlyToTheMinimum() {
        minimum = 3;
        configure(1, 2, winner(), doubtful(2), doubtful(3));

        join(2, END);
        assertThat(f.seen(ProposeIsr.class)).isEmpty();
        join(3, END);

        assertThat(f.only(ProposeIsr.class).members()).hasSize(3);
    }

    @Test
    void aWinnersIsrGrowsToTheTargetOfAReassignment() {
        minimum = 3;
        target = Set.of(broker(1), broker(2));
        configure(1, 2, winner(), doubtful(2), doubtful(3));

        join(2, END);

        assertThat(f.only(ProposeIsr.class).members()).hasSize(2);
    }

    @Test
    void aFollowerKeepsItsCommittedRecordsAndReportsTheLeader() {
        f = withRecords(END);
        configure(2, 2, doubtful(1), inSync(2), out(3));
        f.turn(new ReplicaEvent.LeaderStreamOpened(broker(2), ReplicationStreamKind.CATCH_UP, 7));

        f.turn(new ReplicaEvent.FollowingReceived(7, 2, 1, 1, false, 0, null, 0, null));

        assertThat(f.only(ReplicaEffect.ReportMissingRecords.class).highWatermark())
                .isEqualTo(END);
        assertThat(f.log.logEndOffset()).isEqualTo(END);
        assertThat(f.replica.failure()).isEmpty();
    }

    private static ReplicaFixture withRecords(long highWatermark) {
        SimLog log = new SimLog(COMMIT);
        for (long offset = 0; offset < END; offset++) {
            log.append(SimBatch.fromClient(-1, -1, -1, 1, "record " + offset), RECORDS_EPOCH);
        }
        log.flushedTo(END);
        return new ReplicaFixture(log, highWatermark);
    }

    private void join(int follower, long logEnd) {
        f.follow(follower, 1, logEnd, List.of(new EpochStart(RECORDS_EPOCH, 0)));
        f.ack(follower, 1, logEnd, logEnd);
    }

    private static Member inSync(int id) {
        return new Member(broker(id), 100 + id, true, false, true, false);
    }

    private static Member winner() {
        return new Member(broker(1), 101, true, false, true, true);
    }

    private static Member doubtful(int id) {
        return new Member(broker(id), 100 + id, false, false, true, true);
    }

    private static Member out(int id) {
        return new Member(broker(id), 100 + id, false, false, false, false);
    }

    private void configure(int leader, int leaderEpoch, Member... members) {
        f.metadata(new PartitionLeaderAndIsr(
                broker(1),
                101,
                Optional.of(broker(leader)),
                leaderEpoch,
                ++partitionEpoch,
                List.of(members),
                minimum,
                COMMIT,
                -1,
                0,
                new CommitModes(COMMIT, COMMIT, target),
                new ElectionState(storedGap, absent, missing)));
    }
}
