package io.lograft.broker.kafka;

import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.RuntimeSettings;
import io.lograft.metadata.image.TopicImage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.Errors;

/** Shows settings of topics, brokers and groups, each with where its value comes from. */
final class ConfigDescriptions implements RequestHandler {
    static final byte TOPIC = 2;
    static final byte BROKER = 4;
    static final byte GROUP = 32;

    static final String OWNERS = "topics, brokers and groups have settings, no others have any here";

    /** Each topic has its own value of these; one that equals the broker's counts as the default. */
    static final Set<String> OF_EVERY_TOPIC = Set.of("min.insync.replicas", "flush.mode");

    private static final byte OF_TOPIC = 1;
    private static final byte OF_RUNNING_BROKER = 2;
    private static final byte OF_ALL_BROKERS = 3;
    private static final byte OF_BROKERS_FILE = 4;
    private static final byte DEFAULT = 5;
    private static final byte OF_GROUP = 8;

    private final KafkaCluster cluster;
    private final KafkaService.Defaults defaults;

    ConfigDescriptions(KafkaCluster cluster, KafkaService.Defaults defaults) {
        this.cluster = cluster;
        this.defaults = defaults;
    }

    /** Values from one place; a value counts unless an earlier place has one, too. */
    private record Place(byte source, Map<String, String> values) {}

    @Override
    public void handle(Call call) {
        DescribeConfigsRequestData request = call.request();
        DescribeConfigsResponseData response = new DescribeConfigsResponseData();
        for (DescribeConfigsResource resource : new LinkedHashSet<>(request.resources())) {
            DescribeConfigsResult result = new DescribeConfigsResult()
                    .setResourceType(resource.resourceType())
                    .setResourceName(resource.resourceName());
            describe(resource, result);
            // KafkaJS and Sarama ask for all settings by an empty list.
            if (resource.configurationKeys() != null
                    && !resource.configurationKeys().isEmpty()) {
                result.configs()
                        .removeIf(config -> !resource.configurationKeys().contains(config.name()));
            }
            if (!request.includeSynonyms()) {
                result.configs().forEach(config -> config.setSynonyms(List.of()));
            }
            response.results().add(result);
        }
        call.answer(response);
    }

    private void describe(DescribeConfigsResource resource, DescribeConfigsResult result) {
        String name = resource.resourceName();
        switch (resource.resourceType()) {
            case TOPIC -> {
                Optional<TopicImage> topic = cluster.image().topic(name);
                if (topic.isEmpty()) {
                    refuse(result, Errors.UNKNOWN_TOPIC_OR_PARTITION, "no topic has the name '" + name + "'");
                    return;
                }
                result.setConfigs(ofTopic(topic.get()));
            }
            case BROKER -> describeBroker(name, result);
            case GROUP ->
                result.setConfigs(configs(
                        defaults.groups().keySet(),
                        new Place(OF_GROUP, cluster.image().settings(SettingsOwner.group(name))),
                        new Place(DEFAULT, defaults.groups())));
            default -> refuse(result, Errors.INVALID_REQUEST, OWNERS);
        }
    }

    List<DescribeConfigsResourceResult> ofTopic(TopicImage topic) {
        SortedMap<String, String> own = topic.ownSettings();
        // Tools copy a topic's own settings to other clusters, and delete those that they did not set.
        OF_EVERY_TOPIC.forEach(key -> own.remove(key, defaults.topics().get(key)));
        return configs(
                defaults.topics().keySet(),
                new Place(OF_TOPIC, own),
                new Place(OF_ALL_BROKERS, RuntimeSettings.ofAllBrokers(cluster.image(), topic)),
                new Place(DEFAULT, defaults.topics()));
    }

    private void describeBroker(String name, DescribeConfigsResult result) {
        SortedMap<String, String> ofAll = cluster.image().settings(SettingsOwner.ALL_BROKERS);
        if (name.isEmpty()) {
            result.setConfigs(configs(ofAll.keySet(), new Place(OF_ALL_BROKERS, ofAll)));
            return;
        }
        if (!name.equals(cluster.self().toString())) {
            refuse(result, Errors.INVALID_REQUEST, "this is broker " + cluster.self() + ", not " + name);
            return;
        }
        SortedMap<String, String> own = cluster.image().settings(SettingsOwner.broker(cluster.self()));
        Set<String> keys = new TreeSet<>(defaults.broker().keySet());
        keys.addAll(ofAll.keySet());
        keys.addAll(own.keySet());
        result.setConfigs(configs(
                keys,
                new Place(OF_RUNNING_BROKER, own),
                new Place(OF_ALL_BROKERS, ofAll),
                new Place(OF_BROKERS_FILE, defaults.broker())));
        result.configs()
                .forEach(config -> config.setReadOnly(!own.containsKey(config.name())
                        && !RuntimeSettings.topicKeys().containsKey(config.name())));
    }

    private static void refuse(DescribeConfigsResult result, Errors error, String message) {
        result.setErrorCode(error.code()).setErrorMessage(message);
    }

    private static List<DescribeConfigsResourceResult> configs(Set<String> keys, Place... places) {
        List<DescribeConfigsResourceResult> configs = new ArrayList<>();
        for (String key : keys) {
            List<DescribeConfigsSynonym> values = new ArrayList<>();
            for (Place place : places) {
                if (place.values().containsKey(key)) {
                    values.add(new DescribeConfigsSynonym()
                            .setName(key)
                            .setValue(place.values().get(key))
                            .setSource(place.source()));
                }
            }
            configs.add(new DescribeConfigsResourceResult()
                    .setName(key)
                    .setValue(values.getFirst().value())
                    .setConfigSource(values.getFirst().source())
                    .setConfigType(SettingType.of(key).number())
                    .setSynonyms(values));
        }
        return configs;
    }
}
