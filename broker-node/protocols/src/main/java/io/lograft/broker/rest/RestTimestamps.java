package io.lograft.broker.rest;

/** Converts the timestamps of HTTP senders, whose parameter names no unit, to milliseconds. Pure. */
final class RestTimestamps {
    private RestTimestamps() {}

    /**
     * Takes the unit that gives a year from 2001 to 2286, or milliseconds if none does. Queues read {@code deliver_at} by
     * the same rule.
     */
    static long toMillis(long timestamp) {
        // In those years, each unit has a number of digits of its own.
        return switch (Long.toString(timestamp).length()) {
            case 10 -> timestamp * 1_000;
            case 16 -> timestamp / 1_000;
            case 19 -> timestamp / 1_000_000;
            default -> timestamp;
        };
    }
}
