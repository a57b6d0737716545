package io.lograft.metadata.setting;

import java.util.List;
import java.util.Optional;

/** A builder for the definition of one {@link Setting}. {@link #described} completes it and adds it to its section. */
final class SettingDraft<T> {
    private final List<Setting<?>> table;
    private final SettingSection section;
    private final AllowedValues<T> values;
    private final String brokerKey;
    private String topicKey = "";
    private String groupKey = "";
    private String kafkaKey = "";
    private String hoursKey = "";
    private Optional<String> defaultText = Optional.empty();
    private Setting.Change change = Setting.Change.AT_START;
    private boolean isNewInMetadata;

    SettingDraft(List<Setting<?>> table, SettingSection section, String brokerKey, AllowedValues<T> values) {
        this.table = table;
        this.section = section;
        this.brokerKey = brokerKey;
        this.values = values;
    }

    /** A topic may have its own value under this key. */
    SettingDraft<T> topicKey(String key) {
        topicKey = key;
        return this;
    }

    /** A topic may have its own value under the broker's key. */
    SettingDraft<T> sameTopicKey() {
        return topicKey(brokerKey);
    }

    SettingDraft<T> groupKey(String key) {
        groupKey = key;
        return this;
    }

    SettingDraft<T> kafkaKey(String key) {
        kafkaKey = key;
        return this;
    }

    SettingDraft<T> orInHours(Setting<Integer> hours) {
        hoursKey = hours.key();
        return this;
    }

    SettingDraft<T> byDefault(Object value) {
        defaultText = Optional.of(value.toString());
        return this;
    }

    SettingDraft<T> changes(Setting.Change when) {
        change = when;
        return this;
    }

    SettingDraft<T> newInMetadata() {
        isNewInMetadata = true;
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
                isNewInMetadata,
                description);
        table.add(setting);
        return setting;
    }
}
