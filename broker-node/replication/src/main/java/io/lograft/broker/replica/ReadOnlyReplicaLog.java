package io.lograft.broker.replica;

import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.RemoteOffsetRange;
import io.lograft.broker.log.state.SequenceCheckResult;
import io.lograft.model.EpochStart;
import io.lograft.model.FlushMode;
import io.lograft.record.BatchHeader;
import io.lograft.record.SentSequences;
import java.util.List;

/**
 * The read-only view that the replica state machine has of its log. The state machine only requests changes to the log,
 * and its caller applies them before passing in the next event, so the view is always current.
 */
public interface ReadOnlyReplicaLog {

    /** First offset that is kept. */
    long logStartOffset();

    /** Returns the durable log start offset. After a restart, the log does not start below it. */
    long recordedLogStartOffset();

    /** Returns the range that clients may read from remote storage. Replication ignores it. */
    default RemoteOffsetRange remote() {
        return RemoteOffsetRange.NONE;
    }

    /** Where the partition starts for clients. */
    default long firstOffset() {
        return remote().firstOffset(logStartOffset());
    }

    /** Offset of the next record to be appended. */
    long logEndOffset();

    /** Returns the offset below which all records are durable. It is at most the log end. */
    long flushedOffset();

    /** The epochs that have records in the log, ascending, each with its first offset; from the batches themselves. */
    List<EpochStart> epochs();

    /** The last of {@link #epochs}, -1 for an empty log. */
    int lastEpoch();

    /**
     * The flush mode that the replica has recorded durably. It may differ from the configured one for a while, see
     * {@link ReplicaEffect.RecordFlushMode}.
     */
    FlushMode flushMode();

    /**
     * Returns the offset below which compaction may have removed tombstones. A follower that ends below it may have
     * records whose deletion it would never see.
     */
    default long tombstonesGoneBelow() {
        return 0;
    }

    /** How far the removal of transaction markers has raised {@link #tombstonesGoneBelow} since the log was opened. */
    default long markersGoneBelow() {
        return 0;
    }

    /** Returns the offset below which each key has only its last record, and records deleted by tombstones are gone. */
    default long compactedBelow() {
        return 0;
    }

    /** Returns the offset below which records may have made compaction remove older ones, also in an unfinished run. */
    default long compactionReach() {
        return compactedBelow();
    }

    /**
     * Returns true if batches below the log start were lost, together with their producer state. A leader with such a
     * log cannot distinguish a retry of them from a sequence gap.
     */
    default boolean hasLostProducers() {
        return false;
    }

    /** Returns a producer's epoch, last marker and open transaction at the log end. */
    default PartitionProducerStatus producer(long producerId) {
        return PartitionProducerStatus.unknown(producerId);
    }

    /** The producers with an open transaction at the log end, the oldest transaction first. */
    default List<PartitionProducerStatus> openTransactions() {
        return List.of();
    }

    /**
     * Looks up the producer fields of a batch that is to be appended next; changes nothing.
     *
     * @param fromOffset the earlier batches of a producer without a name do not count
     */
    SequenceCheckResult checkSequence(BatchHeader header, SentSequences sent, long fromOffset);

    /** Returns true if the batch at this offset is damaged, and no other copy of it has been found. */
    default boolean isUnavailable(long offset) {
        return false;
    }
}
