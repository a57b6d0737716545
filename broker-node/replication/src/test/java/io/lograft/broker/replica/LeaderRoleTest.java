package io.lograft.broker.replica;

import static io.lograft.broker.replica.ReplicaFixture.broker;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.replica.ProduceOutcome.Acknowledged;
import io.lograft.broker.replica.ProduceOutcome.Refused;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A leader's limits and timers. {@link ReplicaScenarioTest} tells how it commits, and how it treats its followers. */
class LeaderRoleTest {

    private static Acknowledged acknowledged(ReplicaFixture f, long request) {
        assertThat(f.outcome(request)).isInstanceOf(Acknowledged.class);
        return (Acknowledged) f.outcome(request);
    }

    private static ErrorCode refusal(ReplicaFixture f, long request) {
        assertThat(f.outcome(request)).isInstanceOf(Refused.class);
        return ((Refused) f.outcome(request)).code();
    }

    /** A retry finds the log further on, so nothing is there twice (R6). */
    @Test
    void aBatchOfAnotherLogIsAppendedAtItsOffsetOnly() {
        ReplicaFixture f = new ReplicaFixture().leading();
        f.produce(3, RequiredAcks.LEADER);
        assertThat(refusal(f, f.produceAt(2, 1))).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(refusal(f, f.produceAt(4, 1))).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(f.log.logEndOffset()).isEqualTo(3);
        assertThat(acknowledged(f, f.produceAt(3, 2)).baseOffset()).isEqualTo(3);
        assertThat(refusal(f, f.produceAt(3, 2))).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(f.log.logEndOffset()).isEqualTo(5);
    }

    @Test
    void theWindowStopsAFollowerThatDoesNotAcknowledge() {
        ReplicaFixture f = new ReplicaFixture().leading();
        f.follow(2, 1);
        f.effects.clear();
        for (int i = 0; i < 30; i++) {
            f.produce(2, RequiredAcks.LEADER); // 101 bytes each, the window has 1000
        }
        long sent = f.seen(ReplicaEffect.AppendTo.class).getLast().fromOffset();
        assertThat(sent).isLessThan(24);
        f.effects.clear();
        f.ack(2, 1, 10, 0);
        assertThat(f.seen(ReplicaEffect.AppendTo.class).getFirst().maxBytes()).isPositive();
    }

    @Test
    void aFullStreamGetsNothingUntilItIsReady() {
        ReplicaFixture f = new ReplicaFixture().leading();
        f.follow(2, 1);
        f.on(new ReplicaEvent.Sent(broker(2), 20, 1, 0, 0, false, false));
        f.effects.clear();
        f.produce(1, RequiredAcks.ALL);
        assertThat(f.seen(ReplicaEffect.AppendTo.class)).isEmpty();
        f.turn(new ReplicaEvent.FollowerStreamReady(broker(2), 20));
        assertThat(f.only(ReplicaEffect.AppendTo.class).maxBytes()).isPositive();
    }

    @Test
    void aFollowerThatJoinsAfterALongAbsenceGetsTheFullLagTime() {
        ReplicaFixture f = new ReplicaFixture();
        f.metadata(f.configuration(1, 1, 1, 1, 2));
        f.follow(2, 1);
        f.ack(2, 1, 0, 0);
        f.nowMs += 20_000;
        f.produce(1, RequiredAcks.ALL);
        f.flush();
        f.ack(2, 1, 1, 1);
        f.produce(1, RequiredAcks.ALL);
        f.follow(3, 1);
        f.ack(3, 1, 1, 1);
        assertThat(f.only(ReplicaEffect.ProposeIsr.class).members())
                .as("it has what is committed, though not the log end")
                .hasSize(3);
        f.effects.clear();
        f.metadata(f.configuration(1, 1, 2, 1, 2, 3));
        f.tickAt(f.nowMs + 4_999);
        assertThat(f.seen(ReplicaEffect.ProposeIsr.class)).isEmpty();
        f.tickAt(f.nowMs + 1);
        assertThat(f.only(ReplicaEffect.ProposeIsr.class).members()).hasSize(1);
    }

