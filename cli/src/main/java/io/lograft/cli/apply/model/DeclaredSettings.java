package io.lograft.cli.apply.model;

import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.SettingUnit;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;

/** The settings that a file may have for the cluster, a topic or a queue, and how their values are compared and shown. */
public enum DeclaredSettings {
    CLUSTER,
    TOPIC,
    QUEUE;

    /** The brokers write these themselves. They describe what has happened, so no file has them. */
    private static final Set<String> STATE_KEYS = Set.of(
            OperationsSettingTable.SCHEMA_IDS_PAUSED.key(),
            RetentionSettingTable.DELETIONS_PAUSED.key(),
            RetentionSettingTable.UNCONFIRMED_METADATA.key(),
            GroupSettingTable.EARLIEST_RESET.key(),
            TopicSettingTable.UNCONFIRMED_CHANGELOG.topicKey(),
            QueueSettingTable.SHARE_DEAD_LETTER_CHOOSER.key());

    /** Returns the settings of this kind by their keys, also those that a file may not have. */
    public SortedMap<String, Setting<?>> table() {
        return switch (this) {
            case CLUSTER -> SettingTable.ofBrokers();
            case TOPIC -> SettingTable.ofTopics();
            case QUEUE -> SettingTable.ofGroups();
        };
    }

    public boolean isDeclarable(String key) {
        Setting<?> setting = table().get(key);
        return setting != null && !STATE_KEYS.contains(key) && (this != CLUSTER || setting.changesAtRunTime());
    }

    /** Returns whether both values mean the same, as {@code 7d} and {@code 604800000} do. An absent value equals none. */
    public boolean isSame(String key, String plain, String present) {
        Setting<?> setting = table().get(key);
        if (present == null || setting == null) {
            return plain.equals(present);
        }
        String other = setting.plainIfUnderstood(present);
        return plain.equals(other)
                || (setting.allows(plain)
                        && setting.allows(other)
                        && setting.read(plain).equals(setting.read(other)));
    }

    /** Returns a value with the largest unit that keeps it whole, such as {@code 7d} for {@code 604800000}. */
    public String readable(String key, String plain) {
        Setting<?> setting = table().get(key);
        if (setting == null || !plain.matches("[1-9][0-9]{0,17}")) {
            return plain;
        }
        SettingUnit unit = SettingUnit.of(setting.key());
        List<String> words = switch (unit) {
            case MILLISECONDS -> List.of("d", "h", "min", "s");
            case BYTES -> List.of("TB", "GB", "MB", "KB");
            case SECONDS, MINUTES, HOURS, COUNT -> List.of();
        };
        long number = Long.parseLong(plain);
        return words.stream()
                .filter(word -> number % unit.parse("1" + word) == 0)
                .map(word -> number / unit.parse("1" + word) + word)
                .filter(text -> setting.plainIfUnderstood(text).equals(plain))
                .findFirst()
                .orElse(plain);
    }
}
