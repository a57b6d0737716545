package io.lograft.broker.gateway;

import io.lograft.client.Consumer;
import io.lograft.client.ConsumerOptions;
import io.lograft.client.Lograft;
import io.lograft.client.OffsetAndMetadata;
import io.lograft.client.ProducerOptions;
import io.lograft.client.RecordMetadata;
import io.lograft.client.TransactionalProducer;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.TransactRequest;
import io.lograft.proto.v1.TransactResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the Transact calls of the simple API (the gRPC {@code LogService}) for one transactional id, with the SDK's
 * transactional producer. A call atomically writes records, commits a group's offsets, or does both.
 *
 * <p>A retried call is a duplicate if it has offsets, and the group has already committed them. The committed offsets
 * are fetched for this check only after this producer has fenced all others with the same id. So an earlier attempt has
 * either ended by then, or can no longer commit.
 *
 * <p>Not thread-safe.
 */
final class SimpleApiTransactionRunner implements AutoCloseable {
    private static final Duration TRANSACTION_TIMEOUT = Duration.ofSeconds(30);
    private static final int CACHED_OFFSETS_MAX = 10_000;
    private static final ConsumerOptions NO_COMMITS =
            ConsumerOptions.builder().autoCommit(Duration.ZERO).build();

    private final Lograft cluster;
    private final TransactionalProducer producer;
    /** The highest offsets that this id can have committed. A commit beyond them is new, and needs no offset fetch. */
    private final Map<TopicPartition, Long> reached = new HashMap<>();

    private String group = "";

    SimpleApiTransactionRunner(Lograft cluster, String transactionalId, ProducerOptions options) {
        this.cluster = cluster;
        this.producer = cluster.transactionalProducer(transactionalId, TRANSACTION_TIMEOUT, options);
    }

    /** Runs one transaction. After an exception this object must be closed, which aborts the transaction. */
    TransactResponse transact(TransactRequest request) {
        Map<TopicPartition, OffsetAndMetadata> commits = TransactRequestValidator.commits(request);
        if (!commits.isEmpty() && isDuplicate(request.getGroup(), commits) && !followsOffsetReset(request, commits)) {
            return TransactResponse.newBuilder().setDuplicate(true).build();
        }
        producer.begin();
        List<CompletableFuture<RecordMetadata>> sent = request.getRecordsList().stream()
                .map(record -> producer.send(SimpleApiRecordConverter.toSdk(record)))
                .toList();
        // The offsets are written while the records are in flight.
        producer.sendOffsets(TransactRequestValidator.member(request), commits);
        producer.commit();
        commits.forEach((partition, commit) -> reached.put(partition, commit.offset()));
        TransactResponse.Builder response = TransactResponse.newBuilder();
        sent.stream()
                .map(CompletableFuture::join)
                .forEach(written -> response.addRecordsBuilder()
                        .setPartition(written.partition())
                        .setOffset(written.offset())
                        .setTimestampMs(written.timestampMs()));
        return response.build();
    }

    private boolean isDuplicate(String groupId, Map<TopicPartition, OffsetAndMetadata> commits) {
        if (!groupId.equals(group) || reached.size() > CACHED_OFFSETS_MAX) {
            group = groupId;
            reached.clear();
        }
        if (isAnyBeyondReached(commits)) {
            return false;
        }
        try (Consumer consumer = cluster.consumer(groupId, NO_COMMITS)) {
            // This waits for open transactions. After a failover, its answer has first records that are no commits.
            consumer.committed(commits.keySet());
        }
        Map<TopicPartition, Long> committed = cluster.admin().groups().committed(groupId);
        commits.keySet().forEach(partition -> reached.put(partition, committed.getOrDefault(partition, -1L)));
        return !isAnyBeyondReached(commits);
    }

    /**
     * Returns true if a member has read these records because its group's offset is above the log end. Only a member's
     * commits are sure to be offsets: another caller may count its calls with them. Call {@link #isDuplicate} first,
     * which fetches the group's offsets.
     */
    private boolean followsOffsetReset(TransactRequest request, Map<TopicPartition, OffsetAndMetadata> commits) {
        if (request.getMembership().isEmpty()) {
            return false;
        }
        Map<TopicPartition, Long> ends = cluster.admin().endOffsets(commits.keySet(), Isolation.UNCOMMITTED);
        return commits.entrySet().stream()
                .anyMatch(commit -> returnsIntoLog(
                        reached.get(commit.getKey()), commit.getValue().offset(), ends.get(commit.getKey())));
    }

    /** Returns true if a commit moves a group's offset from above the log end to an offset that the log has. */
    static boolean returnsIntoLog(long committedOffset, long nextOffset, long endOffset) {
        return committedOffset > endOffset && nextOffset <= endOffset;
    }

    private boolean isAnyBeyondReached(Map<TopicPartition, OffsetAndMetadata> commits) {
        return commits.entrySet().stream()
                .anyMatch(commit -> commit.getValue().offset() > reached.getOrDefault(commit.getKey(), Long.MAX_VALUE));
    }

    @Override
    public void close() {
        producer.close();
    }
}
