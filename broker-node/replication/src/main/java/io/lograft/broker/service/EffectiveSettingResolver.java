package io.lograft.broker.service;

import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingSection;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.TopicSettingTable;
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
import java.util.stream.Stream;

/**
 * Resolves the effective value of each setting on this broker, and its source, for describe-configs requests of both
 * protocols. Pure.
 *
 * @param configured the broker's configuration by key; a default has the origin "default"
 */
public record EffectiveSettingResolver(BrokerId self, Map<String, SettingValue> configured) {
    private static final String DEFAULT_ORIGIN = "default";

    /** Where a value comes from. An earlier one overrides a later one. */
    public enum Source {
        TOPIC,
        GROUP,
        THIS_BROKER,
        ALL_BROKERS,
        CONFIGURATION,
        DEFAULT
    }

    /**
     * One value of a setting.
     *
     * @param key the name under which it is set
     * @param origin its source, for people
     */
    public record Layer(String key, String plain, Source source, String origin) {}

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
        return SettingTable.ofBrokers().values().stream()
                .map(setting -> new Layered(setting.key(), setting, concat(running(image, setting), started(setting))))
                .toList();
    }

    /** The settings that were changed for all running brokers. */
    public List<Layered> allBrokersLayers(ClusterImage image) {
        return SettingTable.ofBrokers().values().stream()
                .map(setting -> new Layered(setting.key(), setting, ofAllBrokers(image, setting)))
                .filter(layered -> !layered.layers().isEmpty())
                .toList();
    }

    public List<Layered> topicLayers(ClusterImage image, TopicImage topic) {
        SortedMap<String, String> own = topic.ownSettings();
        // Tools copy a topic's own settings to other clusters, and delete those that they did not set.
        for (Setting<?> ofEveryTopic : List.of(TopicSettingTable.MIN_INSYNC_REPLICAS, TopicSettingTable.FLUSH_MODE)) {
            if (!topic.configs().containsKey(ofEveryTopic.topicKey())) {
                own.remove(
                        ofEveryTopic.topicKey(),
                        started(ofEveryTopic).getFirst().plain());
            }
        }
        // Changes for running brokers do not reach the brokers' own topics.
        return topicLayers(topic.internal() ? Optional.empty() : Optional.of(image), own);
    }

    /** Returns the settings that a new topic would have with these overrides. */
    public List<Layered> newTopicLayers(ClusterImage image, Map<String, String> own) {
        return topicLayers(Optional.of(image), own);
    }

    private List<Layered> topicLayers(Optional<ClusterImage> image, Map<String, String> own) {
        List<Layered> all = new ArrayList<>();
        SettingTable.ofTopics().forEach((key, setting) -> {
            List<Layer> layers = new ArrayList<>(layer(setting, key, own, Source.TOPIC, "topic"));
            image.ifPresent(metadata -> layers.addAll(running(metadata, setting)));
            layers.addAll(started(setting));
            if (!layers.isEmpty()) {
                all.add(new Layered(key, setting, layers));
            }
        });
        return all;
    }

    public List<Layered> groupLayers(ClusterImage image, String group) {
        Map<String, String> own = image.settings(SettingsOwner.group(group));
        return SettingTable.ofGroups().entrySet().stream()
                .map(row -> new Layered(
                        row.getKey(),
                        row.getValue(),
                        concat(
                                layer(row.getValue(), row.getKey(), own, Source.GROUP, "group"),
                                started(row.getValue()))))
                .toList();
    }

    /** Returns this broker's settings for display, with configured values as they were written. */
    public SortedMap<String, SettingValue> ofBroker(ClusterImage image) {
        SortedMap<String, SettingValue> settings = new TreeMap<>(configured);
        SettingTable.ofBrokers()
                .forEach((key, setting) -> running(image, setting).stream()
                        .findFirst()
                        .ifPresent(layer -> settings.put(key, new SettingValue(layer.plain(), layer.origin()))));
        return settings;
    }

    /**
     * Returns a topic's settings for display. Those for compatibility with Kafka are included only if the topic sets
     * them.
     */
    public SortedMap<String, SettingValue> ofTopic(ClusterImage image, TopicImage topic) {
        SortedMap<String, SettingValue> settings = new TreeMap<>();
        for (Layered layered :
                topicLayers(topic.internal() ? Optional.empty() : Optional.of(image), topic.ownSettings())) {
            Layer holding = layered.layers().getFirst();
            if (layered.setting().section() != SettingSection.COMPATIBILITY || holding.source() == Source.TOPIC) {
                settings.put(layered.name(), new SettingValue(holding.plain(), holding.origin()));
            }
        }
        MirrorStateAsTopicSettings.of(image, topic.id())
                .forEach((key, value) -> settings.put(key, new SettingValue(value, "mirror")));
        return settings;
    }

    /** The values that were set while brokers run. Of any other setting the metadata have only a copy. */
    private List<Layer> running(ClusterImage image, Setting<?> setting) {
        if (!setting.changesAtRunTime()) {
            return List.of();
        }
        Map<String, String> own = image.settings(SettingsOwner.broker(self));
        return concat(
                layer(setting, setting.key(), own, Source.THIS_BROKER, "this broker"), ofAllBrokers(image, setting));
    }

    private static List<Layer> ofAllBrokers(ClusterImage image, Setting<?> setting) {
        return layer(
                setting, setting.key(), image.settings(SettingsOwner.ALL_BROKERS), Source.ALL_BROKERS, "all brokers");
    }

    private static List<Layer> layer(
            Setting<?> setting, String key, Map<String, String> values, Source source, String origin) {
        String value = values.get(key);
        return value == null ? List.of() : List.of(new Layer(key, setting.plainIfUnderstood(value), source, origin));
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

    private static List<Layer> concat(List<Layer> first, List<Layer> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }
}
