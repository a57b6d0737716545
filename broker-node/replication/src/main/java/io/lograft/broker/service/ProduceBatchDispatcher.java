package io.lograft.broker.service;

import io.lograft.broker.access.Caller;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionalBatchInfo;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ProduceBatchRequest;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.replica.transport.FlushableMessageStream;
import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.broker.usage.UnservedRequestTracker.Flow;
import io.lograft.broker.validation.ProducedBatchValidator;
import io.lograft.broker.validation.ProducerRetryDetector;
import io.lograft.broker.validation.SchemaViolations;
import io.lograft.broker.validation.TopicSchemaValidationRules;
import io.lograft.broker.validation.TransactionalBatchCheck;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.Problem;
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
import java.util.function.Supplier;

/**
 * Validates one client's produced batches, and dispatches them to the partitions that this broker leads. Compressed
 * batches take longer to validate, so they go to a separate event loop for codec work. The order is preserved: later
 * batches wait behind one that is being validated or waits for the schema registry.
 *
 * <p>{@link #accept} must be called by one thread at a time.
 */
public final class ProduceBatchDispatcher {

    /**
     * The components that all dispatchers of a broker share.
     *
     * @param codecs the loops that decompress and compress batches; each client uses one
     * @param schemas used only for topics with schema validation
     */
    public record Environment(
            LocalReplicaRegistry partitions,
            PartitionLeaderLookup leaderLookup,
            EventLoopGroup codecs,
            Supplier<ProduceSchemaValidation> schemas) {}

    /** Receives the result of a batch. This alias keeps the fronts independent of the replica runtime. */
    @FunctionalInterface
    public interface Reply extends ProduceBatchRequest.Reply {}

    private static final BatchFault NO_REGISTRY = new BatchFault(
            ErrorCode.BUSY,
            "a record names a schema that this broker does not know, and the registry cannot be read now");
    private static final BatchFault CLOCK_JUMPED =
            new BatchFault(ErrorCode.BUSY, "the broker's clock has just jumped, so it cannot judge timestamps yet");

    private static final Flow COMMITTED_WRITES = Flow.withoutOffset(Problem.WRITES_FAILING, "writes with acks=all");
    private static final Flow TRANSACTIONAL_WRITES =
            Flow.withoutOffset(Problem.WRITES_FAILING, "writes in transactions");
    private static final Flow OTHER_WRITES = Flow.withoutOffset(Problem.WRITES_FAILING, "writes without acks=all");

    /** A batch with a shorter timeout may fail in a healthy cluster. */
    private static final long TRACKED_TIMEOUT_MS_MIN = 1_000;

    private final LocalReplicaRegistry partitions;
    private final PartitionLeaderLookup leaderLookup;
    private final EventLoop codec;
    private final FlushableMessageStream responses;
    private final ProducerRetryDetector retryDetector = new ProducerRetryDetector();

    private final Supplier<ProduceSchemaValidation> schemas;
    private final ProduceValidationQueue line;

    /**
     * Creates the dispatcher for a new client.
     *
     * @param number the client's number, which selects its codec loop
     * @param responses flushed after replies, except those given within {@link #accept}
     */
    public ProduceBatchDispatcher(Environment environment, int number, FlushableMessageStream responses) {
        this.partitions = environment.partitions();
        this.leaderLookup = environment.leaderLookup();
        this.codec = environment.codecs().loopFor(number);
        this.responses = responses;
        this.schemas = environment.schemas();
        this.line = new ProduceValidationQueue(codec, () -> schemas.get().catchUp(), responses);
    }

    /** Takes a batch that the broker itself has made. */
    public void accept(PartitionId id, ByteBuffer batch, ProduceOptions options, Reply reply) {
        accept(id, batch, options, Optional.empty(), reply);
    }

