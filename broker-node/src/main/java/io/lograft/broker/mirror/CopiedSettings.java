package io.lograft.broker.mirror;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.control.TopicRules;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingSection;
import io.lograft.metadata.setting.SettingTable;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * The settings that a mirrored topic takes from its source: those about its records. Those about replicas and disks
 * belong to each cluster. Pure.
 *
 * @param refused the values that this cluster does not allow
 */
public record CopiedSettings(SortedMap<String, String> values, SortedMap<String, String> refused) {
    private static final Set<SettingSection> SECTIONS =
            Set.of(SettingSection.STORAGE, SettingSection.RETENTION, SettingSection.RECORDS);
    private static final Set<String> RETENTION =
            Set.of(SettingTable.RETENTION_MS.topicKey(), SettingTable.RETENTION_BYTES.topicKey());

    static CopiedSettings of(SourceCluster.Settings source) {
        CopiedSettings copied = new CopiedSettings(new TreeMap<>(), new TreeMap<>());
        source.values().forEach((key, value) -> {
            // If the clusters' defaults differ, this one must not delete what the source keeps.
            boolean decidesDeletion = RETENTION.contains(key) || key.equals(SettingTable.CLEANUP_POLICY.topicKey());
            if (isCopied(key) && (decidesDeletion || !source.defaults().contains(key))) {
                (SettingTable.ofTopics().get(key).allows(value) ? copied.values : copied.refused).put(key, value);
            }
        });
        return copied;
    }

    private static boolean isCopied(String key) {
        Setting<?> setting = SettingTable.ofTopics().get(key);
        // Without its opt-in, the copy of a dead-letter topic would refuse its queue after a promotion.
        return setting != null
                && (SECTIONS.contains(setting.section()) || key.equals(SettingTable.TAKES_DEAD_LETTERS.topicKey()))
                && !key.equals(SettingTable.FLUSH_MODE.topicKey());
    }

    /** The change that gives a topic these settings; empty if it has them. */
    Optional<MetadataCommand.AlterTopic> changeOf(TopicImage topic, Mirror mirror) {
        Predicate<String> isOwn =
                key -> !isCopied(key) || refused.containsKey(key) || (mirror.keepsRecords() && RETENTION.contains(key));
        SortedMap<String, String> set = new TreeMap<>(values);
        set.entrySet().removeAll(topic.configs().entrySet());
        set.keySet().removeIf(isOwn);
        SortedSet<String> removed = new TreeSet<>(topic.configs().keySet());
        removed.removeIf(key -> isOwn.test(key) || values.containsKey(key));
        return set.isEmpty() && removed.isEmpty()
                ? Optional.empty()
                : Optional.of(new MetadataCommand.AlterTopic(topic.name(), set, removed, false));
    }

    /** Empty if nothing was refused. */
    public String note() {
        return refused.isEmpty()
                ? ""
                : "not copied, because this cluster does not allow the value: "
                        + TopicRules.abbreviate(refused.toString());
    }
}
