package io.lograft.broker.kafka.admin;

import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.broker.kafka.mapping.RequestDuplicateKeyFinder;
import io.lograft.broker.service.DynamicConfigService;
import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.broker.service.EffectiveSettingResolver.Layered;
import io.lograft.broker.service.SettingLimitChecker;
import io.lograft.broker.service.TopicAdminService;
import io.lograft.broker.service.TopicCommandBatch;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.SettingLayers;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterConfigsResource;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData.AlterableConfig;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Handles Kafka's AlterConfigs and IncrementalAlterConfigs requests for topics, brokers and groups. */
public final class AlterConfigsHandlers {
    private static final byte SET = 0;
    private static final byte DELETE = 1;
    private static final byte APPEND = 2;
    private static final byte SUBTRACT = 3;

    /**
     * An operator, a restore or a mirror sets these to protect records, so a tool's declarations rarely name them. Applying
     * the declarations must not resume deletions, weaken fsyncs, end the backup, or admit producers to a former source.
     */
    private static final Set<String> KEPT_UNLESS_NAMED = Set.of(
            OperationsSettingTable.SCHEMA_IDS_PAUSED.key(),
            RetentionSettingTable.DELETIONS_PAUSED.key(),
            RetentionSettingTable.UNCONFIRMED_METADATA.key(),
            GroupSettingTable.EARLIEST_RESET.key(),
            TopicSettingTable.FLUSH_MODE.key(),
            RemoteStorageSettingTable.REMOTE_STORAGE.topicKey(),
            TopicSettingTable.UNCONFIRMED_CHANGELOG.topicKey(),
            TopicSettingTable.READ_ONLY.topicKey());

    private record Resource(byte type, String name) {}

    private final KafkaMetadataView cluster;
    private final TopicAdminService topics;
    private final MetadataCommandBatchFactory batches;
    private final DynamicConfigService others;
    private final EffectiveSettingResolver sources;
    private final GroupConfigGuard groups;

    public AlterConfigsHandlers(
            KafkaMetadataView cluster,
            TopicAdminService topics,
            MetadataCommandBatchFactory batches,
            DynamicConfigService others,
            EffectiveSettingResolver sources,
            GroupConfigGuard groups) {
        this.cluster = cluster;
        this.topics = topics;
        this.batches = batches;
        this.others = others;
        this.sources = sources;
        this.groups = groups;
    }

    /** Handles AlterConfigs, which resets the settings that it does not name, except {@link #KEPT_UNLESS_NAMED}. */
    public void replace(KafkaRequestContext call) {
        AlterConfigsRequestData request = call.request();
        TopicCommandBatch batch = batches.begin(0);
        List<CompletableFuture<AlterConfigsResponseData.AlterConfigsResourceResponse>> results = new ArrayList<>();
        Function<AlterConfigsRequestData.AlterConfigsResource, Resource> named =
                each -> new Resource(each.resourceType(), each.resourceName());
        Set<Resource> repeated = RequestDuplicateKeyFinder.in(request.resources(), named);
        for (AlterConfigsRequestData.AlterConfigsResource resource : request.resources()) {
            Map<String, String> set = new HashMap<>();
            resource.configs().stream()
                    .filter(config -> config.value() != null)
                    .forEach(config -> set.put(config.name(), config.value()));
            Set<String> removed = new HashSet<>(
                    overrides(resource.resourceType(), resource.resourceName()).keySet());
            removed.removeAll(set.keySet());
            removed.removeAll(KEPT_UNLESS_NAMED);
            results.add(rejectDuplicates(
                            repeated.contains(named.apply(resource)),
                            RequestDuplicateKeyFinder.in(
                                    resource.configs(), AlterConfigsRequestData.AlterableConfig::name))
                    .orElseGet(() -> alter(
                            call,
                            batch,
                            resource.resourceType(),
                            resource.resourceName(),
                            set,
                            removed,
                            request.validateOnly()))
                    .thenApply(reply -> new AlterConfigsResponseData.AlterConfigsResourceResponse()
                            .setResourceType(resource.resourceType())
                            .setResourceName(resource.resourceName())
                            .setErrorCode(KafkaErrors.code(ApiKeys.ALTER_CONFIGS, reply.error()))
                            .setErrorMessage(reply.isOk() ? null : reply.message())));
        }
        batch.send();
        call.respondWith(KafkaRequestContext.all(results, all -> new AlterConfigsResponseData().setResponses(all)));
    }

    public void change(KafkaRequestContext call) {
        IncrementalAlterConfigsRequestData request = call.request();
        TopicCommandBatch batch = batches.begin(0);
        List<CompletableFuture<IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse>> results =
                new ArrayList<>();
        Function<AlterConfigsResource, Resource> named = each -> new Resource(each.resourceType(), each.resourceName());
        Set<Resource> repeated = RequestDuplicateKeyFinder.in(request.resources(), named);
        for (AlterConfigsResource resource : request.resources()) {
            Map<String, String> set = new HashMap<>();
            Set<String> removed = new HashSet<>();
            Optional<AlterableConfig> unknown = resource.configs().stream()
                    .filter(config -> config.configOperation() < SET || config.configOperation() > SUBTRACT)
                    .findFirst();
            if (unknown.isPresent()) {
                results.add(CompletableFuture.completedFuture(result(
                        resource,
                        MetadataCommandReply.refused(
                                ErrorCode.INVALID_REQUEST,
                                "setting " + unknown.get().name() + " with the unknown operation "
                                        + unknown.get().configOperation()))));
                continue;
            }
            for (AlterableConfig config : resource.configs()) {
                if (config.configOperation() == DELETE || (config.configOperation() == SET && config.value() == null)) {
                    removed.add(config.name());
                } else {
                    set.put(config.name(), newValue(resource, config));
                }
            }
            results.add(rejectDuplicates(
                            repeated.contains(named.apply(resource)),
                            RequestDuplicateKeyFinder.in(resource.configs(), AlterableConfig::name))
                    .orElseGet(() -> alter(
                            call,
                            batch,
                            resource.resourceType(),
                            resource.resourceName(),
                            set,
                            removed,
                            request.validateOnly()))
                    .thenApply(reply -> result(resource, reply)));
        }
        batch.send();
        call.respondWith(
                KafkaRequestContext.all(results, all -> new IncrementalAlterConfigsResponseData().setResponses(all)));
    }

