package io.lograft.broker.log;

import java.io.IOException;

/**
 * Finds the first readable offset after a damaged part of a log. An operator who skips or deletes the damage gives up
 * the records before that offset. So the result may be too low, but is never past a readable batch. Stateless.
 */
final class NextReadableOffsetFinder {
    private static final int STEPS_MAX = 1_000;

    private NextReadableOffsetFinder() {}

    static long after(LogView view, long damaged) {
        long next = damaged + 1;
        try {
            for (int step = 0;
                    step < STEPS_MAX
                            && SegmentVerificationResult.of(view, next, 1)
                                    .damage()
                                    .isPresent();
                    step++) {
                next = nextCandidate(view.segment(view.segmentOf(next)), next);
            }
            return next;
        } catch (IOException unreadable) {
            // The file cannot tell where its damage ends.
            return next;
        }
    }

    /** Returns the offset of the next batch, or of the next index entry if the header is damaged. */
    private static long nextCandidate(SegmentView segment, long offset) throws IOException {
        int entry = segment.offsets().floor(offset - segment.baseOffset()) + 1;
        long indexed = entry < segment.offsets().count()
                ? segment.baseOffset() + segment.offsets().key(entry)
                : segment.nextOffset();
        long candidate;
        try {
            candidate = Math.min(indexed, segment.seek(offset).header().nextOffset());
        } catch (CorruptLogException header) {
            candidate = indexed;
        }
        return Math.clamp(candidate, offset + 1, segment.nextOffset());
    }
}
