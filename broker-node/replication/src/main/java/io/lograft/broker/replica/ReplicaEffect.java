package io.lograft.broker.replica;

import io.lograft.broker.participant.TransactionalBatchInfo;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.metadata.command.EpochGap;
import io.lograft.model.BrokerId;
import io.lograft.model.EpochStart;
import io.lograft.model.ErrorCode;
import io.lograft.model.FlushMode;
import java.util.List;

/**
 * An action, such as a log append or a message to another replica, that the {@link PartitionReplica} state machine asks
 * its runtime to execute. The actions for one event are executed in order. If an action on the log fails, the rest are
 * dropped, and the state machine receives {@link ReplicaEvent.AppendFailed} or {@link ReplicaEvent.StorageFailed}.
 * Sending on a closed replication stream does nothing.
 */
public sealed interface ReplicaEffect {
    /** Changes the log; only these effects can fail. */
    sealed interface OnLog extends ReplicaEffect {}

    /** Completes a client's request. */
    sealed interface ToClient extends ReplicaEffect {}

    /** Concerns a replication stream. */
    sealed interface ToPeer extends ReplicaEffect {}

    /** Asks for a change of the metadata, or reports a failure. */
    sealed interface ToController extends ReplicaEffect {}

    /** Concerns a transaction at the leader. */
    sealed interface OfTransaction extends ReplicaEffect {}

    // ---- on the log

    /**
     * Append the batch of this request at the log end. In flush mode COMMIT the shell also starts a flush of whatever
     * was appended, here and in {@link AppendReplicated}, as soon as the flusher is free.
     */
    record Append(long requestId, long baseOffset, int leaderEpoch) implements OnLog {}

    /** Append what the leader sent, after checking checksums, offsets and epochs (at most {@code leaderEpoch}). */
    record AppendReplicated(Object payload, long fromOffset, long nextOffset, int leaderEpoch) implements OnLog {}

    /** Drop everything from this offset on, durably, before the next effect. */
    record TruncateTo(long offset) implements OnLog {}

    /**
     * Requests that the log be emptied durably, restarted at this offset, and given the leader's producer state. The
     * new log start must then be recorded on disk and reported, as for {@link AdvanceLogStart}.
     *
     * @param tombstonesGoneBelow the refilled log may lack tombstones below this offset; must be stored durably first
     * @param losesCommitted the leader lacks committed records of this log, so a copy of them must be saved first
     */
    record StartOverAt(long offset, Object producers, long tombstonesGoneBelow, boolean losesCommitted)
            implements OnLog {}

    /** Gives the log its leader's append times, producers and progress of compaction, for the batches that follow. */
    record InheritLogState(Object logState) implements OnLog {}

    /**
     * The log starts here from now on: records below may be deleted, and must not be read. Record it on the disk soon,
     * then deliver {@link ReplicaEvent.LogStartRecorded}.
     */
    record AdvanceLogStart(long offset) implements OnLog {}

    /**
     * The configured flush mode differs from the recorded one. OS is recorded durably before the next effect; COMMIT
     * once everything in the log is flushed.
     */
    record RecordFlushMode(FlushMode mode) implements OnLog {}

    /**
     * Publish the new high watermark and wake readers. Its checkpoint should not exceed the flushed offset, so that it
     * stays valid after a power failure.
     */
    record HighWatermarkChanged(long highWatermark) implements ReplicaEffect {}

    // ---- to clients

    /** Complete a produce request. There is exactly one for each {@link ReplicaEvent.Produced}, even with acks=none. */
    record Complete(long requestId, ProduceOutcome outcome) implements ToClient {}

    /**
     * Answer a request to delete records; exactly one for each {@link ReplicaEvent.DeletionRequested}.
     *
     * @param code NONE where the records are gone from every replica that may lead
     */
    record CompleteDeletion(long requestId, ErrorCode code, String message, long logStartOffset) implements ToClient {}

    // ---- from the leader to followers

    /** Accept a Follow. With {@code startOver}, include the producer state from the batches below that offset. */
    record SendFollowing(
            BrokerId follower,
            long streamId,
            int leaderEpoch,
            long number,
            long truncateTo,
            boolean startOver,
            long highWatermark,
            long tombstonesGoneBelow)
            implements ToPeer {}

