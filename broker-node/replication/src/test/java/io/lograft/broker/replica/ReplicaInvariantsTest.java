package io.lograft.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.invariant.BrokenInvariantException;
import io.lograft.broker.sim.SimBatch;
import io.lograft.broker.sim.SimLog;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import org.junit.jupiter.api.Test;

/** A replica whose state is impossible stops, says why, and carries out nothing that it decided on that state. */
class ReplicaInvariantsTest {
    private final ReplicaFixture f = new ReplicaFixture();

    @Test
    void aLeaderWhoseLogShrinksBehindItsBackStops() {
        f.leading().follow(2, 1);
        f.produce(3, RequiredAcks.LEADER);
        f.log.truncateTo(0);
        f.effects.clear();

        f.produce(1, RequiredAcks.ALL);
        f.flush();
        f.follow(3, 1);
        f.ack(3, 1, 1, 1);
        f.ack(2, 1, 3, 3);
        f.tickAt(f.nowMs + 2 * FollowerSendState.HIGH_WATERMARK_LINGER_MS);

        assertThat(f.only(ReplicaEffect.FailReplica.class).reason())
                .isEqualTo("a follower was sent more than the log has: 3 is greater than 1");
        assertThat(f.seen(ReplicaEffect.AppendTo.class)).noneMatch(push -> push.fromOffset() == 3);
        assertThat(f.only(ReplicaEffect.RequestLeadershipTransfer.class).leaderEpoch())
                .isEqualTo(1);
        assertThat(f.replica.isLeader()).isFalse();
        assertThat(f.outcome(f.produce(1, RequiredAcks.LEADER)))
                .isInstanceOfSatisfying(
                        ProduceOutcome.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(ErrorCode.STORAGE_ERROR));
    }

    @Test
    void aCommitOfRecordsThatTheLeaderHasNotFlushedIsRefused() {
        SimLog log = new SimLog(FlushMode.COMMIT);
        log.append(SimBatch.fromClient(-1, -1, -1, 5, "a"), 1);
        ReplicaInvariants invariants = new ReplicaInvariants(log, new HighWatermark(5));

        assertThatThrownBy(() -> invariants.checkHighWatermark(0, f.configuration(1, 1, 1, 1, 2, 3)))
                .isInstanceOf(BrokenInvariantException.class)
                .hasMessage("the leader commits more than it holds: 5 is greater than 0");

        log.flushedTo(5);
        assertThatThrownBy(() -> invariants.checkHighWatermark(0, f.configuration(1, 1, 1, 1)))
                .hasMessage("a commit needs more in-sync replicas: 2 is greater than 1");
    }

    @Test
    void effectsThatWouldDeleteTheWrongRecordsAreRefused() {
        ReplicaInvariants invariants = new ReplicaInvariants(f.log, new HighWatermark(5));
        PartitionLeaderAndIsr follows = f.configuration(2, 1, 1, 1, 2, 3);

        assertThatThrownBy(() -> invariants.checkEffect(new ReplicaEffect.TruncateTo(4), follows))
                .hasMessage("the high watermark is above a truncation: 5 is greater than 4");
        assertThatThrownBy(() -> invariants.checkEffect(new ReplicaEffect.AdvanceLogStart(6), follows))
                .hasMessage("the log start passes the high watermark: 6 is greater than 5");
        assertThatThrownBy(
                        () -> invariants.checkEffect(new ReplicaEffect.TruncateTo(5), f.configuration(1, 1, 1, 1, 2)))
                .hasMessage("the leader truncates its log");
    }
}
