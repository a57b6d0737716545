package io.lograft.broker.kafka.admin;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.AclAndUserExportCodec;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.broker.service.EffectiveSettingResolver.Layered;
import io.lograft.broker.service.MirrorStateAsTopicSettings;
import io.lograft.broker.service.UserAclQuotaChangeService;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.control.DynamicSettings;
import io.lograft.metadata.control.SettingLayers.Source;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.HiddenSettings;
import io.lograft.metadata.setting.SettingType;
import io.lograft.metadata.setting.StorageSettingTable;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResourceResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsSynonym;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles Kafka's DescribeConfigs request, which returns the settings of topics, brokers and groups with the source of
 * each value.
 */
public final class DescribeConfigsHandler implements KafkaRequestHandler {

    static final String UNSUPPORTED_TYPE_MESSAGE = "only topics, brokers and groups have settings";

    /** The topic settings that Kafka does not have. The manual's file for MirrorMaker has the same pattern. */
    static final Pattern OWN_TOPIC_KEYS = Pattern.compile(
            "flush.mode|read.only|changelog.unconfirmed|remote.upload.interval.ms|remote.restore.hold.ms|.*schema.validation.*|.*subject.name.strategy");

    private final KafkaMetadataView cluster;
    private final EffectiveSettingResolver sources;

    public DescribeConfigsHandler(KafkaMetadataView cluster, EffectiveSettingResolver sources) {
        this.cluster = cluster;
        this.sources = sources;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        DescribeConfigsRequestData request = call.request();
        DescribeConfigsResponseData response = new DescribeConfigsResponseData();
        for (DescribeConfigsResource resource : new LinkedHashSet<>(request.resources())) {
            DescribeConfigsResult result = new DescribeConfigsResult()
                    .setResourceType(resource.resourceType())
                    .setResourceName(resource.resourceName());
            if (resource.resourceType() == AclAndUserExportCodec.RESOURCE_TYPE
                    && request.resources().size() == 1) {
                exportAccess(call.caller(), result);
            } else {
                describe(resource, result);
            }
            // KafkaJS and Sarama ask for all settings by an empty list.
            if (resource.configurationKeys() != null
                    && !resource.configurationKeys().isEmpty()) {
                result.configs()
                        .removeIf(config -> !resource.configurationKeys().contains(config.name()));
            }
            if (!request.includeSynonyms()) {
                result.configs().forEach(config -> config.setSynonyms(List.of()));
            }
            if (!request.includeDocumentation()) {
                result.configs().forEach(config -> config.setDocumentation(null));
            }
            response.results().add(result);
        }
        call.respond(response);
    }

    /**
     * Exports users and ACLs. They include all password hashes, so the permission is required even if ACLs are not
     * enforced yet.
     */
    private void exportAccess(Caller caller, DescribeConfigsResult result) {
        boolean isAllowed = UserAclQuotaChangeService.refusalOf(caller).isEmpty()
                && caller.authorizer()
                        .acls()
                        .decide(caller.identity(), Operation.ALTER_ACCESS, Resource.CLUSTER)
                        .isAllowed();
        if (isAllowed) {
            result.setConfigs(
                    AclAndUserExportCodec.write(cluster.image().access().values()));
        } else {
            refuse(result, Errors.CLUSTER_AUTHORIZATION_FAILED, "this needs a user who may change users and ACLs");
        }
    }

    private void describe(DescribeConfigsResource resource, DescribeConfigsResult result) {
        String name = resource.resourceName();
        switch (resource.resourceType()) {
            case KafkaProtocolConstants.TOPIC_CONFIG -> {
                Optional<TopicImage> topic = cluster.image().topic(name);
                if (topic.isEmpty()) {
                    refuse(result, Errors.UNKNOWN_TOPIC_OR_PARTITION, "no topic has the name '" + name + "'");
                    return;
                }
                result.setConfigs(ofTopic(topic.get()));
            }
            case KafkaProtocolConstants.BROKER_CONFIG -> describeBroker(name, result);
            case KafkaProtocolConstants.GROUP_CONFIG -> result.setConfigs(ofGroup(name));
            default -> refuse(result, Errors.INVALID_REQUEST, UNSUPPORTED_TYPE_MESSAGE);
        }
    }

    List<DescribeConfigsResourceResult> ofTopic(TopicImage topic) {
        List<DescribeConfigsResourceResult> configs = topicConfigs(sources.topicLayers(cluster.image(), topic));
        // They count as defaults, because tools copy a topic's own settings to other clusters.
        MirrorStateAsTopicSettings.of(cluster.image(), topic.id())
                .forEach((name, value) -> configs.add(new DescribeConfigsResourceResult()
                        .setName(name)
                        .setValue(value)
                        .setReadOnly(true)
                        .setConfigSource(number(Source.DEFAULT))
                        .setConfigType(number(SettingType.STRING))));
        return configs;
    }

