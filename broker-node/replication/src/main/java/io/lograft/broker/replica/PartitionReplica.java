package io.lograft.broker.replica;

import io.lograft.broker.invariant.BrokenInvariantException;
import io.lograft.broker.replica.ReplicaEvent.AppendFailed;
import io.lograft.broker.replica.ReplicaEvent.AppendReceived;
import io.lograft.broker.replica.ReplicaEvent.DeletionRequested;
import io.lograft.broker.replica.ReplicaEvent.DrainStarted;
import io.lograft.broker.replica.ReplicaEvent.Flushed;
import io.lograft.broker.replica.ReplicaEvent.FollowReceived;
import io.lograft.broker.replica.ReplicaEvent.FollowRefusedReceived;
import io.lograft.broker.replica.ReplicaEvent.FollowerAcked;
import io.lograft.broker.replica.ReplicaEvent.FollowerStreamClosed;
import io.lograft.broker.replica.ReplicaEvent.FollowerStreamReady;
import io.lograft.broker.replica.ReplicaEvent.FollowingReceived;
import io.lograft.broker.replica.ReplicaEvent.LeaderStreamClosed;
import io.lograft.broker.replica.ReplicaEvent.LeaderStreamOpened;
import io.lograft.broker.replica.ReplicaEvent.LogStartRecorded;
import io.lograft.broker.replica.ReplicaEvent.MetadataChanged;
import io.lograft.broker.replica.ReplicaEvent.Produced;
import io.lograft.broker.replica.ReplicaEvent.RetentionDue;
import io.lograft.broker.replica.ReplicaEvent.Sent;
import io.lograft.broker.replica.ReplicaEvent.StorageFailed;
import io.lograft.broker.replica.ReplicaEvent.Tick;
import io.lograft.broker.replica.ReplicaEvent.ToFollower;
import io.lograft.broker.replica.ReplicaEvent.ToLeader;
import io.lograft.broker.replica.ReplicaEvent.TurnEnded;
import io.lograft.broker.replica.ReplicaEvent.UnfollowReceived;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import java.util.List;
import java.util.Optional;

/**
 * The replication state machine of one partition replica. It takes events, and appends the resulting actions (effects)
 * to a list. Does no I/O. Owned by: partition loop.
 *
 * <p>The caller must deliver one event at a time with the current monotonic time, and execute the effects in order
 * before the next event. The caller ends each series of events with {@link ReplicaEvent.TurnEnded}, and then reads
 * {@link #nextDeadlineMs}. At that deadline it delivers a {@link ReplicaEvent.Tick}, followed by TurnEnded.
 *
 * <pre>
 *   idle ◀──no leader, or not ours──▶ follower ◀──metadata──▶ leader        (a new LeaderRole for each leader epoch)
 *     └───────────────────────────────┴──storage failed, invariant broken──┴──▶ failed (permanently)
 * </pre>
 *
 * <p>A follower keeps the producers' state up to date, so a new leader loads nothing. After a truncation, that state is
 * replayed from the last snapshot.
 */
public final class PartitionReplica {
    private final ReadOnlyReplicaLog log;
    private final ReplicaSettings settings;
    private final HighWatermark highWatermark;
    private final ReplicaInvariants invariants;

    private PartitionLeaderAndIsr configuration;
    /** Null unless this replica leads. */
    private LeaderRole leader;
    /** Null unless this replica follows. */
    private FollowerRole follower;
    /** Why the replica has stopped for good; null while it has not. */
    private String failure;

    private final LeadershipTransferTrigger transferTrigger;
    private final FollowerReadLease lease;

    private long lastFollowNumber;
    /** The offset that must be flushed before the log records flush mode COMMIT; -1 if no such change is pending. */
    private long commitsFrom = -1;

    /**
     * Makes an idle replica; it begins with the first {@link ReplicaEvent.MetadataChanged}.
     *
     * @param log the recovered log
     * @param highWatermark as stored by the last run, 0 where nothing is known; clipped to the log
     * @param firstFollowNumber greater than any number that this process has used for this partition before
     */
    public PartitionReplica(
            ReadOnlyReplicaLog log, ReplicaSettings settings, long highWatermark, long firstFollowNumber) {
        this.log = log;
        this.settings = settings;
        this.highWatermark = new HighWatermark(Math.clamp(highWatermark, log.logStartOffset(), log.logEndOffset()));
        this.invariants = new ReplicaInvariants(log, this.highWatermark);
        this.transferTrigger = new LeadershipTransferTrigger(log, settings);
        this.lease = new FollowerReadLease(settings.lagTimeMaxMs());
        this.lastFollowNumber = firstFollowNumber - 1;
    }

