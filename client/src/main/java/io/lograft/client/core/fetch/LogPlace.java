package io.lograft.client.core.fetch;

/**
 * A place in a log whose offset its leader has to tell.
 *
 * @param end one end of the log, unless a record is found by time
 * @param sinceMs the first record written since then comes first, where there is one; {@link #NEVER}: it is not asked
 *     for
 */
public record LogPlace(LogEdge end, long sinceMs) {
    private static final long NEVER = -1;

    /** One end of the log. */
    public static LogPlace at(LogEdge end) {
        return new LogPlace(end, NEVER);
    }

    /** The first record written since then, else the end of the log. */
    public static LogPlace writtenSince(long timeMs) {
        return new LogPlace(LogEdge.LATEST, timeMs);
    }

    public boolean isByTime() {
        return sinceMs != NEVER;
    }
}
