package io.lograft.broker.api.metadata;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.monitoring.KafkaUnreachableLeaderFinder;
import io.lograft.broker.monitoring.VoterShortage;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.metadata.control.MetadataBackupRestorer;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.AddressText;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.DescribeClusterRequest;
import io.lograft.proto.v1.DescribeClusterResponse;
import io.lograft.proto.v1.DescribeTopicsRequest;
import io.lograft.proto.v1.DescribeTopicsResponse;
import io.lograft.proto.v1.ListOffsetsRequest;
import io.lograft.proto.v1.ListOffsetsResponse;
import io.lograft.proto.v1.ListTopicsRequest;
import io.lograft.proto.v1.ListTopicsResponse;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.OffsetAnswer;
import io.lograft.proto.v1.TopicDescription;
import io.lograft.proto.v1.WatchMetadataRequest;
import io.lograft.proto.v1.WatchMetadataResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the gRPC {@code MetadataService}, which describes the cluster, topics and offsets, from this broker's metadata
 * image. Thread-safe.
 */
public final class MetadataServiceApi extends MetadataServiceGrpc.MetadataServiceImplBase {
    private static final int QUERIES_MAX = 10_000;
    /** The most partitions that are named for one problem; the counts cover all of them. */
    private static final int EXAMPLES_MAX = 10;

    private final ClusterState state;
    private final MetadataWatchRegistry watches;
    private final LocalPartitionOffsetLookup offsets;
    private final ReplicaLogStateCollector logStates;

    public MetadataServiceApi(
            ClusterState state,
            MetadataWatchRegistry watches,
            LocalPartitionOffsetLookup offsets,
            ReplicaLogStateCollector logStates) {
        this.state = state;
        this.watches = watches;
        this.offsets = offsets;
        this.logStates = logStates;
    }

    @Override
    public void describeCluster(DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> client) {
        GrpcUnaryResponder.respond(client, describe(state));
    }

    /** Describes the cluster as this broker knows it. Walks over all partitions. */
    public static DescribeClusterResponse describe(ClusterState state) {
        ClusterImage image = state.image();
        VoterShortage shortage = VoterShortage.of(state.configuredVoters(), state.voters(), image);
        DescribeClusterResponse.Builder response = DescribeClusterResponse.newBuilder()
                .setClusterId(image.clusterId())
                .setAnsweredBy(state.self().value())
                .setControllerId(state.controller().map(BrokerId::value).orElse(-1))
                .setMetadataVersion(image.metadataVersion())
                .setMetadataIndex(image.index())
                .addAllVoters(ClusterMetadataProtoEncoder.numbers(state.voters()))
                .setWantedVoterCount(shortage.wantedCount())
                .addAllMissingVoters(ClusterMetadataProtoEncoder.numbers(shortage.missing()))
                .addAllUnreachableLeaders(ClusterMetadataProtoEncoder.numbers(KafkaUnreachableLeaderFinder.of(image)))
                .setAwaitsResume(MetadataBackupRestorer.awaitsResume(image))
                .setDeletionsPaused(image.areDeletionsPaused())
                .setTopicCount(image.topicCount())
                .setPartitionCount(image.partitionCount())
                .setUnderReplicatedPartitions(image.underReplicatedCount())
                .setOfflinePartitions(image.offlineCount())
                .setBelowMinimumPartitions(image.belowMinimumCount());
        Map<Integer, Integer> replicas = new HashMap<>();
        Map<Integer, Integer> leaders = new HashMap<>();
        for (TopicImage topic : image.topics()) {
            for (PartitionImage partition : topic.partitions()) {
                partition
                        .replicas()
                        .forEach(replica -> replicas.merge(replica.broker().value(), 1, Integer::sum));
                leaders.merge(partition.leader(), 1, Integer::sum);
                if (!topic.isProbe()) {
                    addExamples(response, topic, partition);
                }
            }
        }
        for (BrokerImage broker : image.brokers().values()) {
            response.addBrokers(ClusterMetadataProtoEncoder.broker(broker, state)
                    .addAllKafkaAddresses(broker.kafkaAddresses().stream()
                            .map(address -> AddressText.of(address.host(), address.port()))
                            .toList())
                    .setReplicaCount(replicas.getOrDefault(broker.id().value(), 0))
                    .setLeaderCount(leaders.getOrDefault(broker.id().value(), 0)));
        }
        return response.build();
    }

