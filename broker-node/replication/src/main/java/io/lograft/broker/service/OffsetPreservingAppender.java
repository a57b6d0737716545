package io.lograft.broker.service;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.ProduceBatchRequest;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.validation.ProduceRules;
import io.lograft.broker.validation.ProducedBatchValidator;
import io.lograft.broker.validation.TopicReadOnlyReason;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.record.BatchFault;
import io.lograft.record.BatchReader;
import io.lograft.record.BatchValidator;
import io.lograft.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Appends batches copied from another log to the partitions that this broker leads, keeping their offsets. A request is
 * appended only if its first offset equals the log end, and stops at the first refused batch. Thread-safe.
 */
public final class OffsetPreservingAppender {
    /** More batches in one request are refused. */
    public static final int BATCHES_MAX = 1_000;

    private static final BatchValidator VALIDATOR = BatchValidator.forOtherLogs(ProduceRules.BATCH_BYTES_LIMIT);

    private final ProduceBatchDispatcher.Environment environment;
    private final AtomicInteger count = new AtomicInteger();

    /** Creates an appender for the replicas of this environment. */
    public OffsetPreservingAppender(ProduceBatchDispatcher.Environment environment) {
        this.environment = environment;
    }

    /**
     * A request with unvalidated batches.
     *
     * @param batches the partition takes ownership of this buffer
     * @param clientLeaderEpoch the leader epoch that the client knows, -1 for no check
     */
    public record Request(PartitionId partition, ByteBuffer batches, int clientLeaderEpoch, long timeoutMs) {}

    /** The leader epoch that the writer knows, or -1, and how long it waits for the commit. */
    public record Options(int leaderEpoch, long timeoutMs) {}

    /** How a request ended. */
    public sealed interface Outcome {}

    /** All batches are committed, and this is the offset after them. */
    public record Appended(long nextOffset) implements Outcome {}

    /** A batch was refused, and with it those behind it; the ones before may be in the log. */
    public record Stopped(ProduceOutcome.Refused refusal) implements Outcome {}

    /** Appends all batches, or reports the first refusal; the reply comes once, on any thread. */
    public void accept(Request request, Consumer<Outcome> reply) {
        Optional<ReplicaRuntime> found = environment.partitions().find(request.partition());
        if (found.isEmpty()) {
            PartitionLeaderLookup.NotLeaderError notLeader =
                    environment.leaderLookup().notLeaderError(request.partition());
            reply.accept(new Stopped(new ProduceOutcome.Refused(
                    notLeader.code(), notLeader.message(), notLeader.leader(), notLeader.leaderEpoch())));
            return;
        }
        ReplicaRuntime partition = found.get();
        if (partition.internalTopic().isPresent()) {
            reply.accept(stopped(
                    ErrorCode.INVALID_REQUEST, partition.internalTopic().get().refusalToWrite(partition.name())));
            return;
        }
        Optional<TopicReadOnlyReason> ban = partition.produceCheck().rules().ban();
        if (ban.isPresent()) {
            reply.accept(stopped(ErrorCode.TOPIC_READ_ONLY, ban.get().reason()));
            return;
        }
        EventLoop codec = environment.codecs().loopFor(count.getAndIncrement());
        if (!codec.tryExecute(() -> append(request, partition, reply))) {
            reply.accept(stopped(ErrorCode.BUSY, "the loop that decompresses batches is overloaded"));
        }
    }

    private static void append(Request request, ReplicaRuntime partition, Consumer<Outcome> reply) {
        List<RecordBatch> batches = new ArrayList<>();
        Optional<BatchFault> fault = check(request.batches(), batches);
        if (fault.isPresent()) {
            reply.accept(stopped(
                    fault.get().code(), partition.name() + ": " + fault.get().message()));
            return;
        }
        appendChecked(partition, batches, new Options(request.clientLeaderEpoch(), request.timeoutMs()), reply);
    }

    /**
     * Appends sound batches that follow each other, even to a read-only topic. Calls from one thread keep their order.
     */
    public static void appendChecked(
            ReplicaRuntime partition, List<RecordBatch> batches, Options options, Consumer<Outcome> reply) {
        Replies replies = new Replies(batches.size(), batches.getLast().nextOffset(), reply);
        List<ProduceBatchRequest> works = new ArrayList<>();
        for (RecordBatch batch : batches) {
            // The first batch meets the check of the ISR, and the last one's commit covers all.
            boolean isAwaited = works.isEmpty() || works.size() == batches.size() - 1;
            works.add(new ProduceBatchRequest(
                    batch.bytes(),
                    batch.header(),
                    ProduceOptions.of(
                            isAwaited ? RequiredAcks.ALL : RequiredAcks.LEADER,
                            options.timeoutMs(),
                            options.leaderEpoch()),
                    batch.baseOffset(),
                    System.nanoTime(),
                    replies,
                    () -> {}));
        }
        if (!partition.produceTogether(works)) {
            reply.accept(stopped(ErrorCode.BUSY, "the loop of " + partition.name() + " is overloaded"));
        }
    }

    /** Splits and validates the batches. Returns the first fault, or empty if all are valid and contiguous. */
    private static Optional<BatchFault> check(ByteBuffer bytes, List<RecordBatch> batches) {
        BatchReader reader = BatchReader.over(bytes);
        while (reader.advance()) {
            RecordBatch batch = reader.batch();
            Optional<BatchFault> fault = VALIDATOR.check(batch);
            fault = fault.isPresent() ? fault : VALIDATOR.checkRecords(batch, ProducedBatchValidator.PLAIN_BYTES_MAX);
            if (fault.isPresent()) {
                return fault;
            }
            if (!batches.isEmpty() && batch.baseOffset() != batches.getLast().nextOffset()) {
                return invalid("the batch at offset " + batch.baseOffset() + " follows one that ends at "
                        + batches.getLast().nextOffset());
            }
            batches.add(batch);
        }
        if (reader.fault().isPresent()) {
            return reader.fault();
        }
        return batches.isEmpty() || batches.size() > BATCHES_MAX
                ? invalid(batches.size() + " batches in a request; 1 to " + BATCHES_MAX + " are allowed")
                : Optional.empty();
    }

    private static Optional<BatchFault> invalid(String message) {
        return Optional.of(new BatchFault(ErrorCode.INVALID_REQUEST, message));
    }

    private static Outcome stopped(ErrorCode code, String message) {
        return new Stopped(new ProduceOutcome.Refused(code, message));
    }

    /** Waits for the outcomes of all batches of a request. */
    private static final class Replies implements ProduceBatchRequest.Reply {
        private final long nextOffset;
        private final Consumer<Outcome> reply;

        @GuardedBy("this")
        private int awaited;

        /** The first refusal, which causes the later ones; null if there is none. */
        @GuardedBy("this")
        private ProduceOutcome.Refused refusal;

        private Replies(int awaited, long nextOffset, Consumer<Outcome> reply) {
            this.awaited = awaited;
            this.nextOffset = nextOffset;
            this.reply = reply;
        }

        @Override
        public void complete(ProduceOutcome outcome, long logAppendTimeMs) {
            Outcome result;
            synchronized (this) {
                if (refusal == null && outcome instanceof ProduceOutcome.Refused refused) {
                    refusal = refused;
                }
                if (--awaited > 0) {
                    return;
                }
                result = refusal == null ? new Appended(nextOffset) : new Stopped(refusal);
            }
            reply.accept(result);
        }
    }
}
