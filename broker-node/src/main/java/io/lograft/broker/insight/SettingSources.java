package io.lograft.broker.insight;

import io.lograft.metadata.command.BrokerKeys;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.RuntimeSettings;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.SettingValue;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Which value of a setting holds, and where it comes from. Pure.
 *
 * @param configured all keys of the broker's configuration
 * @param topicDefaults the values that follow from these for a topic, by the topic's names
 */
public record SettingSources(BrokerId self, Map<String, SettingValue> configured, Map<String, String> topicDefaults) {

    public SortedMap<String, SettingValue> ofBroker(ClusterImage image) {
        SortedMap<String, SettingValue> settings = new TreeMap<>(configured);
        override(settings, image.settings(SettingsOwner.ALL_BROKERS), "all brokers");
        override(settings, image.settings(SettingsOwner.broker(self)), "this broker");
        // The metadata only have a copy of it.
        settings.computeIfPresent(BrokerKeys.RACK, configured::getOrDefault);
        return settings;
    }

    public SortedMap<String, SettingValue> ofTopic(ClusterImage image, TopicImage topic) {
        SortedMap<String, SettingValue> settings = new TreeMap<>();
        topicDefaults.forEach((key, value) -> settings.put(key, new SettingValue(value, sourceOfDefault(key))));
        override(settings, RuntimeSettings.ofAllBrokers(image, topic), "all brokers");
        override(settings, topic.ownSettings(), "topic");
        return settings;
    }

    /** A broker's key may have another name than the topic's, and a twin in hours. */
    private String sourceOfDefault(String topicKey) {
        String key = RuntimeSettings.topicKeys().entrySet().stream()
                .filter(names -> names.getValue().equals(topicKey))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(topicKey);
        return Stream.of(key, key.replace(".ms", ".hours"))
                .map(configured::get)
                .filter(setting -> setting != null && !setting.text().isEmpty())
                .map(SettingValue::origin)
                .findFirst()
                .orElse("default");
    }

    private static void override(Map<String, SettingValue> settings, Map<String, String> values, String source) {
        values.forEach((key, value) -> settings.put(key, new SettingValue(value, source)));
    }
}
