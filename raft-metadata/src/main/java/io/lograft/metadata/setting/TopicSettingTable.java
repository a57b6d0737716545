package io.lograft.metadata.setting;

import static io.lograft.metadata.setting.AllowedSettingValues.flag;
import static io.lograft.metadata.setting.AllowedSettingValues.oneOf;
import static io.lograft.metadata.setting.NumericSettingRange.ints;
import static io.lograft.metadata.setting.Setting.Change.AT_START_AND_ANNOUNCED;
import static io.lograft.metadata.setting.Setting.Change.FOR_ALL_BROKERS;

/** The settings that govern how topics are created, written to and deleted. */
public final class TopicSettingTable {
    static final SettingSectionBuilder ROWS = new SettingSectionBuilder(SettingSection.TOPICS);

    public static final Setting<Boolean> CREATES_TOPICS = ROWS.broker("auto.create.topics.enable", flag())
            .byDefault(true)
            .described("If true, the broker creates a topic that does not exist when a Kafka client uses it.");

    public static final Setting<Boolean> DELETES_TOPICS = ROWS.broker("delete.topic.enable", flag())
            .byDefault(true)
            .changes(AT_START_AND_ANNOUNCED)
            .described("If false on any broker, no topic can be deleted.");

    public static final Setting<Boolean> READ_ONLY = ROWS.withoutBrokerKey(flag())
            .topicKey("read.only")
            .byDefault(false)
            .described("If true, producers are refused. \"lograft mirror promote\" sets it in the cluster that it"
                    + " copies from.");

    public static final Setting<Boolean> UNCONFIRMED_CHANGELOG = ROWS.withoutBrokerKey(flag())
            .topicKey("changelog.unconfirmed")
            .byDefault(false)
            .described("If true, the Kafka Streams application with this changelog cannot join its group. A failover"
                    + " or a cluster's restore sets it, and \"lograft group release\" removes it.");

    public static final Setting<Integer> NUM_PARTITIONS = ROWS.broker("num.partitions", ints(1, 10_000))
            .byDefault(1)
            .described("The default number of partitions of a new topic.");

    public static final Setting<Integer> REPLICATION_FACTOR = ROWS.broker("default.replication.factor", ints(1, 15))
            .byDefault(3)
            .described("The default number of replicas of a new topic. The topic gets fewer if fewer brokers are"
                    + " live, but no fewer than min.insync.replicas, unless the cluster is that small.");

    public static final Setting<Integer> MIN_INSYNC_REPLICAS = ROWS.broker(
                    "min.insync.replicas", ints(1, Short.MAX_VALUE))
            .sameTopicKey()
            .byDefault(2)
            .changes(FOR_ALL_BROKERS)
            .described(
                    "A write with acks=all succeeds only while this many replicas are in sync, or all replicas if the"
                            + " topic has fewer.");

    public static final Setting<String> FLUSH_MODE = ROWS.broker("flush.mode", oneOf("commit", "quorum", "os"))
            .sameTopicKey()
            .changes(FOR_ALL_BROKERS)
            .described("With commit, an acknowledged record is on the disk of every in-sync replica. With quorum, one"
                    + " of three or more replicas may have it only in its page cache, so that no write waits for the"
                    + " slowest disk. With os, all of them may. The default is quorum in a new cluster, and commit in"
                    + " one that was upgraded from 0.6.0 or earlier.");

    private TopicSettingTable() {}
}
