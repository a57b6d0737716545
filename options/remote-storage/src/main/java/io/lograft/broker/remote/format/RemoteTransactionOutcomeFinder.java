package io.lograft.broker.remote.format;

import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.record.BatchHeader;
import io.lograft.record.TransactionMarker;
import io.lograft.record.TransactionMarker.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Infers from a partition's objects in remote storage whether transactions committed or aborted, when their markers
 * were not uploaded. A batch is uploaded only after its transaction has ended, so the batch is committed unless its
 * object lists the transaction as aborted. An empty batch is no proof of a commit, because compaction empties aborted
 * batches and then drops their transaction from the aborted list. Not thread-safe.
 */
public final class RemoteTransactionOutcomeFinder {
    /** By producer id. */
    private final Map<Long, PartitionProducerStatus> unknown = new HashMap<>();

    private final List<TransactionMarker> markers = new ArrayList<>();

    /** {@code open}: the producers whose open transactions began below the remote end. */
    public RemoteTransactionOutcomeFinder(List<PartitionProducerStatus> open) {
        open.forEach(producer -> unknown.put(producer.producerId(), producer));
    }

    /** Returns true if the batches below this offset may show a transaction outcome that is not known yet. */
    public boolean needsBelow(long offset) {
        return unknown.values().stream().anyMatch(producer -> producer.openOffset() < offset);
    }

    /** Takes a chunk of the object that has this index. */
    public void read(RemoteObjectIndex index, ByteBuffer batches) {
        for (int at = batches.position(); at < batches.limit(); ) {
            BatchHeader batch = BatchHeader.read(batches, at);
            at += batch.sizeBytes();
            PartitionProducerStatus producer = unknown.get(batch.producerId());
            if (producer == null || batch.isControl() || batch.baseOffset() < producer.openOffset()) {
                continue;
            }
            if (index.aborted().stream().anyMatch(aborted -> aborted.covers(batch))) {
                found(producer, Outcome.ABORT);
            } else if (batch.recordCount() > 0) {
                found(producer, Outcome.COMMIT);
            }
        }
    }

    /**
     * Records an outcome. The marker repeats the producer's last number, so that it hides no marker still pending at a
     * coordinator.
     */
    private void found(PartitionProducerStatus producer, Outcome outcome) {
        unknown.remove(producer.producerId());
        markers.add(new TransactionMarker(
                producer.producerId(), producer.epoch(), outcome, Math.max(producer.markerNumber(), 0)));
    }

    /** The markers of the transactions whose outcomes were found. The others have no records in what was read. */
    public List<TransactionMarker> markers() {
        return List.copyOf(markers);
    }
}