    /** Takes one event; appends what is to be done to {@code effects}. */
    public void on(ReplicaEvent event, long nowMs, List<ReplicaEffect> effects) {
        if (failure != null) {
            refuseAsFailed(event, effects);
            return;
        }
        int first = effects.size();
        long highWatermarkBefore = highWatermark.offset();
        boolean wasLeader = leader != null;
        try {
            decide(event, nowMs, effects);
            for (int i = first; i < effects.size(); i++) {
                invariants.checkEffect(effects.get(i), configuration);
            }
            if (wasLeader && leader != null) {
                invariants.checkHighWatermark(highWatermarkBefore, configuration);
            }
        } catch (BrokenInvariantException broken) {
            // Nothing that was decided on a wrong state is carried out. The shell answers the open requests.
            effects.subList(first, effects.size()).clear();
            highWatermark.lowerTo(highWatermarkBefore);
            failOnBrokenInvariant(broken.getMessage(), effects);
        }
    }

    private void decide(ReplicaEvent event, long nowMs, List<ReplicaEffect> effects) {
        switch (event) {
            case Produced produced -> produced(produced, nowMs, effects);
            case DeletionRequested deletion -> deletionRequested(deletion, effects);
            case TurnEnded ended -> turnEnded(nowMs, effects);
            case Tick tick -> {} // the end of the turn looks at the clock
            case Flushed flushed -> {} // and at the flushed offset
            case LogStartRecorded recorded -> {} // and at the recorded log start
            case MetadataChanged changed -> metadataChanged(changed.configuration(), nowMs, effects);
            case AppendFailed failed -> appendFailed(failed, nowMs, effects);
            case StorageFailed failed -> fail(failed.reason(), effects);
            case ReplicaEvent.ReadersChanged changed -> lease.readersChanged(changed.arePresent(), nowMs);
            case ReplicaEvent.LogReplaced replaced -> highWatermark.restartAt(log.logStartOffset());
            case DrainStarted started -> transferTrigger.drain();
            case FollowReceived follow -> followReceived(follow, nowMs, effects);
            case ToLeader toLeader -> onLeaderSide(toLeader, nowMs, effects);
            case ToFollower toFollower -> onFollowerSide(toFollower, nowMs, effects);
        }
    }

    private void onLeaderSide(ToLeader event, long nowMs, List<ReplicaEffect> effects) {
        if (leader == null) {
            return;
        }
        switch (event) {
            case FollowerAcked acked -> leader.acked(acked, nowMs, effects);
            case Sent sent -> leader.sent(sent, nowMs, effects);
            case ReplicaEvent.CoordinatorReplied replied ->
                leader.transactions().coordinatorReplied(replied, nowMs, effects);
            case ReplicaEvent.ParkedDue due -> leader.transactions().advance(due.producerId(), nowMs, effects);
            case RetentionDue due -> leader.retentionDue(due, effects);
            case FollowerStreamReady ready -> leader.streamReady(ready);
            case FollowerStreamClosed closed -> leader.streamClosed(closed, nowMs);
            case UnfollowReceived unfollow -> leader.unfollowed(unfollow, nowMs);
        }
    }

    private void onFollowerSide(ToFollower event, long nowMs, List<ReplicaEffect> effects) {
        if (follower == null) {
            return;
        }
        switch (event) {
            case AppendReceived append -> follower.appendReceived(append, nowMs, effects);
            case FollowingReceived following -> follower.following(following, nowMs, effects);
            case FollowRefusedReceived refused -> follower.refused(refused, nowMs);
            case LeaderStreamOpened opened -> follower.streamOpened(opened, nowMs, effects);
            case LeaderStreamClosed closed -> follower.streamClosed(closed);
        }
    }

    private void turnEnded(long nowMs, List<ReplicaEffect> effects) {
        if (commitsFrom >= 0 && log.flushedOffset() >= Math.min(commitsFrom, log.logEndOffset())) {
            commitsFrom = -1;
            effects.add(new ReplicaEffect.RecordFlushMode(FlushMode.COMMIT));
        }
        if (leader != null) {
            leader.turnEnded(nowMs, effects);
        } else if (follower != null) {
            follower.turnEnded(nowMs, effects);
        }
    }

    // ---- roles

