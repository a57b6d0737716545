package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.oneOf;
import static io.lograft.metadata.setting.AllowedSettingValues.text;
import static io.lograft.metadata.setting.NumericSettingRange.ints;
import static io.lograft.metadata.setting.NumericSettingRange.intsFrom;
import static io.lograft.metadata.setting.NumericSettingRange.longsFrom;
import static io.lograft.metadata.setting.SettingSectionBuilder.DAY_MS;

/** The settings of consumer groups and their offsets. */
public final class GroupSettingTable {
    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.GROUPS);

    public static final Setting<Integer> OFFSETS_PARTITIONS = ROWS.broker(
                    "offsets.topic.num.partitions", ints(1, 10_000))
            .byDefault(16)
            .described("The number of partitions of __consumer_offsets, the topic that stores groups and their offsets."
                    + " It is created with the first group.");

    public static final Setting<Integer> OFFSETS_REPLICATION = ROWS.broker(
                    "offsets.topic.replication.factor", ints(1, 15))
            .byDefault(3)
            .described("The number of replicas of __consumer_offsets. It gets fewer if the cluster has fewer brokers.");

    public static final Setting<Integer> OFFSETS_SEGMENT_BYTES = ROWS.broker(
                    "offsets.topic.segment.bytes", intsFrom(1).adjustedTo(4096, Integer.MAX_VALUE))
            .byDefault(100 << 20)
            .described(
                    "The greatest size of the segments of __consumer_offsets. They are closed earlier while the log is small.");

    public static final Setting<Integer> OFFSETS_RETENTION_MINUTES = ROWS.broker(
                    "offsets.retention.minutes", intsFrom(1).orNoLimit())
            .byDefault(10_080)
            .described("A group's offsets are deleted when it has had no member for this long. In a group with"
                    + " members, offsets of this age are deleted if no member subscribes to their topic."
                    + " An offset stays for longer while its record is not deleted.");

    public static final Setting<EarliestResetPeriod> EARLIEST_RESET = ROWS.broker(
                    "auto.offset.reset.earliest.until",
                    new AllowedSettingValues.Converted<>(
                            text(
                                    "a time such as 2027-01-31T12:00:00Z, optionally followed by topics, with spaces between them"),
                            EarliestResetPeriod::parse))
            .changes(Setting.Change.ONLY_AT_RUN_TIME)
            .described("Until this time, a group or queue without an offset starts at the first record, whatever its"
                    + " auto.offset.reset says. A failover or a restore sets it for a day, because offsets may be lost."
                    + " If it names no topics, it applies to all.");

    public static final Setting<Integer> OFFSET_METADATA_BYTES_MAX = ROWS.broker(
                    "offset.metadata.max.bytes", intsFrom(0).adjustedTo(0, 1 << 20))
            .byDefault(4096)
            .described("The greatest size of the text that a client may commit with an offset.");

    public static final Setting<Integer> GROUP_SESSION_MIN = ROWS.broker(
                    "group.min.session.timeout.ms", ints(0, 3_600_000).adjustedTo(100, 3_600_000))
            .byDefault(1_000)
            .described("The shortest session timeout that a member may ask for.");

    public static final Setting<Integer> GROUP_SESSION_MAX = ROWS.broker(
                    "group.max.session.timeout.ms", intsFrom(1_000).adjustedTo(1_000, DAY_MS))
            .byDefault(1_800_000)
            .described("The longest session timeout that a member may ask for.");

    public static final Setting<Integer> GROUP_INITIAL_DELAY = ROWS.broker(
                    "group.initial.rebalance.delay.ms", ints(0, 600_000))
            .byDefault(50)
            .described("How long the first rebalance of a classic group waits for more members.");

    public static final Setting<Integer> GROUP_MEMBERS_MAX = ROWS.broker("group.max.size", intsFrom(1))
            .byDefault(1_000)
            .described("The greatest number of members in a group.");

    public static final Setting<Integer> CONSUMER_SESSION = ROWS.broker(
                    "group.consumer.session.timeout.ms", intsFrom(1))
            .groupKey("consumer.session.timeout.ms")
            .byDefault(45_000)
            .described(
                    "A Kafka consumer with group.protocol=consumer is removed from its group if it sends no heartbeat"
                            + " for this long. It must be between group.min.session.timeout.ms and group.max.session.timeout.ms.");

    public static final Setting<Integer> CONSUMER_HEARTBEAT = ROWS.broker(
                    "group.consumer.heartbeat.interval.ms", intsFrom(1))
            .groupKey("consumer.heartbeat.interval.ms")
            .byDefault(3_000)
            .described(
                    "How often a Kafka consumer with group.protocol=consumer sends a heartbeat. It sends at least three in a session timeout.");

    public static final Setting<String> CONSUMER_MIGRATION = ROWS.broker(
                    "group.consumer.migration.policy", oneOf("bidirectional", "upgrade", "downgrade", "disabled"))
            .byDefault("bidirectional")
            .described("In which directions a running group may change its protocol. An upgrade goes from the"
                    + " classic protocol to the consumer protocol, and a downgrade goes back.");

    public static final Setting<Long> STATE_BYTES_MAX = ROWS.broker("max.group.state.bytes", longsFrom(1 << 20))
            .described(
                    "How much heap the groups, members and offsets at a coordinator may take before it refuses new groups."
                            + " Near this limit, the oldest unused offsets are deleted although their records exist."
                            + " The default is an eighth of the heap.");

    private GroupSettingTable() {}
}
