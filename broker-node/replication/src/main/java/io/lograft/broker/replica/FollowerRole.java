package io.lograft.broker.replica;

import io.lograft.model.Backoff;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * A replica's logic as follower, across changes of leader and epoch. Leaders push batches over a replication stream.
 * The follower subscribes with a Follow request, truncates its log according to the Following response, appends the
 * pushed batches, and acknowledges them. Owned by: partition loop.
 *
 * <pre>
 *   WAITING ──stream open: Follow──▶ ASKED ──Following: truncate──▶ ACTIVE
 *      ▲                              │  ▲                            │
 *      │ stream closed, new epoch     │  └── backoff over: Follow     │ refused, append failed,
 *      │ (from every state)           └────refused──▶ PAUSED ◀────────┘ pushed from a wrong offset
 * </pre>
 *
 * <p>A replica outside the ISR first follows on a separate stream for replicas that are catching up. Once it reaches
 * the high watermark, it sends Follow again on the stream for in-sync replicas.
 */
final class FollowerRole {
    private enum State {
        WAITING,
        ASKED,
        ACTIVE,
        PAUSED
    }

    private static final long NO_STREAM = -1;

    private final ReadOnlyReplicaLog log;
    private final ReplicaSettings settings;
    private final HighWatermark highWatermark;
    private final FollowerReadLease lease;
    private final LateFlushTimer lateFlush = new LateFlushTimer();
    private final Map<ReplicationStreamKind, Long> streams = new EnumMap<>(ReplicationStreamKind.class);

    private PartitionLeaderAndIsr configuration;
    private BrokerId leader;
    private boolean isInSync;
    private State state = State.WAITING;
    private ReplicationStreamKind kind = ReplicationStreamKind.CATCH_UP;
    private long number;
    private boolean isNearlyCaughtUp;
    private long leaderHighWatermark;
    private long leaderLogStart;
    /** The high watermark before a start-over that may still fail on a full disk; -1 if there is none. */
    private long replacedHighWatermark = -1;
    /**
     * No tombstone below this offset deletes a record of this log, because the log was refilled from leaders that had
     * already removed such records. This lets an interrupted refill continue, although it ends below removed
     * tombstones. Kept only in memory, since losing it merely restarts the refill.
     */
    private long refilledBelow;

    /**
     * Whether the Follow described an empty log at offset 0. The replica then starts over, whatever the leader
     * responds.
     */
    private boolean followsAsEmpty;

    /** Whether compaction has removed records in favour of newer ones, which an unclean election has given up. */
    private boolean lacksSupersededRecords;

    private long deadlineMs = Long.MAX_VALUE;
    private long backoffMs;
    /** The log end at which an append failed. The backoff grows until the log passes it. */
    private long failedAtOffset = Long.MIN_VALUE;

    private boolean ackDue;
    private long ackedEndOffset;
    private long ackedFlushedOffset;
    private boolean ackedOsMode;
    private long ackedLogStart;
    private FollowerReadState ackedReaders = FollowerReadState.REFUSED;

    FollowerRole(
            PartitionLeaderAndIsr configuration,
            ReadOnlyReplicaLog log,
            ReplicaSettings settings,
            HighWatermark highWatermark,
            FollowerReadLease lease,
            long lastNumber) {
        this.log = log;
        this.settings = settings;
        this.highWatermark = highWatermark;
        this.lease = lease;
        this.number = lastNumber;
        this.configuration = configuration;
        this.leader = configuration.leader().orElseThrow();
        this.isInSync = isInSync(configuration);
        this.backoffMs = settings.followRetryMs();
    }

    long lastNumber() {
        return number;
    }

    void start(List<ReplicaEffect> effects) {
        effects.add(new ReplicaEffect.ConnectTo(leader));
    }

    /** Takes a newer configuration with some other broker as leader. */
    void configure(PartitionLeaderAndIsr newer, long nowMs, List<ReplicaEffect> effects) {
        // The leader forgets followers of another broker epoch, so a new registration follows again, too.
        boolean followsOn = newer.leaderEpoch() == configuration.leaderEpoch()
                && newer.selfBrokerEpoch() == configuration.selfBrokerEpoch();
        configuration = newer;
        isInSync = isInSync(newer);
        if (followsOn) {
            return;
        }
        updateHighWatermark(effects);
        leaderHighWatermark = 0;
        isNearlyCaughtUp = false;
        backoffMs = settings.followRetryMs();
        BrokerId newLeader = newer.leader().orElseThrow();
        if (newLeader.equals(leader)) {
            await();
            follow(nowMs, effects);
        } else {
            stop(effects);
            if (!log.openTransactions().isEmpty()) {
                // The new leader may have removed a marker that the last one still had.
                refilledBelow = 0;
            }
            leader = newLeader;
            streams.clear();
            effects.add(new ReplicaEffect.ConnectTo(leader));
        }
    }

