package io.lograft.broker.replica;

import static io.lograft.broker.replica.ReplicaFixture.broker;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.sim.SimBatch;
import io.lograft.broker.sim.SimLog;
import io.lograft.model.EpochStart;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** A follower that ends below a tombstone that compaction removed must not go on with what it has. */
final class TombstonesGoneTest {
    private static final List<EpochStart> HISTORY = List.of(new EpochStart(1, 0));
    private static final long STREAM = 7;

    /** Ten records of epoch 1, one a batch. */
    private static SimLog log(long tombstonesGoneBelow) {
        SimLog log = new SimLog(FlushMode.COMMIT);
        for (int i = 0; i < 10; i++) {
            log.append(SimBatch.fromClient(-1, -1, -1, 1, "r" + i), 1);
        }
        log.flushedTo(10);
        log.compacted(tombstonesGoneBelow, tombstonesGoneBelow);
        return log;
    }

    private static ReplicaFixture leading(SimLog log) {
        ReplicaFixture f = new ReplicaFixture(log, 10);
        f.metadata(f.configuration(1, 2, 2, 1, 3));
        f.effects.clear();
        return f;
    }

    private static ReplicaEffect.SendFollowing answer(long tombstonesGoneBelow, long logEnd, long refilledBelow) {
        ReplicaFixture f = leading(log(tombstonesGoneBelow));
        f.follow(2, 1, logEnd, HISTORY, refilledBelow);
        return f.only(ReplicaEffect.SendFollowing.class);
    }

    @Test
    void aFollowerThatEndsBelowRemovedTombstonesStartsOver() {
        assertThat(answer(5, 4, 0).startOver()).isTrue();
        assertThat(answer(5, 4, 0).truncateTo()).isZero();
        assertThat(answer(5, 4, 0).tombstonesGoneBelow()).isEqualTo(5);
        assertThat(answer(5, 5, 0).startOver()).isFalse();
        assertThat(answer(0, 4, 0).startOver()).isFalse();
    }

    @Test
    void aFollowerThatBeganItsRefillAfterTheTombstonesWereRemovedKeepsItsLog() {
        assertThat(answer(5, 4, 5).startOver()).isFalse();
        assertThat(answer(5, 4, 5).truncateTo()).isEqualTo(4);
        assertThat(answer(5, 4, 4).startOver()).isTrue();
    }

