package io.lograft.broker.app.config;

import io.lograft.model.SettingValue;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** The settings of all sources as typed values, with defaults for those that are not set. */
final class ConfigValues {

    private final Map<String, SettingValue> settings;

    ConfigValues(Map<String, SettingValue> settings) {
        this.settings = settings;
    }

    <T> T value(ConfigKey<T> key) throws ConfigException {
        Optional<T> given = optional(key);
        return given.isPresent() ? given.get() : key.parse(key.defaultText(), "the default");
    }

    <T> Optional<T> optional(ConfigKey<T> key) throws ConfigException {
        SettingValue setting = settings.get(key.name());
        return setting == null ? Optional.empty() : Optional.of(key.parse(setting.text(), setting.origin()));
    }

    /** Milliseconds where they are given, else hours; -1 hours are -1. */
    long millisOrHours(ConfigKey<Long> millis, ConfigKey<Long> hours) throws ConfigException {
        Optional<Long> given = optional(millis);
        long whole = value(hours);
        return given.orElse(whole < 0 ? -1 : Duration.ofHours(whole).toMillis());
    }

    /** True if the key is set to another value than its default. */
    boolean isChosen(ConfigKey<?> key) {
        SettingValue setting = settings.get(key.name());
        return setting != null && !setting.text().equals(key.defaultText());
    }

    void require(boolean holds, ConfigKey<?> key, String allowed) throws ConfigException {
        if (!holds) {
            SettingValue setting = settings.getOrDefault(
                    key.name(),
                    new SettingValue(key.defaultText() == null ? "(none)" : key.defaultText(), "the default"));
            throw key.refusal(setting.text(), setting.origin(), "", allowed);
        }
    }
}
