package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.damage.KnownDamage;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.RemoteOffsetRange;
import io.lograft.broker.log.state.SequenceCheckResult;
import io.lograft.broker.replica.ReadOnlyReplicaLog;
import io.lograft.model.EpochStart;
import io.lograft.model.FlushMode;
import io.lograft.record.BatchHeader;
import io.lograft.record.SentSequences;
import java.util.List;

/**
 * Adapts a {@code PartitionLog} to the read-only view that the replica state machine uses. Owned by: partition loop.
 */
public record ReplicaLogAdapter(PartitionLog log) implements ReadOnlyReplicaLog {

    @Override
    public long logStartOffset() {
        return log.logStartOffset();
    }

    @Override
    public long recordedLogStartOffset() {
        return log.recordedLogStart();
    }

    @Override
    public RemoteOffsetRange remote() {
        return log.remote();
    }

    @Override
    public long logEndOffset() {
        return log.logEndOffset();
    }

    @Override
    public long flushedOffset() {
        return log.flushedOffset();
    }

    @Override
    public List<EpochStart> epochs() {
        return log.epochs();
    }

    @Override
    public int lastEpoch() {
        return log.lastEpoch();
    }

    @Override
    public FlushMode flushMode() {
        return log.flushMode();
    }

    @Override
    public long tombstonesGoneBelow() {
        return log.compactionCheckpoint().tombstonesGoneBelow();
    }

    @Override
    public long markersGoneBelow() {
        return log.markersGoneBelow();
    }

    @Override
    public long compactedBelow() {
        return log.compactionCheckpoint().cleanedTo();
    }

    @Override
    public long compactionReach() {
        return log.compactionReach();
    }

    @Override
    public boolean hasLostProducers() {
        return log.hasLostProducers();
    }

    @Override
    public PartitionProducerStatus producer(long producerId) {
        return log.producer(producerId);
    }

    @Override
    public List<PartitionProducerStatus> openTransactions() {
        return log.openTransactions();
    }

    @Override
    public SequenceCheckResult checkSequence(BatchHeader header, SentSequences sent, long fromOffset) {
        if (!header.hasProducer()) {
            return SequenceCheckResult.NEW;
        }
        return log.checkSequence(header, sent, fromOffset);
    }

    @Override
    public boolean isUnavailable(long offset) {
        KnownDamage damage = log.damage().known();
        return !damage.isEmpty() && damage.unavailableFrom(offset).isPresent();
    }
}