    private static IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse result(
            AlterConfigsResource resource, MetadataCommandReply reply) {
        return new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName())
                .setErrorCode(KafkaErrors.code(ApiKeys.INCREMENTAL_ALTER_CONFIGS, reply.error()))
                .setErrorMessage(reply.isOk() ? null : reply.message());
    }

    private static Optional<CompletableFuture<MetadataCommandReply>> rejectDuplicates(
            boolean isResourceRepeated, Set<String> keys) {
        return (isResourceRepeated
                        ? Optional.of("the resource")
                        : keys.stream().findFirst().map(TopicNameAndConfigValidator::abbreviate))
                .map(what -> CompletableFuture.completedFuture(MetadataCommandReply.refused(
                        ErrorCode.INVALID_REQUEST, "the request names " + what + " twice")));
    }

    /** Returns the value after a SET, APPEND or SUBTRACT operation. */
    private String newValue(AlterConfigsResource resource, AlterableConfig config) {
        String value = KafkaProtocolConstants.orEmpty(config.value());
        if (config.configOperation() == SET) {
            return value;
        }
        String now = effectiveValue(resource, config.name());
        Set<String> words = new LinkedHashSet<>(split(now));
        if (config.configOperation() == APPEND) {
            words.addAll(split(value));
        } else {
            words.removeAll(new HashSet<>(split(value)));
        }
        return String.join(",", words);
    }

    /** Returns the value in effect, from whichever source, or an empty string. */
    private String effectiveValue(AlterConfigsResource resource, String key) {
        ClusterImage image = cluster.image();
        List<Layered> settings = switch (resource.resourceType()) {
            case KafkaProtocolConstants.TOPIC_CONFIG ->
                image.topic(resource.resourceName())
                        .map(topic -> sources.topicLayers(image, topic))
                        .orElse(List.of());
            case KafkaProtocolConstants.BROKER_CONFIG -> sources.brokerLayers(image);
            default -> List.of();
        };
        String inherited = settings.stream()
                .filter(setting -> setting.name().equals(key))
                .flatMap(setting -> setting.layers().stream())
                // The request may be about other brokers than this one.
                .filter(layer -> resource.resourceType() == KafkaProtocolConstants.TOPIC_CONFIG
                        || layer.source() != SettingLayers.Source.THIS_BROKER)
                .map(SettingLayers.Layer::plain)
                .findFirst()
                .orElse("");
        return overrides(resource.resourceType(), resource.resourceName()).getOrDefault(key, inherited);
    }

    private static List<String> split(String list) {
        return list.isBlank()
                ? List.of()
                : Arrays.stream(list.split(",", -1)).map(String::strip).toList();
    }

    /** The present settings, without defaults. */
    private Map<String, String> overrides(byte type, String name) {
        return type == KafkaProtocolConstants.TOPIC_CONFIG
                ? cluster.image().topic(name).map(TopicImage::configs).orElse(Collections.emptySortedMap())
                : owner(type, name)
                        .map(owner -> cluster.image().settings(owner))
                        .orElse(Collections.emptySortedMap());
    }

    private static Optional<SettingsOwner> owner(byte type, String name) {
        return switch (type) {
            case KafkaProtocolConstants.BROKER_CONFIG ->
                Optional.of(
                        name.isEmpty()
                                ? SettingsOwner.ALL_BROKERS
                                : new SettingsOwner(SettingsOwner.Kind.BROKER, name));
            case KafkaProtocolConstants.GROUP_CONFIG -> Optional.of(SettingsOwner.group(name));
            default -> Optional.empty();
        };
    }

    private CompletableFuture<MetadataCommandReply> alter(
            KafkaRequestContext call,
            TopicCommandBatch batch,
            byte type,
            String name,
            Map<String, String> set,
            Collection<String> removed,
            boolean validateOnly) {
        if (type == KafkaProtocolConstants.TOPIC_CONFIG) {
            return topics.in(batch).alter(name, set, removed, validateOnly);
        }
        if (type == KafkaProtocolConstants.GROUP_CONFIG) {
            Optional<MetadataCommandReply> refusal = SettingLimitChecker.refusalOfSession(sources, set);
            if (refusal.isPresent()) {
                return CompletableFuture.completedFuture(refusal.get());
            }
            return groups.change(
                    call.caller(),
                    new GroupConfigGuard.Change(name, set, removed, validateOnly),
                    allowed -> others.alter(
                            SettingsOwner.group(name), allowed.set(), allowed.removed(), allowed.isValidateOnly()));
        }
        return owner(type, name)
                .map(owner -> others.alter(owner, set, removed, validateOnly))
                .orElseGet(() -> CompletableFuture.completedFuture(MetadataCommandReply.refused(
                        ErrorCode.INVALID_REQUEST, DescribeConfigsHandler.UNSUPPORTED_TYPE_MESSAGE)));
    }
}
