package io.lograft.client;

import io.lograft.client.core.ClientTopicIncarnation;
import io.lograft.client.core.fetch.LogStartOrEnd;
import io.lograft.client.core.fetch.PartitionFetcherEvent;
import io.lograft.client.core.fetch.SeekTarget;
import io.lograft.client.transport.ConsumerRuntime;
import io.lograft.model.Failure;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongConsumer;

/**
 * A consumer's state for one assigned partition: the offset of the next record to return, and a counter of seeks (the
 * generation). Each seek increments the counter, so that data fetched before the seek can be discarded.
 *
 * <p>The position belongs to a topic's id. It stays valid when that topic is restored, but not for another topic of the
 * same name. Owned by: the consumer's thread.
 */
final class ConsumerPartitionState {
    static final long UNKNOWN = -1;

    private final TopicPartition partition;
    private final ConsumerRuntime runtime;
    private ClientTopicIncarnation incarnation;

    /** True if the application has set a position after the deletion. It is meant for the next topic of the name. */
    private boolean awaitsAnyTopic;

    private long position = UNKNOWN;
    /** The seek target that is not resolved to an offset yet; null if there is none. */
    private SeekTarget pendingTarget;
    /** Receives the offset when the seek target is resolved. */
    private LongConsumer onPositioned = offset -> {};

    /** Leader epoch of the last record handed out, -1 if there is none. */
    private int lastReadEpoch = -1;

    private long generation;
    private boolean isPaused;
    /** The deletion that keeps the partition from being read; null while it can be read. */
    private Failure failure;

    /**
     * Creates the state. {@code firstGeneration} must exceed all generations of earlier assignments of the partition.
     */
    ConsumerPartitionState(
            TopicPartition partition,
            ClientTopicIncarnation incarnation,
            ConsumerRuntime runtime,
            long firstGeneration) {
        this.incarnation = incarnation;
        this.partition = partition;
        this.runtime = runtime;
        this.generation = firstGeneration;
    }

    /** Returns the positions of these partitions, omitting unknown ones. */
    static Map<TopicPartition, OffsetAndMetadata> positions(Map<TopicPartition, ConsumerPartitionState> partitions) {
        Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
        partitions.forEach((partition, read) -> {
            if (read.position != UNKNOWN) {
                positions.put(partition, new OffsetAndMetadata(read.position, read.lastReadEpoch, ""));
            }
        });
        return positions;
    }

    /**
     * Returns the number of undeleted records between the position and the high watermark, or empty if either is
     * unknown.
     */
    OptionalLong lag() {
        long highWatermark = runtime.highWatermark(partition);
        return position == UNKNOWN || highWatermark < 0
                ? OptionalLong.empty()
                : OptionalLong.of(runtime.gaps(partition)
                        .countBetween(Math.max(position, runtime.logStart(partition)), highWatermark));
    }

    Failure failure() {
        return failure;
    }

    /** Returns the id of the topic to which the position belongs. */
    TopicId topicId() {
        return incarnation.id();
    }

    /** Continues at the position if the topic is in a new incarnation. Returns false if it is not. */
    boolean followTopic() {
        if (!adoptIncarnation()) {
            return false;
        }
        failure = null;
        restart();
        return true;
    }

    private boolean adoptIncarnation() {
        ClientTopicIncarnation now = runtime.incarnationOf(partition);
        boolean isAdopted = now != null && (awaitsAnyTopic || (now.id().equals(topicId()) && !now.equals(incarnation)));
        if (isAdopted) {
            incarnation = now;
            awaitsAnyTopic = false;
        }
        return isAdopted;
    }

    /** Marks the partition as unreadable until its topic is restored, or the application seeks or assigns it again. */
    void fail(Failure why) {
        failure = why;
    }

    long position() {
        return position;
    }

    long generation() {
        return generation;
    }

    /** Returns true if the partition has neither a position nor a seek target. */
    boolean isUnpositioned() {
        return position == UNKNOWN && pendingTarget == null;
    }

    /** Returns the unresolved seek target, or null. */
    SeekTarget pendingTarget() {
        return pendingTarget;
    }

    void seek(long offset) {
        resumeAt(offset, -1);
    }

    /** Resolves the pending seek target to this offset. */
    void resolveTo(long offset) {
        LongConsumer found = onPositioned;
        onPositioned = at -> {};
        seek(offset);
        found.accept(offset);
    }

    /** Resumes at an offset; the epoch is that of the last record that any member read, -1 if unknown. */
    void resumeAt(long offset, int leaderEpoch) {
        position = offset;
        pendingTarget = null;
        replaceStart(at -> {});
        lastReadEpoch = leaderEpoch;
        restartAfterSeek();
    }

    void seek(LogStartOrEnd end) {
        beginAt(SeekTarget.at(end), offset -> {});
    }

    /**
     * Seeks to a target. {@code found} receives its offset on any thread, or {@link #UNKNOWN} if the application seeks
     * first.
     */
    void beginAt(SeekTarget place, LongConsumer found) {
        position = UNKNOWN;
        pendingTarget = place;
        replaceStart(found);
        lastReadEpoch = -1;
        restartAfterSeek();
    }

    /** An application that has not been told of the deletion yet means an offset in the deleted topic. */
    private void restartAfterSeek() {
        awaitsAnyTopic |= failure != null;
        failure = null;
        if (!followTopic()) {
            restart();
        }
    }

    private void replaceStart(LongConsumer found) {
        LongConsumer former = onPositioned;
        onPositioned = found;
        former.accept(UNKNOWN);
    }

    /** Advances the position past records of this leader epoch that were returned or skipped. */
    void advanceTo(long offset, int leaderEpoch) {
        position = offset;
        pendingTarget = null;
        failure = null;
        lastReadEpoch = leaderEpoch;
    }

    /**
     * Sets the position to the result of an offset lookup. The previous record was not read, so its epoch is unknown.
     */
    void foundAt(long offset) {
        advanceTo(offset, -1);
    }

    boolean isPaused() {
        return isPaused;
    }

    void pause() {
        if (!isPaused) {
            isPaused = true;
            if (failure == null && !awaitsAnyTopic) {
                interrupt();
            }
        }
    }

    void resume() {
        if (isPaused) {
            isPaused = false;
            if (failure == null) {
                restart();
            }
        }
    }

    /** Drops what was fetched, and fetches nothing until {@link #restart}. */
    void interrupt() {
        generation++;
        runtime.send(partition, incarnation, PartitionFetcherEvent.Pause.INSTANCE, generation, offset -> {});
    }

    /** Fetches from the position on, unless the partition is paused. */
    void restart() {
        generation++;
        if (isPaused || isUnpositioned() || awaitsAnyTopic) {
            return;
        }
        if (pendingTarget == null) {
            runtime.send(
                    partition,
                    incarnation,
                    new PartitionFetcherEvent.Seek(position, lastReadEpoch),
                    generation,
                    offset -> {});
        } else {
            runtime.send(
                    partition, incarnation, new PartitionFetcherEvent.SeekTo(pendingTarget), generation, onPositioned);
        }
    }
}
