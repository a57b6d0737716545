package io.lograft.broker.replica;

import io.lograft.broker.participant.TransactionReply;
import io.lograft.model.BrokerId;
import io.lograft.model.EpochStart;
import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;
import io.lograft.record.BatchHeader;
import java.util.List;

/**
 * An input of {@link PartitionReplica}, the state machine of one replica. The runtime delivers one event at a time, and
 * executes the resulting actions (effects) in order before the next event. When no more events are waiting, the runtime
 * delivers {@link TurnEnded}.
 */
public sealed interface ReplicaEvent {

    /** An event that is ignored unless the replica is the leader. */
    sealed interface ToLeader extends ReplicaEvent {}

    /** An event that is ignored unless the replica is a follower. */
    sealed interface ToFollower extends ReplicaEvent {}

    // ---- from metadata, disk and clock

    /** The metadata changed, or the replica has just been opened. Older partition epochs than the last are ignored. */
    record MetadataChanged(PartitionLeaderAndIsr configuration) implements ReplicaEvent {}

    /**
     * The shell has no further event at hand. Only now are followers pushed to, acknowledgements sent, the high
     * watermark moved and requests completed, so that a busy partition does each once per turn and an idle one at once.
     */
    record TurnEnded() implements ReplicaEvent {
        public static final TurnEnded INSTANCE = new TurnEnded();
    }

    /** The time that {@link PartitionReplica#nextDeadlineMs} named is there. Early or superfluous ticks do no harm. */
    record Tick() implements ReplicaEvent {
        public static final Tick INSTANCE = new Tick();
    }

    /** A flush has ended; the log's flushed offset may have moved. */
    record Flushed() implements ReplicaEvent {
        public static final Flushed INSTANCE = new Flushed();
    }

    /**
     * The last effect {@link ReplicaEffect.Append} or {@link ReplicaEffect.AppendReplicated} could not be executed and
     * left the log as it was; the effects after it in its list were dropped. To be delivered before any other event.
     */
    record AppendFailed(Failure failure) implements ReplicaEvent, FailedResult {
        public AppendFailed(ErrorCode code, String message) {
            this(new Failure(code, message));
        }
    }

    /** The log of an idle replica was emptied, to continue from the records in remote storage. */
    record LogReplaced() implements ReplicaEvent {}

    /** The replica's directory failed: nothing more is written, read or promised. */
    record StorageFailed(String reason) implements ReplicaEvent {}

    /** The broker is being stopped in an orderly way: the controller is about to move its leaderships. */
    record DrainStarted() implements ReplicaEvent {
        public static final DrainStarted INSTANCE = new DrainStarted();
    }

    // ---- from clients

    /**
     * A client sent a batch, which was found well-formed.
     *
     * @param requestId chosen by the shell, comes back in {@link ReplicaEffect.Complete}, exactly once
     * @param header as sent: base offset 0
     * @param deadlineMs when an unfinished acks=all request is to be answered REQUEST_TIMED_OUT
     * @param atOffset the only offset that the batch may get, {@link #AT_LOG_END} for wherever the log ends
     */
    record Produced(long requestId, BatchHeader header, ProduceOptions options, long deadlineMs, long atOffset)
            implements ReplicaEvent {
        /** The value of {@code atOffset} for a batch that may get any offset. */
        public static final long AT_LOG_END = -1;
    }

    /**
     * A client wants records deleted.
     *
     * @param requestId chosen by the shell, comes back in {@link ReplicaEffect.CompleteDeletion}, exactly once
     * @param beforeOffset the first offset to be kept, {@link #UP_TO_HIGH_WATERMARK} for as much as possible
     * @param deadlineMs when it is to be answered REQUEST_TIMED_OUT
     */
    record DeletionRequested(long requestId, long beforeOffset, long deadlineMs) implements ReplicaEvent {
        /** Delete all that is committed. */
        public static final long UP_TO_HIGH_WATERMARK = -1;
    }

    /** Consumers have begun to read from this replica as a follower, or the last of them has left. */
    record ReadersChanged(boolean arePresent) implements ReplicaEvent {}

    /** Retention allows the log start to advance to this offset. It is still limited to the high watermark. */
    record RetentionDue(long logStartOffset) implements ToLeader {}

    /** A new log start is durable, so {@link ReadOnlyReplicaLog#recordedLogStartOffset} has moved. */
    record LogStartRecorded() implements ReplicaEvent {
        public static final LogStartRecorded INSTANCE = new LogStartRecorded();
    }

