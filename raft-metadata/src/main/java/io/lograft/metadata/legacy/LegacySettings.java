package io.lograft.metadata.legacy;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Knows from which metadata version on the quorum accepted each setting. Today's handlers refuse the unknown ones. */
final class LegacySettings {
    private static final Set<String> FIRST_OF_TOPICS = Set.of(
            "cleanup.policy",
            "compression.gzip.level",
            "compression.lz4.level",
            "compression.type",
            "compression.zstd.level",
            "delete.retention.ms",
            "flush.mode",
            "index.interval.bytes",
            "max.compaction.lag.ms",
            "max.message.bytes",
            "message.timestamp.after.max.ms",
            "message.timestamp.before.max.ms",
            "message.timestamp.type",
            "min.cleanable.dirty.ratio",
            "min.compaction.lag.ms",
            "min.insync.replicas",
            "retention.bytes",
            "retention.ms",
            "segment.bytes",
            "segment.ms");
    private static final Set<String> FIRST_OF_BROKERS = Set.of(
            "broker.rack",
            "follower.replication.throttled.rate",
            "leader.replication.throttled.rate",
            "logging.format",
            "logging.level");
    /** One broker could have its own value of these only from version 5 on. */
    private static final Set<String> FIRST_TOPIC_DEFAULTS = Set.of(
            "compression.type",
            "log.cleaner.delete.retention.ms",
            "log.cleaner.max.compaction.lag.ms",
            "log.cleaner.min.cleanable.ratio",
            "log.cleaner.min.compaction.lag.ms",
            "log.cleanup.policy",
            "log.index.interval.bytes",
            "log.retention.bytes",
            "log.retention.ms",
            "log.roll.ms",
            "log.segment.bytes",
            "message.max.bytes",
            "message.timestamp.type");

    private static final Pattern LONG_OR_SCIENTIFIC = Pattern.compile("0\\.[0-9]{19,}|.*E.*");

    private LegacySettings() {}

    static boolean refusesForTopic(ClusterImage image, Map<String, String> configs) {
        return configs.entrySet().stream()
                .anyMatch(config -> image.metadataVersion() < Math.max(ofTopicKey(config.getKey()), ofValue(config)));
    }

    static boolean refuses(ClusterImage image, MetadataCommand.AlterTopic change) {
        return refusesForTopic(image, change.set())
                || change.remove().stream().anyMatch(key -> image.metadataVersion() < ofTopicKey(key))
                || unstoredKeys(image).anyMatch(key -> change.remove().contains(key));
    }

    static boolean refuses(ClusterImage image, MetadataCommand.AlterSettings change) {
        SettingsOwner.Kind kind = change.owner().kind();
        return change.set().entrySet().stream().anyMatch(setting -> {
            int ofKey = kind == SettingsOwner.Kind.GROUP
                    ? ofGroupKey(setting.getKey())
                    : ofBrokerKey(kind, setting.getKey());
            return image.metadataVersion() < Math.max(ofKey, ofValue(setting));
        });
    }

    /** Returns the keys whose values a topic has only in the fields of its record, so that they cannot be removed. */
    static Stream<String> unstoredKeys(ClusterImage image) {
        return Stream.concat(
                LegacyFeature.OWN_MINIMUM.isMissingIn(image) ? Stream.of("min.insync.replicas") : Stream.empty(),
                LegacyFeature.OWN_FLUSH_MODE.isMissingIn(image) ? Stream.of("flush.mode") : Stream.empty());
    }

    private static int ofTopicKey(String key) {
        return switch (key) {
            case "max.decompressed.message.bytes",
                    "remote.copy.lag.bytes",
                    "remote.copy.lag.ms",
                    "remote.restore.hold.ms" -> 8;
            case String _ when key.contains("schema.validation") || key.endsWith("subject.name.strategy") -> 6;
            default -> FIRST_OF_TOPICS.contains(key) ? 1 : 5;
        };
    }

    private static int ofGroupKey(String key) {
        return switch (key) {
            case "consumer.session.timeout.ms" -> 1;
            case "errors.deadletterqueue.chosen.by", "errors.deadletterqueue.expired.enable" -> 7;
            case "consumer.assignment.interval.ms", "share.assignment.interval.ms" -> 8;
            default -> 5;
        };
    }

    private static int ofBrokerKey(SettingsOwner.Kind kind, String key) {
        return switch (key) {
            case "compression.gzip.level",
                    "compression.lz4.level",
                    "compression.zstd.level",
                    "log.local.retention.bytes",
                    "log.local.retention.ms",
                    "message.timestamp.after.max.ms",
                    "message.timestamp.before.max.ms",
                    "delete.topic.enable",
                    "kafka.listener.names",
                    "process.roles" -> 5;
            case "topic.policy.reserve.deleted.pattern" -> 8;
            case "metadata.unconfirmed" -> 9;
            case String _ when FIRST_OF_BROKERS.contains(key) -> 1;
            case String _ when FIRST_TOPIC_DEFAULTS.contains(key) -> kind == SettingsOwner.Kind.BROKER ? 5 : 1;
            case String _ when key.startsWith("balance.") -> 6;
            case String _ when key.startsWith("health.") || key.startsWith("topic.policy.") -> 7;
            default -> 8;
        };
    }

    private static int ofValue(Map.Entry<String, String> setting) {
        String value = setting.getValue();
        return switch (setting.getKey()) {
            case "flush.mode" -> value.equals("quorum") ? 8 : 1;
            case "cleanup.policy", "log.cleanup.policy" -> value.isEmpty() ? 5 : 1;
            case "min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio" ->
                LONG_OR_SCIENTIFIC.matcher(value).matches() ? 5 : 1;
            default -> 1;
        };
    }
}
