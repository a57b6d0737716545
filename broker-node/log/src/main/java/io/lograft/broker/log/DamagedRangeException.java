package io.lograft.broker.log;

import io.lograft.broker.log.damage.DamagedRange;

/** Signals that a read needs a range of offsets that the log already knows to be damaged. */
public final class DamagedRangeException extends CorruptLogException {
    private static final long serialVersionUID = 1L;

    private final long endOffset;
    private final boolean isUnavailable;

    DamagedRangeException(LogView view, DamagedRange range, String consequence) {
        super(
                range + " are damaged" + consequence
                        + (view.damage().unavailableFrom(range.startOffset()).isPresent()
                                ? "; no other copy of them has been found"
                                : "; the broker is searching for another copy"),
                view.segment(view.segmentOf(range.startOffset())).log().path(),
                0,
                range.startOffset());
        this.endOffset = range.endOffset();
        this.isUnavailable = view.damage().unavailableFrom(range.startOffset()).isPresent();
    }

    public DamagedRange range() {
        return new DamagedRange(offset(), endOffset);
    }

    /** Returns true if no other copy of the range has been found, so that waiting is unlikely to help. */
    public boolean isUnavailable() {
        return isUnavailable;
    }
}
