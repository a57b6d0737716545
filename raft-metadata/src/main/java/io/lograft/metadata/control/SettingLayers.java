package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.BrokerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Reads settings as they apply on one broker. A value comes from the first {@link Source} that has it: the topic or
 * group, this broker, all brokers, the file, and the default. Code that describes a setting asks this
 * class, and code that acts on a broker's setting asks it through {@link BrokerSettings}. Pure.
 */
public record SettingLayers(ClusterImage image, BrokerId broker) {
    /** The origin of a value that is not set anywhere. */
    public static final String DEFAULT_ORIGIN = "default";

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

    /** The values of one owner in the metadata. */
    private record Stored(Map<String, String> values, Source source, String origin) {
        Optional<Layer> layer(Setting<?> setting, String key) {
            return Optional.ofNullable(values.get(key))
                    .map(value -> new Layer(key, setting.plainIfUnderstood(value), source, origin));
        }
    }

    /** Returns the layers that operators change at run time, the one that wins first. */
    private List<Stored> runTimeLayers() {
        return List.of(
                new Stored(image.settings(SettingsOwner.broker(broker)), Source.THIS_BROKER, "this broker"),
                new Stored(image.settings(SettingsOwner.ALL_BROKERS), Source.ALL_BROKERS, "all brokers"));
    }

    /**
     * Returns all values of a broker's setting, the one that applies first.
     *
     * @param started the value that the broker was started with, and the default
     */
    public List<Layer> ofBroker(Setting<?> setting, List<Layer> started) {
        List<Layer> lower = new ArrayList<>(started);
        clusterDefault(setting)
                .ifPresent(text -> lower.add(new Layer(setting.key(), text, Source.DEFAULT, DEFAULT_ORIGIN)));
        return withOverrides(setting, lower);
    }

    /** Returns a default that depends on when the cluster was founded, so that the table of settings cannot have it. */
    private Optional<String> clusterDefault(Setting<?> setting) {
        return setting.key().equals(TopicSettingTable.FLUSH_MODE.key())
                ? Optional.of(DurabilityDefaults.text(image.defaultFlushMode()))
                : Optional.empty();
    }

    private List<Layer> withOverrides(Setting<?> setting, List<Layer> started) {
        List<Layer> layers = new ArrayList<>();
        // Of any other setting the metadata have only a copy.
        if (setting.changesAtRunTime()) {
            runTimeLayers()
                    .forEach(stored -> stored.layer(setting, setting.key()).ifPresent(layers::add));
        }
        Optional.ofNullable(image.settings(SettingsOwner.ALL_BROKERS).get(DurabilityDefaults.fileKey(setting)))
                .filter(agreed ->
                        started.isEmpty() || !started.getFirst().plain().equals(agreed))
                .map(agreed ->
                        new Layer(setting.key(), agreed, Source.CONFIGURATION, "the cluster, until all files agree"))
                .ifPresent(layers::add);
        layers.addAll(started);
        return layers;
    }

    /** Returns all values of a topic's setting, the one that applies first. */
    public List<Layer> ofTopic(Setting<?> setting, Map<String, String> own, boolean isInternal, List<Layer> started) {
        List<Layer> layers = new ArrayList<>();
        new Stored(own, Source.TOPIC, "topic")
                .layer(setting, setting.topicKey())
                .ifPresent(layers::add);
        layers.addAll(inherits(isInternal, setting) ? ofBroker(setting, started) : started);
        return layers;
    }

    /** Returns all values of a group's setting, the one that applies first. */
    public List<Layer> ofGroup(Setting<?> setting, String group, List<Layer> started) {
        List<Layer> layers = new ArrayList<>();
        new Stored(image.settings(SettingsOwner.group(group)), Source.GROUP, "group")
                .layer(setting, setting.keys().group())
                .ifPresent(layers::add);
        layers.addAll(ofBroker(setting, started));
        return layers;
    }

    /** Returns the value of a broker's setting that overrides its file; empty if the file applies. */
    public <T> Optional<T> override(Setting<T> setting) {
        return plainOverride(setting).map(setting.values()::parse);
    }

    /** Returns the plain value of a broker's setting. {@code configured} returns the one that it was started with. */
    Optional<String> plainValue(Setting<?> setting, Function<Setting<?>, Optional<String>> configured) {
        return plainOverride(setting)
                .or(() -> configured.apply(setting))
                .or(setting::defaultText)
                .or(() -> clusterDefault(setting));
    }

    Optional<String> plainOverride(Setting<?> setting) {
        return withOverrides(setting, List.of()).stream().findFirst().map(Layer::plain);
    }

    /** Returns a topic's settings that override this broker's file, under their topic keys. */
    public SortedMap<String, String> overrides(TopicImage topic) {
        return overrides(topic.configs(), isOfBrokers(topic));
    }

    /** Returns the overrides of a client's topic without settings of its own. Internal topics get some of them. */
    public SortedMap<String, String> inherited() {
        return overrides(Map.of(), false);
    }

    /** Returns the overrides that a deleted topic would have after its restore. */
    public SortedMap<String, String> overrides(DeletedTopicRecord deleted) {
        return overrides(deleted.topic().configs(), false);
    }

    private SortedMap<String, String> overrides(Map<String, String> own, boolean isInternal) {
        SortedMap<String, String> overrides = new TreeMap<>();
        runTimeLayers().reversed().forEach(stored -> overrides.putAll(topicDefaults(stored.values(), isInternal)));
        overrides.putAll(own);
        return overrides;
    }

    /** Returns the defaults for clients' topics that were set for all brokers at run time, under their topic keys. */
    public static SortedMap<String, String> topicDefaults(ClusterImage image) {
        return topicDefaults(image.settings(SettingsOwner.ALL_BROKERS), false);
    }

    private static SortedMap<String, String> topicDefaults(Map<String, String> byBrokerKey, boolean isInternal) {
        SortedMap<String, String> defaults = new TreeMap<>();
        byBrokerKey.forEach((key, value) -> {
            Setting<?> setting = SettingTable.ofBrokers().get(key);
            if (setting != null && !setting.topicKey().isEmpty() && inherits(isInternal, setting)) {
                defaults.put(setting.topicKey(), value);
            }
        });
        return defaults;
    }

    /** The probe's topic is internal, but has to fail wherever a client's topic would. */
    public static boolean isOfBrokers(TopicImage topic) {
        return topic.internal() && !topic.isProbe();
    }

    /** Of the changes at run time, only the {@link DurabilityDefaults} reach the brokers' own topics. */
    private static boolean inherits(boolean isInternal, Setting<?> setting) {
        return !isInternal || setting.change() == Setting.Change.FOR_ALL_BROKERS;
    }
}
