package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.flag;
import static io.lograft.metadata.setting.AllowedSettingValues.matching;
import static io.lograft.metadata.setting.AllowedSettingValues.only;
import static io.lograft.metadata.setting.AllowedSettingValues.text;
import static io.lograft.metadata.setting.NumericSettingRange.intsFrom;
import static io.lograft.metadata.setting.NumericSettingRange.longsFrom;
import static io.lograft.metadata.setting.SettingType.BOOLEAN;
import static io.lograft.metadata.setting.SettingType.LONG;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Defines the Kafka topic and group settings that are accepted for compatibility, because applications and tools set them and
 * expect to read them back. Most have no effect.
 */
public final class KafkaCompatibilitySettingTable {
    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.COMPATIBILITY);

    public static final Setting<Long> FLUSH_MESSAGES = ofKafkaTopics("flush.messages", longsFrom(1))
            .byDefault(Long.MAX_VALUE)
            .described("Any value but the default sets flush.mode=commit, which flushes each record before it is"
                    + " acknowledged. It has no effect if you also set flush.mode.");

    public static final Setting<Long> FLUSH_MS = ofKafkaTopics("flush.ms", longsFrom(0))
            .byDefault(Long.MAX_VALUE)
            .described("Any value but the default sets flush.mode=commit, which flushes each record before it is"
                    + " acknowledged. It has no effect if you also set flush.mode.");

    public static final Setting<String> UNCLEAN_ELECTION = ofKafkaTopics(
                    "unclean.leader.election.enable",
                    only(
                            BOOLEAN,
                            "false",
                            "an unclean election is a command here: lograft topic elect-leader --unclean"))
            .byDefault(false)
            .described("A replica that may lack acknowledged records never becomes the leader by itself.");

    public static final Setting<String> LEADER_THROTTLED_REPLICAS = ofKafkaTopics(
                    "leader.replication.throttled.replicas", replicaList())
            .byDefault("")
            .described("It has no effect. A reassignment throttles its new replicas by itself.");

    public static final Setting<String> FOLLOWER_THROTTLED_REPLICAS = ofKafkaTopics(
                    "follower.replication.throttled.replicas", replicaList())
            .byDefault("")
            .described("It has no effect. A reassignment throttles its new replicas by itself.");

    public static final Setting<Long> FILE_DELETE_DELAY = ofKafkaTopics("file.delete.delay.ms", longsFrom(0))
            .byDefault(60_000)
            .described("It has no effect. The files of a deleted segment are removed without a fixed delay.");

    public static final Setting<Boolean> PREALLOCATE = ofKafkaTopics("preallocate", flag())
            .byDefault(false)
            .described("It has no effect. Segment files grow as they are written.");

    public static final Setting<Integer> SEGMENT_INDEX_BYTES = ofKafkaTopics("segment.index.bytes", intsFrom(4))
            .byDefault(10 << 20)
            .described("It has no effect. An index grows with its segment.");

    public static final Setting<Long> SEGMENT_JITTER = ofKafkaTopics("segment.jitter.ms", longsFrom(0))
            .byDefault(0)
            .described("It has no effect. A segment is closed at the age of segment.ms.");

    public static final Setting<Boolean> DOWNCONVERSION = ofKafkaTopics("message.downconversion.enable", flag())
            .described("It has no effect. Kafka 4 no longer has it.");

    public static final Setting<String> FORMAT_VERSION = ofKafkaTopics(
                    "message.format.version", matching("[0-9][\\w.-]{0,30}", "a version of Kafka"))
            .described("It has no effect. Batches always have format version 2.");

    public static final Setting<String> TIMESTAMP_DIFFERENCE_MAX = ofKafkaTopics(
                    "message.timestamp.difference.max.ms",
                    only(
                            LONG,
                            Long.toString(Long.MAX_VALUE),
                            "message.timestamp.before.max.ms and message.timestamp.after.max.ms replace it"))
            .described("It has no effect. Kafka 4 no longer has it.");

    public static final Setting<Long> REMOTE_COPY_LAG_MS = ofKafkaTopics("remote.copy.lag.ms", longsFrom(-1))
            .byDefault(0)
            .described("It has no effect. Uploads are backups too, and wait at most remote.upload.interval.ms.");

    public static final Setting<Long> REMOTE_COPY_LAG_BYTES = ofKafkaTopics("remote.copy.lag.bytes", longsFrom(-1))
            .byDefault(-1)
            .described("It has no effect. Records are uploaded as soon as they fill an object.");

    public static final Setting<Integer> CONSUMER_ASSIGNMENT_INTERVAL = ROWS.withoutBrokerKey(intsFrom(0))
            .groupKey("consumer.assignment.interval.ms")
            .byDefault(0)
            .described("It has no effect. A new assignment is computed without a delay.");

    public static final Setting<Integer> SHARE_ASSIGNMENT_INTERVAL = ROWS.withoutBrokerKey(intsFrom(0))
            .groupKey("share.assignment.interval.ms")
            .byDefault(0)
            .described("It has no effect. A new assignment is computed without a delay.");

    private KafkaCompatibilitySettingTable() {}

    private static <T> SettingBuilder<T> ofKafkaTopics(String key, AllowedSettingValues<T> values) {
        return ROWS.withoutBrokerKey(values).topicKey(key);
    }

    private static AllowedSettingValues<String> replicaList() {
        Pattern replica = Pattern.compile(" *([0-9]+:[0-9]+)? *");
        return new AllowedSettingValues.CheckedText(
                SettingType.LIST,
                "PARTITION:BROKER, several with commas between, or *",
                text -> text.equals("*") || Stream.of(text.split(",", -1)).allMatch(replica.asMatchPredicate()));
    }
}
