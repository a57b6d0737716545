package io.lograft.broker.service;

import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.control.DurabilityDefaults;
import io.lograft.metadata.control.SettingLayers;
import io.lograft.metadata.control.SettingLayers.Layer;
import io.lograft.metadata.control.SettingLayers.Source;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.HiddenSettings;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingSection;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.SettingValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Resolves the effective value of each setting on this broker, and its source, for describe-configs requests of both
 * protocols. It gives the broker's configuration to {@link SettingLayers}, which knows the order of the sources. Pure.
 *
 * @param configured the broker's configuration by key; a default has the origin "default"
 */
public record EffectiveSettingResolver(BrokerId self, Map<String, SettingValue> configured) {
    private static final String DEFAULT_ORIGIN = SettingLayers.DEFAULT_ORIGIN;

    /** A setting with its values. The first one holds; there is none if the setting is not set and has no default. */
    public record Layered(String name, Setting<?> setting, List<Layer> layers) {}

    /** The value that holds for each setting that has one. */
    public static Map<String, String> values(List<Layered> settings) {
        return settings.stream()
                .filter(setting -> !setting.layers().isEmpty())
                .collect(Collectors.toMap(
                        Layered::name, setting -> setting.layers().getFirst().plain()));
    }

    /** All settings of this broker. */
    public List<Layered> brokerLayers(ClusterImage image) {
        SettingLayers layers = new SettingLayers(image, self);
        return SettingTable.ofBrokers().values().stream()
                .map(setting -> new Layered(setting.key(), setting, layers.ofBroker(setting, started(setting))))
                .toList();
    }

    /** The settings that were changed for all running brokers. */
    public List<Layered> allBrokersLayers(ClusterImage image) {
        return brokerLayers(image).stream()
                .map(all -> new Layered(
                        all.name(),
                        all.setting(),
                        all.layers().stream()
                                .filter(layer -> layer.source() == Source.ALL_BROKERS)
                                .toList()))
                .filter(layered -> !layered.layers().isEmpty())
                .toList();
    }

    public List<Layered> topicLayers(ClusterImage image, TopicImage topic) {
        return topicLayers(image, topic.configs(), topic.ownSettings(), SettingLayers.isOfBrokers(topic));
    }

    /** Returns the settings that a new topic would have with these overrides. */
    public List<Layered> newTopicLayers(ClusterImage image, Map<String, String> own) {
        return topicLayers(image, own, DurabilityDefaults.layered(Map.of(), own), false);
    }

    /**
     * Tools copy a topic's own settings to other clusters, and delete those that they did not set. So an effective value
     * that was not declared counts as the topic's own only if it differs from the inherited one. That happens with {@code
     * flush.ms}, and before the cluster has {@link DurabilityDefaults}.
     */
    private List<Layered> topicLayers(
            ClusterImage image, Map<String, String> declared, Map<String, String> effective, boolean isInternal) {
        SettingLayers layers = new SettingLayers(image, self);
        List<Layered> all = new ArrayList<>();
        SettingTable.ofTopics().forEach((key, setting) -> {
            List<Layer> found = layers.ofTopic(setting, effective, isInternal, started(setting));
            boolean isInherited = effective.containsKey(key)
                    && !declared.containsKey(key)
                    && found.get(0).plain().equals(found.get(1).plain());
            if (!found.isEmpty()) {
                all.add(new Layered(key, setting, isInherited ? found.subList(1, found.size()) : found));
            }
        });
        return all;
    }

    public List<Layered> groupLayers(ClusterImage image, String group) {
        SettingLayers layers = new SettingLayers(image, self);
        return SettingTable.ofGroups().entrySet().stream()
                .map(row -> new Layered(
                        row.getKey(), row.getValue(), layers.ofGroup(row.getValue(), group, started(row.getValue()))))
                .toList();
    }

    /** Returns the settings that {@code broker config} lists: all but the hidden ones that are not set. */
    public SortedMap<String, SettingValue> listedOfBroker(ClusterImage image) {
        SortedMap<String, SettingValue> settings = ofBroker(image);
        settings.entrySet()
                .removeIf(setting -> HiddenSettings.has(setting.getKey())
                        && setting.getValue().origin().equals(DEFAULT_ORIGIN));
        return settings;
    }

    /** Returns all settings of this broker, with configured values as they were written. */
    public SortedMap<String, SettingValue> ofBroker(ClusterImage image) {
        SortedMap<String, SettingValue> settings = new TreeMap<>(configured);
        SettingLayers layers = new SettingLayers(image, self);
        SettingTable.ofBrokers().forEach((key, setting) -> {
            // This runs for each change of the metadata, so the file is parsed only where the metadata have a value.
            if (!layers.ofBroker(setting, List.of()).isEmpty()) {
                List<Layer> started = started(setting);
                Layer holding = layers.ofBroker(setting, started).getFirst();
                if (!started.contains(holding)) {
                    settings.put(key, new SettingValue(holding.plain(), holding.origin()));
                }
            }
        });
        return settings;
    }

    /**
     * Returns a topic's settings for display. Those for compatibility with Kafka are included only if the topic sets
     * them.
     */
    public SortedMap<String, SettingValue> ofTopic(ClusterImage image, TopicImage topic) {
        SortedMap<String, SettingValue> settings = new TreeMap<>();
        for (Layered layered : topicLayers(image, topic)) {
            Layer holding = layered.layers().getFirst();
            if (layered.setting().section() != SettingSection.COMPATIBILITY || holding.source() == Source.TOPIC) {
                settings.put(layered.name(), new SettingValue(holding.plain(), holding.origin()));
            }
        }
        MirrorStateAsTopicSettings.of(image, topic.id())
                .forEach((key, value) -> settings.put(key, new SettingValue(value, "mirror")));
        return settings;
    }

    /** Returns the typed view of the settings that the broker started with. */
    public BrokerSettings atStart() {
        return BrokerSettings.atStart(self, this::startedWith);
    }

    /** The value that the broker started with, or the default. */
    public Optional<String> startedWith(Setting<?> setting) {
        return started(setting).stream().findFirst().map(Layer::plain);
    }

    /** The value that the broker started with, and then the default if that is another source. */
    private List<Layer> started(Setting<?> setting) {
        List<Layer> layers = new ArrayList<>();
        Optional<SettingValue> given = Optional.ofNullable(setting.isInFile() ? configured.get(setting.key()) : null);
        given.filter(value -> !value.origin().equals(DEFAULT_ORIGIN))
                .ifPresent(value -> layers.add(
                        new Layer(setting.key(), setting.plain(value.text()), Source.CONFIGURATION, value.origin())));
        // The configuration has the defaults that follow from other settings.
        given.filter(value ->
                        value.origin().equals(DEFAULT_ORIGIN) && !value.text().isEmpty())
                .map(SettingValue::text)
                .or(setting::defaultText)
                .ifPresent(text -> layers.add(new Layer(setting.key(), text, Source.DEFAULT, DEFAULT_ORIGIN)));
        if (!setting.keys().hours().isEmpty()) {
            for (Layer hours :
                    started(SettingTable.ofBrokers().get(setting.keys().hours()))) {
                long count = Long.parseLong(hours.plain());
                String millis =
                        Long.toString(count < 0 ? -1 : Duration.ofHours(count).toMillis());
                layers.add(new Layer(setting.key(), millis, hours.source(), hours.origin()));
            }
        }
        return layers;
    }
}