    private void metadataChanged(PartitionLeaderAndIsr newer, long nowMs, List<ReplicaEffect> effects) {
        if (configuration != null
                && (newer.partitionEpoch() < configuration.partitionEpoch()
                        || newer.leaderEpoch() < configuration.leaderEpoch())) {
            return;
        }
        boolean sameEpoch = configuration != null && newer.leaderEpoch() == configuration.leaderEpoch();
        configuration = newer;
        flushModeChanged(newer, effects);
        if (newer.isLeader()) {
            lead(sameEpoch, nowMs, effects);
        } else if (newer.leader().isPresent() && newer.isCurrentIncarnation()) {
            followLeader(nowMs, effects);
        } else {
            stopLeading(effects);
            stopFollowing(effects);
        }
    }

    /**
     * Starts a change of the flush mode. The log must record OS before unflushed records are acknowledged. It records
     * COMMIT only once everything up to the current log end is flushed.
     */
    private void flushModeChanged(PartitionLeaderAndIsr newer, List<ReplicaEffect> effects) {
        commitsFrom = -1;
        if (log.flushMode() == newer.flushMode() || !newer.isCurrentIncarnation()) {
            return;
        }
        if (newer.flushMode() == FlushMode.OS) {
            effects.add(new ReplicaEffect.RecordFlushMode(FlushMode.OS));
        } else {
            commitsFrom = log.logEndOffset();
        }
    }

    private void lead(boolean sameEpoch, long nowMs, List<ReplicaEffect> effects) {
        stopFollowing(effects);
        if (leader != null && sameEpoch) {
            leader.configure(configuration, nowMs, effects);
            return;
        }
        stopLeading(effects);
        leader = new LeaderRole(configuration, log, settings, highWatermark, transferTrigger, nowMs);
    }

    private void followLeader(long nowMs, List<ReplicaEffect> effects) {
        stopLeading(effects);
        if (follower != null) {
            follower.configure(configuration, nowMs, effects);
            return;
        }
        follower = new FollowerRole(configuration, log, settings, highWatermark, lease, lastFollowNumber);
        follower.start(effects);
    }

    private void stopLeading(List<ReplicaEffect> effects) {
        if (leader != null) {
            leader.depose(configuration, effects);
            leader = null;
        }
    }

    private void stopFollowing(List<ReplicaEffect> effects) {
        if (follower != null) {
            follower.stop(effects);
            lastFollowNumber = follower.lastNumber();
            follower = null;
        }
    }

    // ---- failure

    private void appendFailed(AppendFailed event, long nowMs, List<ReplicaEffect> effects) {
        if (leader != null) {
            leader.writes().appendFailed(event, effects);
        } else if (follower != null) {
            follower.appendFailed(event.code(), nowMs, effects);
        }
    }

    private void failOnBrokenInvariant(String reason, List<ReplicaEffect> effects) {
        if (leader != null) {
            // The broker stays alive, so nothing else would make the controller choose another leader.
            effects.add(new ReplicaEffect.RequestLeadershipTransfer(configuration.leaderEpoch(), reason));
        }
        fail(reason, effects);
        effects.add(new ReplicaEffect.FailReplica(reason));
    }

    private void fail(String reason, List<ReplicaEffect> effects) {
        failure = reason;
        if (leader != null) {
            leader.storageFailed(reason, effects);
        }
        stopLeading(effects);
        stopFollowing(effects);
    }

    private void refuseAsFailed(ReplicaEvent event, List<ReplicaEffect> effects) {
        switch (event) {
            case Produced produced -> refuse(produced, ErrorCode.STORAGE_ERROR, failure, effects);
            case DeletionRequested deletion ->
                effects.add(
                        new ReplicaEffect.CompleteDeletion(deletion.requestId(), ErrorCode.STORAGE_ERROR, failure, -1));
            case FollowReceived follow -> refuseFollow(follow, ErrorCode.NOT_LEADER, failure, effects);
            default -> {} // Nothing else waits for an answer.
        }
    }

    // ---- requests that only a leader of the right epoch takes

    private void produced(Produced event, long nowMs, List<ReplicaEffect> effects) {
        ErrorCode code = leadershipError(event.options().clientLeaderEpoch());
        if (code != ErrorCode.NONE) {
            refuse(event, code, leadershipMessage(event.options().clientLeaderEpoch()), effects);
        } else if (event.options().transaction() == null) {
            leader.writes().produced(event, nowMs, effects);
        } else {
            leader.transactions().produced(event, nowMs, effects);
        }
    }

    private void deletionRequested(DeletionRequested event, List<ReplicaEffect> effects) {
        ErrorCode code = leadershipError(-1);
        if (code == ErrorCode.NONE) {
            leader.deletionRequested(event, effects);
        } else {
            effects.add(
                    new ReplicaEffect.CompleteDeletion(event.requestId(), code, leadershipMessage(leaderEpoch()), -1));
        }
    }

