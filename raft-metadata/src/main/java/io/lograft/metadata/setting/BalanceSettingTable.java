package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.oneOf;
import static io.lograft.metadata.setting.NumericSettingRange.ints;
import static io.lograft.metadata.setting.NumericSettingRange.longsFrom;
import static io.lograft.metadata.setting.NumericSettingRange.millis;
import static io.lograft.metadata.setting.Setting.Change.AT_RUN_TIME;

import java.time.Duration;

/**
 * Defines the settings for the controller's automatic replica moves, which replace lost replicas, relieve full disks
 * and balance load.
 */
public final class BalanceSettingTable {
    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.BALANCE);

    public static final Setting<String> MODE = ROWS.broker("balance.mode", oneOf("off", "advise", "heal", "even"))
            .changes(AT_RUN_TIME)
            .described("What the controller does by itself. With heal, it replaces dead replicas, relieves full disks,"
                    + " repairs racks and fills new brokers. With even, it also evens out load. With advise, it only"
                    + " shows what heal would do. The default is heal in a new cluster, and advise in one that was"
                    + " upgraded from 0.3.0 or earlier. The controller's value applies.");

    public static final Setting<Duration> DEAD_AFTER = ROWS.broker(
                    "balance.dead.after.ms", millis(1_000, 31_536_000_000L))
            .byDefault(900_000)
            .changes(AT_RUN_TIME)
            .described("A broker or a log directory that is down for this long counts as dead. A broker that shut"
                    + " down cleanly gets four times as long. A new broker is filled after a third of this time. The"
                    + " controller's value applies.");

    public static final Setting<Integer> DISK_PERCENT = ROWS.broker("balance.disk.max.percent", ints(10, 100))
            .byDefault(80)
            .changes(AT_RUN_TIME)
            .described("Replicas move off a disk that is fuller than this, until it is 5 points below. Healing may"
                    + " fill a disk halfway from here to 100 percent. With 100, a replica may move to any disk that it"
                    + " fits on. The controller's value applies.");

    public static final Setting<Long> COPY_RATE = ROWS.broker("balance.copy.bytes.per.second", longsFrom(1_000))
            .byDefault(50_000_000)
            .changes(AT_RUN_TIME)
            .described("How fast this broker sends old records to replicas that catch up, and how fast it receives"
                    + " them. New records do not count, nor do partitions that an operator moves by name."
                    + " The broker lowers both rates while its commits are slow.");

    private BalanceSettingTable() {}
}
