package io.lograft.broker.host.scrub;

import io.lograft.broker.concurrent.Pacer;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.setting.StorageSettingTable;

/**
 * The rate limit and interval of the scrub, which verifies each log directory in the background.
 *
 * @param bytesPerSecond 0 disables the scrub, which only a simulation does
 * @param intervalMs the time from the start of one pass to the start of the next
 */
public record ScrubConfig(long bytesPerSecond, long intervalMs) {
    public static final ScrubConfig OFF = new ScrubConfig(0, Long.MAX_VALUE);

    private static final long QUIET_START_MS = 600_000;
    private static final long DEFAULT_BYTES_PER_SECOND = 4 << 20;
    private static final long REST_MS = 10_000;
    /** A small read costs a seek, too. */
    private static final int STEP_BYTES_MIN = 64 << 10;

    /** A setting of 0 means the default rate. */
    public static ScrubConfig of(BrokerSettings settings) {
        long rate = settings.get(StorageSettingTable.SCRUB_BYTES_PER_SECOND);
        return new ScrubConfig(
                rate > 0 ? rate : DEFAULT_BYTES_PER_SECOND, settings.get(StorageSettingTable.SCRUB_INTERVAL_MS));
    }

    /** Returns the delay of the first pass, which leaves the disks to a broker that is catching up after startup. */
    public long startDelayMs() {
        return Math.min(intervalMs, QUIET_START_MS);
    }

    /**
     * Returns for how long the next pass has been due. Only the time since the scrub could begin in this process counts, so
     * a broker that was down does not start with a delay.
     */
    public long overdueMs(ScrubProgress progress, long wallMs, long sinceStartMs) {
        return progress.beganMs() == 0
                ? 0
                : Math.max(
                        0,
                        Math.min(Math.max(0, wallMs - progress.beganMs()) - intervalMs, sinceStartMs - startDelayMs()));
    }

    /** The pause while there is nothing to do. */
    public long restMs() {
        return Math.min(intervalMs, REST_MS);
    }

    /** Returns the pause after a step that has read so much. Without a scrub, a repair's verifications take the default rate. */
    public long pauseMs(int sizeBytes) {
        long rate = bytesPerSecond > 0 ? bytesPerSecond : DEFAULT_BYTES_PER_SECOND;
        return Math.max(1, (long) Math.ceil(Pacer.msFor(Math.max(sizeBytes, STEP_BYTES_MIN), (double) rate)));
    }
}
