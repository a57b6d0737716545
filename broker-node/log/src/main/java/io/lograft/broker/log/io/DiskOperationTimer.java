package io.lograft.broker.log.io;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** Times the operations on one disk, so that another thread can detect that it is hung or slow. Thread-safe. */
public final class DiskOperationTimer {
    /** An fsync is late only after the time that a poor disk needs for its bytes: 20 MB a second. */
    private static final long BYTES_PER_MS_MIN = 20_000;

    private static final int WINDOW_SECONDS = 9;

    /** Fewer seconds with fsyncs say nothing about the usual time. */
    private static final int SECONDS_MIN = 3;

    private final LongSupplier nowMs;
    private final Set<Running> running = ConcurrentHashMap.newKeySet();

    /** The seconds in which fsyncs have ended, the oldest first. Guarded by this. */
    private final Deque<Second> seconds = new ArrayDeque<>();

    /** The kinds of operations, with the words for one of them. */
    public enum Kind {
        FSYNC("an fsync"),
        WRITE("a write"),
        READ("a read"),
        OTHER("a file operation");

        private final String words;

        Kind(String words) {
            this.words = words;
        }
    }

    /**
     * The disk's state at one moment.
     *
     * @param oldest the oldest running operation in words; empty if there is none
     * @param fsyncMs the median of the last seconds' mean times; -1 if there were too few fsyncs
     */
    public record Reading(String oldest, long oldestMs, long fsyncMs, long flushedBytesPerSecond) {}

    private record Second(long number, int count, long totalMs, long bytes) {}

    /** An operation that has begun. */
    public final class Running {
        private final Kind kind;
        private final long bytes;
        private final long beganMs = nowMs.getAsLong();

        private Running(Kind kind, long bytes) {
            this.kind = kind;
            this.bytes = bytes;
        }

        private long dueMs() {
            return beganMs + bytes / BYTES_PER_MS_MIN;
        }

        /** Returns how long the operation has taken. */
        public long end() {
            return endAfter(0);
        }

        /** Ends an fsync whose writes have already waited so long for the disk, and returns the time of both. */
        long endAfter(long writesMs) {
            running.remove(this);
            long tookMs = writesMs + nowMs.getAsLong() - beganMs;
            if (kind == Kind.FSYNC) {
                count(tookMs, bytes);
            }
            return tookMs;
        }
    }

    /** Creates a timer that uses this monotonic clock. */
    public DiskOperationTimer(LongSupplier nowMs) {
        this.nowMs = nowMs;
    }

    /**
     * Starts timing an operation. {@code flushedBytes} is what an fsync or a direct write has to get to the disk,
     * and 0 for other operations.
     */
    public Running begin(Kind kind, long flushedBytes) {
        Running operation = new Running(kind, flushedBytes);
        running.add(operation);
        return operation;
    }

    private synchronized void count(long tookMs, long bytes) {
        long number = advanceTo(nowMs.getAsLong());
        Second before = seconds.isEmpty() || seconds.getLast().number() != number
                ? new Second(number, 0, 0, 0)
                : seconds.removeLast();
        seconds.addLast(new Second(number, before.count() + 1, before.totalMs() + tookMs, before.bytes() + bytes));
    }

    /** Drops the seconds that have left the window, and returns the number of the present one. */
    private long advanceTo(long timeMs) {
        long number = Math.floorDiv(timeMs, 1_000);
        while (!seconds.isEmpty() && seconds.getFirst().number() <= number - WINDOW_SECONDS) {
            seconds.removeFirst();
        }
        return number;
    }

    public synchronized Reading read() {
        long timeMs = nowMs.getAsLong();
        advanceTo(timeMs);
        long[] meansMs = seconds.stream()
                .mapToLong(second -> second.totalMs() / second.count())
                .sorted()
                .toArray();
        Optional<Running> oldest = running.stream()
                .min(Comparator.comparingLong(Running::dueMs).thenComparing(operation -> operation.kind));
        return new Reading(
                oldest.map(operation -> operation.kind.words).orElse(""),
                oldest.map(operation -> Math.max(0, timeMs - operation.dueMs())).orElse(0L),
                meansMs.length < SECONDS_MIN ? -1 : meansMs[(meansMs.length - 1) / 2],
                seconds.stream().mapToLong(Second::bytes).sum() / WINDOW_SECONDS);
    }
}
