package io.lograft.metadata.setting;

import java.util.List;
import java.util.Optional;

/** A builder for the definition of one {@link Setting}. {@link #described} completes it and adds it to its section. */
final class SettingBuilder<T> {
    private final List<Setting<?>> table;
    private final SettingSection section;
    private final AllowedSettingValues<T> values;
    private final String brokerKey;
    private String topicKey = "";
    private String groupKey = "";
    private String kafkaKey = "";
    private String hoursKey = "";
    private Optional<String> defaultText = Optional.empty();
    private Setting.Change change = Setting.Change.AT_START;

    SettingBuilder(List<Setting<?>> table, SettingSection section, String brokerKey, AllowedSettingValues<T> values) {
        this.table = table;
        this.section = section;
        this.brokerKey = brokerKey;
        this.values = values;
    }

    /** A topic may have its own value under this key. */
    SettingBuilder<T> topicKey(String key) {
        topicKey = key;
        return this;
    }

    /** A topic may have its own value under the broker's key. */
    SettingBuilder<T> sameTopicKey() {
        return topicKey(brokerKey);
    }

    SettingBuilder<T> groupKey(String key) {
        groupKey = key;
        return this;
    }

    SettingBuilder<T> kafkaKey(String key) {
        kafkaKey = key;
        return this;
    }

    SettingBuilder<T> orInHours(Setting<Integer> hours) {
        hoursKey = hours.key();
        return this;
    }

    SettingBuilder<T> byDefault(Object value) {
        defaultText = Optional.of(value.toString());
        return this;
    }

    SettingBuilder<T> changes(Setting.Change when) {
        change = when;
        return this;
    }

    /** Adds the row to the table. */
    Setting<T> described(String description) {
        Setting<T> setting = new Setting<>(
                section,
                new Setting.Keys(brokerKey, topicKey, groupKey, kafkaKey, hoursKey),
                values,
                defaultText,
                change,
                description);
        table.add(setting);
        return setting;
    }
}
