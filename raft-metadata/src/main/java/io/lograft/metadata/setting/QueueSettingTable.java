package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.flag;
import static io.lograft.metadata.setting.AllowedSettingValues.matching;
import static io.lograft.metadata.setting.AllowedSettingValues.oneOf;
import static io.lograft.metadata.setting.NumericSettingRange.ints;
import static io.lograft.metadata.setting.NumericSettingRange.intsFrom;
import static io.lograft.metadata.setting.SettingSectionBuilder.DAY_MS;

/** Defines the configuration settings of queues, which Kafka calls share groups. */
public final class QueueSettingTable {
    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.QUEUES);

    public static final Setting<String> SHARE_OFFSET_RESET = ofQueues(
                    "share.auto.offset.reset",
                    matching(
                            "latest|earliest|by_duration:P(?=.)([0-9]{1,5}D)?"
                                    + "(T(?=.)([0-9]{1,7}H)?([0-9]{1,9}M)?([0-9]{1,11}([.][0-9]{1,9})?S)?)?",
                            "latest, earliest, or by_duration: with a duration such as PT1H"))
            .byDefault("latest")
            .described("Where a queue starts in a topic. Partitions that are added later start at their first record.");

    public static final Setting<String> SHARE_ISOLATION = ofQueues(
                    "share.isolation.level", oneOf("read_uncommitted", "read_committed"))
            .byDefault("read_uncommitted")
            .described("With read_committed, a queue waits for open transactions and skips aborted ones.");

    public static final Setting<String> SHARE_ORDER = ofQueues("share.order", oneOf("none", "key"))
            .byDefault("none")
            .described("With key, the records of a key are delivered in order, to one worker at a time.");

    public static final Setting<Boolean> SHARE_DELAYS = ofQueues("share.delay.enable", flag())
            .byDefault(false)
            .described("Whether a record waits for the time in its header lograft-deliver-at.");

    public static final Setting<Integer> SHARE_LEASE = ofQueuesAndBrokers(
                    "group.share.record.lock.duration.ms", "share.record.lock.duration.ms", ints(100, DAY_MS))
            .byDefault(30_000)
            .described("A record goes to another worker if it is neither settled nor renewed for this long.");

    public static final Setting<Boolean> SHARE_RENEWAL = ofQueues("share.renew.acknowledge.enable", flag())
            .byDefault(true)
            .described("Whether workers may renew their leases.");

    public static final Setting<Integer> SHARE_ATTEMPTS = ofQueuesAndBrokers(
                    "group.share.delivery.count.limit", "share.delivery.count.limit", ints(1, Short.MAX_VALUE))
            .byDefault(5)
            .described("A record is dead after this many failed attempts.");

    public static final Setting<Integer> SHARE_BACKOFF = ofQueues("share.retry.backoff.ms", intsFrom(0))
            .byDefault(0)
            .described("The pause after a record's first failed attempt. It doubles with each further one.");

    public static final Setting<Integer> SHARE_BACKOFF_MAX = ofQueues("share.retry.backoff.max.ms", intsFrom(0))
            .byDefault(300_000)
            .described("The pause stops doubling at this length. It is never shorter than share.retry.backoff.ms.");

    public static final Setting<Integer> SHARE_LEASES_MAX = ofQueuesAndBrokers(
                    "group.share.partition.max.record.locks", "share.partition.max.record.locks", ints(1, 1_000_000))
            .byDefault(2_000)
            .described("How many records of a partition may be leased at a time. Records that wait do not count.");

    public static final Setting<Integer> SHARE_OPEN_MAX = ofQueuesAndBrokers(
                    "group.share.partition.max.open.records", "share.partition.max.open.records", intsFrom(100))
            .byDefault(1_000_000)
            .described("How many unfinished records and keys a queue tracks in a partition. At the limit, later"
                    + " records wait in the log.");

    public static final Setting<String> SHARE_DEAD_LETTER_TOPIC = ofQueues(
                    "errors.deadletterqueue.topic.name", matching("[a-zA-Z0-9._-]{0,249}", "a topic's name"))
            .byDefault("")
            .described("The topic for a queue's dead records. Without one they are only counted.");

    public static final Setting<Boolean> SHARE_DEAD_LETTER_COPY = ofQueues(
                    "errors.deadletterqueue.copy.record.enable", flag())
            .byDefault(true)
            .described("Whether a dead letter has the key, value and headers of its record. Kafka's default is false.");

    public static final Setting<Boolean> SHARE_DEAD_LETTER_EXPIRED = ofQueues(
                    "errors.deadletterqueue.expired.enable", flag())
            .byDefault(true)
            .described("Whether unfinished records become dead letters before retention deletes them.");

    public static final Setting<String> SHARE_DEAD_LETTER_CHOOSER = ofQueues(
                    "errors.deadletterqueue.chosen.by",
                    matching("|(CERTIFICATE|PASSWORD|TOKEN) [^ ]* (?:[^ %]|%[0-9A-F]{2})++", "set by the broker"))
            .byDefault("")
            .described(
                    "The user who chose the dead-letter topic. Letters come only from topics that this user may read.");

    public static final Setting<Boolean> TAKES_DEAD_LETTERS = ROWS.withoutBrokerKey(flag())
            .topicKey("errors.deadletterqueue.group.enable")
            .byDefault(false)
            .described("Whether queues may write their dead letters to this topic.");

    public static final Setting<Integer> SHARE_SESSION = ofQueuesAndBrokers(
                    "group.share.session.timeout.ms", "share.session.timeout.ms", intsFrom(1))
            .byDefault(45_000)
            .described("A member is removed from its share group if it sends no heartbeat for this long.");

    public static final Setting<Integer> SHARE_HEARTBEAT = ofQueuesAndBrokers(
                    "group.share.heartbeat.interval.ms", "share.heartbeat.interval.ms", intsFrom(1))
            .byDefault(5_000)
            .described(
                    "How often a member of a share group sends a heartbeat. It sends at least three in a session timeout.");

    public static final Setting<Integer> SHARE_MEMBERS_MAX = ROWS.broker("group.share.max.size", intsFrom(1))
            .byDefault(1_000)
            .described("The greatest number of members in a share group.");

    public static final Setting<Integer> SHARE_SESSIONS_MAX = ROWS.broker("group.share.max.share.sessions", intsFrom(1))
            .byDefault(10_000)
            .described("How many of Kafka's share consumers can fetch from this broker at a time.");

    public static final Setting<Integer> SHARE_STATE_PARTITIONS = ROWS.broker(
                    "share.coordinator.state.topic.num.partitions", ints(1, 10_000))
            .byDefault(16)
            .described("The number of partitions of __share_group_state, the topic that stores the state of queues."
                    + " It is created with the first queue.");

    public static final Setting<Integer> SHARE_STATE_REPLICATION = ROWS.broker(
                    "share.coordinator.state.topic.replication.factor", ints(1, 15))
            .byDefault(3)
            .described(
                    "The number of replicas of __share_group_state. It gets fewer if the cluster has fewer brokers.");

    public static final Setting<Integer> SHARE_STATE_SEGMENT_BYTES = ROWS.broker(
                    "share.coordinator.state.topic.segment.bytes", intsFrom(1).adjustedTo(4096, Integer.MAX_VALUE))
            .byDefault(100 << 20)
            .described(
                    "The greatest size of the segments of __share_group_state. They are closed earlier while the log is small.");

    private QueueSettingTable() {}

    private static <T> SettingBuilder<T> ofQueues(String key, AllowedSettingValues<T> values) {
        return ROWS.withoutBrokerKey(values).groupKey(key);
    }

    private static <T> SettingBuilder<T> ofQueuesAndBrokers(
            String key, String groupKey, AllowedSettingValues<T> values) {
        return ROWS.broker(key, values).groupKey(groupKey);
    }
}