    private void followReceived(FollowReceived event, long nowMs, List<ReplicaEffect> effects) {
        if (configuration == null || event.leaderEpoch() > configuration.leaderEpoch()) {
            refuseFollow(event, ErrorCode.UNKNOWN_LEADER_EPOCH, leadershipMessage(event.leaderEpoch()), effects);
        } else if (event.leaderEpoch() < configuration.leaderEpoch()) {
            refuseFollow(event, ErrorCode.FENCED_LEADER_EPOCH, leadershipMessage(event.leaderEpoch()), effects);
        } else if (leader == null) {
            refuseFollow(event, ErrorCode.NOT_LEADER, leadershipMessage(event.leaderEpoch()), effects);
        } else {
            leader.followReceived(event, nowMs, effects);
        }
    }

    private ErrorCode leadershipError(int clientLeaderEpoch) {
        if (failure != null) {
            return ErrorCode.STORAGE_ERROR;
        }
        if (configuration == null) {
            return ErrorCode.LEADER_NOT_AVAILABLE;
        }
        if (clientLeaderEpoch > configuration.leaderEpoch()) {
            return ErrorCode.UNKNOWN_LEADER_EPOCH;
        }
        if (leader == null) {
            return configuration.leader().isEmpty() ? ErrorCode.LEADER_NOT_AVAILABLE : ErrorCode.NOT_LEADER;
        }
        boolean fenced = clientLeaderEpoch >= 0 && clientLeaderEpoch < configuration.leaderEpoch();
        return fenced ? ErrorCode.FENCED_LEADER_EPOCH : ErrorCode.NONE;
    }

    private String leadershipMessage(int askedEpoch) {
        if (failure != null) {
            return failure;
        }
        if (configuration == null) {
            return "the metadata of the partition is not known yet";
        }
        return "leader is " + leaderId().map(BrokerId::toString).orElse("none") + " with epoch "
                + configuration.leaderEpoch() + ", asked of broker " + configuration.self() + " for epoch "
                + askedEpoch;
    }

    private void refuse(Produced event, ErrorCode code, String message, List<ReplicaEffect> effects) {
        effects.add(new ReplicaEffect.Complete(
                event.requestId(), new ProduceOutcome.Refused(code, message, leaderId(), leaderEpoch())));
    }

    private static void refuseFollow(
            FollowReceived event, ErrorCode code, String message, List<ReplicaEffect> effects) {
        effects.add(new ReplicaEffect.RefuseFollow(event.follower(), event.streamId(), event.number(), code, message));
    }

    // ---- reads

    /**
     * Decides whether an offset may be read.
     *
     * @param offset the next offset to read
     * @param clientLeaderEpoch the leader epoch that the client knows, -1 for no check
     * @param lastReadEpoch leader epoch of the last record read, -1 for none
     */
    public FetchDecision checkFetch(long offset, int clientLeaderEpoch, int lastReadEpoch) {
        ErrorCode code = leadershipError(Math.max(clientLeaderEpoch, -1));
        if (code != ErrorCode.NONE) {
            return refuseFetch(code, leadershipMessage(clientLeaderEpoch), -1);
        }
        if (lastReadEpoch > configuration.leaderEpoch()) {
            // The client read from a later leader: this one is deposed and has not heard.
            return refuseFetch(ErrorCode.UNKNOWN_LEADER_EPOCH, leadershipMessage(lastReadEpoch), -1);
        }
        if (offset < log.firstOffset()) {
            return refuseFetch(ErrorCode.OFFSET_OUT_OF_RANGE, outOfRange(offset), -1);
        }
        if (offset > highWatermark.offset() && !leader.isEndKnown()) {
            return refuseFetch(ErrorCode.OFFSET_NOT_AVAILABLE, endNotKnown(), -1);
        }
        if (lastReadEpoch >= 0 && offset > log.firstOffset()) {
            LogDivergenceFinder history = LogDivergenceFinder.forReaders(log);
            if (offset > history.logStartOffset() && history.epochAt(offset - 1) != lastReadEpoch) {
                if (configuration.lastUncleanEpoch() <= lastReadEpoch) {
                    // Nothing that was committed has been dropped since, so it is this log that is behind.
                    return refuseFetch(ErrorCode.UNKNOWN_LEADER_EPOCH, leadershipMessage(clientLeaderEpoch), -1);
                }
                long divergedAt = Math.min(history.endOffsetForEpoch(lastReadEpoch), offset - 1);
                return refuseFetch(
                        ErrorCode.LOG_TRUNCATED,
                        "the record at " + (offset - 1) + " of epoch " + lastReadEpoch
                                + " is gone; the logs diverge at " + divergedAt,
                        divergedAt);
            }
        }
        if (offset > log.logEndOffset()) {
            return refuseFetch(ErrorCode.OFFSET_OUT_OF_RANGE, outOfRange(offset), -1);
        }
        return new FetchDecision.Committed(
                highWatermark.offset(), log.firstOffset(), configuration.leaderEpoch(), highWatermark.offset());
    }

