package io.lograft.broker.replica.runtime;

import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionalWrite;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.transport.Flushable;
import io.lograft.record.BatchHeader;
import io.lograft.record.RecordBatch;
import io.lograft.record.SentSequences;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * A batch on its way into a partition.
 *
 * @param batch one validated record batch; the partition takes it over and writes offset and epoch into it
 * @param header of the batch, as sent
 * @param arrivedNs {@link System#nanoTime} when the batch arrived
 * @param timeoutMs how long to wait for acks=all
 * @param clientLeaderEpoch the leader epoch that the client knows, -1 for no check
 * @param sequences what the client said of its sequences beside the batch
 * @param atOffset the only offset that a batch of another log may get, with which it keeps its times; {@link
 *     ReplicaEvent.Produced#AT_LOG_END} for a new batch
 * @param transaction null for a batch that belongs to no transaction
 * @param reply called exactly once, on the partition's loop; must only collect
 * @param stream flushed at the end of the loop's batch after a reply
 */
public record ProduceWork(
        ByteBuffer batch,
        BatchHeader header,
        RequiredAcks acks,
        long arrivedNs,
        long timeoutMs,
        int clientLeaderEpoch,
        SentSequences sequences,
        long atOffset,
        TransactionalWrite transaction,
        Reply reply,
        Flushable stream) {
    private static final long MARKER_TIMEOUT_MS = 5_000;
    private static final Flushable NO_STREAM = () -> {};

    /** A batch that belongs to no transaction. */
    public ProduceWork(
            ByteBuffer batch,
            BatchHeader header,
            RequiredAcks acks,
            long arrivedNs,
            long timeoutMs,
            int clientLeaderEpoch,
            SentSequences sequences,
            long atOffset,
            Reply reply,
            Flushable stream) {
        this(batch, header, acks, arrivedNs, timeoutMs, clientLeaderEpoch, sequences, atOffset, null, reply, stream);
    }

    /** A new batch. */
    public ProduceWork(
            ByteBuffer batch,
            BatchHeader header,
            RequiredAcks acks,
            long arrivedNs,
            long timeoutMs,
            int clientLeaderEpoch,
            SentSequences sequences,
            Reply reply,
            Flushable stream) {
        this(
                batch,
                header,
                acks,
                arrivedNs,
                timeoutMs,
                clientLeaderEpoch,
                sequences,
                ReplicaEvent.Produced.AT_LOG_END,
                reply,
                stream);
    }

    /** Of a client that said nothing beside the batch. */
    public ProduceWork(
            ByteBuffer batch,
            BatchHeader header,
            RequiredAcks acks,
            long arrivedNs,
            long timeoutMs,
            int clientLeaderEpoch,
            Reply reply,
            Flushable stream) {
        this(batch, header, acks, arrivedNs, timeoutMs, clientLeaderEpoch, SentSequences.NONE, reply, stream);
    }

    /** The marker of a decision; {@code write} says who wants it written. */
    static ProduceWork ofMarker(
            TransactionalWrite write, TransactionDecision decision, long wallMs, Consumer<ProduceOutcome> reply) {
        ByteBuffer batch = decision.marker().toBatch(wallMs);
        return new ProduceWork(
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

    /** A copy that outlives the client's answer, which releases the memory of the batch. */
    ProduceWork withoutClient() {
        ByteBuffer copy =
                ByteBuffer.allocate(batch.remaining()).put(batch.duplicate()).flip();
        return new ProduceWork(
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

    /** True for a batch of another log, which keeps its offset and its times. */
    boolean isOfOtherLog() {
        return atOffset != ReplicaEvent.Produced.AT_LOG_END;
    }

    /** Takes the outcome. */
    @FunctionalInterface
    public interface Reply {
        /** Tells how the batch ended; {@code logAppendTimeMs} is -1 unless the broker gave the records their time. */
        void complete(ProduceOutcome outcome, long logAppendTimeMs);
    }
}
