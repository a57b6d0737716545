package io.lograft.metadata.control;

import io.lograft.metadata.setting.HealthSettingTable;

/**
 * The settings for detecting sick brokers, which are running but impaired, for example by a hung or slow disk. They
 * consist of the time thresholds, and of whether the controller acts on a diagnosis. {@link HealthSettingTable} defines
 * them.
 */
public record SickBrokerDetectionSettings(boolean acts, long stallMs, long slowMs, long probationMs) {
    /** The time over which slowness is judged. */
    public static final long WINDOW_MS = 10_000;

    /** Returns a third of the stall time. Brokers hit and report a shared stall at different moments. */
    public long nearStallMs() {
        return stallMs / 3;
    }

    /** Returns the time after which a thread that finishes no task is sick, although it is not blocked. */
    public long standstillMsMax() {
        return 10 * stallMs;
    }

    public static SickBrokerDetectionSettings of(BrokerSettings settings) {
        return new SickBrokerDetectionSettings(
                settings.get(HealthSettingTable.MODE).equalsIgnoreCase("act"),
                settings.get(HealthSettingTable.STALL).toMillis(),
                settings.get(HealthSettingTable.SLOW_FSYNC).toMillis(),
                settings.get(HealthSettingTable.PROBATION).toMillis());
    }
}
