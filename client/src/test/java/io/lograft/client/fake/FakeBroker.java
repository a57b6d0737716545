package io.lograft.client.fake;

import io.grpc.Attributes;
import io.grpc.HandlerRegistry;
import io.grpc.Server;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lograft.model.ErrorCode;
import io.lograft.model.Isolation;
import io.lograft.proto.v1.DescribeClusterRequest;
import io.lograft.proto.v1.DescribeClusterResponse;
import io.lograft.proto.v1.DescribeTopicsRequest;
import io.lograft.proto.v1.DescribeTopicsResponse;
import io.lograft.proto.v1.Failure;
import io.lograft.proto.v1.ListOffsetsRequest;
import io.lograft.proto.v1.ListOffsetsResponse;
import io.lograft.proto.v1.ListTopicsRequest;
import io.lograft.proto.v1.ListTopicsResponse;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.OffsetAnswer;
import io.lograft.proto.v1.OffsetQuery;
import io.lograft.proto.v1.TopicDescription;
import io.lograft.proto.v1.TopicSummary;
import io.lograft.proto.v1.WatchMetadataRequest;
import io.lograft.proto.v1.WatchMetadataResponse;
import io.lograft.wire.CallTargetCheck;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.WireBytes;
import io.lograft.wire.WireIsolation;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** One broker of a {@link FakeCluster}: serves metadata, and relays; the other calls are in classes of their own. */
final class FakeBroker {
    private final FakeCluster cluster;
    private final int id;
    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final List<StreamObserver<WatchMetadataResponse>> watches = new CopyOnWriteArrayList<>();
    private final AtomicInteger relayedCalls = new AtomicInteger();
    final FakeProduceService produce;
    final FakeFetchService fetch;
    private volatile CompletableFuture<Void> watchIgnored;
    private Server server;
    private int port;

    FakeBroker(FakeCluster cluster, int id) {
        this.cluster = cluster;
        this.id = id;
        this.produce = new FakeProduceService(cluster, id);
        this.fetch = new FakeFetchService(cluster, id);
    }

    int id() {
        return id;
    }

    int port() {
        return port;
    }

    int relayedCalls() {
        return relayedCalls.get();
    }

