package io.lograft.broker.replica;

import static io.lograft.broker.replica.ReplicaFixture.broker;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.sim.SimBatch;
import io.lograft.broker.sim.SimLog;
import io.lograft.model.FlushMode;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A follower's rarer cases: lost producer state, stale messages, new registrations. {@link ReplicaScenarioTest} has the others. */
class FollowerRoleTest {
    private static final long STREAM = 7;

    /** A log of two epochs: five records of epoch 1, five of epoch 2. */
    private static SimLog log() {
        SimLog log = new SimLog(FlushMode.COMMIT);
        log.append(SimBatch.fromClient(-1, -1, -1, 5, "a"), 1);
        log.append(SimBatch.fromClient(-1, -1, -1, 5, "b"), 2);
        log.flushedTo(10);
        return log;
    }

    /** A log that begins empty at 10, and has lost what it knew of producers. */
    private static SimLog withoutProducers() {
        SimLog log = new SimLog(FlushMode.OS);
        log.startOver(10);
        log.loseProducers();
        return log;
    }

    private static ReplicaEvent.AppendReceived append(
            int epoch, long number, long from, int records, long highWatermark) {
        SimLog source = new SimLog(FlushMode.COMMIT);
        source.startOver(from);
        if (records > 0) {
            source.append(SimBatch.fromClient(-1, -1, -1, records, "r" + from), epoch);
        }
        return new ReplicaEvent.AppendReceived(
                STREAM,
                epoch,
                number,
                from,
                from + records,
                highWatermark,
                0,
                records == 0 ? null : source.read(from, 1_000));
    }

    private static void open(ReplicaFixture f, int leader, ReplicationStreamKind kind, long stream) {
        f.turn(new ReplicaEvent.LeaderStreamOpened(broker(leader), kind, stream));
    }

    private static ReplicaEvent.FollowingReceived accepted(int epoch, long number, long truncateTo, long hw) {
        return new ReplicaEvent.FollowingReceived(STREAM, epoch, number, truncateTo, false, hw, null, 0, null);
    }

    @Test
    void aFollowerThatLostItsProducerStateStartsOverBeforeItJoinsTheIsr() {
        SimLog log = withoutProducers();
        ReplicaFixture f = new ReplicaFixture(log, 10);
        f.metadata(f.configuration(2, 3, 3, 2, 3));
        open(f, 2, ReplicationStreamKind.CATCH_UP, STREAM);
        assertThat(f.only(ReplicaEffect.SendFollow.class))
                .isEqualTo(new ReplicaEffect.SendFollow(broker(2), STREAM, 3, 1, 0, 0, List.of(), 0));
        f.effects.clear();
        // The leader's log begins at 0, so to the leader nothing is there to be dropped.
        f.turn(accepted(3, 1, 0, 20));
        assertThat(f.only(ReplicaEffect.StartOverAt.class).offset()).isZero();
        assertThat(log.hasLostProducers()).isFalse();
    }

    @Test
    void aFollowerThatJoinsTheIsrMeanwhileDoesNotStartOver() {
        SimLog log = withoutProducers();
        ReplicaFixture f = new ReplicaFixture(log, 10);
        f.metadata(f.configuration(2, 3, 3, 2, 3));
        open(f, 2, ReplicationStreamKind.CATCH_UP, STREAM);
        f.metadata(f.configuration(2, 3, 4, 1, 2, 3));
        f.effects.clear();
        f.turn(accepted(3, 1, 0, 20));
        assertThat(f.seen(ReplicaEffect.StartOverAt.class)).isEmpty();
        assertThat(f.seen(ReplicaEffect.FailReplica.class)).isEmpty();
        assertThat(log.logEndOffset()).isEqualTo(10);
    }

    @Test
    void aFollowerThatLostItsProducerStateKeepsItsLogIfItHasLaterRecords() {
        SimLog log = log();
        log.loseProducers();
        ReplicaFixture f = new ReplicaFixture(log, 4);
        f.metadata(f.configuration(2, 3, 3, 2, 3));
        open(f, 2, ReplicationStreamKind.CATCH_UP, STREAM);
        assertThat(f.only(ReplicaEffect.SendFollow.class).logEndOffset()).isEqualTo(10);
    }

    @Test
    void anIsrMemberThatLostItsProducerStateKeepsItsLog() {
        SimLog log = log();
        log.loseProducers();
        ReplicaFixture f = new ReplicaFixture(log, 4);
        f.metadata(f.configuration(2, 3, 3, 1, 2, 3));
        open(f, 2, ReplicationStreamKind.IN_SYNC, STREAM);
        assertThat(f.only(ReplicaEffect.SendFollow.class).logEndOffset()).isEqualTo(10);
    }

    @Test
    void oneTurnAcknowledgesOnce() {
        ReplicaFixture f = new ReplicaFixture().following();
        f.on(append(1, 1, 0, 3, 0));
        f.on(append(1, 1, 3, 3, 0));
        f.flush();
        assertThat(f.only(ReplicaEffect.SendAck.class).logEndOffset()).isEqualTo(6);
    }

    @Test
    void messagesOfOtherEpochsAndNumbersAreDropped() {
        ReplicaFixture f = new ReplicaFixture().following();
        f.turn(append(1, 2, 0, 3, 0));
        f.turn(append(2, 1, 0, 3, 0));
        assertThat(f.effects).isEmpty();
        assertThat(f.log.logEndOffset()).isZero();
    }

    /** The leader forgets the position of a broker that registered anew; found by seed 585 of the simulation. */
    @Test
    void aNewRegistrationSendsANewFollowRequest() {
        ReplicaFixture f = new ReplicaFixture().following();
        PartitionLeaderAndIsr now = f.configuration(2, 1, 1, 1, 2, 3);
        List<PartitionLeaderAndIsr.Member> members = now.replicas().stream()
                .map(m -> m.id().equals(broker(1))
                        ? new PartitionLeaderAndIsr.Member(m.id(), 500, m.inSync(), m.eligible(), m.admissible(), false)
                        : m)
                .toList();
        f.metadata(PartitionLeaderAndIsrFixture.leaderAndIsr(
                now.self(), 500, now.leader(), 1, 1, members, now.minimum(), now.flushMode(), -1));
        assertThat(f.only(ReplicaEffect.SendFollow.class).number()).isEqualTo(2);
    }

    @Test
    void metadataOfAFormerLifeLeaveItIdle() {
        ReplicaFixture f = new ReplicaFixture();
        PartitionLeaderAndIsr now = f.configuration(1, 1, 1, 1, 2, 3);
        f.metadata(PartitionLeaderAndIsrFixture.leaderAndIsr(
                now.self(),
                500,
                now.leader(),
                now.leaderEpoch(),
                now.partitionEpoch(),
                now.replicas(),
                now.minimum(),
                now.flushMode(),
                -1));
        assertThat(f.replica.isLeader()).isFalse();
        assertThat(f.effects).isEmpty();
    }
}