    private static void addExamples(
            DescribeClusterResponse.Builder response, TopicImage topic, PartitionImage partition) {
        String name = topic.name() + "-" + partition.partition();
        if (partition.isUnderReplicated() && response.getUnderReplicatedExamplesCount() < EXAMPLES_MAX) {
            response.addUnderReplicatedExamples(name);
        }
        if (!partition.hasLeader() && response.getOfflineExamplesCount() < EXAMPLES_MAX) {
            response.addOfflineExamples(name);
        }
        if (topic.isBelowMinimum(partition) && response.getBelowMinimumExamplesCount() < EXAMPLES_MAX) {
            response.addBelowMinimumExamples(name);
        }
    }

    @Override
    public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> client) {
        ClusterImage image = state.image();
        if (isRefusedWithout(image, client)) {
            return;
        }
        ListTopicsResponse.Builder response = ListTopicsResponse.newBuilder();
        image.topicIdsByName()
                .values()
                .forEach(id -> image.topic(id)
                        .ifPresent(topic -> response.addTopics(ClusterMetadataProtoEncoder.summary(topic))));
        GrpcUnaryResponder.respond(client, response.build());
    }

    @Override
    public void describeTopics(DescribeTopicsRequest request, StreamObserver<DescribeTopicsResponse> client) {
        ClusterImage image = state.image();
        if (isRefusedWithout(image, client)) {
            return;
        }
        Iterable<String> names =
                request.getNamesCount() == 0 ? image.topicIdsByName().keySet() : request.getNamesList();
        List<TopicDescription> topics = new ArrayList<>();
        for (String name : names) {
            topics.add(image.topic(name)
                    .map(topic -> ClusterMetadataProtoEncoder.topicWithWaits(image, topic))
                    .orElseGet(() -> ClusterMetadataProtoEncoder.unknownTopic(name)));
        }
        if (!request.getIncludeLogState()) {
            respond(client, topics);
        } else if (request.getOwnLogStateOnly()) {
            respond(client, logStates.withLocal(topics, request.getIncludeReplicaStates()));
        } else {
            logStates
                    .withAll(topics, request.getIncludeReplicaStates())
                    .whenComplete((filled, failure) -> respond(client, failure == null ? filled : topics));
        }
    }

    @Override
    public void listOffsets(ListOffsetsRequest request, StreamObserver<ListOffsetsResponse> client) {
        if (request.getQueriesCount() > QUERIES_MAX) {
            GrpcUnaryResponder.refuse(
                    client,
                    ErrorCode.INVALID_REQUEST,
                    request.getQueriesCount() + " queries in one request, at most " + QUERIES_MAX + " are allowed");
            return;
        }
        List<CompletableFuture<OffsetAnswer>> responses =
                request.getQueriesList().stream().map(offsets::find).toList();
        GrpcUnaryResponder.respondLater(
                client,
                Futures.all(responses)
                        .thenApply(all -> ListOffsetsResponse.newBuilder()
                                .addAllAnswers(all)
                                .build()));
    }

    @Override
    public void watchMetadata(WatchMetadataRequest request, StreamObserver<WatchMetadataResponse> client) {
        String clusterId = state.image().clusterId();
        if (!request.getClusterId().isEmpty()
                && !clusterId.isEmpty()
                && !request.getClusterId().equals(clusterId)) {
            GrpcUnaryResponder.refuse(
                    client,
                    ErrorCode.CLUSTER_ID_MISMATCH,
                    "the client knows cluster '" + request.getClusterId() + "', this is cluster '" + clusterId + "'");
            return;
        }
        watches.add(request, (ServerCallStreamObserver<WatchMetadataResponse>) client);
    }

    /**
     * Rejects the call and returns true if this broker has no metadata yet. It would otherwise report that no topic
     * exists.
     */
    private boolean isRefusedWithout(ClusterImage image, StreamObserver<?> client) {
        if (image.index() == 0) {
            GrpcUnaryResponder.refuse(
                    client,
                    ErrorCode.UNAVAILABLE,
                    "broker " + state.self() + " has reached no controller yet, and knows no topics");
        }
        return image.index() == 0;
    }

    private static void respond(StreamObserver<DescribeTopicsResponse> client, List<TopicDescription> topics) {
        GrpcUnaryResponder.respond(
                client, DescribeTopicsResponse.newBuilder().addAllTopics(topics).build());
    }
}
