package io.lograft.broker.app.config;

import io.lograft.broker.report.SecretRedactor;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.StorageSettingTable;
import io.lograft.model.SettingValue;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Gives typed access to a broker's settings, after they were merged from all configuration sources. A setting that is
 * not set has its default.
 */
final class BrokerConfigValues {

    private final Map<String, SettingValue> settings;

    BrokerConfigValues(Map<String, SettingValue> settings) {
        this.settings = settings;
    }

    <T> T value(Setting<T> key) throws ConfigException {
        return optional(key).orElseGet(() -> key.read(key.defaultText().orElseThrow()));
    }

    <T> Optional<T> optional(Setting<T> key) throws ConfigException {
        SettingValue setting = settings.get(key.key());
        return setting == null ? Optional.empty() : Optional.of(read(key, setting));
    }

    /** Returns the layer that the configuration gives topics: the plain values, under their topic keys. */
    Map<String, String> topicDefaults() throws ConfigException {
        Map<String, String> defaults = new TreeMap<>();
        for (Setting<?> setting : SettingTable.ofTopics().values()) {
            if (setting.isInFile()) {
                Optional<String> given = optional(setting)
                        .map(valid -> setting.plain(settings.get(setting.key()).text()));
                given.or(setting::defaultText).ifPresent(plain -> defaults.put(setting.topicKey(), plain));
            }
        }
        defaults.put(
                StorageSettingTable.ROLL_MS.topicKey(),
                Long.toString(millisOrHours(StorageSettingTable.ROLL_MS, StorageSettingTable.ROLL_HOURS)));
        defaults.put(
                RetentionSettingTable.RETENTION_MS.topicKey(),
                Long.toString(
                        millisOrHours(RetentionSettingTable.RETENTION_MS, RetentionSettingTable.RETENTION_HOURS)));
        return defaults;
    }

    /** Milliseconds where they are given, else hours; -1 hours are -1. */
    private long millisOrHours(Setting<Long> millis, Setting<Integer> hours) throws ConfigException {
        Optional<Long> given = optional(millis);
        long whole = value(hours);
        return given.orElse(whole < 0 ? -1 : Duration.ofHours(whole).toMillis());
    }

    /** Returns true if the setting is set to a value other than its default. */
    boolean isNonDefault(Setting<?> key) {
        SettingValue setting = settings.get(key.key());
        return setting != null && !key.defaultText().equals(Optional.of(setting.text()));
    }

    void require(boolean holds, Setting<?> key, String allowed) throws ConfigException {
        if (!holds) {
            SettingValue unset = new SettingValue(key.defaultText().orElse("(none)"), "the default");
            throw refusal(key, settings.getOrDefault(key.key(), unset), "", allowed);
        }
    }

    static <T> T read(Setting<T> key, SettingValue setting) throws ConfigException {
        try {
            return key.read(setting.text());
        } catch (IllegalArgumentException e) {
            // A parser that resolves names gives the name as its message.
            if (e.getCause() instanceof UnknownHostException) {
                throw ConfigException.ofUnknownName(key.key(), e.getMessage());
            }
            String detail =
                    e.getMessage() == null || e instanceof NumberFormatException ? "" : " (" + e.getMessage() + ")";
            throw refusal(key, setting, detail, key.allowed());
        }
    }

    /** The refusal of a value, with the reason in brackets and the allowed values. */
    static ConfigException refusal(Setting<?> key, SettingValue setting, String detail, String allowed) {
        String fault = "is not allowed" + detail + "; allowed: " + allowed;
        // A value may be refused just because it holds a key, as in s3://KEY:SECRET@BUCKET.
        String withoutLogin = setting.text().replaceFirst("(?s)://.*@", "://user@");
        String shown = key.key().matches("remote\\.storage\\..*|.*\\.url")
                ? SecretRedactor.PATTERNS_ONLY.ofSetting(
                        key.key(), withoutLogin.replaceFirst("^[^/:]+:[^/].*@", "user@"))
                : withoutLogin;
        return new ConfigException(List.of(new ConfigException.Fault(
                key.key(),
                key.key() + "=" + shown + " from " + setting.origin() + " " + fault,
                "\"" + shown + "\" " + fault,
                false)));
    }
}
