package io.lograft.client;

import io.lograft.client.transport.ConsumerRuntime;
import io.lograft.client.transport.FetchedChunk;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Implements {@code Consumer.poll}: waits for fetched chunks, and decodes them into records. It discards chunks fetched
 * before a seek or an unassignment. Owned by: the consumer's thread, except for {@link #wakeUp} and
 * {@link #signalStep}.
 */
final class ConsumerPoller {
    private static final long WAKE_UP = 0;
    private static final long STEP = 1;

    private final ConsumerRuntime runtime;
    private final ConsumerOptions options;
    private final Map<TopicPartition, ConsumerPartitionState> assigned;
    private final Map<Integer, Long> consumedBytes = new HashMap<>();
    /** Null without a group. */
    private final ConsumerRebalanceHandler group;

    /** True while a wake-up is in the chunk queue, so that no second one is added. */
    private final AtomicBoolean isWakeUpQueued = new AtomicBoolean();

    private final ConsumerMemoryTracker held;
    private final ConsumerWarnings warnings;
    /** The partitions that lacked memory in the last poll. */
    private final Set<TopicPartition> interrupted = new HashSet<>();

    private FetchedChunkDecoder current;
    private long readBytes;

    ConsumerPoller(
            ConsumerRuntime runtime,
            ConsumerOptions options,
            Map<TopicPartition, ConsumerPartitionState> assigned,
            ConsumerRebalanceHandler group,
            ConsumerMemoryTracker held,
            ConsumerWarnings warnings) {
        this.warnings = warnings;
        this.held = held;
        this.runtime = runtime;
        this.options = options;
        this.assigned = assigned;
        this.group = group;
    }

    /** Ends a poll that waits, or else the next one. */
    void wakeUp() {
        if (isWakeUpQueued.compareAndSet(false, true)) {
            runtime.chunks().add(signal(WAKE_UP));
        }
    }

    /** Makes a waiting poll run its maintenance. */
    void signalStep() {
        runtime.chunks().add(signal(STEP));
    }

    private static FetchedChunk signal(long number) {
        return new FetchedChunk(null, number, null, -1, -1, null);
    }

    /**
     * Returns the next records, waiting for the first until the deadline or a wake-up. Runs {@code maintenance} first,
     * and while it waits.
     */
    List<ConsumerRecord> poll(long deadlineNs, int recordsMax, Runnable maintenance) throws InterruptedException {
        try {
            maintenance.run();
            restartInterrupted();
            int max = Math.min(recordsMax, options.pollRecordsMax());
            List<ConsumerRecord> records = new ArrayList<>();
            while (records.size() < max && (records.isEmpty() || !held.isPollFull())) {
                if (records.isEmpty()) {
                    held.releaseFinished();
                }
                if (current == null && !nextChunk(records.isEmpty(), deadlineNs, maintenance)) {
                    break;
                }
                if (!readCurrent(records, max)) {
                    break;
                }
            }
            if (records.isEmpty()) {
                assigned.values().forEach(ConsumerPoller::throwIfFailed);
            }
            return records;
        } finally {
            reportConsumed();
        }
    }

    private void restartInterrupted() {
        if (!interrupted.isEmpty()) {
            interrupted.stream().map(assigned::get).filter(Objects::nonNull).forEach(ConsumerPartitionState::restart);
            interrupted.clear();
        }
    }

    /** The size of the batches that were read to their end since the last call. */
    long takeReadBytes() {
        long taken = readBytes;
        readBytes = 0;
        return taken;
    }

    private static void throwIfFailed(ConsumerPartitionState partition) {
        if (partition.failure() != null) {
            throw new LograftException(partition.failure());
        }
    }

    private boolean nextChunk(boolean mayWait, long deadlineNs, Runnable maintenance) throws InterruptedException {
        FetchedChunk chunk =
                mayWait ? awaitChunk(deadlineNs, maintenance) : runtime.chunks().poll();
        if (chunk == null || chunk.partition() == null) {
            if (chunk != null && chunk.generation() == WAKE_UP) {
                isWakeUpQueued.set(false);
            }
            return false;
        }
        current = new FetchedChunkDecoder(chunk, options.verifiesChecksums(), held);
        return true;
    }

    private FetchedChunk awaitChunk(long deadlineNs, Runnable maintenance) throws InterruptedException {
        while (true) {
            FetchedChunk chunk = runtime.chunks().poll();
            long leftNs = deadlineNs - System.nanoTime();
            if (chunk == null && leftNs > 0) {
                reportConsumed();
                long quietNs = group == null ? leftNs : group.nsUntilAutoCommit();
                chunk = runtime.chunks()
                        .poll(
                                Math.min(leftNs, Math.min(quietNs, ConsumerWarnings.CHECK_EVERY_NS)),
                                TimeUnit.NANOSECONDS);
            }
            boolean isOver = chunk == null && deadlineNs - System.nanoTime() <= 0;
            boolean isStep = chunk != null && chunk.partition() == null && chunk.generation() == STEP;
            if (isOver || (chunk != null && !isStep)) {
                return chunk;
            }
            maintenance.run();
        }
    }

    /**
     * Continues decoding the current chunk. Returns false if a failure or a warning must wait until the records so far are returned.
     */
    private boolean readCurrent(List<ConsumerRecord> records, int max) {
        FetchedChunk chunk = current.chunk();
        ConsumerPartitionState partition = assigned.get(chunk.partition());
        Failure failure = chunk.failure();
        boolean isStale = partition == null || partition.generation() != chunk.generation();
        boolean isDeletion = failure != null && failure.code() == ErrorCode.UNKNOWN_TOPIC;
        // The application needs no error if the topic is back, or if the group revokes its partitions.
        if (isStale || (isDeletion && (partition.followTopic() || (group != null && group.isSubscribed())))) {
            finishChunk();
        } else if (FetchedChunk.NO_MEMORY.equals(failure) || FetchedChunk.NO_MEMORY.equals(current.failure())) {
            // Waiting with the chunk in memory could keep the memory from ever being enough.
            partition.interrupt();
            interrupted.add(chunk.partition());
            finishChunk();
        } else if (failure != null) {
            if (isDeletion) {
                partition.fail(failure);
            }
            return fail(failure, records, true);
        } else if (chunk.records() == null) {
            long wanted = partition.position();
            boolean isSkip = wanted != ConsumerPartitionState.UNKNOWN && wanted != chunk.position();
            if (isSkip && !records.isEmpty()) {
                return false; // The warning's listener may throw.
            }
            partition.foundAt(chunk.position());
            finishChunk();
            if (isSkip) {
                warnings.skipped(chunk.partition(), wanted, chunk.position());
            }
        } else if (current.read(partition, records, max)) {
            readBytes += chunk.sizeBytes();
            finishChunk();
        } else if (current.failure() != null && !current.failure().equals(FetchedChunk.NO_MEMORY)) {
            return fail(current.failure(), records, false);
        }
        return true;
    }

    private boolean fail(Failure failure, List<ConsumerRecord> records, boolean isOnce) {
        if (!records.isEmpty()) {
            return false;
        }
        if (isOnce) {
            finishChunk();
        }
        throw new LograftException(failure);
    }

    private void finishChunk() {
        current.finish();
        if (current.chunk().sizeBytes() > 0) {
            consumedBytes.merge(current.chunk().broker(), (long) current.chunk().sizeBytes(), Long::sum);
        }
        current = null;
    }

    private void reportConsumed() {
        if (!consumedBytes.isEmpty()) {
            runtime.consumed(consumedBytes);
            consumedBytes.clear();
        }
    }
}
