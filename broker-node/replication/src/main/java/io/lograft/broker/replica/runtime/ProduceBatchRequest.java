package io.lograft.broker.replica.runtime;

import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionalBatchInfo;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.transport.FlushableMessageStream;
import io.lograft.record.BatchHeader;
import io.lograft.record.RecordBatch;
import io.lograft.record.SentSequences;
import java.nio.ByteBuffer;

/**
 * A request to append one record batch to a partition. The partition keeps it until it replies.
 *
 * @param batch must be validated before the partition gets it; the partition takes ownership, and writes the offset and epoch into it
 * @param header the batch's header, as sent
 * @param atOffset the required offset of a batch copied from another log, which also keeps its timestamps;
 *     {@link ReplicaEvent.Produced#AT_LOG_END} for a new batch
 * @param arrivedNs {@link System#nanoTime} when the batch arrived
 * @param reply called exactly once, on the partition's loop; must only buffer the response
 * @param stream the response stream; flushed after a reply, once the loop has run its current set of tasks
 */
public record ProduceBatchRequest(
        ByteBuffer batch,
        BatchHeader header,
        ProduceOptions options,
        long atOffset,
        long arrivedNs,
        Reply reply,
        FlushableMessageStream stream) {
    private static final long MARKER_TIMEOUT_MS = 5_000;
    private static final FlushableMessageStream NO_STREAM = () -> {};

    /** Creates a request to append a transaction marker. {@code write} identifies its origin. */
    static ProduceBatchRequest ofMarker(
            TransactionalBatchInfo write, TransactionDecision decision, long wallMs, Reply reply) {
        ByteBuffer batch = decision.marker().toBatch(wallMs);
        return new ProduceBatchRequest(
                batch,
                RecordBatch.at(batch, 0).header(),
                new ProduceOptions(RequiredAcks.ALL, MARKER_TIMEOUT_MS, -1, SentSequences.NONE, write),
                ReplicaEvent.Produced.AT_LOG_END,
                System.nanoTime(),
                reply,
                NO_STREAM);
    }

    /**
     * Returns the request for the batch as validation has left it. That is this request, unless the batch was
     * corrected, recompressed or given another producer id, each of which changes its header.
     */
    public ProduceBatchRequest afterValidation(RecordBatch checked, ProduceOptions checkedOptions) {
        return checked.header().equals(header) && checkedOptions.equals(options)
                ? this
                : new ProduceBatchRequest(
                        checked.bytes(), checked.header(), checkedOptions, atOffset, arrivedNs, reply, stream);
    }

    /**
     * Returns a copy with its own buffer and no callback, because responding to the client releases the original's
     * memory.
     */
    ProduceBatchRequest withoutClient() {
        ByteBuffer copy =
                ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
        return new ProduceBatchRequest(
                copy, header, options, atOffset, arrivedNs, (outcome, logAppendTimeMs) -> {}, NO_STREAM);
    }

    /** Returns true if the batch is copied from another log, and so keeps its offsets and timestamps. */
    boolean isOfOtherLog() {
        return atOffset != ReplicaEvent.Produced.AT_LOG_END;
    }

    /** Receives the result of the request. */
    @FunctionalInterface
    public interface Reply {
        /** Reports the result. {@code logAppendTimeMs} is -1 unless the broker has timestamped the records. */
        void complete(ProduceOutcome outcome, long logAppendTimeMs);
    }
}
