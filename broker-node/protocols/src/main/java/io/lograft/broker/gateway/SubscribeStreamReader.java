package io.lograft.broker.gateway;

import io.lograft.client.ConsumerRecord;
import io.lograft.client.LograftException;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.Failure;
import io.lograft.proto.v1.SubscribeRequest;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Consumes the partitions of one Subscribe stream of the simple API. Not thread-safe, except for {@link #wakeUp}. All
 * methods may throw {@link LograftException}.
 */
interface SubscribeStreamReader extends AutoCloseable {
    /** Stands for a position that is not known yet. */
    long UNKNOWN_OFFSET = -1;

    /** Is notified of assignment changes, from within {@link #begin}, {@link #poll} and {@link #close}. */
    interface AssignmentListener {
        /** These partitions are read from now on, from these offsets, as far as they are known. */
        void assigned(Map<TopicPartition, Long> offsets);

        /** These partitions go to other members once this returns. */
        void revoked(Set<TopicPartition> partitions);

        /** Reports lost partitions, which other members may already own. */
        void lost(Set<TopicPartition> partitions);

        /** Reports that some partitions cannot be read, possibly only for a while, or that records were skipped. */
        void warn(String warning);

        /** Reports that partitions cannot begin where the client asked, so the stream must end. */
        void failed(LograftException failure);
    }

    /** Begins to read, or to take part in the group. */
    void begin(AssignmentListener partitions);

    /** The next records; waits for the first one, unless it is woken. */
    List<ConsumerRecord> poll(long waitMs);

    /**
     * Returns the group membership with which the last poll's records may be committed. Empty unless the stream is
     * transactional.
     */
    default String membership() {
        return "";
    }

    /** Returns the id of the topic that is read under this partition's name, or empty if it is not assigned. */
    Optional<TopicId> topicId(TopicPartition partition);

    /** Reads nothing more from these partitions until {@link #resume}; records not polled yet come later. */
    void pause(Collection<TopicPartition> partitions);

    /** Pauses these partitions for the client's sake. The dropped records will be polled again. */
    void hold(Collection<TopicPartition> partitions, Collection<ConsumerRecord> dropped);

    /** Seeks in assigned partitions, and returns their new offsets. Waits for the leaders if it has to ask them. */
    Map<TopicPartition, Long> seek(Map<TopicPartition, SubscribeRequest.SeekTarget> targets);

    /** Returns true if the stream reads until the end, and all records before it have been polled. */
    boolean isAtEnd();

    /** Resumes reading these partitions. */
    void resume(Collection<TopicPartition> partitions);

    /** Tells the group how much credit the client has left, so that operators see why a member reads nothing. */
    default void reportCredit(long bytes) {}

    /** Returns whether another reader has been denied memory since the last call. */
    boolean isMemoryWanted();

    /** Pauses all partitions and frees their memory. The dropped records will be polled again. */
    void pauseAndRewind(Collection<ConsumerRecord> dropped);

    /** Commits for the group; completes with null, or with why nothing was committed. */
    CompletableFuture<Failure> commit(Map<TopicPartition, Long> offsets);

    /** Makes a poll that waits return. From any thread. */
    void wakeUp();

    /** Leaves the group, and ends. */
    @Override
    void close();
}
