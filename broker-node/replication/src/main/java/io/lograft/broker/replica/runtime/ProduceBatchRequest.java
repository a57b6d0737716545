package io.lograft.broker.replica.runtime;

import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionalBatchInfo;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.transport.FlushableMessageStream;
import io.lograft.record.BatchHeader;
import io.lograft.record.RecordBatch;
import io.lograft.record.SentSequences;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * A request to append one record batch to a partition.
 *
 * @param batch a validated batch; the partition takes ownership, and writes the offset and epoch into it
 * @param header the batch's header, as sent
 * @param arrivedNs {@link System#nanoTime} when the batch arrived
 * @param timeoutMs how long to wait for the commit at most
 * @param clientLeaderEpoch the leader epoch that the client knows, -1 for no check
 * @param sequences the sequence information sent with the batch
 * @param atOffset the required offset of a batch copied from another log, which also keeps its timestamps;
 *     {@link ReplicaEvent.Produced#AT_LOG_END} for a new batch
 * @param transaction null for a non-transactional batch
 * @param reply called exactly once, on the partition's loop; must only buffer the response
 * @param stream the response stream; flushed after a reply, once the loop has run its current set of tasks
 */
public record ProduceBatchRequest(
        ByteBuffer batch,
        BatchHeader header,
        RequiredAcks acks,
        long arrivedNs,
        long timeoutMs,
        int clientLeaderEpoch,
        SentSequences sequences,
        long atOffset,
        TransactionalBatchInfo transaction,
        Reply reply,
        FlushableMessageStream stream) {
    private static final long MARKER_TIMEOUT_MS = 5_000;
    private static final FlushableMessageStream NO_STREAM = () -> {};

    /** Creates a request to append a transaction marker. {@code write} identifies its origin. */
    static ProduceBatchRequest ofMarker(
            TransactionalBatchInfo write, TransactionDecision decision, long wallMs, Consumer<ProduceOutcome> reply) {
        ByteBuffer batch = decision.marker().toBatch(wallMs);
        return new ProduceBatchRequest(
                batch,
                RecordBatch.at(batch, 0).header(),
                RequiredAcks.ALL,
                System.nanoTime(),
                MARKER_TIMEOUT_MS,
                -1,
                SentSequences.NONE,
                ReplicaEvent.Produced.AT_LOG_END,
                write,
                (outcome, logAppendTimeMs) -> reply.accept(outcome),
                NO_STREAM);
    }

    /**
     * Returns a copy with its own buffer and no callback, because responding to the client releases the original's
     * memory.
     */
    ProduceBatchRequest withoutClient() {
        ByteBuffer copy =
                ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
        return new ProduceBatchRequest(
                copy,
                header,
                acks,
                arrivedNs,
                timeoutMs,
                clientLeaderEpoch,
                sequences,
                atOffset,
                transaction,
                (outcome, logAppendTimeMs) -> {},
                NO_STREAM);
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
