package io.lograft.client;

import io.lograft.client.core.fetch.LogEdge;
import io.lograft.client.core.fetch.LogPlace;
import io.lograft.client.core.fetch.ReaderEvent;
import io.lograft.client.transport.ConsumerRuntime;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.LongConsumer;

/**
 * The application's side of one partition being read: the offset of the next record to be handed out, and the count of
 * seeks, by which chunks that were read before one are told from those after it. Owned by: the consumer's thread.
 */
final class ConsumerPartition {
    static final long UNKNOWN = -1;

    private final TopicPartition partition;
    private final ConsumerRuntime runtime;
    private long position = UNKNOWN;
    /** Where in the log the position will be; null once it is known, or while there is none. */
    private LogPlace pendingPlace;
    /** Is told when the place was found. */
    private LongConsumer onPositioned = offset -> {};

    /** Leader epoch of the last record handed out, -1 if there is none. */
    private int lastReadEpoch = -1;

    private long generation;
    private boolean isPaused;
    /** Why the partition cannot be read until the application seeks or assigns again; null while it can. */
    private Failure failure;

    /** {@code firstGeneration} is above all that another one for the same partition had before. */
    ConsumerPartition(TopicPartition partition, ConsumerRuntime runtime, long firstGeneration) {
        this.partition = partition;
        this.runtime = runtime;
        this.generation = firstGeneration;
    }

    /** How far these were handed out, where that is known. */
    static Map<TopicPartition, OffsetAndMetadata> positions(Map<TopicPartition, ConsumerPartition> partitions) {
        Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
        partitions.forEach((partition, read) -> {
            if (read.position != UNKNOWN) {
                positions.put(partition, new OffsetAndMetadata(read.position, read.lastReadEpoch, ""));
            }
        });
        return positions;
    }

    /** Records behind the position that are known of and not deleted; empty while nothing is known. */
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

    /** Nothing more can come until the application decides. */
    void fail(Failure why) {
        failure = why;
    }

    long position() {
        return position;
    }

    long generation() {
        return generation;
    }

    /** True where neither a position nor a place in the log was given. */
    boolean isUnpositioned() {
        return position == UNKNOWN && pendingPlace == null;
    }

    /** Where the position will be; null where there is none. */
    LogPlace pendingPlace() {
        return pendingPlace;
    }

    void seek(long offset) {
        resumeAt(offset, -1);
    }

    /** The place where it is to go on is here. */
    void settleAt(long offset) {
        LongConsumer found = onPositioned;
        onPositioned = at -> {};
        seek(offset);
        found.accept(offset);
    }

    /** Resumes at an offset; the epoch is that of the last record that any member read, -1 if unknown. */
    void resumeAt(long offset, int leaderEpoch) {
        position = offset;
        pendingPlace = null;
        failure = null;
        replaceStart(at -> {});
        lastReadEpoch = leaderEpoch;
        restart();
    }

    void seek(LogEdge end) {
        beginAt(LogPlace.at(end), offset -> {});
    }

    /** Goes on at this place, and tells on any thread where that is; {@link #UNKNOWN} once the application seeks. */
    void beginAt(LogPlace place, LongConsumer found) {
        position = UNKNOWN;
        pendingPlace = place;
        failure = null;
        replaceStart(found);
        lastReadEpoch = -1;
        restart();
    }

    private void replaceStart(LongConsumer found) {
        LongConsumer former = onPositioned;
        onPositioned = found;
        former.accept(UNKNOWN);
    }

    /** The records before this offset, of this leader epoch, were handed out or passed over. */
    void advanceTo(long offset, int leaderEpoch) {
        position = offset;
        pendingPlace = null;
        failure = null;
        lastReadEpoch = leaderEpoch;
    }

    /** A look-up ended here. The record before was not read, so nothing is known of its epoch. */
    void foundAt(long offset) {
        advanceTo(offset, -1);
    }

    void pause() {
        if (!isPaused) {
            isPaused = true;
            if (failure != null) {
                return;
            }
            generation++;
            runtime.send(partition, ReaderEvent.Pause.INSTANCE, generation);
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
        runtime.send(partition, ReaderEvent.Pause.INSTANCE, generation);
    }

    /** Fetches from the position on, unless the partition is paused. */
    void restart() {
        generation++;
        if (isPaused || isUnpositioned()) {
            return;
        }
        if (pendingPlace == null) {
            runtime.send(partition, new ReaderEvent.Seek(position, lastReadEpoch), generation);
        } else {
            runtime.send(partition, new ReaderEvent.SeekTo(pendingPlace), generation, onPositioned);
        }
    }
}