    @Test
    void aFollowerThatIsOvertakenByACompactionIsSentAway() {
        SimLog log = log(0);
        for (int i = 10; i < 60; i++) {
            log.append(SimBatch.fromClient(-1, -1, -1, 1, "r" + i), 1);
        }
        ReplicaFixture f = leading(log);
        f.follow(2, 1, 4, HISTORY, 0);
        // As much as the window has room for.
        assertThat(f.seen(ReplicaEffect.AppendTo.class)).isNotEmpty();
        f.effects.clear();
        log.compacted(60, 60);
        f.ack(2, 1, 4, 4);
        ReplicaEffect.RefuseFollow refusal = f.only(ReplicaEffect.RefuseFollow.class);
        assertThat(refusal.follower()).isEqualTo(broker(2));
        assertThat(refusal.code()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
        assertThat(f.seen(ReplicaEffect.AppendTo.class))
                .noneMatch(push -> push.follower().equals(broker(2)));
    }

    @Test
    void aRefillSurvivesTheRemovalOfTombstonesWhoseValuesWereAlreadyGone() {
        SimLog log = log(0);
        for (int i = 10; i < 100; i++) {
            log.append(SimBatch.fromClient(-1, -1, -1, 1, "r" + i), 1);
        }
        log.compacted(60, 20);
        ReplicaFixture f = leading(log);
        f.follow(2, 1, 4, HISTORY, 0);
        assertThat(f.only(ReplicaEffect.SendFollowing.class).startOver()).isTrue();

        f.effects.clear();
        log.compacted(90, 60);
        f.ack(2, 1, 1, 1);
        assertThat(f.seen(ReplicaEffect.RefuseFollow.class)).isEmpty();

        // What one deletes that lies above may have been sent.
        log.compacted(90, 61);
        f.ack(2, 1, 2, 2);
        assertThat(f.only(ReplicaEffect.RefuseFollow.class).code()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void aCopyFollowsAgainOnceARepairHasUndoneSomeOfTheCompaction() {
        SimLog log = log(0);
        for (int i = 10; i < 100; i++) {
            log.append(SimBatch.fromClient(-1, -1, -1, 1, "r" + i), 1);
        }
        log.compacted(90, 0);
        ReplicaFixture f = leading(log);
        f.follow(2, 1, 4, HISTORY, 0);
        f.effects.clear();

        log.compacted(70, 0);
        f.ack(2, 1, 4, 4);

        assertThat(f.only(ReplicaEffect.RefuseFollow.class).message()).contains("compacted only below offset 70");
    }

    @Test
    void aFollowerThatHasNotHeardOfLeavingTheIsrWaitsBeforeItStartsOver() {
        ReplicaFixture f = inSyncAndAskedToStartOver(15, 12);

        assertThat(f.seen(ReplicaEffect.ReportMissingRecords.class)).isEmpty();
        assertThat(f.seen(ReplicaEffect.FailReplica.class)).isEmpty();
        assertThat(f.seen(ReplicaEffect.StartOverAt.class)).isEmpty();
        assertThat(f.seen(ReplicaEffect.SendUnfollow.class)).hasSize(1);
    }

    @Test
    void aMemberOfTheIsrThatLacksNothingReportsTheLeaderRatherThanStartOver() {
        ReplicaFixture f = inSyncAndAskedToStartOver(10, 8);

        assertThat(f.only(ReplicaEffect.ReportMissingRecords.class).highWatermark())
                .isEqualTo(6);
        assertThat(f.seen(ReplicaEffect.StartOverAt.class)).isEmpty();
        assertThat(f.log.logEndOffset()).isEqualTo(10);
    }

    private static ReplicaFixture inSyncAndAskedToStartOver(long highWatermark, long tombstonesGoneBelow) {
        ReplicaFixture f = new ReplicaFixture(log(0), 6);
        f.metadata(f.configuration(2, 2, 2, 1, 2, 3));
        f.turn(new ReplicaEvent.LeaderStreamOpened(broker(2), ReplicationStreamKind.IN_SYNC, STREAM));
        f.turn(new ReplicaEvent.FollowingReceived(
                STREAM, 2, 1, 0, true, highWatermark, null, tombstonesGoneBelow, null));
        return f;
    }

    @Test
    void aFollowerThatStartedOverRemembersWhatItsLogLacks() {
        ReplicaFixture f = new ReplicaFixture(log(0), 6);
        f.metadata(f.configuration(2, 2, 2, Set.of(2, 3), Set.of()));
        f.turn(new ReplicaEvent.LeaderStreamOpened(broker(2), ReplicationStreamKind.CATCH_UP, STREAM));
        assertThat(f.only(ReplicaEffect.SendFollow.class).refilledBelow()).isZero();
        f.turn(new ReplicaEvent.FollowingReceived(STREAM, 2, 1, 0, true, 9, null, 8, null));
        assertThat(f.only(ReplicaEffect.StartOverAt.class)).isEqualTo(new ReplicaEffect.StartOverAt(0, null, 8, false));

        // Interrupted, it says so, and goes on from another leader that lacks less.
        f.metadata(f.configuration(3, 3, 3, Set.of(2, 3), Set.of()));
        f.turn(new ReplicaEvent.LeaderStreamOpened(broker(3), ReplicationStreamKind.CATCH_UP, STREAM + 1));
        ReplicaEffect.SendFollow follow = f.seen(ReplicaEffect.SendFollow.class).getLast();
        assertThat(follow.refilledBelow()).isEqualTo(8);
        f.turn(new ReplicaEvent.FollowingReceived(STREAM + 1, 3, follow.number(), 0, false, 9, null, 5, null));

        // What comes from there may be what tombstones deleted that the first one lacked.
        f.metadata(f.configuration(2, 4, 4, Set.of(2, 3), Set.of()));
        f.turn(new ReplicaEvent.LeaderStreamOpened(broker(2), ReplicationStreamKind.CATCH_UP, STREAM + 2));
        assertThat(f.seen(ReplicaEffect.SendFollow.class).getLast().refilledBelow())
                .isEqualTo(5);
    }

    @Test
    void aRefillStartsAgainIfAMarkerIsRemovedAheadOfIt() {
        SimLog log = log(0);
        for (int i = 10; i < 100; i++) {
            log.append(SimBatch.fromClient(-1, -1, -1, 1, "r" + i), 1);
        }
        log.compacted(90, 0);
        log.markersRemoved(60);
        ReplicaFixture f = leading(log);
        assertThat(f.replica.leastSentOffset()).isEqualTo(Long.MAX_VALUE);
        f.follow(2, 1, 4, HISTORY, 0);
        f.ack(2, 1, 1, 1);
        assertThat(f.seen(ReplicaEffect.RefuseFollow.class)).isEmpty();
        assertThat(f.replica.leastSentOffset()).isBetween(1L, 59L);

        log.markersRemoved(61);
        f.ack(2, 1, 2, 2);
        assertThat(f.only(ReplicaEffect.RefuseFollow.class).code()).isEqualTo(ErrorCode.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void aRefillWithAnOpenTransactionDoesNotCountAtAnotherLeader() {
        SimLog log = log(0);
        ReplicaFixture f = new ReplicaFixture(log, 6);
        f.metadata(f.configuration(2, 2, 2, Set.of(2, 3), Set.of()));
        f.turn(new ReplicaEvent.LeaderStreamOpened(broker(2), ReplicationStreamKind.CATCH_UP, STREAM));
        f.turn(new ReplicaEvent.FollowingReceived(STREAM, 2, 1, 0, true, 9, null, 8, null));
        log.openTransactionAt(0);

        f.metadata(f.configuration(3, 3, 3, Set.of(2, 3), Set.of()));
        f.turn(new ReplicaEvent.LeaderStreamOpened(broker(3), ReplicationStreamKind.CATCH_UP, STREAM + 1));
        assertThat(f.seen(ReplicaEffect.SendFollow.class).getLast().refilledBelow())
                .isZero();
    }

    @Test
    void anInSyncFollowerKeepsItsLogIfTheTombstonesWereAtOffsetsThatWereGivenUp() {
        ReplicaFixture f = leading(log(15));
        f.follow(3, 1, 10, HISTORY, 0);

        assertThat(f.only(ReplicaEffect.SendFollowing.class).startOver()).isFalse();
        assertThat(f.seen(ReplicaEffect.RefuseFollow.class)).isEmpty();
    }

    @Test
    void aTruncationWithinAMergedBatchTakesTheHighWatermarkToItsStart() {
        SimLog log = log(0);
        log.append(SimBatch.fromClient(-1, -1, -1, 5, "merged"), 1);
        ReplicaFixture f = new ReplicaFixture(log, 15);
        f.metadata(ReplicaFixture.withLastUnclean(f.configuration(2, 2, 2, Set.of(2), Set.of()), 2));
        f.turn(new ReplicaEvent.LeaderStreamOpened(broker(2), ReplicationStreamKind.CATCH_UP, STREAM));

        f.turn(new ReplicaEvent.FollowingReceived(STREAM, 2, 1, 12, false, 12, null, 0, null));

        assertThat(f.replica.highWatermark()).isEqualTo(10);
    }

    @Test
    void aFollowerStartsOverIfAnUncleanElectionGivesUpRecordsThatItsCompactionHasReliedOn() {
        SimLog log = log(0);
        log.compacted(9, 0);
        ReplicaFixture f = new ReplicaFixture(log, 10);
        f.metadata(ReplicaFixture.withLastUnclean(f.configuration(2, 2, 2, Set.of(2), Set.of()), 2));
        f.turn(new ReplicaEvent.LeaderStreamOpened(broker(2), ReplicationStreamKind.CATCH_UP, STREAM));

        f.turn(new ReplicaEvent.FollowingReceived(STREAM, 2, 1, 8, false, 8, null, 0, null));
        f.tickAt(f.nowMs + 1_000);
        ReplicaEffect.SendFollow again = f.seen(ReplicaEffect.SendFollow.class).getLast();
        assertThat(again.logEndOffset()).isZero();
        f.turn(new ReplicaEvent.FollowingReceived(STREAM, 2, again.number(), 0, false, 8, null, 0, null));

        assertThat(f.seen(ReplicaEffect.TruncateTo.class)).isEmpty();
        assertThat(f.seen(ReplicaEffect.StartOverAt.class)).hasSize(1);
    }
}
