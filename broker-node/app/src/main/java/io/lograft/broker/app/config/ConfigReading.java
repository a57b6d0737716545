package io.lograft.broker.app.config;

import io.lograft.model.SettingValue;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A configuration, with notes for the operator.
 *
 * @param changes settings that differ from their defaults, by key; none of them is a secret
 * @param notes a line for each setting that was taken in another way than it is written, or passed over
 * @param settings all that there are, by key
 */
public record ConfigReading(
        BrokerConfig config,
        SortedMap<String, String> changes,
        List<String> notes,
        Map<String, SettingValue> settings) {

    public ConfigReading {
        changes = Collections.unmodifiableSortedMap(new TreeMap<>(changes));
        notes = List.copyOf(notes);
        settings = Map.copyOf(settings);
    }
}
