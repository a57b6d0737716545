package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.flag;
import static io.lograft.metadata.setting.AllowedSettingValues.oneOf;
import static io.lograft.metadata.setting.NumericSettingRange.ints;
import static io.lograft.metadata.setting.NumericSettingRange.longsFrom;
import static io.lograft.metadata.setting.NumericSettingRange.millis;
import static io.lograft.metadata.setting.Setting.Change.ONLY_AT_RUN_TIME;

import java.time.Duration;

/** Defines the settings of replication, broker fencing and leadership. */
public final class ReplicationSettingTable {
    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.REPLICATION);

    public static final Setting<Duration> REPLICA_LAG_MAX = ROWS.broker(
                    "replica.lag.time.max.ms", millis(100, Long.MAX_VALUE).adjustedTo(100, 3_600_000))
            .byDefault(5_000)
            .described("A follower that is behind its leader for this long leaves the ISR.");

    public static final Setting<String> REPLICA_SELECTOR = ROWS.broker("replica.selector", oneOf("rack", "leader"))
            .byDefault("rack")
            .described("With rack, a consumer that names its rack reads from an in-sync replica with that broker.rack."
                    + " With leader, this broker serves consumers only as a leader. In a Kafka file,"
                    + " replica.selector.class sets this key.");

    public static final Setting<Integer> BROKER_PARTITIONS_MAX = ROWS.broker(
                    "max.broker.partitions", ints(1, Integer.MAX_VALUE))
            .changes(Setting.Change.AT_START_AND_ANNOUNCED)
            .described("How many replicas this broker may have. Further ones go to other brokers, or are refused. The"
                    + " default is one for each 20 KiB of heap.");

    public static final Setting<Duration> SESSION_TIMEOUT = ROWS.broker(
                    "broker.session.timeout.ms", millis(200, Integer.MAX_VALUE).adjustedTo(200, 600_000))
            .byDefault(3_000)
            .described("The controller fences a broker that sends no heartbeat for this long. A fenced broker"
                    + " leads no partition. If you leave this unset and the default is shorter than two"
                    + " heartbeat intervals, the timeout is 4.5 intervals.");

    public static final Setting<Duration> HEARTBEAT_INTERVAL = ROWS.broker(
                    "broker.heartbeat.interval.ms", millis(1, 60_000).adjustedTo(50, 60_000))
            .byDefault(500)
            .described("How often a broker sends a heartbeat to the controller. It may be at most half of"
                    + " broker.session.timeout.ms.");

    public static final Setting<Duration> DISCONNECT_GRACE = ROWS.broker(
                    "broker.disconnect.grace.ms", millis(0, 60_000))
            .byDefault(300)
            .described("If the connection of a broker to the controller breaks, the broker has this long to reconnect"
                    + " before it is fenced.");

    public static final Setting<Duration> ELECTION_WAIT = ROWS.broker(
                    "leader.election.wait.ms", millis(0, Long.MAX_VALUE))
            .byDefault(20_000)
            .described("After all replicas of a partition have stopped, the controller waits this long for one more"
                    + " replica than it needs, in case a disk has lost records unnoticed. A longer wait is safer, and"
                    + " keeps the partition offline for longer if a broker does not return. The controller's value"
                    + " applies.");

    public static final Setting<Boolean> RETURNS_LEADERS = ROWS.broker("auto.leader.rebalance.enable", flag())
            .byDefault(true)
            .described(
                    "Whether leadership returns to the preferred replicas by itself. The controller's value applies.");

    public static final Setting<Long> LEADER_CHECK_SECONDS = ROWS.broker(
                    "leader.imbalance.check.interval.seconds", longsFrom(1))
            .byDefault(5)
            .described("How often the controller looks for partitions that their preferred replica could lead. It then"
                    + " moves a few of them each second, until none is left.");

    public static final Setting<Duration> LEADER_RETURN_DELAY = ROWS.broker(
                    "leader.rebalance.delay.ms", millis(0, Integer.MAX_VALUE))
            .byDefault(30_000)
            .described("How long a restarted broker stays a follower before it gets its leaderships back. The"
                    + " time starts when the broker is in sync, and lets it warm up. The controller's value"
                    + " applies.");

    public static final Setting<Long> LEADER_RATE = ROWS.broker("leader.replication.throttled.rate", longsFrom(1))
            .changes(ONLY_AT_RUN_TIME)
            .described(
                    "How many bytes a second a leader sends to the new replicas of a reassignment that a Kafka client"
                            + " starts. The lowest rate that is set for any broker applies.");

    public static final Setting<Long> FOLLOWER_RATE = ROWS.broker("follower.replication.throttled.rate", longsFrom(1))
            .changes(ONLY_AT_RUN_TIME)
            .described("This rate has the same effect as leader.replication.throttled.rate. The lower of the two"
                    + " applies.");

    private ReplicationSettingTable() {}
}
