package io.lograft.broker.replica;

import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.List;

/**
 * The replica as leader, for one leader epoch: replicates its log to the followers and moves the high watermark.
 * {@link LeaderProduceHandler} handles produced batches, {@link LeaderTransactions} handles transactional ones, and
 * {@link IsrPolicy} decides on the in-sync set. Owned by: partition loop. See {@code docs/internals/replication.md}.
 */
final class LeaderRole {
    private final ReadOnlyReplicaLog log;
    private final ReplicaSettings settings;
    private final HighWatermark highWatermark;
    private final FollowerTracker followers;
    private final LeaderProduceHandler writes;
    private final LeaderTransactions transactions;
    private final IsrPolicy isr;
    private final CommitWaitTracker commitWaits;
    private final LeaderLogStartAdvancer logStart;
    private final LeadershipTransferTrigger transferTrigger;
    private final int leaderEpoch;
    private final long epochStartOffset;

    private final LateFlushTimer lateFlush = new LateFlushTimer();
    private PartitionLeaderAndIsr configuration;
    /** When a commit that lacks only the leader's fsync stops waiting for it; Long.MAX_VALUE if there is none. */
    private long skipsFlushAtMs = Long.MAX_VALUE;

    LeaderRole(
            PartitionLeaderAndIsr configuration,
            ReadOnlyReplicaLog log,
            ReplicaSettings settings,
            HighWatermark highWatermark,
            LeadershipTransferTrigger transferTrigger,
            long nowMs) {
        this.log = log;
        this.settings = settings;
        this.highWatermark = highWatermark;
        this.followers = new FollowerTracker(log);
        this.isr = new IsrPolicy(settings, log, followers, configuration.leaderEpoch());
        this.commitWaits = new CommitWaitTracker(followers, log.logEndOffset());
        this.transferTrigger = transferTrigger;
        transferTrigger.begin(nowMs);
        this.leaderEpoch = configuration.leaderEpoch();
        this.logStart = new LeaderLogStartAdvancer(log, highWatermark, leaderEpoch, settings.pendingRequestsMax());
        this.epochStartOffset = log.logEndOffset();
        adopt(configuration, nowMs);
        this.writes = new LeaderProduceHandler(log, settings, highWatermark, transferTrigger, followers);
        this.transactions = new LeaderTransactions(log, writes, settings, leaderEpoch, nowMs);
    }

    /** Returns true once all records of earlier epochs are committed, so that the high watermark is safe to report. */
    boolean isEndKnown() {
        return highWatermark.offset() >= epochStartOffset;
    }

    LeaderProduceHandler writes() {
        return writes;
    }

    LeaderTransactions transactions() {
        return transactions;
    }

    CommitWaitTracker commitWaits() {
        return commitWaits;
    }

    // ---- metadata

    /** Takes a newer configuration of the same leader epoch. */
    void configure(PartitionLeaderAndIsr newer, long nowMs, List<ReplicaEffect> effects) {
        adopt(newer, nowMs);
        writes.configure(newer, effects);
    }

    private void adopt(PartitionLeaderAndIsr newer, long nowMs) {
        configuration = newer;
        followers.configure(newer, nowMs);
        isr.configure(newer);
        transferTrigger.configure(newer, nowMs);
    }

    /** Comes before {@link #depose} if the replica stops because of a failure. */
    void storageFailed(String reason, List<ReplicaEffect> effects) {
        writes.storageFailed(reason, effects);
    }

    /** Ends the leadership, and fails all waiting requests. */
    void depose(PartitionLeaderAndIsr newest, List<ReplicaEffect> effects) {
        writes.depose(newest, effects);
        transactions.depose(effects);
        logStart.depose(effects);
    }

    // ---- the log start

    void retentionDue(ReplicaEvent.RetentionDue event, List<ReplicaEffect> effects) {
        logStart.retentionDue(event, effects);
    }

    void deletionRequested(ReplicaEvent.DeletionRequested event, List<ReplicaEffect> effects) {
        logStart.requested(event, isEndKnown(), effects);
    }

    private void completeDeletions(long nowMs, List<ReplicaEffect> effects) {
        if (logStart.isAwaited()) {
            // While commits wait, a replica outside the ISR may lead next, and it may not have the new log start.
            if (isr.mayCommit()) {
                logStart.recorded(followers.leastRecordedLogStart(isr.counted()), effects);
            }
            logStart.expire(nowMs, effects);
        }
        logStart.advanceToDecided(effects);
    }

    // ---- followers