    /** The replica no longer follows a leader. */
    void stop(List<ReplicaEffect> effects) {
        updateHighWatermark(effects);
        unfollow(effects);
        await();
        effects.add(new ReplicaEffect.DisconnectFrom(leader));
    }

    // ---- streams

    void streamOpened(ReplicaEvent.LeaderStreamOpened event, long nowMs, List<ReplicaEffect> effects) {
        if (!event.leader().equals(leader)) {
            return;
        }
        boolean replaced = isOn(event.kind()) && stream(event.kind()) != event.streamId();
        streams.put(event.kind(), event.streamId());
        if (replaced) {
            await();
        }
        if (state == State.WAITING) {
            follow(nowMs, effects);
        }
    }

    void streamClosed(ReplicaEvent.LeaderStreamClosed event) {
        if (event.leader().equals(leader) && stream(event.kind()) == event.streamId()) {
            boolean used = isOn(event.kind());
            streams.remove(event.kind());
            if (used) {
                await();
            }
        }
    }

    private boolean isOn(ReplicationStreamKind which) {
        return (state == State.ASKED || state == State.ACTIVE) && kind == which;
    }

    private long stream(ReplicationStreamKind which) {
        return streams.getOrDefault(which, NO_STREAM);
    }

    private void await() {
        state = State.WAITING;
        deadlineMs = Long.MAX_VALUE;
    }

    // ---- following

    private void follow(long nowMs, List<ReplicaEffect> effects) {
        kind = isNearlyCaughtUp || isInSync ? ReplicationStreamKind.IN_SYNC : ReplicationStreamKind.CATCH_UP;
        long stream = stream(kind);
        if (stream == NO_STREAM) {
            await();
            return;
        }
        number++;
        state = State.ASKED;
        deadlineMs = nowMs + settings.lagTimeMaxMs();
        // Either the log is empty, or an unclean election has given up its records that the leader lacks.
        followsAsEmpty = isNeitherInSyncNorEligible()
                && (lacksSupersededRecords || (log.hasLostProducers() && log.logStartOffset() == log.logEndOffset()));
        effects.add(new ReplicaEffect.SendFollow(
                leader,
                stream,
                configuration.leaderEpoch(),
                number,
                followsAsEmpty ? 0 : log.logStartOffset(),
                followsAsEmpty ? 0 : log.logEndOffset(),
                followsAsEmpty ? List.of() : log.epochs(),
                followsAsEmpty ? 0 : refilledBelow));
    }

    private void unfollow(List<ReplicaEffect> effects) {
        if (state == State.ASKED || state == State.ACTIVE) {
            effects.add(new ReplicaEffect.SendUnfollow(leader, stream(kind), number));
        }
    }

    private void backOff(long nowMs) {
        state = State.PAUSED;
        deadlineMs = nowMs + backoffMs;
        backoffMs = new Backoff(settings.followRetryMs(), settings.lagTimeMaxMs()).afterMs(backoffMs);
    }

    void refused(ReplicaEvent.FollowRefusedReceived event, long nowMs) {
        if ((state == State.ASKED || state == State.ACTIVE) && event.number() == number) {
            backOff(nowMs);
        }
    }

    /**
     * Handles a failed or partial append by sending Follow again after a backoff. On a full disk, the backoff is long
     * enough for the leader to remove this replica from the ISR.
     */
    void appendFailed(ErrorCode code, long nowMs, List<ReplicaEffect> effects) {
        if (code == ErrorCode.DISK_FULL) {
            backoffMs = Math.max(backoffMs, 2 * settings.streamlessTimeMaxMs());
        }
        if (replacedHighWatermark >= 0) {
            // The start-over failed and the log is unchanged, so its previous high watermark applies again.
            highWatermark.restartAt(replacedHighWatermark);
            replacedHighWatermark = -1;
            refilledBelow = 0;
        }
        failedAtOffset = log.logEndOffset();
        retryFollow(nowMs, effects);
    }

    private void retryFollow(long nowMs, List<ReplicaEffect> effects) {
        unfollow(effects);
        backOff(nowMs);
    }

