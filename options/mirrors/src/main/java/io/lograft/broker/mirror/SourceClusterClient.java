package io.lograft.broker.mirror;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;

/**
 * The client through which a mirror reads its source, the cluster that it copies. Broker ids refer to the metadata last
 * fetched by {@link #view}.
 *
 * <p>Only one thread may use it, and its futures complete on that thread during {@link #poll}. Every future completes
 * in limited time, or fails with a {@link RequestFailedException}.
 */
public interface SourceClusterClient extends AutoCloseable {

    /** An end of a partition's log. */
    enum Edge {
        LOG_START,
        LAST_STABLE_OFFSET,
        HIGH_WATERMARK
    }

    /**
     * A read of committed records from one partition.
     *
     * @param leaderEpoch the epoch of the source's leader in the view; -1 if it has none
     * @param lastEpoch the source's epoch of the batch before the offset; -1 if it is not known
     */
    record Read(TopicPartition partition, TopicId topicId, int leaderEpoch, long offset, int lastEpoch) {}

    /**
     * A topic's settings.
     *
     * @param defaults the keys that neither the topic nor its brokers set
     * @param refusal why the source does not show them; empty if it does
     */
    record Settings(Map<String, String> values, Set<String> defaults, String refusal) {}

    /** A committed offset. For a queue of a Lograft source, it also tells which later records are finished. */
    record Position(UnfinishedQueueRecords unfinished, String metadata) {
        /** Creates a position from which all records are unfinished. */
        public static Position atOffset(long offset, String metadata) {
            return new Position(UnfinishedQueueRecords.allFrom(offset), metadata);
        }

        public long offset() {
            return unfinished.startOffset();
        }
    }

    /**
     * A group.
     *
     * @param offsets for a queue, every record below is finished. An offset is -1 if it is not known
     * @param settings those of a queue that are no defaults
     * @param drained the partitions in which a queue has no lag. Kafka tells that before it moves the offset
     */
    record GroupState(
            boolean hasMembers,
            Map<TopicPartition, Position> offsets,
            Kind kind,
            Map<String, String> settings,
            Set<TopicPartition> drained) {

        /** Returns this queue with its drained partitions at these stable offsets, which were read before it. */
        public GroupState advancedTo(Map<TopicPartition, Long> stableOffsets) {
            Map<TopicPartition, Position> advanced = new TreeMap<>(offsets);
            for (TopicPartition partition : drained) {
                long finished = stableOffsets.getOrDefault(partition, -1L);
                advanced.computeIfPresent(
                        partition,
                        (same, at) ->
                                at.offset() >= 0 && at.offset() < finished ? Position.atOffset(finished, "") : at);
            }
            return new GroupState(hasMembers, advanced, kind, settings, drained);
        }

        /** A group is forbidden if the source lists it, but does not let the mirror's user describe it. */
        public enum Kind {
            CONSUMERS,
            QUEUE,
            FORBIDDEN
        }
    }

    /**
     * The ACLs.
     *
     * @param foreign those that have no form here, as text
     * @param foreignDenials those of them that deny something about a topic, a group or a transactional id
     * @param areEnforced false if the source has no authorizer
     */
    record Acls(List<AccessRule> rules, List<String> foreign, List<String> foreignDenials, boolean areEnforced) {}

    /** An idempotent or transactional producer that has written to a partition. */
    record Producer(
            TopicPartition partition,
            long id,
            Optional<String> transactionalId,
            long lastTimestampMs,
            boolean isInTransaction) {}

    /** Fetches the source's metadata for all topics. */
    CompletableFuture<SourceClusterMetadata> view();

    /** Fetches the source's metadata for these topics. */
    CompletableFuture<SourceClusterMetadata> view(Collection<String> topics);

    /**
     * Fetches records, with one result for each read. Never fails. The first batch is returned even if it exceeds the
     * limit.
     */
    CompletableFuture<Map<TopicPartition, MirrorFetchResult>> fetch(
            int broker, List<Read> reads, int waitMs, int bytesMax);

    CompletableFuture<Map<TopicPartition, Long>> offsets(int broker, Collection<TopicPartition> partitions, Edge edge);

    CompletableFuture<Map<String, Settings>> settings(int broker, Collection<String> topics);

    /** Returns the settings of a broker. One whose value is secret has an empty one. */
    CompletableFuture<Settings> brokerSettings(int broker);

    /** Returns the producers of partitions that the broker leads, as far as it tells them. Kafka before 3.0 does not. */
    CompletableFuture<List<Producer>> producers(int broker, List<TopicPartition> partitions);

    /** Returns the principal as which this client signs in, if its settings show that. */
    Optional<String> principal();

    /** Sets a setting of a topic, or removes it if the value is empty. A lasting refusal has POLICY_VIOLATION. */
    CompletableFuture<Void> alter(int broker, String topic, String key, Optional<String> value);

    /** The selected groups that this broker coordinates. Queues are only listed. */
    CompletableFuture<Map<String, GroupState>> groups(int broker, Predicate<String> selected);

    /** The settings and start offsets of these queues, which the broker coordinates. */
    CompletableFuture<Map<String, GroupState>> queues(int broker, Map<String, GroupState> listed);

    CompletableFuture<Acls> acls(int broker);

    /** Reads all ACLs, passwords, role members, blocked users and quotas. Only a Lograft source supports this. */
    CompletableFuture<List<AccessEntry>> users(int broker);

    /** Sends and receives, for this long at most. */
    void poll(long waitMs);

    /** Ends a {@link #poll} early. Any thread. */
    void wakeUp();

    /** Polls until the future is complete. */
    default <T> T await(CompletableFuture<T> future) {
        while (!future.isDone()) {
            poll(100);
        }
        try {
            return future.join();
        } catch (CompletionException failed) {
            throw MirrorFailures.of(failed);
        }
    }

    /** Closes the client, and fails all pending futures. */
    @Override
    void close();
}
