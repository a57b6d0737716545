package io.lograft.metadata.control;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.Setting;
import io.lograft.model.BrokerId;
import java.util.Optional;
import java.util.function.Function;

/**
 * The settings that apply on one broker with one metadata image. A value that was set at run time comes first, then the
 * one that the broker was started with, then the default. With an empty image, these are the settings of the start.
 *
 * <p>Each call parses its value. So a component reads what it needs into a record of its own, and does not call this
 * for each request. Pure.
 *
 * @param started returns the value that the broker was started with, if it has one
 */
public record BrokerSettings(ClusterImage image, BrokerId broker, Function<Setting<?>, Optional<String>> started) {
    /** The settings of a broker that sets nothing. */
    public static final BrokerSettings DEFAULTS = atStart(new BrokerId(0), setting -> Optional.empty());

    /** Returns the settings of a broker that has no metadata yet. */
    public static BrokerSettings atStart(BrokerId broker, Function<Setting<?>, Optional<String>> started) {
        return new BrokerSettings(ClusterImage.empty(), broker, started);
    }

    /** Returns the same broker's settings with another image. */
    public BrokerSettings at(ClusterImage other) {
        return new BrokerSettings(other, broker, started);
    }

    /** Returns the value of a setting that has a default. */
    public <T> T get(Setting<T> setting) {
        return find(setting).orElseThrow(() -> new IllegalArgumentException(setting.key() + " has no default"));
    }

    /** Returns the value of a setting, or nothing if it is not set and has no default. */
    public <T> Optional<T> find(Setting<T> setting) {
        return text(setting).map(setting::plainIfUnderstood).map(setting.values()::parse);
    }

    /** Returns the unparsed value of a setting, for code that treats settings of all types alike. */
    public Optional<String> text(Setting<?> setting) {
        return new SettingLayers(image, broker).plainValue(setting, started);
    }

    /** Returns true if the metadata has a value that replaces the one of the start. */
    public boolean isOverridden(Setting<?> setting) {
        return new SettingLayers(image, broker).plainOverride(setting).isPresent();
    }
}
