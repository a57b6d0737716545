package io.lograft.client.reassign;

/**
 * The options of a partition reassignment.
 *
 * <pre>{@code
 * ReassignmentOptions gently = ReassignmentOptions.unlimited().withThrottle(20 << 20);
 * }</pre>
 *
 * <p>Immutable.
 *
 * @param throttleBytesPerSecond the total rate at which each leader sends to the new replicas; 0 for no limit
 * @param isValidateOnly check only, and change nothing
 */
public record ReassignmentOptions(long throttleBytesPerSecond, boolean isValidateOnly) {

    /** Throws IllegalArgumentException for a throttle below 0. */
    public ReassignmentOptions {
        if (throttleBytesPerSecond < 0) {
            throw new IllegalArgumentException("a throttle of " + throttleBytesPerSecond + " bytes per second");
        }
    }

    /** Returns options without a throttle. */
    public static ReassignmentOptions unlimited() {
        return new ReassignmentOptions(0, false);
    }

    /** Returns a copy with this throttle. */
    public ReassignmentOptions withThrottle(long bytesPerSecond) {
        return new ReassignmentOptions(bytesPerSecond, isValidateOnly);
    }

    /** Returns a copy that only validates the reassignment, and changes nothing. */
    public ReassignmentOptions validateOnly() {
        return new ReassignmentOptions(throttleBytesPerSecond, true);
    }
}
