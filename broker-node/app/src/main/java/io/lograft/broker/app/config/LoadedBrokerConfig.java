package io.lograft.broker.app.config;

import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.model.SettingValue;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The result of loading a broker's configuration: the typed config, the raw settings, and notes for the operator.
 *
 * @param changes the settings that differ from their defaults, by key; none of them is a secret
 * @param notes one line for each setting that was adjusted or ignored
 * @param settings all settings, by key
 */
public record LoadedBrokerConfig(
        BrokerConfig config,
        SortedMap<String, String> changes,
        List<String> notes,
        Map<String, SettingValue> settings) {

    public LoadedBrokerConfig {
        changes = Collections.unmodifiableSortedMap(new TreeMap<>(changes));
        notes = List.copyOf(notes);
        settings = Map.copyOf(settings);
    }

    /** Returns the resolver that describes these settings to clients. */
    public EffectiveSettingResolver resolver() {
        return new EffectiveSettingResolver(config.brokerId(), settings);
    }

    /** Returns the view from which components read their settings. */
    public BrokerSettings atStart() {
        return resolver().atStart();
    }
}
