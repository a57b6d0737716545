package io.lograft.broker.log.state;

import java.util.Optional;

/** The newest gaps between the batches of one named producer in a partition. Owned by: partition loop. */
final class SkippedSequences {
    /** A further gap replaces the oldest one. {@code ProducerStateBudget} counts the memory for this many. */
    static final int GAPS_KEPT = 32;

    /** A range of sequences that are not in the log, including both ends. */
    record Gap(long first, long last) {
        @Override
        public String toString() {
            return first == last ? "sequence " + first : "sequences " + first + " to " + last;
        }
    }

    /** A ring of pairs: the first and the last sequence of each gap. Unused pairs are 0, which is no sequence. */
    private final long[] bounds = new long[2 * GAPS_KEPT];

    private int nextIndex;

    /** The last offset of the producer's newest batch that is known to begin above all of these gaps. */
    long validAtOffset;

    void add(long first, long last) {
        bounds[nextIndex] = first;
        bounds[nextIndex + 1] = last;
        nextIndex = (nextIndex + 2) % bounds.length;
    }

    /** Returns a gap that has at least one sequence of this range. */
    Optional<Gap> overlapping(long first, long last) {
        for (int i = 0; i < bounds.length; i += 2) {
            if (bounds[i] != 0 && bounds[i] <= last && first <= bounds[i + 1]) {
                return Optional.of(new Gap(bounds[i], bounds[i + 1]));
            }
        }
        return Optional.empty();
    }
}