    /**
     * Handles the leader's response to Follow. If obeying it would delete committed records, the follower tells the
     * controller instead.
     */
    void following(ReplicaEvent.FollowingReceived event, long nowMs, List<ReplicaEffect> effects) {
        if (state != State.ASKED || !isCurrent(event.leaderEpoch(), event.number())) {
            return;
        }
        long target = event.truncateTo();
        if (!event.startOver() && target > log.logEndOffset()) {
            retryFollow(nowMs, effects);
            return;
        }
        if (followsAsEmpty && !isNeitherInSyncNorEligible()) {
            // The replica has become in sync or eligible meanwhile, based on its current log.
            retryFollow(nowMs, effects);
            return;
        }
        boolean startsOver = event.startOver() || followsAsEmpty;
        if (!startsOver
                && isUncleanSince()
                && isNeitherInSyncNorEligible()
                && target < Math.min(log.logEndOffset(), log.compactionReach())) {
            lacksSupersededRecords = true;
            retryFollow(nowMs, effects);
            return;
        }
        boolean expendable = isUncleanSince() || followsAsEmpty || (startsOver && mayStartOver(event.highWatermark()));
        if (target < highWatermark.offset() && !expendable) {
            if (log.logEndOffset() < Math.min(event.tombstonesGoneBelow(), event.highWatermark())) {
                // The leader has committed and compacted without this replica, so it has left the ISR. Its metadata
                // do not say so yet, and it deletes nothing until they do.
                retryFollow(nowMs, effects);
                return;
            }
            String conflict = "leader " + leader + " of epoch " + configuration.leaderEpoch() + " asks to "
                    + (startsOver ? "start over at " : "truncate to ") + target
                    + ", below the high watermark " + highWatermark.offset();
            effects.add(new ReplicaEffect.ReportMissingRecords(
                    configuration.leaderEpoch(), highWatermark.offset(), conflict));
            retryFollow(nowMs, effects);
            return;
        }
        replacedHighWatermark = -1;
        if (startsOver) {
            // Only removed tombstones explain why a leader that has these records would not continue this log.
            boolean losesCommitted = highWatermark.offset() > Math.max(target, log.logStartOffset())
                    && highWatermark.offset() >= event.tombstonesGoneBelow();
            lacksSupersededRecords = false;
            replacedHighWatermark = highWatermark.offset();
            highWatermark.restartAt(target);
            refilledBelow = event.tombstonesGoneBelow();
            effects.add(new ReplicaEffect.StartOverAt(
                    target, event.producers(), event.tombstonesGoneBelow(), losesCommitted));
        } else {
            highWatermark.lowerTo(target);
            if (target < refilledBelow) {
                // The coming records may be deleted by any tombstone that this leader has.
                refilledBelow = Math.min(refilledBelow, event.tombstonesGoneBelow());
            }
            if (target < log.logEndOffset()) {
                effects.add(new ReplicaEffect.TruncateTo(target));
            }
        }
        if (event.logState() != null) {
            effects.add(new ReplicaEffect.InheritLogState(event.logState()));
        }
        state = State.ACTIVE;
        deadlineMs = Long.MAX_VALUE;
        leaderHighWatermark = event.highWatermark();
        leaderLogStart = 0;
        isNearlyCaughtUp = target >= event.highWatermark();
        lease.renew(nowMs);
        ackDue = true;
    }

    /** Returns true if an unclean election came after the last local record, so that committed records may be gone. */
    private boolean isUncleanSince() {
        return configuration.lastUncleanEpoch() > log.lastEpoch();
    }

    /**
     * Returns true if no election needs this log. A doubtful replica may be elected for the log that it has reported,
     * unless that lacks committed records.
     */
    private boolean mayStartOver(long committedOffset) {
        return configuration.isExpendable() || (isNeitherInSyncNorEligible() && log.logEndOffset() < committedOffset);
    }

    private boolean isNeitherInSyncNorEligible() {
        return configuration
                .member(configuration.self())
                .filter(own -> own.inSync() || own.eligible())
                .isEmpty();
    }

    private static boolean isInSync(PartitionLeaderAndIsr configuration) {
        return configuration
                .member(configuration.self())
                .filter(PartitionLeaderAndIsr.Member::inSync)
                .isPresent();
    }

    private boolean isCurrent(int leaderEpoch, long followNumber) {
        return leaderEpoch == configuration.leaderEpoch() && followNumber == number;
    }

    // ---- batches

