package io.lograft.broker.app;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.kafka.KafkaService;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.produce.ProduceRules;
import io.lograft.metadata.control.RuntimeSettings;
import io.lograft.record.Compression;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** The settings that hold by this broker's configuration, as Kafka clients ask for them. Pure. */
final class DefaultSettings {
    private DefaultSettings() {}

    static KafkaService.Defaults of(BrokerConfig config) {
        SortedMap<String, String> broker = new TreeMap<>();
        broker.put("broker.id", config.brokerId().toString());
        broker.put("num.partitions", Integer.toString(config.topics().partitionCount()));
        broker.put(
                "default.replication.factor", Integer.toString(config.topics().replicationFactor()));
        broker.put("min.insync.replicas", Integer.toString(config.topics().minInsyncReplicas()));
        broker.put(
                "auto.create.topics.enable",
                Boolean.toString(config.network().kafka().createsTopics()));
        SortedMap<String, String> topics = topics(config);
        RuntimeSettings.topicKeys().forEach((key, topicKey) -> broker.put(key, topics.get(topicKey)));
        SortedMap<String, String> groups = new TreeMap<>();
        groups.put(
                RuntimeSettings.GROUP_SESSION_MS,
                Integer.toString(config.groups().settings().consumerSessionMs()));
        return new KafkaService.Defaults(topics, broker, groups);
    }

    private static SortedMap<String, String> topics(BrokerConfig config) {
        LogConfig log = config.storage().log();
        CleanupConfig cleanup = log.cleanup();
        ProduceRules produce = config.storage().produce();
        SortedMap<String, String> topics = new TreeMap<>();
        topics.put("cleanup.policy", policy(cleanup));
        topics.put("retention.ms", Long.toString(cleanup.retention().ms()));
        topics.put("retention.bytes", Long.toString(cleanup.retention().bytes()));
        topics.put(
                "min.cleanable.dirty.ratio",
                Double.toString(cleanup.compaction().dirtyRatioMin()));
        topics.put("min.compaction.lag.ms", Long.toString(cleanup.compaction().lagMinMs()));
        topics.put("max.compaction.lag.ms", Long.toString(cleanup.compaction().lagMaxMs()));
        topics.put("delete.retention.ms", Long.toString(cleanup.compaction().tombstoneMs()));
        topics.put("segment.bytes", Integer.toString(log.segmentBytes()));
        topics.put("segment.ms", Long.toString(log.segmentAge().toMillis()));
        topics.put("index.interval.bytes", Integer.toString(log.indexIntervalBytes()));
        topics.put(
                "message.timestamp.type",
                log.timestamps().name().equals("CREATE_TIME") ? "CreateTime" : "LogAppendTime");
        topics.put("max.message.bytes", Integer.toString(produce.batchBytesMax()));
        topics.put(
                "message.timestamp.before.max.ms",
                Long.toString(produce.timestamps().beforeMaxMs()));
        topics.put(
                "message.timestamp.after.max.ms",
                Long.toString(produce.timestamps().afterMaxMs()));
        topics.put(
                "compression.type",
                produce.compression().type().map(Compression::label).orElse("producer"));
        produce.compression()
                .levels()
                .forEach((codec, level) -> topics.put("compression." + codec.label() + ".level", level.toString()));
        topics.put("min.insync.replicas", Integer.toString(config.topics().minInsyncReplicas()));
        topics.put("flush.mode", config.topics().flushMode().name().toLowerCase(Locale.ROOT));
        return topics;
    }

    private static String policy(CleanupConfig cleanup) {
        if (cleanup.deletes() && cleanup.compacts()) {
            return "compact,delete";
        }
        return cleanup.compacts() ? "compact" : "delete";
    }
}
