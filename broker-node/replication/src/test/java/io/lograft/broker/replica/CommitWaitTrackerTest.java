package io.lograft.broker.replica;

import static io.lograft.broker.replica.ReplicaFixture.broker;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Broker 1 leads, and the brokers 2 and 3 follow. A commit is slow from 100 ms on. */
final class CommitWaitTrackerTest {
    private final ReplicaFixture leader = leaderWithFollowers();

    private static ReplicaFixture leaderWithFollowers() {
        ReplicaFixture fixture = new ReplicaFixture().leading();
        for (int follower = 2; follower <= 3; follower++) {
            fixture.follow(follower, 1);
            fixture.ack(follower, 1, 0, 0);
        }
        return fixture;
    }

    /** Appends a record, which the given brokers have after so long. */
    private static void write(ReplicaFixture fixture, long tookMs, int... brokers) {
        fixture.produce(1, RequiredAcks.LEADER);
        fixture.nowMs += tookMs;
        catchUp(fixture, brokers);
    }

    private static void catchUp(ReplicaFixture fixture, int... brokers) {
        for (int id : brokers) {
            if (id == 1) {
                fixture.flush();
            } else {
                fixture.ack(id, 1, fixture.log.logEndOffset(), fixture.log.logEndOffset());
            }
        }
    }

    private static SlowCommitTally tally(long nowMs, ReplicaFixture... partitions) {
        SlowCommitTally tally = new SlowCommitTally(100, nowMs);
        Stream.of(partitions).forEach(each -> each.replica.addCommitWaitsTo(tally));
        return tally;
    }

    private SlowCommitTally after(long ms) {
        leader.nowMs += ms;
        return tally(leader.nowMs, leader);
    }

    @Test
    void aFollowerIsSlowWhileACommitWaitsLongForItAlone() {
        write(leader, 2, 1, 2);
        assertThat(after(97).slowBrokers()).isEmpty();
        assertThat(after(1).slowBrokers()).containsExactly(broker(3));
        catchUp(leader, 3);
        assertThat(after(0).slowBrokers()).isEmpty();
        assertThat(leader.replica.hasCommitWaits()).isFalse();
    }

    @Test
    void theLeaderIsJudgedLikeAFollower() {
        write(leader, 2, 2, 3);
        assertThat(after(200).slowBrokers()).containsExactly(broker(1));
    }

    @Test
    void aSteadyDelayCountsFromTheStartOfEachWaitUntilItEnds() {
        write(leader, 2, 1, 2);
        after(120);
        catchUp(leader, 3);
        write(leader, 2, 1, 2);
        assertThat(after(0).slowBrokers()).containsExactly(broker(3));
        catchUp(leader, 3);
        write(leader, 2, 1, 2);
        assertThat(after(0).slowBrokers()).isEmpty();
    }

    @Test
    void theLastOfEquallySlowReplicasIsNotSlowAlsoForARecordThatTheOthersHaveAlready() {
        write(leader, 150, 1, 2);
        write(leader, 150, 1, 2);
        assertThat(after(100).slowBrokers()).isEmpty();
        leader.ack(3, 1, 2, 1);
        assertThat(after(400).slowBrokers()).isEmpty();
    }

    @Test
    void twoLateFollowersAreNotLateAlone() {
        write(leader, 2, 1);
        assertThat(after(500).slowBrokers()).isEmpty();
        assertThat(after(0).areAllFollowersSlow()).isTrue();
    }

    @Test
    void aFollowerIsTimedOutsideTheIsrButNotWithoutItsStream() {
        leader.metadata(ReplicaFixture.away(3, leader.configuration(1, 1, 2, 1, 2), 2));
        write(leader, 2, 1, 2);
        assertThat(after(200).slowBrokers()).containsExactly(broker(3));
        leader.turn(new ReplicaEvent.FollowerStreamClosed(broker(3), 30));
        assertThat(after(0).slowBrokers()).isEmpty();
    }

    @Test
    void aFollowerIsNotTimedWhileTheLeaderThrottlesIt() {
        leader.metadata(ReplicaFixture.away(3, leader.configuration(1, 1, 2, 1, 2), 2));
        write(leader, 2, 1, 2);
        leader.on(new ReplicaEvent.Sent(broker(3), 30, 1, 1, 0, false, true));
        assertThat(after(900).slowBrokers()).isEmpty();
        write(leader, 2, 1, 2);
        assertThat(after(900).slowBrokers()).isEmpty();
        leader.turn(new ReplicaEvent.FollowerStreamReady(broker(3), 30));
        write(leader, 2, 1, 2);
        assertThat(after(200).slowBrokers()).containsExactly(broker(3));
    }

    @Test
    void onePartitionAmongOtherSlowOnesAccusesNoBroker() {
        ReplicaFixture other = leaderWithFollowers();
        write(leader, 2, 1, 2);
        write(other, 2);
        assertThat(tally(leader.nowMs + 200, leader, other).slowBrokers()).isEmpty();
    }
}