    /**
     * Returns the high watermark for a latest-offset request, which a metadata barrier must then confirm. Refuses the
     * request while a new leader does not know the committed end.
     */
    public FetchDecision checkEndOffset(int clientLeaderEpoch) {
        FetchDecision verdict = checkLeadership(clientLeaderEpoch);
        return verdict instanceof FetchDecision.Committed && !leader.isEndKnown()
                ? refuseFetch(ErrorCode.OFFSET_NOT_AVAILABLE, endNotKnown(), -1)
                : verdict;
    }

    /**
     * Checks only that this replica leads in the client's epoch. On a new leader, the returned high watermark may still
     * be too low.
     */
    public FetchDecision checkLeadership(int clientLeaderEpoch) {
        ErrorCode code = leadershipError(Math.max(clientLeaderEpoch, -1));
        if (code != ErrorCode.NONE) {
            return refuseFetch(code, leadershipMessage(clientLeaderEpoch), -1);
        }
        return new FetchDecision.Committed(
                highWatermark.offset(), log.firstOffset(), configuration.leaderEpoch(), highWatermark.offset());
    }

    /** The offset after the last record of this leader epoch or, where there is none, of the greatest below it. */
    public long endOfEpoch(int leaderEpoch) {
        return LogDivergenceFinder.forReaders(log).endOffsetForEpoch(leaderEpoch);
    }

    private FetchDecision refuseFetch(ErrorCode code, String message, long divergedAt) {
        return new FetchDecision.Refused(
                code, message, leaderId(), leaderEpoch(), log.firstOffset(), log.logEndOffset(), divergedAt);
    }

    private String outOfRange(long offset) {
        return "offset " + offset + " is outside " + log.firstOffset() + " to " + log.logEndOffset();
    }

    private String endNotKnown() {
        String cause = configuration.isrSize() < configuration.minimum()
                ? " has fewer in-sync replicas than min.insync.replicas"
                : " has just begun";
        return "leader epoch " + configuration.leaderEpoch() + cause + "; it is not known yet how far records"
                + " are committed, at least up to " + highWatermark.offset();
    }

    // ---- state

    /** When the next {@link ReplicaEvent.Tick} is due; Long.MAX_VALUE for never. */
    public long nextDeadlineMs() {
        if (leader != null) {
            return leader.nextDeadlineMs();
        }
        return follower != null ? follower.nextDeadlineMs() : Long.MAX_VALUE;
    }

    /** Returns the offset below which all records are committed. */
    public long highWatermark() {
        return highWatermark.offset();
    }

    /** The lowest offset that a connected follower has yet to get from here; Long.MAX_VALUE without one. */
    public long leastSentOffset() {
        return leader == null ? Long.MAX_VALUE : leader.leastSentOffset();
    }

    /** Returns true while this replica leads, and one of several replicas lacks a record. */
    public boolean hasCommitWaits() {
        return leader != null && leader.commitWaits().isWaiting();
    }

    /** Adds the replicas that this leader's commits wait for. */
    public void addCommitWaitsTo(SlowCommitTally tally) {
        if (leader != null) {
            leader.commitWaits().addTo(tally);
        }
    }

    /** Returns true while this replica is the leader. */
    public boolean isLeader() {
        return leader != null;
    }

    /** Returns true while this replica follows a leader. */
    public boolean isFollower() {
        return follower != null;
    }

    /** Returns true while this replica is a follower that consumers may read up to its high watermark. */
    public boolean servesAsFollower() {
        return follower != null && follower.readers() != FollowerReadState.REFUSED;
    }

    /** The followers that this leader may send consumers to; empty unless it leads. */
    public List<ConsumerReadableReplica> readReplicas() {
        return leader == null ? List.of() : leader.readReplicas();
    }

    /** Why the replica has stopped for good, empty while it has not. */
    public Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /** Returns the newest configuration, or empty before the first. */
    public Optional<PartitionLeaderAndIsr> configuration() {
        return Optional.ofNullable(configuration);
    }

    private Optional<BrokerId> leaderId() {
        return configuration == null ? Optional.empty() : configuration.leader();
    }

    private int leaderEpoch() {
        return configuration == null ? -1 : configuration.leaderEpoch();
    }
}
