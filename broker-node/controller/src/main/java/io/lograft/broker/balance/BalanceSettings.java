package io.lograft.broker.balance;

import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.BalanceSettingTable;
import java.util.Locale;

/**
 * The settings for the controller's automatic replica moves, which replace lost replicas, relieve full disks and
 * balance brokers. It also derives timeouts and limits from these settings.
 *
 * @param diskPercent the disk usage above which replicas are moved off a disk
 */
public record BalanceSettings(Mode mode, long deadAfterMs, int diskPercent, long copyBytesPerSecond) {
    private static final long GRACE_PERIOD_MS_MAX = 120_000;
    private static final int CLEAN_STOP_FACTOR = 4;
    private static final int SETTLE_DIVISOR = 3;
    private static final int RELIEF_POINTS = 5;

    /** What the controller does without being asked. It carries out an operator's orders in every mode. */
    public enum Mode {
        OFF,
        ADVISE,
        HEAL,
        EVEN;

        public boolean heals() {
            return this == HEAL || this == EVEN;
        }

        /** The value of {@code balance.mode}. */
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Reads the settings. The default mode depends on the cluster. */
    public static BalanceSettings of(BrokerSettings settings) {
        ClusterImage image = settings.image();
        Mode mode = settings.find(BalanceSettingTable.MODE)
                .map(word -> Mode.valueOf(word.toUpperCase(Locale.ROOT)))
                .orElse(image.healsByDefault() ? Mode.HEAL : Mode.ADVISE);
        return new BalanceSettings(
                mode,
                settings.get(BalanceSettingTable.DEAD_AFTER).toMillis(),
                settings.get(BalanceSettingTable.DISK_PERCENT),
                settings.get(BalanceSettingTable.COPY_RATE));
    }

    BalanceSettings withMode(Mode other) {
        return new BalanceSettings(other, deadAfterMs, diskPercent, copyBytesPerSecond);
    }

    /**
     * Returns how long a broker may be down before it counts as dead. That is longer after a clean shutdown, since an
     * operator will probably restart it.
     */
    long downMsMax(BrokerImage broker) {
        return broker.isCleanlyStopped() ? CLEAN_STOP_FACTOR * deadAfterMs : deadAfterMs;
    }

    /** How long a new controller waits for the brokers before it takes any of them for dead. */
    long gracePeriodMs() {
        return Math.min(GRACE_PERIOD_MS_MAX, deadAfterMs);
    }

    /** How long a broker must be up before it is filled, or away before the moves to it are redirected. */
    long settleMs() {
        return deadAfterMs / SETTLE_DIVISOR;
    }

    /** The share of a disk above which it is relieved. */
    double fullShare() {
        return diskPercent / 100.0;
    }

    /** Relief ends here, and optional moves fill a disk up to here. The gap keeps a disk from hovering at one limit. */
    double relievedShare() {
        return shareBelowFull(RELIEF_POINTS);
    }

    /** Filling begins only up to here, so that a broker that was just relieved gets nothing back. */
    double fillableShare() {
        return shareBelowFull(2 * RELIEF_POINTS);
    }

    /** No disk is relieved at 100 percent, so no gap is needed below that. */
    private double shareBelowFull(int points) {
        return diskPercent == 100 ? 1 : (diskPercent - points) / 100.0;
    }

    /** Healing fills a disk up to here, as a missing replica is worse than a well-filled disk. */
    double healingShare() {
        return (fullShare() + 1) / 2;
    }

    /** A move gives up a disk that has grown beyond this while it copied. */
    double abandonShare(MoveReason reason) {
        return reason.isOptional() && reason != MoveReason.REBALANCE ? fullShare() : (healingShare() + 1) / 2;
    }
}