    /** Returns the configs that a new topic with these overrides would have, for a validate-only request. */
    List<DescribeConfigsResourceResult> ofNewTopic(Map<String, String> own) {
        return topicConfigs(sources.newTopicLayers(cluster.image(), own));
    }

    private List<DescribeConfigsResourceResult> topicConfigs(List<Layered> settings) {
        int version = cluster.image().metadataVersion();
        List<DescribeConfigsResourceResult> configs =
                configs(settings, layered -> TopicNameAndConfigValidator.missingFeature(layered.setting(), version));
        // MirrorMaker gives its target topic each writable value that was set at run time, also an inherited one.
        for (DescribeConfigsResourceResult config : configs) {
            boolean isInherited = config.configSource() == number(Source.ALL_BROKERS)
                    || config.configSource() == number(Source.THIS_BROKER);
            config.setReadOnly(
                    isInherited && OWN_TOPIC_KEYS.matcher(config.name()).matches());
        }
        return configs;
    }

    private List<DescribeConfigsResourceResult> ofGroup(String name) {
        int version = cluster.image().metadataVersion();
        return configs(
                sources.groupLayers(cluster.image(), name),
                layered -> DynamicSettings.missingFeature(layered.setting(), version));
    }

    private static boolean isHiddenAndUnset(Layered layered) {
        return HiddenSettings.has(layered.name())
                && layered.layers().stream().allMatch(layer -> layer.source() == Source.DEFAULT);
    }

    private void describeBroker(String name, DescribeConfigsResult result) {
        if (!name.isEmpty() && !name.equals(cluster.self().toString())) {
            refuse(result, Errors.INVALID_REQUEST, "this is broker " + cluster.self() + ", not " + name);
            return;
        }
        for (Layered layered :
                name.isEmpty() ? sources.allBrokersLayers(cluster.image()) : sources.brokerLayers(cluster.image())) {
            if (isUnsetThrottle(layered) || isHiddenAndUnset(layered)) {
                continue;
            }
            DescribeConfigsResourceResult config =
                    config(layered).setReadOnly(!layered.setting().changesAtRunTime());
            result.configs().add(config);
            String kafkaKey = layered.setting().keys().kafka();
            if (!kafkaKey.isEmpty()) {
                result.configs().add(config.duplicate().setName(kafkaKey));
            }
        }
    }

    /** Kafka leaves out a throttle that is not set, and tools take any that they find for an operator's. */
    private static boolean isUnsetThrottle(Layered layered) {
        return layered.setting().equals(StorageSettingTable.MOVE_BYTES_PER_SECOND)
                ? layered.layers().getFirst().source() == Source.DEFAULT
                : layered.layers().isEmpty() && !layered.setting().isInFile();
    }

    private static void refuse(DescribeConfigsResult result, Errors error, String message) {
        result.setErrorCode(error.code()).setErrorMessage(message);
    }

    /** Leaves out the settings that wait for a later metadata version, because tools send back all that they see. */
    private static List<DescribeConfigsResourceResult> configs(
            List<Layered> settings, Function<Layered, Optional<Feature>> missingFeature) {
        return new ArrayList<>(settings.stream()
                .filter(layered -> missingFeature.apply(layered).isEmpty())
                .map(DescribeConfigsHandler::config)
                .toList());
    }

    private static DescribeConfigsResourceResult config(Layered layered) {
        List<DescribeConfigsSynonym> values = layered.layers().stream()
                .map(layer -> new DescribeConfigsSynonym()
                        .setName(layer.key())
                        .setValue(layer.plain())
                        .setSource(number(layer.source())))
                .toList();
        return new DescribeConfigsResourceResult()
                .setName(layered.name())
                .setValue(values.isEmpty() ? null : values.getFirst().value())
                .setConfigSource(
                        values.isEmpty()
                                ? number(Source.DEFAULT)
                                : values.getFirst().source())
                .setConfigType(number(layered.setting().values().type()))
                .setDocumentation(layered.setting().description())
                .setSynonyms(values);
    }

    private static byte number(Source source) {
        return switch (source) {
            case TOPIC -> 1;
            case THIS_BROKER -> 2;
            case ALL_BROKERS -> 3;
            case CONFIGURATION -> 4;
            case DEFAULT -> 5;
            case GROUP -> 8;
        };
    }

    private static byte number(SettingType type) {
        return switch (type) {
            case BOOLEAN -> 1;
            case STRING -> 2;
            case INT -> 3;
            case LONG -> 5;
            case DOUBLE -> 6;
            case LIST -> 7;
        };
    }
}