    // ---- on the leader's side, about transactions

    /** The transaction coordinator's reply. There is exactly one for each request. */
    record CoordinatorReplied(ReplicaEffect.CoordinatorRequest request, TransactionReply reply) implements ToLeader {}

    /** Follows {@link ReplicaEffect.ResumeParked}. */
    record ParkedDue(long producerId) implements ToLeader {}

    // ---- on the leader's side, from followers

    /**
     * A follower asks to follow from its log end.
     *
     * @param streamId names the stream; unique in this process
     * @param number new for each Follow; the follower's later messages carry it
     * @param epochs the follower's epoch history
     * @param refilledBelow nothing in its log was deleted by a tombstone below this, see {@link FollowerRole}
     */
    record FollowReceived(
            BrokerId follower,
            long followerBrokerEpoch,
            long streamId,
            ReplicationStreamKind kind,
            int leaderEpoch,
            long number,
            long logStartOffset,
            long logEndOffset,
            List<EpochStart> epochs,
            long refilledBelow)
            implements ReplicaEvent {}

    /**
     * A follower reports its progress.
     *
     * @param recordedLogStart its durable log start offset
     */
    record FollowerAcked(
            BrokerId follower,
            long streamId,
            int leaderEpoch,
            long number,
            long logEndOffset,
            long flushedOffset,
            boolean osMode,
            long recordedLogStart,
            FollowerReadState readers)
            implements ToLeader {}

    /** A follower no longer follows. */
    record UnfollowReceived(BrokerId follower, long streamId, long number) implements ToLeader {}

    /** A stream from a follower's broker is gone. */
    record FollowerStreamClosed(BrokerId follower, long streamId) implements ToLeader {}

    /** A stream to a follower's broker that had been full takes messages again. */
    record FollowerStreamReady(BrokerId follower, long streamId) implements ToLeader {}

    /**
     * The batches that the last {@link ReplicaEffect.AppendTo} to this follower put on the stream; one for each such
     * effect.
     *
     * @param nextOffset offset after the last batch sent; the effect's {@code fromOffset} where nothing was
     * @param bytes size of the batches sent
     * @param streamWritable false: the stream is full, {@link FollowerStreamReady} follows once it is not
     * @param throttled whether a rate limit applies to this follower
     */
    record Sent(
            BrokerId follower,
            long streamId,
            long number,
            long nextOffset,
            int bytes,
            boolean streamWritable,
            boolean throttled)
            implements ToLeader {}

    // ---- on the follower's side, from the leader

    /** A stream to the broker asked for by {@link ReplicaEffect.ConnectTo} is open. */
    record LeaderStreamOpened(BrokerId leader, ReplicationStreamKind kind, long streamId) implements ToFollower {}

    /** The stream is gone; the shell tries to reopen it. */
    record LeaderStreamClosed(BrokerId leader, ReplicationStreamKind kind, long streamId) implements ToFollower {}

    /**
     * The leader accepts a Follow.
     *
     * @param producers with {@code startOver}: what the leader knows of producers from batches that the follower does
     *     not get, opaque to the core; handed back in {@link ReplicaEffect.StartOverAt}
     * @param tombstonesGoneBelow the leader's log may lack tombstones below this
     * @param logState opaque to the core, or null; handed back in {@link ReplicaEffect.InheritLogState}
     */
    record FollowingReceived(
            long streamId,
            int leaderEpoch,
            long number,
            long truncateTo,
            boolean startOver,
            long highWatermark,
            Object producers,
            long tombstonesGoneBelow,
            Object logState)
            implements ToFollower {}

    /** The leader refuses a Follow, or ends the following. */
    record FollowRefusedReceived(long streamId, long number, ErrorCode code, String message) implements ToFollower {}

    /**
     * The leader pushes batches, or only its high watermark and log start.
     *
     * @param fromOffset the follower's log end before the batches
     * @param nextOffset the offset after the last batch; {@code fromOffset} if there are none
     * @param payload the batches, opaque to the core, or null. They are passed on in
     *     {@link ReplicaEffect.AppendReplicated} or dropped, but never kept, because their memory is reused.
     */
    record AppendReceived(
            long streamId,
            int leaderEpoch,
            long number,
            long fromOffset,
            long nextOffset,
            long highWatermark,
            long logStartOffset,
            Object payload)
            implements ToFollower {}
}
