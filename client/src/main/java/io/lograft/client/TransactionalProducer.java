package io.lograft.client;

import io.lograft.client.core.group.GroupMemberPort;
import io.lograft.client.core.group.OffsetCommitEntry;
import io.lograft.client.core.produce.ClientTransactionCore;
import io.lograft.client.core.produce.ProducerIdentity;
import io.lograft.client.transport.ClientRpcSender;
import io.lograft.client.transport.Session;
import io.lograft.client.transport.group.TransactionCalls;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A producer that writes records and commits consumer offsets atomically, in transactions. Consumers with
 * {@code read_committed} isolation see the records once the transaction commits.
 *
 * <pre>{@code
 * try (TransactionalProducer producer = cluster.transactionalProducer("transfers-1")) {
 *     producer.begin();
 *     producer.send(ProducerRecord.of("debits", "alice", "10"));
 *     producer.send(ProducerRecord.of("credits", "bob", "10"));
 *     producer.commit();
 * }
 * }</pre>
 *
 * <p>A new producer fences all earlier ones of its transactional id, and aborts their open transaction. Failures are
 * {@link TransactionException}s, which say what to do next. {@link ExactlyOnceStage} does that for you.
 *
 * <p>For one thread at a time: a second one gets ConcurrentModificationException. Only {@link #close} may be called
 * from any thread.
 */
public final class TransactionalProducer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionalProducer.class);
    private static final long CLOSE_MS_MAX = 5_000;
    private static final Failure ABORTED = new Failure(
            ErrorCode.TRANSACTION_ABORTED, "the transaction was aborted before the record was acknowledged");
    private static final Failure THROWN =
            new Failure(ErrorCode.INVALID_REQUEST, "a record is missing, because sending it threw an exception");

    private final Producer producer;
    private final TransactionCalls calls;
    private final BlockingOffsetLookup offsetQueries;
    private final int transactionTimeoutMs;
    private final long requestTimeoutMs;
    private final ClientTransactionCore progress = new ClientTransactionCore();
    private final ClientConcurrentUseDetector guard = new ClientConcurrentUseDetector();

    private ProducerIdentity identity;
    /** The first failure among the records of the present transaction. Set by the network thread. */
    private AtomicReference<Failure> failedRecord = new AtomicReference<>();

    private volatile boolean isClosed;

    TransactionalProducer(
            Session session, String transactionalId, Duration timeout, ProducerOptions options, long requestTimeoutMs) {
        if (options.acks() != Acks.ALL || !options.isIdempotent()) {
            throw new IllegalArgumentException("a transactional producer needs acks ALL and idempotence");
        }
        if (session.isInLoop()) {
            throw new IllegalStateException("a callback must not wait for a transaction coordinator");
        }
        this.transactionTimeoutMs = Math.clamp(timeout.toMillis(), 0, Integer.MAX_VALUE);
        this.requestTimeoutMs = requestTimeoutMs;
        this.offsetQueries = new BlockingOffsetLookup(session, requestTimeoutMs);
        this.calls = new TransactionCalls(
                session, Objects.requireNonNull(transactionalId, "transactionalId"), requestTimeoutMs);
        ClientRpcSender.Reply<ProducerIdentity> first = calls.init(transactionTimeoutMs, null);
        if (first.failure() != null) {
            throw new LograftException(first.failure());
        }
        this.identity = first.response();
        this.producer = new Producer(session, options, "", transactionalId);
    }

    Duration transactionTimeout() {
        return Duration.ofMillis(transactionTimeoutMs);
    }

    /** Begins a transaction. Its timeout runs from its first record or offset. */
    public void begin() {
        enter();
        try {
            check(progress.begin());
            failedRecord = new AtomicReference<>();
            producer.runtime().beginTransaction(identity);
        } finally {
            guard.leave();
        }
    }

    /**
     * Sends a record in the transaction. You need not check the returned future: if the record fails, so does the
     * commit. The commit also fails if a partitioner or an interceptor throws during this call.
     */
    public CompletableFuture<RecordMetadata> send(ProducerRecord record) {
        enter();
        try {
            noteFailedRecord();
            check(progress.write());
            AtomicReference<Failure> failed = failedRecord;
            CompletableFuture<RecordMetadata> written = new CompletableFuture<>();
            // The callback is there before the record can fail, so a flush cannot end before the failure is noted.
            sendOrFail(record, (metadata, failure) -> {
                if (failure == null) {
                    written.complete(metadata);
                } else {
                    failed.compareAndSet(null, failure.failure());
                    written.completeExceptionally(failure);
                }
            });
            return written;
        } finally {
            guard.leave();
        }
    }

    private void sendOrFail(ProducerRecord record, SendCallback callback) {
        boolean isTaken = false;
        try {
            // A handler does not wait for this record, because the commit of the transaction does.
            producer.append(record, new SendResultNotifier.Callback(callback));
            isTaken = true;
        } finally {
            if (!isTaken) {
                progress.writeFailed(THROWN);
            }
        }
    }

    /** Commits in the transaction what {@link Consumer#commit()} would commit. */
    public void sendOffsets(Consumer consumer) {
        sendOffsets(consumer, consumer.positionsToCommit());
    }

    /**
     * Commits offsets of the consumer's group in the transaction, and waits until the group has them. Fails the
     * transaction if the consumer has lost one of the partitions. The consumer needs an {@code autoCommit} of zero.
     */
    public void sendOffsets(Consumer consumer, Map<TopicPartition, OffsetAndMetadata> offsets) {
        sendOffsets(() -> consumer.groupGeneration(offsets.keySet()), consumer::topicId, offsets);
    }

    /**
     * Commits offsets in the transaction for a consumer in another thread or process, and waits until the group has
     * them.
     */
    public void sendOffsets(GroupGeneration member, Map<TopicPartition, OffsetAndMetadata> offsets) {
        sendOffsets(() -> member, partition -> Optional.empty(), offsets);
    }

    /**
     * {@code readTopics} gives the topic that an offset was read from, if that is known. Another may have its name now.
     */
    private void sendOffsets(
            Supplier<GroupGeneration> member,
            Function<TopicPartition, Optional<TopicId>> readTopics,
            Map<TopicPartition, OffsetAndMetadata> offsets) {
        enter();
        try {
            if (!offsets.isEmpty()) {
                check(progress.write());
                Failure failure = commitOffsets(member, readTopics, offsets);
                check(failure == null ? null : progress.writeFailed(failure));
            }
        } finally {
            guard.leave();
        }
    }

    private Failure commitOffsets(
            Supplier<GroupGeneration> membership,
            Function<TopicPartition, Optional<TopicId>> readTopics,
            Map<TopicPartition, OffsetAndMetadata> offsets) {
        try {
            Map<PartitionId, OffsetCommitEntry> points = new HashMap<>();
            offsets.forEach((partition, offset) -> {
                offsetQueries.checkExists(partition);
                TopicId topic = readTopics
                        .apply(partition)
                        .orElseGet(() ->
                                offsetQueries.awaitTopic(partition.topic()).id());
                points.put(
                        new PartitionId(topic, partition.partition()),
                        new OffsetCommitEntry(offset.offset(), offset.leaderEpoch(), offset.metadata(), false));
            });
            GroupGeneration member = membership.get();
            return calls.commitOffsets(
                    identity,
                    member.groupId(),
                    new GroupMemberPort.Committer(member.memberId(), member.instanceId(), member.generation()),
                    points);
        } catch (LograftException e) {
            return e.failure();
        }
    }

    /** Waits until all records are acknowledged, commits, and returns once the commit is durable. */
    public void commit() {
        enter();
        try {
            producer.flush();
            noteFailedRecord();
            check(progress.commit());
            end(() -> calls.commit(identity));
        } finally {
            guard.leave();
        }
    }

    /** Aborts the transaction; records that are still waiting fail. Does nothing if no transaction is open. */
    public void abort() {
        enter();
        try {
            check(progress.abort());
            abortWithin(requestTimeoutMs);
        } finally {
            guard.leave();
        }
    }

    private void abortWithin(long timeoutMs) {
        producer.runtime().failWaiting(ABORTED);
        end(() -> {
            ClientRpcSender.Reply<ProducerIdentity> outcome = calls.abort(identity, timeoutMs);
            // The id has expired while the producer was idle. The coordinator refuses if it has a new owner by now.
            boolean hasExpired =
                    outcome.failure() != null && outcome.failure().code() == ErrorCode.UNKNOWN_TRANSACTIONAL_ID;
            return hasExpired ? calls.init(transactionTimeoutMs, identity) : outcome;
        });
    }

    private void end(Supplier<ClientRpcSender.Reply<ProducerIdentity>> call) {
        if (progress.hasWrites()) {
            ClientRpcSender.Reply<ProducerIdentity> outcome = call.get();
            check(outcome.failure() == null ? null : progress.endFailed(outcome.failure(), outcome.wasRepeated()));
            identity = outcome.response();
        }
        progress.ended();
    }

    /** Aborts an open transaction. If the coordinator cannot be told, the transaction ends by its timeout. */
    @Override
    public void close() {
        if (isClosed) {
            return;
        }
        producer.checkMayBlock();
        isClosed = true;
        producer.close(Duration.ZERO);
        if (guard.enterWithin(0, () -> {})) {
            try {
                if (progress.abort() == null) {
                    abortWithin(Math.min(CLOSE_MS_MAX, requestTimeoutMs));
                }
            } catch (TransactionException e) {
                LOG.debug("the open transaction was not aborted on closing: {}", e.getMessage());
            } finally {
                guard.leave();
            }
        }
    }

    boolean isClosed() {
        return isClosed;
    }

    private void noteFailedRecord() {
        if (failedRecord.get() != null) {
            progress.writeFailed(failedRecord.get());
        }
    }

    private void enter() {
        if (isClosed) {
            throw new IllegalStateException("the producer is closed");
        }
        producer.checkMayBlock();
        guard.enter();
    }

    private static void check(ClientTransactionCore.TransactionError error) {
        if (error != null) {
            throw TransactionException.of(error);
        }
    }
}
