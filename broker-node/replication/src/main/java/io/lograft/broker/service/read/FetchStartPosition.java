package io.lograft.broker.service.read;

import io.lograft.model.Isolation;
import io.lograft.model.OffsetGaps;

/**
 * The position at which a client starts to fetch a partition, with its isolation level and rack.
 *
 * @param clientLeaderEpoch the leader epoch that the client knows, -1 for no check
 * @param lastReadEpoch the epoch of the last record that the client has read, -1 for none
 * @param rack the client's rack; if it is empty, the client reads only from the leader
 */
public record FetchStartPosition(
        long offset, int clientLeaderEpoch, int lastReadEpoch, Style style, Isolation isolation, String rack) {

    /**
     * Moves a reader to the log start if retention has deleted only a gap before it, so that it has missed no record. A
     * reader that names the epoch of a lost record stays, and learns that its offset is gone.
     */
    FetchStartPosition pastExpiredGap(OffsetGaps gaps, long logStartOffset) {
        if (offset < 0 || offset >= logStartOffset || gaps.countBetween(offset, logStartOffset) > 0) {
            return this;
        }
        boolean namesLostRecord = lastReadEpoch >= 0 && gaps.countBetween(offset - 1, offset) == 0;
        return namesLostRecord
                ? this
                : new FetchStartPosition(logStartOffset, clientLeaderEpoch, -1, style, isolation, rack);
    }

    /** The kinds of fetch, which differ in what their clients tolerate. */
    public enum Style {
        /**
         * A stream gets the batches as they are stored. Its last epoch is that of the record before the offset, and it
         * ends with the leadership in which that was checked.
         */
        STREAM,
        /**
         * A single fetch request. It skips batches without records ({@link EmptyBatchSkipper}), and is checked by
         * {@link LastFetchedEpochCheck}.
         */
        REQUEST,
        /** Like {@link #REQUEST}, for a client that does not tolerate empty batches even at the end of a log. */
        REQUEST_WITHOUT_EMPTY_END,
        /** Like {@link #REQUEST}, for a client that reaches the end of a log only by an {@link EndMarker}. */
        REQUEST_WITH_END_MARKER
    }
}
