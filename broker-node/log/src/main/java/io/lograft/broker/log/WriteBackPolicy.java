package io.lograft.broker.log;

import io.lograft.broker.log.buffer.WriteBufferConfig;
import java.util.Optional;

/**
 * Decides when a log has a write buffer, how much disk space it reserves, and when it writes journaled appends to its
 * segment. Only a busy log has a buffer, so the cost does not grow with the number of partitions. Pure, and owned by the
 * partition loop.
 */
final class WriteBackPolicy {
    /** The multiplier of Fibonacci hashing, which spreads consecutive numbers evenly. */
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    /** What a flush thread is to do. */
    sealed interface Step {
        /** Reserve the active segment's space up to this size, and buffer its appends. */
        record Reserve(long sizeBytes) implements Step {}

        /** Write the active segment's journaled appends to the disk. */
        record Write() implements Step {}

        /** Return the buffer and the reserved space. */
        record StopBuffering() implements Step {}
    }

    /**
     * The log's present state.
     *
     * @param sizeBytes the active segment's size
     * @param mayBuffer the flush mode allows a buffer
     */
    record Log(int sizeBytes, int rollBytes, boolean mayBuffer) {}

    /** Each partition has its own phase, so that partitions which grow alike are not all written at once. */
    private final int phase;

    private long bytesOfThisSecond;
    private long bytesOfLastSecond;
    /** Whether a segment may have a buffer, which stays true after a failed step. */
    private boolean isBuffering;
    /** Whether the buffer's segment is no longer the active one, has been cut, or gets no more space. */
    private boolean isOutdated;

    private long reservedEnd;
    /** After a step that did not work, the buffer is left as it is until the next tick. */
    private boolean waitsForTick;

    /** The active segment's size at the end of its last flush, and at its last write-back or fsync. */
    private int flushedBytes;

    private int writtenBytes;

    WriteBackPolicy(int partitionHash, int sizeBytes) {
        this.phase = partitionHash * GOLDEN_RATIO;
        this.flushedBytes = sizeBytes;
        this.writtenBytes = sizeBytes;
    }

    void appended(int bytes) {
        bytesOfThisSecond += bytes;
    }

    /** The journal has the active segment's bytes up to this size. */
    void journaled(int sizeBytes) {
        flushedBytes = sizeBytes;
    }

    /** The active segment was fsynced up to this size. */
    void forced(int sizeBytes) {
        flushedBytes = sizeBytes;
        writtenBytes = sizeBytes;
    }

    /** The log has another active segment, or has been truncated to this size of it. */
    void restartedAt(int sizeBytes) {
        forced(sizeBytes);
        isOutdated = isBuffering;
    }

    /** Must be called about once a second while {@link #needsTicks}. */
    void tick() {
        bytesOfLastSecond = bytesOfThisSecond;
        bytesOfThisSecond = 0;
        waitsForTick = false;
    }

    boolean needsTicks() {
        return isBuffering || waitsForTick || bytesOfThisSecond > 0 || bytesOfLastSecond > 0;
    }

    boolean isBuffering() {
        return isBuffering;
    }

    /** Returns the step that is due. {@link #completed} must follow before the next call. */
    Optional<Step> next(Log log, WriteBufferConfig sizes) {
        long recentBytes = Math.max(bytesOfThisSecond, bytesOfLastSecond);
        if (!waitsForTick && isBuffering && (isOutdated || !log.mayBuffer() || recentBytes < sizes.idleBytes())) {
            return Optional.of(new Step.StopBuffering());
        }
        long wantedBytes = Math.min(sizes.reservedBytes(recentBytes), log.rollBytes() - log.sizeBytes());
        boolean needsSpace = isBuffering
                ? reservedEnd - log.sizeBytes() < wantedBytes / 2
                : log.mayBuffer() && sizes.poolBytes() > 0 && recentBytes >= sizes.busyBytes();
        if (!waitsForTick && needsSpace && wantedBytes > 0) {
            isBuffering = true;
            return Optional.of(new Step.Reserve(log.sizeBytes() + wantedBytes));
        }
        if (intervalOf(flushedBytes, sizes) > intervalOf(writtenBytes, sizes)) {
            writtenBytes = flushedBytes;
            return Optional.of(new Step.Write());
        }
        return Optional.empty();
    }

    private long intervalOf(int position, WriteBufferConfig sizes) {
        return Math.floorDiv((long) position + phase, sizes.writeBackBytes());
    }

    /** Takes the outcome of a step. A failed write is not repeated, because the next one or an fsync covers its bytes. */
    void completed(Step step, boolean isDone) {
        waitsForTick |= !isDone;
        if (step instanceof Step.Reserve reserve) {
            reservedEnd = reserve.sizeBytes();
            isOutdated |= !isDone;
        } else if (isDone && step instanceof Step.StopBuffering) {
            isBuffering = false;
            isOutdated = false;
            reservedEnd = 0;
        }
    }
}
