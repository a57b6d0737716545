package io.lograft.broker.api.operations;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.EffectiveSettingResolver;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.control.SettingLayers;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.DescribeTopicSettingsRequest;
import io.lograft.proto.v1.DescribeTopicSettingsResponse;
import io.lograft.proto.v1.OperationsServiceGrpc;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.Supplier;

/** Serves {@code DescribeTopicSettings}, from which a client can tell a topic's settings at every broker. Thread-safe. */
record TopicSettingsDescriber(ClusterState state, EffectiveSettingResolver settings, PeerCalls peers) {
    private static final int TOPICS_MAX = 1_000;

    /** Without a caller, no ACLs are checked. */
    CompletableFuture<DescribeTopicSettingsResponse> describe(
            Optional<Caller> caller, DescribeTopicSettingsRequest request) {
        if (request.getTopicsCount() > TOPICS_MAX) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_REQUEST, "a request may name at most " + TOPICS_MAX + " topics");
        }
        BiPredicate<Operation, Resource> may =
                (operation, resource) -> caller.stream().allMatch(who -> who.may(operation, resource));
        ClusterImage image = state.image();
        List<String> names = request.getTopicsList().stream()
                .distinct()
                .filter(name -> may.test(Operation.DESCRIBE_CONFIGS, Resource.topic(name)))
                .toList();
        DescribeTopicSettingsResponse.Builder response = DescribeTopicSettingsResponse.newBuilder();
        names.forEach(name -> image.topic(name).ifPresent(topic -> response.addTopics(topic(image, topic))));
        if (may.test(Operation.DESCRIBE, Resource.CLUSTER)) {
            request.getTopicsList().stream()
                    .filter(image.remote()::hasRestorable)
                    .forEach(response::addRestorableTopics);
        }
        boolean seesBrokers = may.test(Operation.DESCRIBE_CONFIGS, Resource.CLUSTER);
        CompletableFuture<DescribeTopicSettingsResponse.Builder> all = CompletableFuture.completedFuture(response);
        if (request.getIncludeBrokers() && (seesBrokers || !names.isEmpty())) {
            for (BrokerId id : request.getOwnBrokerOnly() ? List.of(state.self()) : replicaBrokers(image)) {
                all = all.thenCombine(
                        ask(image, id),
                        (sum, broker) -> sum.addBrokers(
                                seesBrokers
                                        ? broker
                                        : broker.toBuilder().clearOwnKeys().build()));
            }
        }
        return all.thenApply(DescribeTopicSettingsResponse.Builder::build);
    }

    /** A broker that has become a controller-only node keeps its replicas until they are moved. */
    private static List<BrokerId> replicaBrokers(ClusterImage image) {
        return image.brokers().keySet().stream()
                .filter(id -> !image.isControllerOnly(id)
                        || image.topics().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .anyMatch(partition -> partition.replicaIds().contains(id)))
                .toList();
    }

    private DescribeTopicSettingsResponse.Topic topic(ClusterImage image, TopicImage topic) {
        DescribeTopicSettingsResponse.Topic.Builder described = DescribeTopicSettingsResponse.Topic.newBuilder()
                .setName(topic.name())
                .setWantedReplicaCount(topic.partitions().stream()
                        .mapToInt(PartitionImage::wantedReplicaCount)
                        .reduce(topic.growth().wantedReplicaCount(), Math::max));
        for (EffectiveSettingResolver.Layered setting : settings.topicLayers(image, topic)) {
            SettingLayers.Layer holding = setting.layers().getFirst();
            if (holding.source() == SettingLayers.Source.TOPIC) {
                described.putSettings(setting.name(), holding.plain());
            }
        }
        image.mirrors()
                .link(topic.id())
                .filter(link -> link.isReadOnly())
                .ifPresent(link -> described.setMirror(link.mirror()));
        return described.build();
    }

    private CompletableFuture<DescribeTopicSettingsResponse.Broker> ask(ClusterImage image, BrokerId id) {
        if (id.equals(state.self())) {
            return CompletableFuture.completedFuture(broker(image, settings, true));
        }
        Supplier<DescribeTopicSettingsResponse.Broker> fromMetadata =
                () -> broker(image, new EffectiveSettingResolver(id, Map.of()), false);
        if (!image.brokers().get(id).isLive()) {
            return CompletableFuture.completedFuture(fromMetadata.get());
        }
        DescribeTopicSettingsRequest own = DescribeTopicSettingsRequest.newBuilder()
                .setIncludeBrokers(true)
                .setOwnBrokerOnly(true)
                .build();
        return peers.call(id, OperationsServiceGrpc.getDescribeTopicSettingsMethod(), own)
                .thenApply(answer -> answer.getBrokers(0))
                .exceptionally(silent -> fromMetadata.get());
    }

    private static DescribeTopicSettingsResponse.Broker broker(
            ClusterImage image, EffectiveSettingResolver resolver, boolean knowsFile) {
        DescribeTopicSettingsResponse.Broker.Builder broker = DescribeTopicSettingsResponse.Broker.newBuilder()
                .setBrokerId(resolver.self().value())
                .addAllOwnKeys(image.settings(SettingsOwner.broker(resolver.self())).keySet().stream()
                        .filter(key -> Optional.ofNullable(
                                        SettingTable.ofBrokers().get(key))
                                .filter(Setting::changesAtRunTime)
                                .isPresent())
                        .toList());
        for (EffectiveSettingResolver.Layered setting : resolver.newTopicLayers(image, Map.of())) {
            List<SettingLayers.Layer> known = setting.layers().stream()
                    .filter(layer -> knowsFile || !setting.setting().isInFile() || isInMetadata(layer))
                    .toList();
            DescribeTopicSettingsResponse.Default.Builder inherited =
                    DescribeTopicSettingsResponse.Default.newBuilder();
            known.stream()
                    .findFirst()
                    .ifPresent(layer -> inherited
                            .setValue(layer.plain())
                            .setIsOwn(layer.source() == SettingLayers.Source.THIS_BROKER));
            known.stream()
                    .filter(layer -> layer.source() != SettingLayers.Source.ALL_BROKERS)
                    .findFirst()
                    .ifPresent(layer -> inherited.setValueWithoutAllBrokers(layer.plain()));
            broker.putDefaults(setting.name(), inherited.build());
        }
        return broker.build();
    }

    private static boolean isInMetadata(SettingLayers.Layer layer) {
        return layer.source() == SettingLayers.Source.THIS_BROKER || layer.source() == SettingLayers.Source.ALL_BROKERS;
    }
}
