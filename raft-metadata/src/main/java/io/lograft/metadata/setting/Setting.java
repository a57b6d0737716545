package io.lograft.metadata.setting;

import io.lograft.model.AmbiguousValueException;
import io.lograft.model.SettingUnit;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * The definition of one broker, topic or group setting in {@link SettingTable}: its keys, allowed values, default and
 * description.
 *
 * @param defaultText the default, in the normalized form that {@link #plain} returns; empty if there is no default, or
 *     if it is derived from other settings
 * @param change when a new value for a broker takes effect
 * @param description full sentences, for users
 */
public record Setting<T>(
        SettingSection section,
        Keys keys,
        AllowedSettingValues<T> values,
        Optional<String> defaultText,
        Change change,

        String description) {

    /**
     * The names of a setting. Each is empty if the setting does not have it.
     *
     * @param kafka the name of the broker key in Kafka, if it differs
     * @param hours a broker key in hours, which counts if {@code broker} is not set
     */
    public record Keys(String broker, String topic, String group, String kafka, String hours) {}

    /** When a new value for a broker takes effect. The settings of topics and groups always change at run time. */
    public enum Change {
        /** The broker reads it when it starts. */
        AT_START,
        /** The broker reads it when it starts, and copies it into the metadata for the other brokers. */
        AT_START_AND_ANNOUNCED,
        /** The broker reads it when it starts, and a value in the metadata overrides that. */
        AT_RUN_TIME,
        /**
         * Like {@link #AT_RUN_TIME}, but all brokers have the same value. So it cannot be changed for one
         * broker, and a new value in the files applies when every broker has it.
         */
        FOR_ALL_BROKERS,
        /** It can be set only dynamically, and not in a broker's file. */
        ONLY_AT_RUN_TIME
    }

    /** The broker key. For a setting that brokers do not have, the topic key or the group key. */
    public String key() {
        return !keys.broker().isEmpty() ? keys.broker() : !keys.topic().isEmpty() ? keys.topic() : keys.group();
    }

    public String topicKey() {
        return keys.topic();
    }

    /** Returns true if this setting may appear in a broker's configuration file. */
    public boolean isInFile() {
        return !keys.broker().isEmpty() && change != Change.ONLY_AT_RUN_TIME;
    }

    /** Returns true if an administrator can change this setting at the broker level while brokers run. */
    public boolean changesAtRunTime() {
        return change != Change.AT_START && !isAnnounced();
    }

    public boolean isAnnounced() {
        return change == Change.AT_START_AND_ANNOUNCED;
    }

    /** The allowed values, for a message. */
    public String allowed() {
        return values.describe(unit());
    }

    /** Converts a value as people write it to its plain form. May throw IllegalArgumentException. */
    public String plain(String written) {
        return values.plain(written.strip(), unit());
    }

    /** The plain form, or the text itself if it is not understood. */
    public String plainIfUnderstood(String written) {
        try {
            return plain(written);
        } catch (IllegalArgumentException notUnderstood) {
            return written.strip();
        }
    }

    /** Reads a value as people write it. Throws IllegalArgumentException if it is not allowed. */
    public T read(String written) {
        return values.parse(plain(written));
    }

    /** Returns why this value is refused, if the reason is that it has two meanings. */
    public Optional<String> ambiguity(String written) {
        try {
            var _ = read(written);
            return Optional.empty();
        } catch (IllegalArgumentException refused) {
            return refused instanceof AmbiguousValueException ? Optional.of(refused.getMessage()) : Optional.empty();
        }
    }

    /** Returns true if this value is allowed, but is replaced with the nearest one that the broker supports. */
    public boolean isAdjusted(String written) {
        return values.isAdjusted(written.strip(), unit());
    }

    public boolean allows(String plain) {
        try {
            values.parse(plain);
            return true;
        } catch (IllegalArgumentException refused) {
            return false;
        }
    }

    /** Throws IllegalArgumentException for a number that is not allowed. */
    public void require(Number value) {
        if (!allows(value.toString())) {
            throw new IllegalArgumentException(key() + "=" + value + ": must be " + allowed());
        }
    }

    /** The value among a topic's settings, which the quorum has checked. */
    public Optional<T> ofTopic(Map<String, String> settings) {
        return Optional.ofNullable(settings.get(keys.topic())).map(values::parse);
    }

    /** The value among a group's settings, which the quorum has checked. */
    public Optional<T> ofGroup(Map<String, String> settings) {
        return Optional.ofNullable(settings.get(keys.group())).map(values::parse);
    }

    /**
     * Returns this setting with its values converted to another type. The conversion throws IllegalArgumentException
     * for a bad value.
     */
    public <U> Setting<U> readAs(Function<T, U> conversion) {
        return new Setting<>(
                section,
                keys,
                new AllowedSettingValues.Converted<>(values, conversion),
                defaultText,
                change,
                description);
    }

    private SettingUnit unit() {
        return SettingUnit.of(key());
    }
}
