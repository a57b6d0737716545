package io.lograft.metadata.setting;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Collects the setting definitions of one {@link SettingSection}, in declaration order. */
final class SettingSectionBuilder {
    static final int DAY_MS = 86_400_000;

    private final SettingSection section;
    private final List<Setting<?>> rows = new ArrayList<>();

    SettingSectionBuilder(SettingSection section) {
        this.section = section;
    }

    /** Begins a setting of brokers. */
    <T> SettingBuilder<T> broker(String key, AllowedSettingValues<T> values) {
        return new SettingBuilder<>(rows, section, key, values);
    }

    /** Begins a setting that only topics or groups have. */
    <T> SettingBuilder<T> withoutBrokerKey(AllowedSettingValues<T> values) {
        return broker("", values);
    }

    Stream<Setting<?>> stream() {
        return rows.stream();
    }
}
