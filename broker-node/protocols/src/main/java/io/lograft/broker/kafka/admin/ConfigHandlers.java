package io.lograft.broker.kafka.admin;

import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.mapping.KafkaCluster;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaFields;
import io.lograft.broker.kafka.mapping.Repeats;
import io.lograft.broker.queue.service.DeadLetterGuard;
import io.lograft.broker.service.CommandBatch;
import io.lograft.broker.service.RuntimeChanges;
import io.lograft.broker.service.SettingLimits;
import io.lograft.broker.service.SettingSources;
import io.lograft.broker.service.SettingSources.Layered;
import io.lograft.broker.service.TopicChanges;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.TopicRules;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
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
public final class ConfigHandlers {
    private static final byte SET = 0;
    private static final byte DELETE = 1;
    private static final byte APPEND = 2;
    private static final byte SUBTRACT = 3;

    private record Resource(byte type, String name) {}

    private final KafkaCluster cluster;
    private final TopicChanges topics;
    private final RequestBatches batches;
    private final RuntimeChanges others;
    private final SettingSources sources;
    private final DeadLetterGuard deadLetters;

    public ConfigHandlers(
            KafkaCluster cluster,
            TopicChanges topics,
            RequestBatches batches,
            RuntimeChanges others,
            SettingSources sources,
            DeadLetterGuard deadLetters) {
        this.cluster = cluster;
        this.topics = topics;
        this.batches = batches;
        this.others = others;
        this.sources = sources;
        this.deadLetters = deadLetters;
    }