    /** Hands the batch to its partition, which takes over the buffer, or refuses it. The reply comes once, on any thread. */
    public void accept(PartitionId id, ByteBuffer batch, ProduceOptions options, Optional<Caller> sender, Reply reply) {
        Optional<ReplicaRuntime> found = partitions.find(id);
        if (found.isEmpty() || hasLostLeadership(found.get())) {
            retryDetector.refusedUnread(id);
            PartitionLeaderLookup.NotLeaderError notLeader = leaderLookup.notLeaderError(id);
            reply.complete(
                    new ProduceOutcome.Refused(
                            notLeader.code(), notLeader.message(), notLeader.leader(), notLeader.leaderEpoch()),
                    -1);
            return;
        }
        ReplicaRuntime partition = found.get();
        if (partition.internalTopic().isPresent()) {
            refuse(
                    reply,
                    ErrorCode.INVALID_REQUEST,
                    partition.internalTopic().get().refusalToWrite(partition.name()));
            return;
        }
        ProducedBatchValidator check = partition.produceCheck();
        BatchVerdict frame = check.checkFrame(batch);
        if (frame.fault().isPresent()) {
            retryDetector.refusedUnread(id);
            refuse(reply, partition, frame.fault().get(), List.of());
            return;
        }
        long arrivedNs = System.nanoTime();
        RecordBatch framed = frame.batch();
        BatchHeader header = framed.header();
        Optional<BatchFault> mismatch =
                TransactionalBatchCheck.check(header, options.transaction(), options.acks() == RequiredAcks.ALL);
        if (mismatch.isPresent()) {
            refuse(reply, partition, mismatch.get(), List.of());
            return;
        }
        ProduceBatchRequest request = new ProduceBatchRequest(
                framed.bytes(),
                header,
                forPartition(id, header, options),
                ReplicaEvent.Produced.AT_LOG_END,
                arrivedNs,
                tracked(partition, options, reply),
                responses);
        if (!check.isCostly(header)
                && line.isEmpty()
                && tryFinish(
                        partition, request, framed, sender, ProduceValidationQueue.SchemaFreshness.PERHAPS_OUTDATED)) {
            return;
        }
        if (!line.tryAdd(known -> tryFinish(partition, request, framed, sender, known))) {
            partition.countRefusal(ErrorCode.BUSY);
            refuse(request.reply(), ErrorCode.BUSY, "the loop that decompresses batches is overloaded");
        }
    }

    /**
     * Returns true if the metadata has another leader, and the replica has not applied that yet. If its thread is blocked
     * it never will, and the batch would hold up the client's connection until that times out.
     */
    private boolean hasLostLeadership(ReplicaRuntime replica) {
        return replica.view().isLeader() && leaderLookup.isLedByOther(replica.id(), replica.broker());
    }

    /** Counts the batch as waiting at its partition until the returned reply is given. */
    private static Reply tracked(ReplicaRuntime partition, ProduceOptions options, Reply reply) {
        if (options.timeoutMs() < TRACKED_TIMEOUT_MS_MIN) {
            return reply;
        }
        Flow plain = options.acks() == RequiredAcks.ALL ? COMMITTED_WRITES : OTHER_WRITES;
        UnservedRequestTracker.Request request =
                partition.unserved().begin(options.transaction() != null ? TRANSACTIONAL_WRITES : plain);
        return (outcome, logAppendTimeMs) -> {
            if (outcome instanceof ProduceOutcome.Refused refused) {
                request.refused(refused.failure());
            } else {
                request.served();
            }
            reply.complete(outcome, logAppendTimeMs);
        };
    }

    /**
     * Adds what the partition must know to tell where the producer's sequences may begin. A batch that is not
     * transactional loses the transactional id of its request.
     */
    private ProduceOptions forPartition(PartitionId id, BatchHeader header, ProduceOptions sent) {
        ProduceOptions options = header.isTransactional() ? sent : sent.withoutTransaction();
        if (options.transaction() instanceof TransactionalBatchInfo.Records records
                && records.flow() == TransactionProtocolVersion.V2) {
            return options.withSequences(SentSequences.EPOCH_PER_TRANSACTION);
        }
        return retryDetector.isRewind(id, header) ? options.withSequences(SentSequences.OLDEST_PENDING) : options;
    }

    /** Refuses a batch for which its front has no room, in its place among the others. */
    public void refuseAsBusy(PartitionId partition, String why, Reply reply) {
        refuseUnread(partition, ErrorCode.BUSY, why, reply);
    }

    /** Refuses a batch that its producer is to send again, in its place among the others. */
    public void refuseUnread(PartitionId partition, ErrorCode code, String why, Reply reply) {
        retryDetector.refusedUnread(partition);
        partitions.find(partition).ifPresent(found -> found.countRefusal(code));
        refuse(reply, code, why);
    }