    void followReceived(ReplicaEvent.FollowReceived event, long nowMs, List<ReplicaEffect> effects) {
        FollowerProgress follower = followers.find(event.follower());
        if (follower == null) {
            refuseFollow(event, ErrorCode.INELIGIBLE_REPLICA, "no replica at broker " + event.follower(), effects);
            return;
        }
        if (event.followerBrokerEpoch() != follower.brokerEpoch()) {
            boolean older = event.followerBrokerEpoch() < follower.brokerEpoch();
            refuseFollow(
                    event,
                    older ? ErrorCode.STALE_BROKER_EPOCH : ErrorCode.INELIGIBLE_REPLICA,
                    "broker epoch " + event.followerBrokerEpoch() + ", known is " + follower.brokerEpoch(),
                    effects);
            return;
        }
        if (configuration.awaitsComparisonWith(event.follower())) {
            refuseFollow(event, ErrorCode.INELIGIBLE_REPLICA, "the controller has not compared our logs yet", effects);
            return;
        }
        if (event.number() <= follower.number()) {
            // Overtaken on the other stream by a newer Follow.
            return;
        }
        LogDivergenceFinder.ResumePoint resumePoint = LogDivergenceFinder.of(log)
                .resumePointFor(
                        new LogDivergenceFinder(event.epochs(), event.logStartOffset(), event.logEndOffset()),
                        configuration.mayHaveMissedUncleanElection(event.follower()));
        long gone = log.tombstonesGoneBelow();
        long completeBelow = hasAllCommitted(event.follower(), resumePoint.offset()) ? gone : event.refilledBelow();
        if (resumePoint.offset() < gone && completeBelow < gone) {
            resumePoint = new LogDivergenceFinder.ResumePoint(log.logStartOffset(), true);
        }
        if (!resumePoint.startOver()) {
            logStart.inherit(event.logStartOffset());
        }
        // A follower that starts over gets no record whose tombstone an earlier compaction has applied.
        long tombstonesNeededFrom =
                resumePoint.startOver() ? Math.max(gone, log.compactedBelow()) : Math.min(gone, completeBelow);
        follower.disconnect(nowMs);
        follower.follow(
                event, resumePoint.offset(), new CompactionBounds(tombstonesNeededFrom, gone, log.compactedBelow()));
        effects.add(new ReplicaEffect.SendFollowing(
                event.follower(),
                event.streamId(),
                leaderEpoch,
                event.number(),
                resumePoint.offset(),
                resumePoint.startOver(),
                highWatermark.offset(),
                gone));
    }

    /**
     * Returns true if the follower has every committed record, and so has missed no tombstone. It can still end below
     * removed tombstones, if an unclean election has dropped their offsets.
     */
    private boolean hasAllCommitted(BrokerId follower, long endOffset) {
        return endOffset > log.logStartOffset()
                && endOffset >= highWatermark.offset()
                && configuration
                        .member(follower)
                        .filter(PartitionLeaderAndIsr.Member::countsInElections)
                        .isPresent();
    }

    void acked(ReplicaEvent.FollowerAcked event, long nowMs, List<ReplicaEffect> effects) {
        FollowerProgress follower = followers.find(event.follower());
        if (follower == null
                || event.leaderEpoch() != leaderEpoch
                || !follower.isFollowingOn(event.streamId(), event.number())) {
            return;
        }
        if (!follower.isPlausible(event)) {
            follower.refuse(
                    nowMs,
                    ErrorCode.INVALID_REQUEST,
                    "impossible acknowledgement: log end " + event.logEndOffset() + ", flushed " + event.flushedOffset()
                            + ", sent up to " + follower.sentOffset(),
                    effects);
            return;
        }
        follower.acknowledged(event);
        follower.lag().acknowledged(followers.position(follower), log.logEndOffset(), nowMs);
    }

    void unfollowed(ReplicaEvent.UnfollowReceived event, long nowMs) {
        FollowerProgress follower = followers.find(event.follower());
        if (follower != null && follower.isFollowingOn(event.streamId(), event.number())) {
            follower.disconnect(nowMs);
        }
    }

    void streamClosed(ReplicaEvent.FollowerStreamClosed event, long nowMs) {
        FollowerProgress follower = followers.find(event.follower());
        if (follower != null && follower.isFollowing() && follower.streamId() == event.streamId()) {
            follower.disconnect(nowMs);
        }
    }

    void streamReady(ReplicaEvent.FollowerStreamReady event) {
        FollowerProgress follower = followers.find(event.follower());
        if (follower != null && follower.isFollowing() && follower.streamId() == event.streamId()) {
            follower.sendState().streamReady();
        }
    }

    void sent(ReplicaEvent.Sent event, long nowMs, List<ReplicaEffect> effects) {
        FollowerProgress follower = followers.find(event.follower());
        if (follower == null || !follower.isFollowingOn(event.streamId(), event.number())) {
            return;
        }
        follower.sendState().sent(event.nextOffset(), event.bytes(), event.streamWritable());
        follower.setThrottled(event.throttled());
        if (event.throttled()) {
            // The message may have been sent at the end of a turn, and the next turn may be a second away.
            follower.commitWait().skip(log.logEndOffset());
        }
        if (event.bytes() > 0) {
            push(follower, nowMs, effects);
        }
    }

    /** The lowest offset that a connected follower has yet to get; Long.MAX_VALUE without one. */
    long leastSentOffset() {
        long least = Long.MAX_VALUE;
        for (FollowerProgress follower : followers.all()) {
            if (follower != null && follower.isFollowing()) {
                least = Math.min(least, follower.sentOffset());
            }
        }
        return least;
    }

