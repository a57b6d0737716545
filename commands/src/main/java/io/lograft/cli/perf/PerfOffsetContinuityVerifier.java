package io.lograft.cli.perf;

/**
 * Counts skipped and repeated offsets in the partitions that the CLI's {@code perf consume} reads. Does no I/O. Not
 * thread-safe.
 */
final class PerfOffsetContinuityVerifier {
    private final long[] next;
    private long skipped;
    private long repeated;

    /** Expects the offsets in {@code next} first, one for each partition. */
    PerfOffsetContinuityVerifier(long[] next) {
        this.next = next.clone();
    }

    /** Takes the next record of a partition. */
    void read(int partition, long offset) {
        if (offset < next[partition]) {
            repeated++;
            return;
        }
        skipped += offset - next[partition];
        next[partition] = offset + 1;
    }

    /** How many offsets were left out. */
    long skipped() {
        return skipped;
    }

    /** How many records came again, or behind a later one. */
    long repeated() {
        return repeated;
    }
}