    /** Handles AlterConfigs, which resets every setting that it does not name to its default. */
    public void replace(Call call) {
        AlterConfigsRequestData request = call.request();
        CommandBatch batch = batches.begin(0);
        List<CompletableFuture<AlterConfigsResponseData.AlterConfigsResourceResponse>> results = new ArrayList<>();
        Function<AlterConfigsRequestData.AlterConfigsResource, Resource> named =
                each -> new Resource(each.resourceType(), each.resourceName());
        Set<Resource> repeated = Repeats.in(request.resources(), named);
        for (AlterConfigsRequestData.AlterConfigsResource resource : request.resources()) {
            Map<String, String> set = new HashMap<>();
            resource.configs().stream()
                    .filter(config -> config.value() != null)
                    .forEach(config -> set.put(config.name(), config.value()));
            Set<String> removed = new HashSet<>(
                    present(resource.resourceType(), resource.resourceName()).keySet());
            removed.removeAll(set.keySet());
            results.add(refusalOfRepeats(
                            repeated.contains(named.apply(resource)),
                            Repeats.in(resource.configs(), AlterConfigsRequestData.AlterableConfig::name))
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
        call.answerWith(Call.all(results, all -> new AlterConfigsResponseData().setResponses(all)));
    }

    public void change(Call call) {
        IncrementalAlterConfigsRequestData request = call.request();
        CommandBatch batch = batches.begin(0);
        List<CompletableFuture<IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse>> results =
                new ArrayList<>();
        Function<AlterConfigsResource, Resource> named = each -> new Resource(each.resourceType(), each.resourceName());
        Set<Resource> repeated = Repeats.in(request.resources(), named);
        for (AlterConfigsResource resource : request.resources()) {
            Map<String, String> set = new HashMap<>();
            Set<String> removed = new HashSet<>();
            Optional<AlterableConfig> unknown = resource.configs().stream()
                    .filter(config -> config.configOperation() < SET || config.configOperation() > SUBTRACT)
                    .findFirst();
            if (unknown.isPresent()) {
                results.add(CompletableFuture.completedFuture(result(
                        resource,
                        CommandReply.refused(
                                ErrorCode.INVALID_REQUEST,
                                "setting " + unknown.get().name() + " with the unknown operation "
                                        + unknown.get().configOperation()))));
                continue;
            }
            for (AlterableConfig config : resource.configs()) {
                if (config.configOperation() == DELETE || (config.configOperation() == SET && config.value() == null)) {
                    removed.add(config.name());
                } else {
                    set.put(config.name(), changed(resource, config));
                }
            }
            results.add(refusalOfRepeats(
                            repeated.contains(named.apply(resource)),
                            Repeats.in(resource.configs(), AlterableConfig::name))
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
        call.answerWith(Call.all(results, all -> new IncrementalAlterConfigsResponseData().setResponses(all)));
    }

    private static IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse result(
            AlterConfigsResource resource, CommandReply reply) {
        return new IncrementalAlterConfigsResponseData.AlterConfigsResourceResponse()
                .setResourceType(resource.resourceType())
                .setResourceName(resource.resourceName())
                .setErrorCode(KafkaErrors.code(ApiKeys.INCREMENTAL_ALTER_CONFIGS, reply.error()))
                .setErrorMessage(reply.isOk() ? null : reply.message());
    }

    private static Optional<CompletableFuture<CommandReply>> refusalOfRepeats(
            boolean isResourceRepeated, Set<String> keys) {
        return (isResourceRepeated
                        ? Optional.of("the resource")
                        : keys.stream().findFirst().map(TopicRules::abbreviate))
                .map(what -> CompletableFuture.completedFuture(
                        CommandReply.refused(ErrorCode.INVALID_REQUEST, "the request names " + what + " twice")));
    }

    /** Returns the value after a SET, APPEND or SUBTRACT operation. */
    private String changed(AlterConfigsResource resource, AlterableConfig config) {
        String value = KafkaFields.orEmpty(config.value());
        if (config.configOperation() == SET) {
            return value;
        }
        String now = holding(resource, config.name());
        Set<String> words = new LinkedHashSet<>(split(now));
        if (config.configOperation() == APPEND) {
            words.addAll(split(value));
        } else {
            words.removeAll(new HashSet<>(split(value)));
        }
        return String.join(",", words);
    }

    /** Returns the value in effect, from whichever source, or an empty string. */
    private String holding(AlterConfigsResource resource, String key) {
        ClusterImage image = cluster.image();
        List<Layered> settings = switch (resource.resourceType()) {
            case KafkaFields.TOPIC_CONFIG ->
                image.topic(resource.resourceName())
                        .map(topic -> sources.topicLayers(image, topic))
                        .orElse(List.of());
            case KafkaFields.BROKER_CONFIG -> sources.brokerLayers(image);
            default -> List.of();
        };
        String inherited = settings.stream()
                .filter(setting -> setting.name().equals(key))
                .flatMap(setting -> setting.layers().stream())
                // The request may be about other brokers than this one.
                .filter(layer -> resource.resourceType() == KafkaFields.TOPIC_CONFIG
                        || layer.source() != SettingSources.Source.THIS_BROKER)
                .map(SettingSources.Layer::plain)
                .findFirst()
                .orElse("");
        return present(resource.resourceType(), resource.resourceName()).getOrDefault(key, inherited);
    }

    private static List<String> split(String list) {
        return list.isBlank()
                ? List.of()
                : Arrays.stream(list.split(",", -1)).map(String::strip).toList();
    }

    /** The present settings, without defaults. */
    private Map<String, String> present(byte type, String name) {
        return type == KafkaFields.TOPIC_CONFIG
                ? cluster.image().topic(name).map(TopicImage::configs).orElse(Collections.emptySortedMap())
                : owner(type, name)
                        .map(owner -> cluster.image().settings(owner))
                        .orElse(Collections.emptySortedMap());
    }

    private static Optional<SettingsOwner> owner(byte type, String name) {
        return switch (type) {
            case KafkaFields.BROKER_CONFIG ->
                Optional.of(
                        name.isEmpty()
                                ? SettingsOwner.ALL_BROKERS
                                : new SettingsOwner(SettingsOwner.Kind.BROKER, name));
            case KafkaFields.GROUP_CONFIG -> Optional.of(SettingsOwner.group(name));
            default -> Optional.empty();
        };
    }

    private CompletableFuture<CommandReply> alter(
            Call call,
            CommandBatch batch,
            byte type,
            String name,
            Map<String, String> set,
            Collection<String> removed,
            boolean validateOnly) {
        if (type == KafkaFields.TOPIC_CONFIG) {
            return topics.in(batch).alter(name, set, removed, validateOnly);
        }
        if (type == KafkaFields.GROUP_CONFIG) {
            Optional<CommandReply> refusal = SettingLimits.refusalOfSession(sources, set);
            if (refusal.isPresent()) {
                return CompletableFuture.completedFuture(refusal.get());
            }
            return deadLetters.change(
                    Optional.of(call.caller()),
                    new DeadLetterGuard.Change(name, set, removed, List.of(), validateOnly),
                    (values, keys, isValidateOnly) ->
                            others.alter(SettingsOwner.group(name), values, keys, isValidateOnly));
        }
        return owner(type, name)
                .map(owner -> others.alter(owner, set, removed, validateOnly))
                .orElseGet(() -> CompletableFuture.completedFuture(
                        CommandReply.refused(ErrorCode.INVALID_REQUEST, ConfigDescriptions.OWNERS)));
    }
}
