package io.lograft.metadata.control;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.HealthSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.model.BrokerId;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;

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

    /** The settings of one broker, which was started with the values that {@code configured} gives. */
    public static SickBrokerDetectionSettings of(
            ClusterImage image, BrokerId broker, Function<Setting<?>, Optional<String>> configured) {
        Function<Setting<?>, String> text = setting ->
                new SettingLayers(image, broker).plainValue(setting, configured).orElseThrow();
        ToLongFunction<Setting<Duration>> ms =
                setting -> setting.read(text.apply(setting)).toMillis();
        return new SickBrokerDetectionSettings(
                text.apply(HealthSettingTable.MODE).equalsIgnoreCase("act"),
                ms.applyAsLong(HealthSettingTable.STALL),
                ms.applyAsLong(HealthSettingTable.SLOW_FSYNC),
                ms.applyAsLong(HealthSettingTable.PROBATION));
    }
}