    void appendReceived(ReplicaEvent.AppendReceived event, long nowMs, List<ReplicaEffect> effects) {
        if (state != State.ACTIVE || !isCurrent(event.leaderEpoch(), event.number())) {
            return;
        }
        if (event.fromOffset() != log.logEndOffset()) {
            retryFollow(nowMs, effects);
            return;
        }
        replacedHighWatermark = -1;
        leaderHighWatermark = Math.max(leaderHighWatermark, event.highWatermark());
        leaderLogStart = Math.max(leaderLogStart, event.logStartOffset());
        isNearlyCaughtUp = isNearlyCaughtUp || event.nextOffset() >= event.highWatermark();
        if (event.nextOffset() >= event.highWatermark()) {
            lease.renew(nowMs);
        }
        if (event.payload() != null) {
            effects.add(new ReplicaEffect.AppendReplicated(
                    event.payload(), event.fromOffset(), event.nextOffset(), event.leaderEpoch()));
        }
    }

    // ---- consumers

    /**
     * Returns whether this follower serves consumers. It may only after comparing its log with the current leader's,
     * since the log could otherwise still be truncated.
     */
    FollowerReadState readers() {
        return settings.readsFromFollowers() && state == State.ACTIVE && isInSync
                ? lease.state()
                : FollowerReadState.REFUSED;
    }

    // ---- the end of a turn

    void turnEnded(long nowMs, List<ReplicaEffect> effects) {
        lease.check(nowMs);
        if (nowMs >= deadlineMs) {
            follow(nowMs, effects);
        }
        if (state != State.ACTIVE) {
            return;
        }
        if (log.logEndOffset() > failedAtOffset) {
            backoffMs = settings.followRetryMs();
        }
        updateHighWatermark(effects);
        long logStart = Math.min(leaderLogStart, highWatermark.logStartMax(log));
        if (logStart > log.logStartOffset()) {
            effects.add(new ReplicaEffect.AdvanceLogStart(logStart));
        }
        if (kind == ReplicationStreamKind.CATCH_UP
                && isNearlyCaughtUp
                && stream(ReplicationStreamKind.IN_SYNC) != NO_STREAM) {
            follow(nowMs, effects);
            return;
        }
        acknowledge(nowMs, effects);
    }

    /** Sets the high watermark to the leader's, limited to the local log end. Below that, both logs are identical. */
    private void updateHighWatermark(List<ReplicaEffect> effects) {
        // A truncation ends below its offset if compaction has merged the batches around that.
        highWatermark.lowerTo(log.logEndOffset());
        if (state == State.ACTIVE) {
            highWatermark.advanceTo(Math.min(leaderHighWatermark, log.logEndOffset()));
        }
        highWatermark.publish(effects);
    }

    private void acknowledge(long nowMs, List<ReplicaEffect> effects) {
        long endOffset = log.logEndOffset();
        long flushedOffset = log.flushedOffset();
        boolean osMode = log.flushMode() == FlushMode.OS && configuration.flushMode() == FlushMode.OS;
        long recordedLogStart = log.recordedLogStartOffset();
        FollowerReadState readers = readers();
        lateFlush.update(endOffset, flushedOffset, nowMs);
        // Unless the page cache counts, an append is worth a message only once it is flushed.
        boolean hasChanged = (osMode && endOffset != ackedEndOffset)
                || nowMs >= unflushedAckDueMs()
                || flushedOffset != ackedFlushedOffset
                || osMode != ackedOsMode
                || recordedLogStart != ackedLogStart
                || readers != ackedReaders;
        if (!ackDue && !hasChanged) {
            return;
        }
        if (!ackDue && configuration.commitModes().isSteadyQuorum() && nowMs < lateFlush.lateAtMs()) {
            // The leader would commit the unflushed records without this fsync, which is still in time.
            endOffset = Math.max(flushedOffset, ackedEndOffset);
        }
        ackDue = false;
        ackedEndOffset = endOffset;
        ackedFlushedOffset = flushedOffset;
        ackedOsMode = osMode;
        ackedLogStart = recordedLogStart;
        ackedReaders = readers;
        effects.add(new ReplicaEffect.SendAck(
                leader,
                stream(kind),
                configuration.leaderEpoch(),
                number,
                endOffset,
                flushedOffset,
                osMode,
                recordedLogStart,
                readers));
    }

    /**
     * Returns when the leader must hear of records that are not flushed, or Long.MAX_VALUE for never. Such
     * acknowledgements open the leader's window, until the lag of the flushed offset takes this replica out of the ISR.
     */
    private long unflushedAckDueMs() {
        boolean isUseful = state == State.ACTIVE
                && isInSync
                && configuration.commitModes().isSteadyQuorum()
                && log.logEndOffset() != ackedEndOffset;
        return isUseful ? lateFlush.lateAtMs() : Long.MAX_VALUE;
    }

    long nextDeadlineMs() {
        return Math.min(Math.min(deadlineMs, lease.deadlineMs()), unflushedAckDueMs());
    }
}