    void start(int atPort) throws IOException {
        FakeAdminService admin = new FakeAdminService(cluster);
        List<ServerServiceDefinition> services = List.of(
                new MetadataApi().bindService(),
                admin.bindService(),
                new FakeDirectoryService().bindService(),
                new FakeOperationsService().bindService(),
                new FakeDiagnosticsService(id, this::description, admin::quorum).bindService(),
                new FakeStorageService().bindService(),
                new FakeSecurityService().bindService(),
                produce.bindService(),
                fetch.bindService(),
                new FakeGroupService(cluster, id).bindService());
        NettyServerBuilder builder = NettyServerBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), atPort))
                .directExecutor()
                .addTransportFilter(new ServerTransportFilter() {
                    @Override
                    public Attributes transportReady(Attributes transport) {
                        cluster.connections.incrementAndGet();
                        return transport;
                    }
                })
                .maxInboundMessageSize(32 << 20);
        for (ServerServiceDefinition service : services) {
            builder.addService(service);
            service.getMethods()
                    .forEach(m -> methods.put(m.getMethodDescriptor().getFullMethodName(), m));
        }
        cluster.moreServices.apply(id).forEach(more -> {
            builder.addService(more);
            more.bindService()
                    .getMethods()
                    .forEach(m -> methods.put(m.getMethodDescriptor().getFullMethodName(), m));
        });
        builder.intercept(new CallTargetCheck(id, () -> cluster.clusterId));
        builder.fallbackHandlerRegistry(new Relay());
        server = builder.build().start();
        port = server.getPort();
    }

    void stop() {
        server.shutdownNow();
    }

    CompletableFuture<Void> ignoreWatches() {
        watchIgnored = new CompletableFuture<>();
        return watchIgnored;
    }

    void breakStreams() {
        produce.breakStreams();
        fetch.breakStreams();
        for (StreamObserver<WatchMetadataResponse> watch : List.copyOf(watches)) {
            watches.remove(watch);
            watch.onError(
                    Status.UNAVAILABLE.withDescription("broken by the test").asRuntimeException());
        }
    }

    void pushMetadata() {
        WatchMetadataResponse state = cluster.fullState();
        for (StreamObserver<WatchMetadataResponse> watch : List.copyOf(watches)) {
            try {
                watch.onNext(state);
            } catch (RuntimeException e) {
                watches.remove(watch); // The client is gone.
            }
        }
    }

    static Failure failure(ErrorCode code, String message) {
        return Failure.newBuilder()
                .setCode(ErrorCodes.toProto(code))
                .setMessage(message)
                .build();
    }

    /** Hands relayed calls to the broker that they name. */
    private final class Relay extends HandlerRegistry {
        @Override
        public ServerMethodDefinition<?, ?> lookupMethod(String name, String authority) {
            if (!name.startsWith("relay.")) {
                return null;
            }
            relayedCalls.incrementAndGet();
            int dot = name.indexOf('.', 6);
            return cluster.broker(Integer.parseInt(name.substring(6, dot)))
                    .methods
                    .get(name.substring(dot + 1));
        }
    }

    private DescribeClusterResponse description() {
        return DescribeClusterResponse.newBuilder()
                .setClusterId(cluster.clusterId)
                .setAnsweredBy(id)
                .setMetadataVersion(cluster.metadataVersion)
                .setControllerId(cluster.controllerId)
                .addAllBrokers(cluster.describeBrokers())
                .build();
    }

    private final class MetadataApi extends MetadataServiceGrpc.MetadataServiceImplBase {
        @Override
        public void describeCluster(DescribeClusterRequest request, StreamObserver<DescribeClusterResponse> out) {
            out.onNext(description());
            out.onCompleted();
        }

        @Override
        public void listTopics(ListTopicsRequest request, StreamObserver<ListTopicsResponse> out) {
            cluster.listTopicsRequests.incrementAndGet();
            ListTopicsResponse.Builder answer = ListTopicsResponse.newBuilder();
            synchronized (cluster) {
                cluster.topics.forEach((name, topic) -> answer.addTopics(TopicSummary.newBuilder()
                        .setName(name)
                        .setTopicId(WireBytes.topicId(topic.id))
                        .setPartitionCount(topic.partitions.size())
                        .setReplicationFactor(1)));
            }
            out.onNext(answer.build());
            out.onCompleted();
        }

        @Override
        public void describeTopics(DescribeTopicsRequest request, StreamObserver<DescribeTopicsResponse> out) {
            cluster.describeTopicsRequests.incrementAndGet();
            DescribeTopicsResponse.Builder answer = DescribeTopicsResponse.newBuilder();
            for (String name : request.getNamesList()) {
                synchronized (cluster) {
                    FakeCluster.FakeTopic topic = cluster.topics.get(name);
                    answer.addTopics(
                            topic == null
                                    ? TopicDescription.newBuilder()
                                            .setName(name)
                                            .setFailure(failure(ErrorCode.UNKNOWN_TOPIC, "no topic '" + name + "'"))
                                            .build()
                                    : cluster.describe(name, topic));
                }
            }
            out.onNext(answer.build());
            out.onCompleted();
        }

        @Override
        public void watchMetadata(WatchMetadataRequest request, StreamObserver<WatchMetadataResponse> out) {
            CompletableFuture<Void> ignored = watchIgnored;
            if (ignored != null) {
                ignored.complete(null);
                return;
            }
            synchronized (cluster) {
                // At once, so that no change falls between the two.
                out.onNext(cluster.fullState());
                watches.add(out);
            }
        }

        @Override
        public void listOffsets(ListOffsetsRequest request, StreamObserver<ListOffsetsResponse> out) {
            cluster.listOffsetsRequests.incrementAndGet();
            ListOffsetsResponse.Builder answer = ListOffsetsResponse.newBuilder();
            boolean isOpen = cluster.requestsBeforeLogsOpen.getAndUpdate(left -> Math.max(0, left - 1)) == 0;
            synchronized (cluster) {
                request.getQueriesList().forEach(query -> answer.addAnswers(answer(query, isOpen)));
            }
            out.onNext(answer.build());
            out.onCompleted();
        }

        private OffsetAnswer answer(OffsetQuery query, boolean isOpen) {
            FakePartition partition = cluster.byId(WireBytes.topicId(query.getTopicId()))
                    .getValue()
                    .partitions
                    .get(query.getPartition());
            OffsetAnswer.Builder answer =
                    OffsetAnswer.newBuilder().setTopicId(query.getTopicId()).setPartition(query.getPartition());
            if (partition.leader != id || !isOpen) {
                return answer.setFailure(failure(ErrorCode.NOT_LEADER, "broker " + id + " does not lead"))
                        .setLeaderHint(cluster.hint(partition))
                        .build();
            }
            if (query.hasAtOrAfterMs()) {
                answer.setOffset(-1).setTimestampMs(-1);
                partition.records().stream()
                        .filter(record -> record.offset() >= partition.logStart)
                        .filter(record -> record.timestampMs() >= query.getAtOrAfterMs())
                        .findFirst()
                        .ifPresent(record -> answer.setOffset(record.offset()).setTimestampMs(record.timestampMs()));
                return answer.build();
            }
            if (query.hasLastOfProducer()) {
                return answer.setSequence(partition.lastSequence(query.getLastOfProducer()))
                        .build();
            }
            if (query.hasMaxTimestamp()) {
                answer.setOffset(-1).setTimestampMs(-1);
                partition.records().forEach(record -> {
                    if (record.timestampMs() > answer.getTimestampMs()) {
                        answer.setOffset(record.offset()).setTimestampMs(record.timestampMs());
                    }
                });
                return answer.build();
            }
            if (query.hasAgeOfOffset()) {
                // As if a record had been written every second, the last one right now.
                long offset = partition.nextRecord(Math.max(query.getAgeOfOffset(), partition.logStart));
                return answer.setOffset(offset)
                        .setAgeMs(Math.max(0, partition.logEnd - 1 - offset) * 1_000)
                        .build();
            }
            long end = WireIsolation.of(query.getIsolation()) == Isolation.COMMITTED
                    ? Math.min(partition.openOffset, partition.logEnd)
                    : Math.min(partition.unreplicatedOffset, partition.logEnd);
            return answer.setOffset(query.hasEarliest() ? partition.logStart : end)
                    .build();
        }
    }
}