    /** The in-sync followers that serve consumers, in assignment order. */
    List<ConsumerReadableReplica> readReplicas() {
        return settings.readsFromFollowers() ? followers.serving() : List.of();
    }

    // ---- the end of a turn

    void turnEnded(long nowMs, List<ReplicaEffect> effects) {
        advanceHighWatermark(nowMs, effects);
        commitWaits.update(isr.counted(), log.logEndOffset(), nowMs);
        writes.completeDue(nowMs, effects);
        transactions.turnEnded(nowMs, effects);
        isr.review(highWatermark.offset(), nowMs, effects);
        transferTrigger.check(configuration, nowMs, effects);
        for (FollowerProgress follower : followers.all()) {
            if (follower != null) {
                push(follower, nowMs, effects);
            }
        }
        // This comes after the pushes, which read the log before its start advances.
        completeDeletions(nowMs, effects);
    }

    /**
     * Advances the high watermark to the lowest position in the ISR, including members whose joining or leaving is
     * unconfirmed. Does so only while the confirmed ISR has the minimum size (P1). With the commit mode QUORUM, the
     * replica that has flushed the least only needs to have the records, once its fsync is late.
     */
    private void advanceHighWatermark(long nowMs, List<ReplicaEffect> effects) {
        skipsFlushAtMs = Long.MAX_VALUE;
        if (isr.mayCommit()) {
            long held = isr.maySkipOneFlush() ? quorumPosition(nowMs) : followers.leastPosition(isr.counted());
            if (isr.outranksOldCopies(held)) {
                highWatermark.advanceTo(held);
            }
        }
        highWatermark.publish(effects);
    }

    /** The leader's own unflushed records count once its fsync is late, as a follower acknowledges its own only then. */
    private long quorumPosition(long nowMs) {
        lateFlush.update(log.logEndOffset(), log.flushedOffset(), nowMs);
        long position = followers.quorumPosition();
        if (position > log.flushedOffset() && nowMs < lateFlush.lateAtMs()) {
            skipsFlushAtMs = lateFlush.lateAtMs();
            return log.flushedOffset();
        }
        return position;
    }

    private void push(FollowerProgress follower, long nowMs, List<ReplicaEffect> effects) {
        if (!follower.isReadyToSend()) {
            return;
        }
        if (follower.sentOffset() < log.logStartOffset()) {
            // The follower's next records are deleted: it asks again, and starts over.
            follower.refuse(nowMs, ErrorCode.OFFSET_OUT_OF_RANGE, "the log starts at " + log.logStartOffset(), effects);
            return;
        }
        CompactionBounds bounds = follower.compaction();
        if (bounds.mayMissTombstone(follower.sentOffset(), log.tombstonesGoneBelow())
                || bounds.mayMissMarker(follower.sentOffset(), log.markersGoneBelow())) {
            follower.refuse(
                    nowMs,
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "tombstones above offset " + follower.sentOffset() + " are compacted away",
                    effects);
            return;
        }
        if (bounds.mayGetSupersededRecords(follower.sentOffset(), log.compactedBelow())) {
            follower.refuse(
                    nowMs,
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "after a repair, the log is compacted only below offset " + log.compactedBelow(),
                    effects);
            return;
        }
        long room = follower.sendState().freeWindowBytes(settings);
        boolean hasRecords = follower.sentOffset() < log.logEndOffset() && room > 0;
        boolean hasOffsetUpdate =
                follower.needsOffsetUpdate(highWatermark.offset(), log.logStartOffset(), settings, nowMs);
        // A successor whose ISR is below the minimum cannot advance the high watermark by itself.
        boolean isHandingOver = transferTrigger.isTransferExpected(nowMs)
                && !follower.sendState().hasSentHighWatermark(highWatermark.offset());
        if (!hasRecords && !hasOffsetUpdate && !isHandingOver) {
            return;
        }
        follower.sendState().sending(highWatermark.offset(), log.logStartOffset(), nowMs);
        effects.add(new ReplicaEffect.AppendTo(
                follower.id(),
                follower.streamId(),
                leaderEpoch,
                follower.number(),
                follower.sentOffset(),
                hasRecords ? (int) Math.min(room, settings.appendBytesMax()) : 0,
                highWatermark.offset(),
                log.logStartOffset()));
    }

    long nextDeadlineMs() {
        long deadline = Math.min(
                Math.min(writes.earliestDeadlineMs(), logStart.earliestDeadlineMs()),
                Math.min(transferTrigger.dueMs(configuration), skipsFlushAtMs));
        for (FollowerProgress follower : followers.all()) {
            if (follower != null && follower.isReadyToSend()) {
                deadline = Math.min(deadline, follower.highWatermarkDueMs(highWatermark.offset(), settings));
            }
        }
        return Math.min(deadline, Math.min(isr.nextDeadlineMs(), transactions.nextDeadlineMs()));
    }

    private static void refuseFollow(
            ReplicaEvent.FollowReceived event, ErrorCode code, String message, List<ReplicaEffect> effects) {
        effects.add(new ReplicaEffect.RefuseFollow(event.follower(), event.streamId(), event.number(), code, message));
    }
}
