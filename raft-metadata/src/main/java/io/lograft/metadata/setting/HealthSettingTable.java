package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.oneOf;
import static io.lograft.metadata.setting.NumericSettingRange.millis;
import static io.lograft.metadata.setting.Setting.Change.AT_RUN_TIME;

import java.time.Duration;

/**
 * Defines the {@code health.*} settings, by which the controller detects brokers and log directories that are stalled
 * or slow.
 */
public final class HealthSettingTable {
    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.HEALTH);

    public static final Setting<String> MODE = ROWS.broker("health.mode", oneOf("act", "advise"))
            .byDefault("act")
            .changes(AT_RUN_TIME)
            .described("With act, a sick broker or log directory loses its leaderships and leaves the ISRs that can"
                    + " do without it. With advise, it is only reported. The controller's value applies.");

    public static final Setting<Duration> STALL = ROWS.broker("health.stall.ms", millis(1_000, 3_600_000))
            .byDefault(3_000)
            .changes(AT_RUN_TIME)
            .described("A log directory is sick if a read, write or fsync takes this long. A broker is sick if a"
                    + " network thread is blocked for this long. The controller's value applies.");

    public static final Setting<Duration> SLOW_FSYNC = ROWS.broker("health.slow.fsync.ms", millis(1, 3_600_000))
            .byDefault(100)
            .changes(AT_RUN_TIME)
            .described("A commit is slow if it waits this long for one replica, for an fsync or any other reason. A"
                    + " broker is sick if slow commits wait for it alone for 4 of 10 seconds. Give all brokers the"
                    + " same value.");

    public static final Setting<Duration> PROBATION = ROWS.broker("health.probation.ms", millis(1_000, 3_600_000))
            .byDefault(15_000)
            .changes(AT_RUN_TIME)
            .described("How long a sick broker or log directory must be well before it returns. The time doubles with"
                    + " each relapse within an hour, up to 64 times this value. The controller's value applies.");

    private HealthSettingTable() {}
}
