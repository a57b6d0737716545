package io.lograft.client.group;

import java.time.Instant;

/**
 * The target of an offset reset: the earliest or latest offset, a given offset, a timestamp, or a shift.
 *
 * <pre>{@code
 * OffsetTarget yesterday = OffsetTarget.timestamp(Instant.now().minus(Duration.ofDays(1)));
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param kind what the value means
 * @param value the offset, the milliseconds since the epoch, or the number of records; 0 where there is none
 */
public record OffsetTarget(Kind kind, long value) {

    /**
     * The reference point of a target.
     *
     * <pre>{@code
     * boolean needsCommitted = target.kind() == OffsetTarget.Kind.SHIFT;
     * }</pre>
     */
    public enum Kind {
        /** The oldest record. */
        EARLIEST,
        /** The offset after the newest record. */
        LATEST,
        /** The given offset. */
        OFFSET,
        /** The first record at or after the given time, or the log's end if there is none. */
        TIMESTAMP,
        /** A number of records forward of the committed offset, or back for a negative number. */
        SHIFT
    }

    /** Targets the oldest record. */
    public static OffsetTarget earliest() {
        return new OffsetTarget(Kind.EARLIEST, 0);
    }

    /** Targets the offset after the newest record. */
    public static OffsetTarget latest() {
        return new OffsetTarget(Kind.LATEST, 0);
    }

    /** Targets this offset. */
    public static OffsetTarget offset(long offset) {
        return new OffsetTarget(Kind.OFFSET, offset);
    }

    /** Targets the first record at or after this time. */
    public static OffsetTarget timestamp(Instant time) {
        return new OffsetTarget(Kind.TIMESTAMP, time.toEpochMilli());
    }

    /** Shifts the committed offset forward by this many records, or back for a negative number. */
    public static OffsetTarget shift(long records) {
        return new OffsetTarget(Kind.SHIFT, records);
    }

    /**
     * Resolves this target to an offset, without clamping it to the log.
     *
     * @param committed the group's offset; the log start where it has none
     * @param found the offset at the target's time, -1 for none
     */
    long in(long logStart, long logEnd, long committed, long found) {
        return switch (kind) {
            case EARLIEST -> logStart;
            case LATEST -> logEnd;
            case OFFSET -> value;
            case TIMESTAMP -> found < 0 ? logEnd : found;
            case SHIFT -> saturated(committed, value);
        };
    }

    private static long saturated(long committed, long shift) {
        long sum = committed + shift;
        boolean isOverflow = ((committed ^ sum) & (shift ^ sum)) < 0;
        return isOverflow ? (shift < 0 ? Long.MIN_VALUE : Long.MAX_VALUE) : sum;
    }
}
