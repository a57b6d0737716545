package io.lograft.client.core.fetch;

/**
 * A consumer's seek target that the leader must resolve to an offset: the log's start, its end, or a timestamp.
 *
 * @param end the log's start or end, which is the target unless a record is found by timestamp
 * @param sinceMs selects the first record written since this time, if there is one; {@link #NEVER} for no search by
 *     time
 */
public record SeekTarget(LogStartOrEnd end, long sinceMs) {
    private static final long NEVER = -1;

    /** One end of the log. */
    public static SeekTarget at(LogStartOrEnd end) {
        return new SeekTarget(end, NEVER);
    }

    /** The first record written since then, else the end of the log. */
    public static SeekTarget writtenSince(long timeMs) {
        return new SeekTarget(LogStartOrEnd.LATEST, timeMs);
    }

    public boolean isByTime() {
        return sinceMs != NEVER;
    }
}
