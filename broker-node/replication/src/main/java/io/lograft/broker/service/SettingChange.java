package io.lograft.broker.service;

import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.setting.KafkaCompatibilitySettingTable;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.TopicSettingTable;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A change of settings, normalized to the plain form that metadata commands carry. Users may write {@code 7d},
 * {@code 10GB}, {@code -1} for no limit, or an empty value for the default. An unrecognized key or value is left
 * unchanged, for the quorum to refuse. Pure.
 *
 * @param removed the keys that return to their defaults
 */
public record SettingChange(SortedMap<String, String> set, SortedSet<String> removed) {
    /** Kafka's bounds on unflushed records. The flush mode {@code commit} satisfies any value of them. */
    private static final List<Setting<Long>> FLUSH_BOUNDS =
            List.of(KafkaCompatibilitySettingTable.FLUSH_MESSAGES, KafkaCompatibilitySettingTable.FLUSH_MS);

    private static final List<Setting<?>> SAFEGUARDS =
            List.of(RemoteStorageSettingTable.REMOTE_STORAGE, TopicSettingTable.READ_ONLY);

    /** Before metadata version 5 the settings for compatibility with Kafka are checked, and then left out. */
    static SettingChange ofTopic(Map<String, String> written, Collection<String> removed, int metadataVersion) {
        SettingChange change = plain(SettingTable.ofTopics(), written, removed);
        // As in Kafka, removing a setting that does not exist does nothing.
        change.removed.removeIf(key -> !SettingTable.ofTopics().containsKey(key) && !written.containsKey(key));
        for (Setting<Long> bound : FLUSH_BOUNDS) {
            String value = change.set.get(bound.topicKey());
            if (value != null && !value.equals(bound.defaultText().orElseThrow())) {
                change.set.putIfAbsent(TopicSettingTable.FLUSH_MODE.topicKey(), "commit");
            }
        }
        if (!Feature.EXTENDED_SETTINGS.isSupportedAt(metadataVersion)) {
            SettingTable.ofTopics().forEach((key, setting) -> {
                // These are kept so that the quorum refuses them. If they were dropped, the user would wrongly rely on
                // them.
                boolean isReliedOn = SAFEGUARDS.contains(setting) && "true".equals(change.set.get(key));
                if (setting.isNewInMetadata() && !isReliedOn) {
                    change.set.computeIfPresent(key, (same, value) -> setting.allows(value) ? null : value);
                    change.removed.remove(key);
                }
            });
        }
        return change;
    }

    /**
     * Replaces a removed flush mode or {@code min.insync.replicas} with the broker's default, because every topic must
     * have both.
     */
    SettingChange withDefaults(TopicDefaults defaults, int metadataVersion) {
        SettingChange change = new SettingChange(new TreeMap<>(set), new TreeSet<>(removed));
        String flushMode = TopicSettingTable.FLUSH_MODE.topicKey();
        if (change.removed.remove(flushMode)) {
            change.set.putIfAbsent(flushMode, defaults.flushMode().name().toLowerCase(Locale.ROOT));
        }
        String minimum = TopicSettingTable.MIN_INSYNC_REPLICAS.topicKey();
        if (removed.contains(minimum) && !set.containsKey(minimum)) {
            change.set.put(minimum, Integer.toString(defaults.minInsyncReplicas()));
            if (!Feature.EXTENDED_SETTINGS.isSupportedAt(metadataVersion)) {
                change.removed.remove(minimum);
            }
        }
        return change;
    }

    /** Normalizes a change of broker or group settings. Broker settings may use Kafka's names. */
    public static SettingChange of(SettingsOwner owner, Map<String, String> written, Collection<String> removed) {
        if (owner.kind() == SettingsOwner.Kind.GROUP) {
            return plain(SettingTable.ofGroups(), written, removed);
        }
        SortedMap<String, String> renamed = new TreeMap<>();
        written.forEach((name, value) -> renamed.put(SettingTable.brokerKey(name), value));
        return plain(
                SettingTable.ofBrokers(),
                renamed,
                removed.stream()
                        .map(SettingTable::brokerKey)
                        .filter(key -> !renamed.containsKey(key))
                        .toList());
    }

    private static SettingChange plain(
            Map<String, Setting<?>> known, Map<String, String> written, Collection<String> removed) {
        SettingChange change = new SettingChange(new TreeMap<>(), new TreeSet<>(removed));
        written.forEach((key, value) -> {
            Setting<?> setting = known.get(key);
            if (value.isBlank() && (setting == null || !setting.values().hasEmptyValue())) {
                change.removed.add(key);
            } else {
                change.set.put(key, setting == null ? value : setting.plainIfUnderstood(value));
            }
        });
        return change;
    }
}
