package io.lograft.broker.kafka.source;

import io.lograft.access.AccessEntry;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.kafka.mapping.AclAndUserExportCodec;
import io.lograft.broker.kafka.security.AclHandlers;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorFetchResult;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.client.Producer;
import io.lograft.metadata.command.Mirror;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData.DescribeConfigsResult;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.ListOffsetsResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Reads a mirror's source cluster over the Kafka protocol. Not thread-safe. */
public final class KafkaMirrorSourceClient implements SourceClusterClient {
    private static final int TOPICS_PER_REQUEST = 200;
    private static final Set<ResourceType> COPIED_RESOURCES =
            Set.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID);

    private final MirrorSourceConnections connections;
    private final List<Node> bootstrap;
    private final boolean hasTls;
    private final Optional<String> principal;
    private Map<Integer, Node> brokers = Map.of();

    /**
     * Connects on first use. Throws {@link RequestFailedException} if the content of the source's file cannot be used.
     */
    public KafkaMirrorSourceClient(Mirror.Source source, Map<String, String> configFile) {
        MirrorSourceClientConfig properties = new MirrorSourceClientConfig(source, configFile);
        bootstrap = properties.bootstrap();
        hasTls = properties.hasTls();
        principal = properties.principal();
        connections = new MirrorSourceConnections(properties);
    }

    @Override
    public CompletableFuture<SourceClusterMetadata> view() {
        return view(MetadataRequest.Builder.allTopics());
    }

    @Override
    public CompletableFuture<SourceClusterMetadata> view(Collection<String> topics) {
        return view(new MetadataRequest.Builder(List.copyOf(topics), false));
    }

    /** Requests metadata from one broker after another: first the bootstrap addresses, then the discovered brokers. */
    private CompletableFuture<SourceClusterMetadata> view(MetadataRequest.Builder request) {
        List<Node> others = Stream.concat(bootstrap.stream().skip(1), brokers.values().stream())
                .toList();
        CompletableFuture<MetadataResponse> response =
                connections.sendRequest(bootstrap.getFirst(), request, MetadataResponse.class);
        for (Node node : others) {
            response = response.exceptionallyCompose(
                    failure -> connections.sendRequest(node, request, MetadataResponse.class));
        }
        return response.thenApply(this::viewOf);
    }

    private SourceClusterMetadata viewOf(MetadataResponse response) {
        if (response.brokersById().isEmpty() || response.clusterId() == null) {
            throw MirrorFailures.ofSource("the source names no broker or no cluster id; it may still be starting");
        }
        brokers = new TreeMap<>(response.brokersById());
        SortedMap<String, SourceClusterMetadata.Topic> topics = new TreeMap<>();
        Map<String, String> refusals = new HashMap<>();
        for (MetadataResponseTopic topic : response.data().topics()) {
            Errors error = Errors.forCode(topic.errorCode());
            if (error == Errors.NONE && !topic.partitions().isEmpty()) {
                topics.put(topic.name(), topicOf(topic, response.hasReliableLeaderEpochs()));
            } else if (error != Errors.UNKNOWN_TOPIC_OR_PARTITION) {
                refusals.put(topic.name(), refusal(error, "topic " + topic.name()));
            }
        }
        return new SourceClusterMetadata(response.clusterId(), List.copyOf(brokers.keySet()), topics, refusals);
    }

    private static SourceClusterMetadata.Topic topicOf(MetadataResponseTopic topic, boolean hasEpochs) {
        List<SourceClusterMetadata.Leader> leaders =
                new ArrayList<>(Collections.nCopies(topic.partitions().size(), SourceClusterMetadata.Leader.NONE));
        topic.partitions()
                .forEach(partition -> leaders.set(
                        partition.partitionIndex(),
                        new SourceClusterMetadata.Leader(
                                partition.leaderId(), hasEpochs ? partition.leaderEpoch() : -1)));
        TopicId id = new TopicId(
                topic.topicId().getMostSignificantBits(), topic.topicId().getLeastSignificantBits());
        return new SourceClusterMetadata.Topic(topic.name(), id, topic.isInternal(), leaders);
    }

    @Override
    public CompletableFuture<Map<TopicPartition, MirrorFetchResult>> fetch(
            int broker, List<Read> reads, int waitMs, int bytesMax) {
        MirrorFetchRequest fetch = new MirrorFetchRequest(reads, waitMs, bytesMax);
        return sendRequest(broker, fetch, FetchResponse.class)
                .thenCompose(response -> withLogStarts(broker, fetch.results(response)))
                .exceptionally(failure ->
                        fetch.allUnavailable(MirrorFailures.of(failure).getMessage()));
    }

    private CompletableFuture<Map<TopicPartition, MirrorFetchResult>> withLogStarts(
            int broker, Map<TopicPartition, MirrorFetchResult> responses) {
        List<TopicPartition> outside = responses.keySet().stream()
                .filter(partition -> responses.get(partition) instanceof MirrorFetchResult.OutOfRange)
                .toList();
        if (outside.isEmpty()) {
            return CompletableFuture.completedFuture(responses);
        }
        return offsets(broker, outside, Edge.LOG_START).handle((starts, failure) -> {
            outside.forEach(partition -> responses.put(
                    partition,
                    failure == null
                            ? new MirrorFetchResult.OutOfRange(starts.get(partition))
                            : new MirrorFetchResult.Unavailable(
                                    MirrorFailures.of(failure).getMessage())));
            return responses;
        });
    }

    @Override
    public CompletableFuture<Map<TopicPartition, Long>> offsets(
            int broker, Collection<TopicPartition> partitions, Edge edge) {
        long time =
                edge == Edge.LOG_START ? ListOffsetsRequest.EARLIEST_TIMESTAMP : ListOffsetsRequest.LATEST_TIMESTAMP;
        Map<String, ListOffsetsTopic> topics = new TreeMap<>();
        partitions.forEach(
                partition -> topics.computeIfAbsent(partition.topic(), name -> new ListOffsetsTopic().setName(name))
                        .partitions()
                        .add(new ListOffsetsPartition()
                                .setPartitionIndex(partition.partition())
                                .setTimestamp(time)));
        ListOffsetsRequest.Builder request = ListOffsetsRequest.Builder.forConsumer(
                        true,
                        edge == Edge.LAST_STABLE_OFFSET
                                ? IsolationLevel.READ_COMMITTED
                                : IsolationLevel.READ_UNCOMMITTED)
                .setTargetTimes(List.copyOf(topics.values()));
        return sendRequest(broker, request, ListOffsetsResponse.class).thenApply(response -> {
            Map<TopicPartition, Long> offsets = new TreeMap<>();
            response.topics()
                    .forEach(topic -> topic.partitions().forEach(answer -> {
                        TopicPartition partition = new TopicPartition(topic.name(), answer.partitionIndex());
                        check(answer.errorCode(), "the offsets of " + partition);
                        offsets.put(partition, answer.offset());
                    }));
            if (!offsets.keySet().containsAll(partitions)) {
                throw MirrorFailures.ofSource("the source's list of offsets leaves a partition out");
            }
            return offsets;
        });
    }

    @Override
    public CompletableFuture<Map<String, Settings>> settings(int broker, Collection<String> topics) {
        Map<String, Settings> found = new HashMap<>();
        topics.forEach(topic -> found.put(topic, new Settings(Map.of(), Set.of(), "the source leaves them out")));
        return inParts(List.copyOf(topics), TOPICS_PER_REQUEST, part -> {
                    return sendRequest(
                                    broker,
                                    describing(ConfigResource.Type.TOPIC.id(), part),
                                    DescribeConfigsResponse.class)
                            .thenAccept(response -> response.data()
                                    .results()
                                    .forEach(result -> found.replace(result.resourceName(), settingsOf(result))));
                })
                .thenApply(done -> found);
    }

    @Override
    public CompletableFuture<Settings> brokerSettings(int broker) {
        return sendRequest(
                        broker,
                        describing(ConfigResource.Type.BROKER.id(), List.of(Integer.toString(broker))),
                        DescribeConfigsResponse.class)
                .thenApply(response -> {
                    DescribeConfigsResult result = response.data().results().getFirst();
                    Settings settings = settingsOf(result);
                    result.configs().stream()
                            .filter(config ->
                                    config.configSource() != DescribeConfigsResponse.ConfigSource.DEFAULT_CONFIG.id())
                            .forEach(config -> settings.values().putIfAbsent(config.name(), ""));
                    return settings;
                });
    }

    @Override
    public CompletableFuture<List<Producer>> producers(int broker, List<TopicPartition> partitions) {
        return node(broker)
                .thenCompose(node -> new MirrorProducerReader(connections, node, brokers.values()).read(partitions));
    }

    @Override
    public Optional<String> principal() {
        return principal;
    }

    static DescribeConfigsRequest.Builder describing(byte type, List<String> names) {
        DescribeConfigsRequestData request = new DescribeConfigsRequestData();
        names.forEach(name -> request.resources()
                .add(new DescribeConfigsRequestData.DescribeConfigsResource()
                        .setResourceType(type)
                        .setResourceName(name)
                        .setConfigurationKeys(null)));
        return new DescribeConfigsRequest.Builder(request);
    }

    static Settings settingsOf(DescribeConfigsResult result) {
        Errors error = Errors.forCode(result.errorCode());
        Settings settings = new Settings(
                new TreeMap<>(), new HashSet<>(), error == Errors.NONE ? "" : refusal(error, "DescribeConfigs"));
        result.configs().stream().filter(config -> config.value() != null).forEach(config -> {
            settings.values().put(config.name(), config.value());
            if (config.configSource() == DescribeConfigsResponse.ConfigSource.DEFAULT_CONFIG.id()) {
                settings.defaults().add(config.name());
            }
        });
        return settings;
    }

    @Override
    public CompletableFuture<Void> alter(int broker, String topic, String key, Optional<String> value) {
        IncrementalAlterConfigsRequestData.AlterConfigsResource resource =
                new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                        .setResourceType(ConfigResource.Type.TOPIC.id())
                        .setResourceName(topic);
        resource.configs()
                .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                        .setName(key)
                        .setValue(value.orElse(null))
                        .setConfigOperation(
                                (value.isPresent() ? AlterConfigOp.OpType.SET : AlterConfigOp.OpType.DELETE).id()));
        IncrementalAlterConfigsRequestData request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        return sendRequest(
                        broker,
                        new IncrementalAlterConfigsRequest.Builder(request),
                        IncrementalAlterConfigsResponse.class)
                .thenAccept(response -> response.data()
                        .responses()
                        .forEach(result ->
                                checkAltered(result.errorCode(), "a change of " + key + " of topic " + topic)));
    }

    private static void checkAltered(short errorCode, String subject) {
        Errors error = Errors.forCode(errorCode);
        boolean isTransient =
                error.exception() instanceof RetriableException && error != Errors.UNKNOWN_TOPIC_OR_PARTITION;
        if (error != Errors.NONE && !isTransient) {
            throw new RequestFailedException(ErrorCode.POLICY_VIOLATION, refusal(error, subject));
        }
        check(errorCode, subject);
    }

    @Override
    public CompletableFuture<Map<String, GroupState>> groups(int broker, Predicate<String> selected) {
        return node(broker).thenCompose(node -> new MirrorGroupOffsetReader(connections, node).read(selected));
    }

    @Override
    public CompletableFuture<Map<String, GroupState>> queues(int broker, Map<String, GroupState> listed) {
        return node(broker).thenCompose(node -> new MirrorShareGroupReader(connections, node).read(listed));
    }

    @Override
    public CompletableFuture<List<AccessEntry>> users(int broker) {
        if (!hasTls) {
            return CompletableFuture.failedFuture(new RequestFailedException(
                    ErrorCode.INVALID_CONFIG, "users are copied only over TLS, which needs --from-config"));
        }
        return sendRequest(
                        broker,
                        describing(AclAndUserExportCodec.RESOURCE_TYPE, List.of("")),
                        DescribeConfigsResponse.class)
                .thenApply(response -> usersOf(response.data().results()));
    }

    private static List<AccessEntry> usersOf(List<DescribeConfigsResult> results) {
        Errors error = results.isEmpty()
                ? Errors.INVALID_REQUEST
                : Errors.forCode(results.getFirst().errorCode());
        if (error != Errors.NONE) {
            throw MirrorFailures.ofSource(refusal(error, "the list of users")
                    + ". It must be a Lograft cluster, where the mirror's user has an ACL for alter on the cluster");
        }
        try {
            return AclAndUserExportCodec.read(results.getFirst().configs());
        } catch (IllegalArgumentException unknownHere) {
            throw MirrorFailures.ofSource("the source's users have no form here: " + unknownHere.getMessage());
        }
    }

    @Override
    public CompletableFuture<Acls> acls(int broker) {
        return sendRequest(broker, new DescribeAclsRequest.Builder(AclBindingFilter.ANY), DescribeAclsResponse.class)
                .thenApply(response -> {
                    Errors error = Errors.forCode(response.data().errorCode());
                    if (error == Errors.SECURITY_DISABLED) {
                        return new Acls(List.of(), List.of(), List.of(), false);
                    }
                    if (error == Errors.CLUSTER_AUTHORIZATION_FAILED) {
                        throw MirrorFailures.ofSource(refusal(error, "the list of ACLs")
                                + ". There, the mirror's user needs Describe on the cluster");
                    }
                    check(error.code(), "the list of ACLs");
                    Acls acls = new Acls(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), true);
                    for (AclBinding binding : DescribeAclsResponse.aclBindings(response.acls())) {
                        try {
                            acls.rules().add(AclHandlers.rule(binding));
                        } catch (IllegalArgumentException unknownHere) {
                            acls.foreign().add(binding.toString());
                            if (binding.entry().permissionType() == AclPermissionType.DENY
                                    && COPIED_RESOURCES.contains(
                                            binding.pattern().resourceType())) {
                                acls.foreignDenials().add(binding.toString());
                            }
                        }
                    }
                    return acls;
                });
    }

    private <R> CompletableFuture<R> sendRequest(int broker, AbstractRequest.Builder<?> request, Class<R> type) {
        return node(broker).thenCompose(node -> connections.sendRequest(node, request, type));
    }

    private CompletableFuture<Node> node(int broker) {
        return brokers.containsKey(broker)
                ? CompletableFuture.completedFuture(brokers.get(broker))
                : CompletableFuture.failedFuture(
                        MirrorFailures.ofSource("the source's broker " + broker + " is not live"));
    }

    /** Queries the items in consecutive chunks, so that no response is too large. */
    static <T> CompletableFuture<Void> inParts(
            List<T> items, int partSize, Function<List<T>, CompletableFuture<Void>> query) {
        CompletableFuture<Void> done = CompletableFuture.completedFuture(null);
        for (int from = 0; from < items.size(); from += partSize) {
            List<T> part = items.subList(from, Math.min(items.size(), from + partSize));
            done = done.thenCompose(before -> query.apply(part));
        }
        return done;
    }

    static void check(short errorCode, String subject) {
        if (errorCode != Errors.NONE.code()) {
            throw MirrorFailures.ofSource(refusal(Errors.forCode(errorCode), subject));
        }
    }

    private static String refusal(Errors error, String subject) {
        return "the source refuses " + subject + " with " + error;
    }

    @Override
    public void poll(long waitMs) {
        connections.poll(waitMs);
    }

    @Override
    public void wakeUp() {
        connections.wakeUp();
    }

    @Override
    public void close() {
        connections.close();
    }
}