    /** Refuse a Follow, or end a following that went wrong. */
    record RefuseFollow(BrokerId follower, long streamId, long number, ErrorCode code, String message)
            implements ToPeer {}

    /**
     * Send whole batches from {@code fromOffset} with the high watermark and log start, then deliver
     * {@link ReplicaEvent.Sent}. Send up to {@code maxBytes}, but at least one batch; if {@code maxBytes} is 0, send
     * only the two offsets. If the stream is full, send nothing and report that in Sent.
     */
    record AppendTo(
            BrokerId follower,
            long streamId,
            int leaderEpoch,
            long number,
            long fromOffset,
            int maxBytes,
            long highWatermark,
            long logStartOffset)
            implements ToPeer {}

    // ---- from a follower to its leader

    /**
     * The replica follows this broker from now on: keep both streams to it open, and deliver
     * {@link ReplicaEvent.LeaderStreamOpened} for each, at once where it is open already.
     */
    record ConnectTo(BrokerId leader) implements ToPeer {}

    /** The replica no longer needs the streams to this broker. */
    record DisconnectFrom(BrokerId leader) implements ToPeer {}

    /** Request replication from the leader, starting at the local log end. */
    record SendFollow(
            BrokerId leader,
            long streamId,
            int leaderEpoch,
            long number,
            long logStartOffset,
            long logEndOffset,
            List<EpochStart> epochs,
            long refilledBelow)
            implements ToPeer {}

    /** Report the replica's progress to the leader. */
    record SendAck(
            BrokerId leader,
            long streamId,
            int leaderEpoch,
            long number,
            long logEndOffset,
            long flushedOffset,
            boolean osMode,
            long recordedLogStart,
            FollowerReadState readers)
            implements ToPeer {}

    /** Tell the leader that the replica no longer follows on this stream. */
    record SendUnfollow(BrokerId leader, long streamId, long number) implements ToPeer {}

    // ---- about transactions

    /**
     * Send a request to the producer's transaction coordinator, then deliver {@link ReplicaEvent.CoordinatorReplied}.
     * The leader epoch and id only make each request unique.
     */
    sealed interface CoordinatorRequest extends OfTransaction {
        TransactionalProducerIdAndEpoch producer();
    }

    /** Request permission for this partition to append the producer's batches. */
    record RequestAdmission(
            int leaderEpoch,
            long id,
            TransactionalProducerIdAndEpoch producer,
            TransactionalBatchInfo.Records records,
            int lastMarkerNumber)
            implements CoordinatorRequest {}

    /** Query whether a marker will be sent for the transaction that begins at {@code openOffset}. */
    record RequestOutcome(
            int leaderEpoch, long id, TransactionalProducerIdAndEpoch producer, int lastMarkerNumber, long openOffset)
            implements CoordinatorRequest {}

    /** Deliver {@link ReplicaEvent.ParkedDue} after the effects of this event. */
    record ResumeParked(long producerId) implements OfTransaction {}

    /** Make this marker's batch, and deliver it as {@link ReplicaEvent.Produced}. */
    record EndOrphan(TransactionalBatchInfo.OrphanEnd end) implements OfTransaction {}

    // ---- to the controller

    /** A member of a proposed in-sync set, with the broker epoch that the proposal was computed from. */
    record IsrMember(BrokerId id, long brokerEpoch) {}

    /** Propose an in-sync set and a commit mode. Whether it was accepted is read from {@link ReplicaEvent.MetadataChanged} alone. */
    record ProposeIsr(
            int partitionEpoch, int leaderEpoch, List<IsrMember> members, FlushMode commitMode, EpochGap epochGap)
            implements ToController {}

    /** Ask the controller to give leadership to another live member of the in-sync or the eligible set. */
    record RequestLeadershipTransfer(int leaderEpoch, String reason) implements ToController {}

    /** Tell the controller that this epoch's leader lacks records below this follower's high watermark. */
    record ReportMissingRecords(int leaderEpoch, long highWatermark, String reason) implements ToController {}

    /** Stop this replica and log the broken invariant. Delete nothing. */
    record FailReplica(String reason) implements ToController {}
}
