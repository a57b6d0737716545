package io.lograft.broker.queue;

import java.util.Comparator;

/**
 * A record that was scanned and is not finished. Its payload stays in the log.
 *
 * <table>
 *   <caption>States</caption>
 *   <tr><td>DELAYED</td><td>to QUEUED or READY when it is due</td></tr>
 *   <tr><td>QUEUED</td><td>to READY when it is the first of a free key</td></tr>
 *   <tr><td>READY</td><td>to LEASED</td></tr>
 *   <tr><td>LEASED</td><td>to DONE, PAUSED, DYING, or back</td></tr>
 *   <tr><td>PAUSED</td><td>to QUEUED or READY when it is due; it keeps its key meanwhile</td></tr>
 *   <tr><td>DYING</td><td>to DONE when its dead letter is written</td></tr>
 * </table>
 */
final class OpenRecord {
    static final Comparator<OpenRecord> BY_OFFSET = (one, other) -> Long.compare(one.offset, other.offset);

    enum State {
        DELAYED,
        QUEUED,
        READY,
        LEASED,
        PAUSED,
        DYING,
        DONE
    }

    final long offset;
    long keyHash;

    /** Changed only by {@link OpenRecords#move}. */
    State state = State.DONE;

    /** Those that have failed. */
    short attempts;

    /** How many records were leased together with it for its last failed attempt; 0 if unknown. Not stored. */
    short groupSize;

    /** True if its last delivery ended without a word from its worker. Not stored. */
    boolean wasAbandoned;

    /** True if its last delivery was to a worker that asked as {@link Company#SHARED}. Not stored. */
    boolean hasCompany;

    /** Since the Unix epoch, or 0. Must not change while the record is in the {@link Timetable}. */
    long dueMs;

    /** Of its dead letter, or 0. */
    long sequence;

    String reason = "";
    OpenPage page;

    /** Null unless it takes part in its key's order. */
    KeyLane lane;

    /** Null unless it is leased. */
    Leases.Lease lease;

    OpenRecord(long offset, long keyHash) {
        this.offset = offset;
        this.keyHash = keyHash;
    }
}