    @Test
    void tooManyWaitingRequestsMakeItBusyAndOldOnesTimeOut() {
        ReplicaFixture f = new ReplicaFixture().leading();
        long first = f.produce(1, RequiredAcks.ALL);
        f.produce(1, RequiredAcks.ALL);
        f.produce(1, RequiredAcks.ALL);
        assertThat(refusal(f, f.produce(1, RequiredAcks.ALL))).isEqualTo(ErrorCode.BUSY);
        assertThat(f.replica.nextDeadlineMs()).isLessThanOrEqualTo(f.nowMs + 30_000);
        f.tickAt(f.nowMs + 30_000);
        assertThat(refusal(f, first)).isEqualTo(ErrorCode.REQUEST_TIMED_OUT);
    }

    @Test
    void aFollowerOfAFormerLifeIsRefused() {
        ReplicaFixture f = new ReplicaFixture().leading();
        f.turn(new ReplicaEvent.FollowReceived(
                broker(2), 99, 20, ReplicationStreamKind.IN_SYNC, 1, 1, 0, 0, List.of(), 0));
        assertThat(f.only(ReplicaEffect.RefuseFollow.class).code()).isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
    }

    @Test
    void aLeaderWhoseFlushStandsStillAsksForAHandOver() {
        ReplicaFixture f = new ReplicaFixture().leading();
        f.produce(1, RequiredAcks.LEADER);
        f.tickAt(f.nowMs + 4_999);
        assertThat(f.seen(ReplicaEffect.RequestLeadershipTransfer.class)).isEmpty();
        f.tickAt(f.nowMs + 1);
        assertThat(f.only(ReplicaEffect.RequestLeadershipTransfer.class).reason())
                .contains("flushed offset is stuck");
    }

    /** Two that pass leadership to and fro help nobody while the third is away. */
    @Test
    void aLeaderWithTooFewLiveReplicasKeepsItsPartition() {
        ReplicaFixture f = new ReplicaFixture();
        f.metadata(ReplicaFixture.away(3, f.configuration(1, 1, 1, 1, 2), 3));
        f.tickAt(f.nowMs + 60_000);
        assertThat(f.seen(ReplicaEffect.RequestLeadershipTransfer.class)).isEmpty();
        // It is back, but does not get in sync with this leader.
        f.metadata(ReplicaFixture.away(0, f.configuration(1, 1, 2, 1, 2), 3));
        f.tickAt(f.nowMs + 4_999);
        assertThat(f.seen(ReplicaEffect.RequestLeadershipTransfer.class)).isEmpty();
        f.tickAt(f.nowMs + 1);
        assertThat(f.only(ReplicaEffect.RequestLeadershipTransfer.class).reason())
                .contains("below the minimum");
    }

    @Test
    void thePausesOfHandOversOutlastALeadership() {
        ReplicaFixture f = new ReplicaFixture();
        for (int epoch = 1; epoch <= 3; epoch += 2) {
            f.metadata(f.configuration(1, epoch, epoch, Set.of(1), Set.of(2)));
            f.tickAt(f.nowMs + 5_000);
            f.metadata(f.configuration(2, epoch + 1, epoch + 1, Set.of(2), Set.of(1)));
        }
        assertThat(f.seen(ReplicaEffect.RequestLeadershipTransfer.class)).hasSize(2);
        f.metadata(f.configuration(1, 5, 5, Set.of(1), Set.of(2)));
        f.tickAt(f.nowMs + 9_999);
        assertThat(f.seen(ReplicaEffect.RequestLeadershipTransfer.class)).hasSize(2);
        f.tickAt(f.nowMs + 1);
        assertThat(f.seen(ReplicaEffect.RequestLeadershipTransfer.class)).hasSize(3);
    }

    @Test
    void afterALongPeaceThePauseIsShortAgain() {
        ReplicaFixture f = new ReplicaFixture();
        f.metadata(f.configuration(1, 1, 1, Set.of(1), Set.of(2)));
        f.tickAt(f.nowMs + 5_000);
        f.tickAt(f.nowMs + 5_000);
        assertThat(f.seen(ReplicaEffect.RequestLeadershipTransfer.class)).hasSize(2);
        f.metadata(f.configuration(1, 1, 2, 1, 2));
        f.tickAt(f.nowMs + 60_000);
        f.metadata(f.configuration(1, 1, 3, Set.of(1), Set.of(2)));
        f.tickAt(f.nowMs + 5_000);
        assertThat(f.seen(ReplicaEffect.RequestLeadershipTransfer.class)).hasSize(3);
        f.tickAt(f.nowMs + 5_000);
        assertThat(f.seen(ReplicaEffect.RequestLeadershipTransfer.class)).hasSize(4);
    }
}
