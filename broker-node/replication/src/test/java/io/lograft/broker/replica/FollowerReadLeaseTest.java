package io.lograft.broker.replica;

import static io.lograft.broker.replica.ReplicaFixture.broker;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.sim.SimLog;
import io.lograft.model.FlushMode;
import org.junit.jupiter.api.Test;

/** When a follower serves consumers, and what its leader does for it. */
class FollowerReadLeaseTest {
    private static final long LAG_MS = ReplicaFixture.SETTINGS.lagTimeMaxMs();

    private final ReplicaFixture f =
            new ReplicaFixture(new SimLog(FlushMode.COMMIT), 0, ReplicaFixture.SETTINGS.withReadsFromFollowers());

    @Test
    void aFollowerThatIsCutOffStopsServingWithinTheLagTime() {
        f.following().turn(new ReplicaEvent.ReadersChanged(true));
        long dueMs = f.nowMs + LAG_MS;
        assertThat(lastTold()).isEqualTo(FollowerReadState.PRESENT);
        assertThat(f.replica.nextDeadlineMs()).isEqualTo(dueMs);

        f.tickAt(dueMs - 1);
        assertThat(f.replica.servesAsFollower()).isTrue();
        f.tickAt(dueMs);
        assertThat(f.replica.servesAsFollower()).isFalse();
        assertThat(lastTold()).isEqualTo(FollowerReadState.REFUSED);

        f.turn(new ReplicaEvent.ReadersChanged(false));
        assertThat(f.replica.servesAsFollower()).isFalse();
        hear(0);
        assertThat(lastTold()).isEqualTo(FollowerReadState.WELCOME);
    }

    @Test
    void aFollowerThatLacksCommittedRecordsStopsServingThoughItHearsOfItsLeader() {
        f.following().turn(new ReplicaEvent.ReadersChanged(true));
        f.nowMs += LAG_MS - 1;
        hear(50);
        f.tickAt(f.nowMs + 1);

        assertThat(f.replica.servesAsFollower()).isFalse();
    }

    @Test
    void theLeaseOfAQuietPartitionBeginsWithItsFirstConsumer() {
        f.following().tickAt(f.nowMs + 100 * LAG_MS);
        assertThat(f.replica.nextDeadlineMs()).isEqualTo(Long.MAX_VALUE);
        f.turn(new ReplicaEvent.ReadersChanged(true));

        assertThat(f.replica.servesAsFollower()).isTrue();
    }

    @Test
    void aFollowerOutsideTheIsrDoesNotServe() {
        f.following().metadata(f.configuration(2, 1, 2, 2, 3));

        assertThat(f.replica.servesAsFollower()).isFalse();
        assertThat(lastTold()).isEqualTo(FollowerReadState.REFUSED);
    }

    @Test
    void aFollowerDoesNotServeUntilANewLeaderHasComparedTheirLogs() {
        assertThat(f.following().replica.servesAsFollower()).isTrue();
        f.metadata(f.configuration(3, 2, 2, 1, 3));

        assertThat(f.replica.servesAsFollower()).isFalse();
    }

    @Test
    void withTheSelectorLeaderNoFollowerServes() {
        assertThat(new ReplicaFixture().following().replica.servesAsFollower()).isFalse();
    }

    @Test
    void onlyAFollowerWithConsumersGetsTheHighWatermarkAtOnce() {
        lead(FollowerReadState.PRESENT, FollowerReadState.WELCOME);
        f.produce(1, RequiredAcks.ALL);
        f.flush();
        ack(2, 1, FollowerReadState.PRESENT);
        f.effects.clear();
        ack(3, 1, FollowerReadState.WELCOME);

        assertThat(f.only(ReplicaEffect.AppendTo.class).follower()).isEqualTo(broker(2));
        assertThat(f.only(ReplicaEffect.AppendTo.class).highWatermark()).isEqualTo(1);
    }

    @Test
    void theLeaderOfAQuietPartitionRenewsOnlyTheLeasesThatRun() {
        lead(FollowerReadState.PRESENT, FollowerReadState.WELCOME);
        assertThat(f.replica.nextDeadlineMs()).isLessThan(f.nowMs + LAG_MS / 2);
        f.tickAt(f.replica.nextDeadlineMs());

        assertThat(f.only(ReplicaEffect.AppendTo.class).follower()).isEqualTo(broker(2));
    }

    @Test
    void theLeaderAnswersAnExpiredLease() {
        lead(FollowerReadState.PRESENT, FollowerReadState.WELCOME);
        ack(2, 0, FollowerReadState.REFUSED);
        f.tickAt(f.nowMs + 2 * FollowerSendState.HIGH_WATERMARK_LINGER_MS);

        assertThat(f.only(ReplicaEffect.AppendTo.class).follower()).isEqualTo(broker(2));
    }

    @Test
    void theLeaderNamesOnlyConnectedFollowersInTheIsrThatServe() {
        // A follower of version 0.2.0 acknowledges like broker 3.
        lead(FollowerReadState.WELCOME, FollowerReadState.REFUSED);
        assertThat(f.replica.readReplicas()).containsExactly(new ConsumerReadableReplica(broker(2), 0));

        ack(3, 0, FollowerReadState.WELCOME);
        f.metadata(f.configuration(1, 1, 2, 1, 3));
        assertThat(f.replica.readReplicas()).containsExactly(new ConsumerReadableReplica(broker(3), 0));

        f.turn(new ReplicaEvent.FollowerStreamClosed(broker(3), 30));
        assertThat(f.replica.readReplicas()).isEmpty();
    }

    private void lead(FollowerReadState second, FollowerReadState third) {
        f.leading().follow(2, 1);
        f.follow(3, 1);
        f.tickAt(f.nowMs + 2 * FollowerSendState.HIGH_WATERMARK_LINGER_MS);
        ack(2, 0, second);
        ack(3, 0, third);
        f.effects.clear();
    }

    private void ack(int follower, long end, FollowerReadState readers) {
        f.turn(new ReplicaEvent.FollowerAcked(broker(follower), follower * 10L, 1, 1, end, end, false, 0, readers));
    }

    private void hear(long highWatermark) {
        f.turn(new ReplicaEvent.AppendReceived(7, 1, 1, 0, 0, highWatermark, 0, null));
    }

    private FollowerReadState lastTold() {
        return f.seen(ReplicaEffect.SendAck.class).getLast().readers();
    }
}
