package io.lograft.broker.log;

import io.lograft.broker.log.damage.DamagedRange;

/** Signals that a read needs a range of offsets that the log already knows to be damaged. */
public final class DamagedRangeException extends CorruptLogException {
    private static final long serialVersionUID = 1L;

    private final long endOffset;

    DamagedRangeException(LogView view, DamagedRange range, String consequence) {
        super(
                range + " are damaged" + consequence
                        + (view.damage().unavailableFrom(range.startOffset()).isPresent()
                                ? "; no other copy of them has been found"
                                : "; they are being repaired"),
                view.segment(view.segmentOf(range.startOffset())).log().path(),
                0,
                range.startOffset());
        this.endOffset = range.endOffset();
    }

    public DamagedRange range() {
        return new DamagedRange(offset(), endOffset);
    }
}
