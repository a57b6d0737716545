package io.lograft.broker.gateway;

import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.Failure;
import io.lograft.proto.v1.LogRecord;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Reads the partitions of one stream. For one thread at a time, but for {@link #wakeUp}. All methods may throw {@link
 * io.lograft.client.LograftException}.
 */
interface RecordReader extends AutoCloseable {
    /** Stands for a position that is not known yet. */
    long UNKNOWN_OFFSET = -1;

    /** Is told which partitions come and go; called within {@link #begin}, {@link #poll} and {@link #close}. */
    interface Partitions {
        /** These partitions are read from now on, from these offsets, as far as they are known. */
        void assigned(Map<TopicPartition, Long> offsets);

        /** These partitions go to other members once this returns. */
        void revoked(Set<TopicPartition> partitions);

        /** Others may have these already. */
        void lost(Set<TopicPartition> partitions);

        /** Some cannot be read, for a reason that may pass. */
        void stalled(String warning);
    }

    /** Begins to read, or to take part in the group. */
    void begin(Partitions partitions);

    /** The next records; waits for the first one, unless it is woken. */
    List<LogRecord> poll(long waitMs);

    /** For a transactional stream: the membership under which the records of the last poll may be committed. Else empty. */
    default String membership() {
        return "";
    }

    /** Reads nothing more from these partitions until {@link #resume}; records not polled yet come later. */
    void pause(Collection<TopicPartition> partitions);

    /** Goes on with these. */
    void resume(Collection<TopicPartition> partitions);

    /** Tells the group how much credit the client has left, so that operators see why a member reads nothing. */
    default void reportCredit(long bytes) {}

    /** True if another reader has lacked memory since this was asked last. */
    boolean isMemoryWanted();

    /** Pauses all partitions and frees their memory. These records were polled but dropped, and come again. */
    void takeBack(Collection<LogRecord> dropped);

    /** Commits for the group; completes with null, or with why nothing was committed. */
    CompletableFuture<Failure> commit(Map<TopicPartition, Long> offsets);

    /** Makes a poll that waits return. From any thread. */
    void wakeUp();

    /** Leaves the group, and ends. */
    @Override
    void close();
}
