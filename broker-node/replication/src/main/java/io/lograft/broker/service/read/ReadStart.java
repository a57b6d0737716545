package io.lograft.broker.service.read;

import io.lograft.model.Isolation;

/**
 * Where a client wants to read a partition, and by which rules.
 *
 * @param clientLeaderEpoch the leader epoch that the client knows, -1 for no check
 * @param lastReadEpoch the epoch of what the client has read last, -1 if it has read nothing
 * @param rack the client's; empty if it names none, and then it reads only from the leader
 */
public record ReadStart(
        long offset, int clientLeaderEpoch, int lastReadEpoch, Style style, Isolation isolation, String rack) {

    /** Reads from the leader. */
    public ReadStart(long offset, int clientLeaderEpoch, int lastReadEpoch, Style style, Isolation isolation) {
        this(offset, clientLeaderEpoch, lastReadEpoch, style, isolation, "");
    }

    /** Reads up to the high watermark. */
    public ReadStart(long offset, int clientLeaderEpoch, int lastReadEpoch, Style style) {
        this(offset, clientLeaderEpoch, lastReadEpoch, style, Isolation.UNCOMMITTED);
    }

    /** The ways of reading differ in what their clients can bear. */
    public enum Style {
        /**
         * A stream gets the batches as they are stored. Its last epoch is that of the record before the offset, and it
         * ends with the leadership in which that was checked.
         */
        STREAM,
        /** A single request gets no answer without a record ({@link RecordSearch}), and keeps {@link LastFetchedEpoch}. */
        REQUEST,
        /** As {@link #REQUEST}, for a client that does not even bear empty batches at the end of a log. */
        REQUEST_WITHOUT_EMPTY_END
    }
}