    /** Checks the records of a batch, and hands it to its partition. False if it must wait for the registry first. */
    private boolean tryFinish(
            ReplicaRuntime partition,
            ProduceBatchRequest request,
            RecordBatch batch,
            Optional<Caller> sender,
            ProduceValidationQueue.SchemaFreshness known) {
        ProducedBatchValidator check = partition.produceCheck();
        long wallMs = codec.clock().wallMs();
        RecordBatch framed = check.forAllChecks(batch);
        BatchVerdict verdict = check.finish(framed, wallMs);
        if (verdict.fault().isPresent()) {
            BatchFault fault = verdict.fault().get();
            if (fault.code() == ErrorCode.INVALID_TIMESTAMP && codec.clock().hasJustJumped()) {
                refuse(request.reply(), partition, CLOCK_JUMPED, List.of());
                return true;
            }
            boolean isAboutRecords =
                    fault.code() == ErrorCode.INVALID_TIMESTAMP || fault.code() == ErrorCode.INVALID_REQUEST;
            refuse(request.reply(), partition, fault, isAboutRecords ? check.faultyRecords(framed, wallMs) : List.of());
            return true;
        }
        TopicSchemaValidationRules rules = check.rules().schemas();
        SchemaViolations faults = rules.checksAnything()
                ? schemas.get().check(partition.topicPartition().topic(), rules, framed)
                : SchemaViolations.NONE;
        if (faults.mayBeOutdated() && known == ProduceValidationQueue.SchemaFreshness.PERHAPS_OUTDATED) {
            return false;
        }
        boolean isInDoubt = faults.mayBeOutdated() && known == ProduceValidationQueue.SchemaFreshness.UNREADABLE;
        if (faults.count() > 0 && !isInDoubt) {
            schemas.get().count(partition.topicPartition().topic(), sender, rules, faults);
        }
        if (faults.count() == 0 || !rules.isEnforced()) {
            submit(partition, request, verdict.batch(), sender);
        } else if (isInDoubt) {
            refuse(request.reply(), partition, NO_REGISTRY, List.of());
        } else {
            refuse(request.reply(), partition, faults.fault(), faults.named());
        }
        return true;
    }

    private void submit(
            ReplicaRuntime partition, ProduceBatchRequest sent, RecordBatch checked, Optional<Caller> sender) {
        ProduceOptions options = assignToUser(checked, sent.options(), sender);
        ProduceBatchRequest request = sent.afterValidation(checked, options);
        if (!produce(partition, request, sender)) {
            partition.countRefusal(ErrorCode.BUSY);
            refuse(request.reply(), ErrorCode.BUSY, "the loop of " + partition.name() + " is overloaded");
        }
    }

    /** Gives the batch of a named producer its user's id, and returns the options that go with it. */
    private static ProduceOptions assignToUser(RecordBatch checked, ProduceOptions options, Optional<Caller> sender) {
        long sentId = checked.header().producerId();
        Optional<String> user =
                NamedProducerId.isNamed(sentId) ? sender.flatMap(Caller::producerUser) : Optional.empty();
        if (user.isEmpty()) {
            return options;
        }
        checked.assignProducerId(NamedProducerId.ofUser(user.get(), sentId));
        return options.withSequences(options.sequences().sentAs(sentId));
    }

    private static boolean produce(ReplicaRuntime partition, ProduceBatchRequest request, Optional<Caller> sender) {
        if (sender.isEmpty()) {
            return partition.produce(request);
        }
        Caller caller = sender.get();
        return partition.produce(request, () -> Tenant.of(caller.identity()), caller.clientId());
    }

    private void refuse(
            ProduceBatchRequest.Reply reply, ReplicaRuntime partition, BatchFault fault, List<RecordFault> records) {
        BatchFault reported = fault.code() == ErrorCode.INVALID_TIMESTAMP
                ? ProducedBatchValidator.withClock(
                        fault, leaderLookup.notLeaderError(partition.id()).leader(), clock())
                : fault;
        partition.countRefusal(reported.code());
        String message = partition.name() + ": " + reported.message();
        reply.complete(
                new ProduceOutcome.Refused(new Failure(reported.code(), message), Optional.empty(), -1, records), -1);
    }

    private String clock() {
        long wallMs = codec.clock().wallMs();
        return Instant.ofEpochMilli(wallMs) + " (" + wallMs + ")";
    }

    private static void refuse(ProduceBatchRequest.Reply reply, ErrorCode code, String message) {
        reply.complete(new ProduceOutcome.Refused(code, message), -1);
    }
}
