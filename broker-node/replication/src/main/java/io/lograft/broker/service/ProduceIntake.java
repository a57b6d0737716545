package io.lograft.broker.service;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.participant.TransactionFlow;
import io.lograft.broker.participant.TransactionalWrite;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.PartitionRegistry;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.broker.replica.runtime.ProduceWork;
import io.lograft.broker.replica.transport.Flushable;
import io.lograft.broker.validation.ProduceCheck;
import io.lograft.broker.validation.Rewinds;
import io.lograft.broker.validation.TransactionCheck;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.record.BatchFault;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchVerdict;
import io.lograft.record.NamedProducerId;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordFault;
import io.lograft.record.SentSequences;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Takes the batches of one client into the partitions that this broker leads. They are checked here; compressed ones on
 * a loop of their own, as that takes long. Batches keep their order: where one is being checked, the next ones wait
 * behind it.
 *
 * <p>{@link #accept} is for one thread at a time.
 */
public final class ProduceIntake {

    /**
     * The parts that all intakes of a broker share.
     *
     * @param codecs where batches are decompressed and compressed; each client has one of the loops
     */
    public record Environment(PartitionRegistry partitions, Leaderships leaderships, EventLoopGroup codecs) {}

    /**
     * One batch as it came.
     *
     * @param bytes the batch, which the partition takes over
     * @param clientLeaderEpoch the leader epoch that the client knows, -1 for no check
     * @param sequences those that the client sent beside the batch
     * @param producerUser the user whose sequences a named producer counts under; empty for those of the name alone
     * @param transaction the transactional id and the flow of the request, if it names an id
     */
    public record Batch(
            PartitionId partition,
            ByteBuffer bytes,
            RequiredAcks acks,
            long timeoutMs,
            int clientLeaderEpoch,
            SentSequences sequences,
            Optional<String> producerUser,
            Optional<TransactionalWrite.Records> transaction) {
        /** A batch of a request without a transactional id. */
        public Batch(
                PartitionId partition,
                ByteBuffer bytes,
                RequiredAcks acks,
                long timeoutMs,
                int clientLeaderEpoch,
                SentSequences sequences,
                Optional<String> producerUser) {
            this(partition, bytes, acks, timeoutMs, clientLeaderEpoch, sequences, producerUser, Optional.empty());
        }

        /** The same batch in a request that names a transactional id. */
        public Batch inTransaction(String transactionalId, TransactionFlow flow) {
            return new Batch(
                    partition,
                    bytes,
                    acks,
                    timeoutMs,
                    clientLeaderEpoch,
                    sequences,
                    producerUser,
                    Optional.of(new TransactionalWrite.Records(transactionalId, flow)));
        }

        private Batch with(SentSequences other) {
            return new Batch(partition, bytes, acks, timeoutMs, clientLeaderEpoch, other, producerUser, transaction);
        }
    }

    /** Takes the outcome of a batch. Fronts know it by this name, as they know nothing of a replica's runtime. */
    @FunctionalInterface
    public interface Reply extends ProduceWork.Reply {}

    private final PartitionRegistry partitions;
    private final Leaderships leaderships;
    private final EventLoop codec;
    private final Flushable answers;
    private final Rewinds rewinds = new Rewinds();

    /** Batches with the codec loop, which those that follow must not overtake. */
    @GuardedBy("this")
    private int codecBatches;

    /**
     * Takes batches for a new client.
     *
     * @param number of the client, which decides about its codec loop
     * @param answers flushed after replies, but for those that are given within {@link #accept}
     */
    public ProduceIntake(Environment environment, int number, Flushable answers) {
        this.partitions = environment.partitions();
        this.leaderships = environment.leaderships();
        this.codec = environment.codecs().loopFor(number);
        this.answers = answers;
    }

    /** Hands the batch to its partition, or refuses it; the reply comes once, on any thread. */
    public void accept(Batch batch, Reply reply) {
        Optional<PartitionRuntime> found = partitions.find(batch.partition());
        if (found.isEmpty()) {
            rewinds.refusedUnread(batch.partition());
            Leaderships.Absence absence = leaderships.absence(batch.partition());
            reply.complete(
                    new ProduceOutcome.Refused(
                            absence.code(), absence.message(), absence.leader(), absence.leaderEpoch()),
                    -1);
            return;
        }
        PartitionRuntime partition = found.get();
        if (partition.internalTopic().isPresent()) {
            refuse(
                    reply,
                    ErrorCode.INVALID_REQUEST,
                    partition.internalTopic().get().refusalToWrite(partition.name()));
            return;
        }
        ProduceCheck check = partition.produceCheck();
        BatchVerdict frame = check.checkFrame(batch.bytes());
        if (frame.fault().isPresent()) {
            rewinds.refusedUnread(batch.partition());
            refuse(reply, partition, frame.fault().get(), List.of());
            return;
        }
        long arrivedNs = System.nanoTime();
        BatchHeader header = frame.batch().header();
        Optional<BatchFault> mismatch =
                TransactionCheck.check(header, batch.transaction(), batch.acks() == RequiredAcks.ALL);
        if (mismatch.isPresent()) {
            refuse(reply, partition, mismatch.get(), List.of());
            return;
        }
        Batch placed = placed(batch, header);
        if (!isForCodec(check.isCostly(header))) {
            finish(placed, partition, frame.batch(), arrivedNs, reply);
            return;
        }
        boolean isTaken = codec.tryExecute(() -> {
            finish(placed, partition, frame.batch(), arrivedNs, reply);
            leftCodec();
            answers.flush();
        });
        if (!isTaken) {
            leftCodec();
            partition.countRefusal(ErrorCode.BUSY);
            refuse(reply, ErrorCode.BUSY, "the loop that decompresses batches is overloaded");
        }
    }

    /** Adds what the partition must know to tell where the producer's sequences may begin. */
    private Batch placed(Batch batch, BatchHeader header) {
        if (header.isTransactional() && batch.transaction().orElseThrow().flow() == TransactionFlow.V2) {
            return batch.with(SentSequences.EPOCH_PER_TRANSACTION);
        }
        return rewinds.isRewind(batch.partition(), header) ? batch.with(SentSequences.OLDEST_PENDING) : batch;
    }

    /** Refuses a batch for which its front has no room, in its place among the others. */
    public void refuseAsBusy(PartitionId partition, String why, Reply reply) {
        rewinds.refusedUnread(partition);
        partitions.find(partition).ifPresent(found -> found.countRefusal(ErrorCode.BUSY));
        refuse(reply, ErrorCode.BUSY, why);
    }

    private synchronized boolean isForCodec(boolean isCostly) {
        boolean isForCodec = isCostly || codecBatches > 0;
        codecBatches += isForCodec ? 1 : 0;
        return isForCodec;
    }

    private synchronized void leftCodec() {
        codecBatches--;
    }

    /** Checks the records of a batch whose frame is sound, and hands it to its partition. */
    private void finish(Batch batch, PartitionRuntime partition, RecordBatch framed, long arrivedNs, Reply reply) {
        ProduceCheck check = partition.produceCheck();
        long wallMs = codec.clock().wallMs();
        BatchVerdict verdict = check.finish(framed, wallMs);
        if (verdict.fault().isPresent()) {
            BatchFault fault = verdict.fault().get();
            boolean isAboutRecords =
                    fault.code() == ErrorCode.INVALID_TIMESTAMP || fault.code() == ErrorCode.INVALID_REQUEST;
            refuse(reply, partition, fault, isAboutRecords ? check.faultyRecords(framed, wallMs) : List.of());
            return;
        }
        SentSequences sequences = assignToUser(verdict.batch(), batch);
        ProduceWork work = new ProduceWork(
                verdict.batch().bytes(),
                verdict.batch().header(),
                batch.acks(),
                arrivedNs,
                batch.timeoutMs(),
                batch.clientLeaderEpoch(),
                sequences,
                ReplicaEvent.Produced.AT_LOG_END,
                framed.header().isTransactional() ? batch.transaction().orElseThrow() : null,
                reply,
                answers);
        if (!partition.produce(work)) {
            partition.countRefusal(ErrorCode.BUSY);
            refuse(reply, ErrorCode.BUSY, "the loop of " + partition.name() + " is overloaded");
        }
    }

    /** Gives the batch of a named producer its user's id, and returns the sequences that go with it. */
    private static SentSequences assignToUser(RecordBatch checked, Batch batch) {
        long sentId = checked.header().producerId();
        if (!NamedProducerId.isNamed(sentId) || batch.producerUser().isEmpty()) {
            return batch.sequences();
        }
        checked.assignProducerId(NamedProducerId.ofUser(batch.producerUser().get(), sentId));
        return batch.sequences().sentAs(sentId);
    }

    private void refuse(Reply reply, PartitionRuntime partition, BatchFault fault, List<RecordFault> records) {
        BatchFault told = fault.code() == ErrorCode.INVALID_TIMESTAMP
                ? ProduceCheck.withClock(
                        fault, leaderships.absence(partition.id()).leader(), clock())
                : fault;
        partition.countRefusal(told.code());
        String message = partition.name() + ": " + told.message();
        reply.complete(new ProduceOutcome.Refused(told.code(), message, Optional.empty(), -1, records), -1);
    }

    private String clock() {
        long wallMs = codec.clock().wallMs();
        return Instant.ofEpochMilli(wallMs) + " (" + wallMs + ")";
    }

    private static void refuse(Reply reply, ErrorCode code, String message) {
        reply.complete(new ProduceOutcome.Refused(code, message), -1);
    }
}
