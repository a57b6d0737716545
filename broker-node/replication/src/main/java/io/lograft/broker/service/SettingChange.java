package io.lograft.broker.service;

import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.control.DurabilityDefaults;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.FlushMode;
import java.util.Collection;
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
    static SettingChange ofTopic(Map<String, String> written, Collection<String> removed) {
        SettingChange change = plain(SettingTable.ofTopics(), written, removed);
        // As in Kafka, removing a setting that does not exist does nothing.
        change.removed.removeIf(key -> !SettingTable.ofTopics().containsKey(key) && !written.containsKey(key));
        return change;
    }

    /**
     * Adds the default of a removed flush mode or {@code min.insync.replicas}, because every topic must have both. A new
     * bound on unflushed records replaces the topic's own flush mode only if that is {@code os}. Any other must still
     * apply when the bound is removed again.
     *
     * @param own the topic's own settings before the change
     */
    SettingChange withDefaults(TopicDefaults defaults, Map<String, String> own) {
        SettingChange change = new SettingChange(new TreeMap<>(set), new TreeSet<>(removed));
        String flushMode = TopicSettingTable.FLUSH_MODE.topicKey();
        boolean isBounded = DurabilityDefaults.boundsFlushes(set);
        boolean hasOwnFsyncs = DurabilityDefaults.flushMode(own, FlushMode.OS) != FlushMode.OS;
        if ((change.removed.remove(flushMode) || (isBounded && !hasOwnFsyncs)) && !set.containsKey(flushMode)) {
            change.set.put(flushMode, DurabilityDefaults.text(isBounded ? FlushMode.COMMIT : defaults.flushMode()));
            change.removed.add(flushMode);
        }
        String minimum = TopicSettingTable.MIN_INSYNC_REPLICAS.topicKey();
        if (removed.contains(minimum) && !set.containsKey(minimum)) {
            change.set.put(minimum, Integer.toString(defaults.minInsyncReplicas()));
        }
        return change;
    }

    /**
     * Leaves out the removal of a setting that has the value which new topics get. That default exists only as each
     * topic's own value, so removing it would turn the setting off.
     */
    SettingChange keepingDefaults(Map<String, String> ofNewTopics, Map<String, String> own) {
        SettingChange change = new SettingChange(set, new TreeSet<>(removed));
        ofNewTopics.forEach((key, usual) -> {
            if (usual.equals(own.get(key)) && !set.containsKey(key)) {
                change.removed.remove(key);
            }
        });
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
