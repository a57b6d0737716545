package io.lograft.cli.apply.plan;

import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.client.TopicSettingsDescription;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * What topics inherit at each broker, before and after a change of the settings of all brokers. Any broker can become a
 * partition's leader, so a step can delete records if it can at one of them.
 */
final class InheritedSettings {
    private final Map<Integer, Map<String, String>> byBroker = new LinkedHashMap<>();

    /** Creates the values as they are now. */
    InheritedSettings(List<TopicSettingsDescription.Broker> brokers) {
        this(brokers, SettingsDifference.toReach(DeclaredSettings.CLUSTER, Map.of(), Map.of()));
    }

    InheritedSettings(List<TopicSettingsDescription.Broker> brokers, SettingsDifference change) {
        for (TopicSettingsDescription.Broker broker : brokers) {
            Map<String, String> values = new HashMap<>();
            broker.defaults()
                    .forEach((key, inherited) ->
                            after(change, key, inherited).ifPresent(value -> values.put(key, value)));
            byBroker.put(broker.id(), values);
        }
    }

    private static Optional<String> after(
            SettingsDifference change, String topicKey, TopicSettingsDescription.Default inherited) {
        Setting<?> setting = SettingTable.ofTopics().get(topicKey);
        if (setting == null || inherited.isOwn()) {
            return inherited.value();
        }
        String key = setting.keys().broker();
        return change.remove().contains(key)
                ? inherited.valueWithoutAllBrokers()
                : Optional.ofNullable(change.set().get(key)).or(inherited::value);
    }

    /** Returns the settings of a topic at one broker. A value that is not known has no entry. */
    Map<String, String> at(int broker, Map<String, String> own) {
        Map<String, String> values = new HashMap<>(byBroker.get(broker));
        values.putAll(own);
        return values;
    }

    /** Returns the values of the broker about which the most is known. */
    Map<String, String> usual() {
        return Collections.max(byBroker.values(), Comparator.comparingInt(Map::size));
    }

    /** Joins the losses at all brokers. One that not all have names its brokers. */
    List<String> losses(IntFunction<List<String>> atBroker) {
        Map<String, List<Integer>> brokersByLoss = new LinkedHashMap<>();
        for (int broker : byBroker.keySet()) {
            atBroker.apply(broker)
                    .forEach(loss -> brokersByLoss
                            .computeIfAbsent(loss, _ -> new ArrayList<>())
                            .add(broker));
        }
        return brokersByLoss.entrySet().stream()
                .map(loss -> loss.getKey() + where(loss.getValue()))
                .toList();
    }

    /** Brokers that were not described have negative ids. */
    private String where(List<Integer> brokers) {
        if (brokers.size() == byBroker.size() || brokers.getFirst() < 0) {
            return "";
        }
        return brokers.stream()
                .map(String::valueOf)
                .collect(Collectors.joining(", ", brokers.size() == 1 ? ", at broker " : ", at brokers ", ""));
    }
}
