package io.lograft.broker.host.scrub;

/**
 * The pace of the scrub in each log directory.
 *
 * @param bytesPerSecond 0 turns the scrub off
 * @param intervalMs from the beginning of one pass to that of the next
 */
public record ScrubConfig(long bytesPerSecond, long intervalMs) {
    public static final ScrubConfig OFF = new ScrubConfig(0, Long.MAX_VALUE);

    private static final long QUIET_START_MS = 600_000;
    private static final long REST_MS = 10_000;
    /** A small read costs a seek, too. */
    private static final int STEP_BYTES_MIN = 64 << 10;

    /** A broker that has just started needs its disks to catch up. */
    public long startDelayMs() {
        return Math.min(intervalMs, QUIET_START_MS);
    }

    /** The pause while there is nothing to do. */
    public long restMs() {
        return Math.min(intervalMs, REST_MS);
    }

    /** The pause after a step that has read so much. */
    public long pauseMs(int sizeBytes) {
        return Math.ceilDiv(1_000L * Math.max(sizeBytes, STEP_BYTES_MIN), bytesPerSecond);
    }
}
