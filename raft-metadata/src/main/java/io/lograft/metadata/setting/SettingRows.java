package io.lograft.metadata.setting;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Collects the setting definitions of one {@link SettingSection}, in declaration order. */
final class SettingRows {
    static final int DAY_MS = 86_400_000;

    private final SettingSection section;
    private final List<Setting<?>> rows = new ArrayList<>();

    SettingRows(SettingSection section) {
        this.section = section;
    }

    /** Begins a setting of brokers. */
    <T> SettingDraft<T> broker(String key, AllowedValues<T> values) {
        return new SettingDraft<>(rows, section, key, values);
    }

    /** Begins a setting that only topics or groups have. */
    <T> SettingDraft<T> withoutBrokerKey(AllowedValues<T> values) {
        return broker("", values);
    }

    Stream<Setting<?>> stream() {
        return rows.stream();
    }
}
