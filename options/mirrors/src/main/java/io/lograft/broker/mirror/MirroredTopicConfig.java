package io.lograft.broker.mirror;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.MirroredTopicSettingFilter;
import io.lograft.metadata.setting.RetentionSettingTable;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The topic settings that a mirrored topic copies from its source topic, as selected by
 * {@link MirroredTopicSettingFilter}. Pure.
 *
 * @param refused the source's values that this cluster does not allow, or not at its metadata version
 */
public record MirroredTopicConfig(SortedMap<String, String> values, SortedMap<String, String> refused) {
    private static final Set<String> RETENTION =
            Set.of(RetentionSettingTable.RETENTION_MS.topicKey(), RetentionSettingTable.RETENTION_BYTES.topicKey());

    static MirroredTopicConfig of(SourceClusterClient.Settings source, int metadataVersion) {
        MirroredTopicConfig copied = new MirroredTopicConfig(new TreeMap<>(), new TreeMap<>());
        source.values().forEach((key, value) -> {
            // If the clusters' defaults differ, this one must not delete what the source keeps.
            boolean decidesDeletion =
                    RETENTION.contains(key) || key.equals(RetentionSettingTable.CLEANUP_POLICY.topicKey());
            if (MirroredTopicSettingFilter.isCopied(key)
                    && (decidesDeletion || !source.defaults().contains(key))) {
                boolean isAllowed = TopicNameAndConfigValidator.checkConfigs(
                                new TreeMap<>(Map.of(key, value)), metadataVersion)
                        .isEmpty();
                (isAllowed ? copied.values : copied.refused).put(key, value);
            }
        });
        return copied;
    }

    /** The change that gives a topic these settings; empty if it has them. */
    Optional<MetadataCommand.AlterTopic> changeOf(TopicImage topic, Mirror mirror) {
        Predicate<String> isOwn = key -> !MirroredTopicSettingFilter.isCopied(key)
                || refused.containsKey(key)
                || (mirror.keepsRecords() && RETENTION.contains(key));
        SortedMap<String, String> set = new TreeMap<>(values);
        set.entrySet().removeAll(topic.configs().entrySet());
        set.keySet().removeIf(isOwn);
        SortedSet<String> removed = new TreeSet<>(topic.configs().keySet());
        removed.removeIf(key -> isOwn.test(key) || values.containsKey(key));
        return set.isEmpty() && removed.isEmpty()
                ? Optional.empty()
                : Optional.of(new MetadataCommand.AlterTopic(topic.name(), set, removed, false));
    }

    /** How long the source keeps tombstones. A copy has the source's value, unless that is Kafka's default. */
    public static long tombstoneMs(Map<String, String> copied) {
        return RetentionSettingTable.CLEANER_TOMBSTONES
                .ofTopic(copied)
                .orElse(Duration.ofDays(1).toMillis());
    }

    boolean isCompacted() {
        return isCompacted(values);
    }

    static boolean isCompacted(Map<String, String> values) {
        return values.getOrDefault(RetentionSettingTable.CLEANUP_POLICY.topicKey(), "")
                .contains("compact");
    }

    /**
     * Returns a note that lists the source's settings whose values this cluster refused, or an empty string if there
     * are none.
     */
    public String note() {
        return refused.isEmpty()
                ? ""
                : "not copied, because this cluster does not allow the value: "
                        + TopicNameAndConfigValidator.abbreviate(refused.toString());
    }
}
