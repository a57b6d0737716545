package io.lograft.it.security;

import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.queue.NewQueue;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.FetchPosition;
import io.lograft.proto.v1.FetchRequest;
import io.lograft.proto.v1.FetchServiceGrpc;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.ProduceBatch;
import io.lograft.proto.v1.ProduceRequest;
import io.lograft.proto.v1.ProduceServiceGrpc;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.PublishRequest;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.WorkRequest;
import io.lograft.record.Compression;
import io.lograft.wire.CallHeaders;
import io.lograft.wire.WireBytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.apache.kafka.common.protocol.ApiKeys;

/** Clients of broker 1 that hold its memory: they stay idle, do not finish their requests, or do not read their responses. */
final class ClientMemoryLoads implements AutoCloseable {
    private static final int SMALL_BYTES = 100_000;
    private static final int LARGE_BYTES = 7 << 20;
    private static final int TAIL_PARTITIONS = 8;
    private static final int HOLD_MS = 300_000;
    private static final Metadata NO_HEADERS = new Metadata();

    private final LoopbackUsers users = new LoopbackUsers();
    private final int grpcPort;
    private final FeatureMemoryLoads topics;
    private final ByteString small;
    private final ByteString large;
    private final ByteString tails;
    private ByteString stalled;
    private List<Integer> stalledPartitions;
    private int pagesRead;
    private int batchesRead;

    /** Creates the topics that the clients read, while only broker 1 runs. */
    ClientMemoryLoads(int grpcPort, FeatureMemoryLoads topics, Lograft cluster) {
        this.grpcPort = grpcPort;
        this.topics = topics;
        small = topics.createTopic(NewTopic.of("small"));
        topics.append(small, 0, batch(SMALL_BYTES), 100);
        large = topics.createTopic(NewTopic.of("large").withConfig("max.message.bytes", Integer.toString(8 << 20)));
        topics.append(large, 0, batch(LARGE_BYTES), 1);
        tails = topics.createTopic(NewTopic.of("tails").withPartitions(TAIL_PARTITIONS));
        topics.createTopic(NewTopic.of("idle"));
        cluster.queues().create(NewQueue.of("work", "small").withSetting("share.auto.offset.reset", "earliest"));
    }

    private static byte[] batch(int valueBytes) {
        return FeatureMemoryLoads.batch(1, valueBytes, Compression.NONE);
    }

    /** Names the partitions of the topic "stalled" that broker 1 leads, and whose follower will be paused. */
    void stallAt(TopicId topic, List<Integer> partitions) {
        stalled = WireBytes.topicId(topic);
        stalledPartitions = partitions;
    }

    void openConnections() throws IOException {
        for (int i = 0; i < 50; i++) {
            kafka().askAndStall(ApiKeys.API_VERSIONS, (short) 0, Map.of());
        }
    }

    /** Returns the first failure of any of the streams. */
    CompletableFuture<Status> openPublishers() throws IOException {
        var request = PublishRequest.newBuilder().setTopic("t").setRecord(record(1));
        return open(client(), LogServiceGrpc.getPublishMethod(), request.build(), 32);
    }

    void openSubscribers() throws IOException {
        var start = SubscribeRequest.Start.newBuilder().setCreditBytes(1);
        start.addPositionsBuilder().setTopic("idle");
        var unused = open(
                client(),
                LogServiceGrpc.getSubscribeMethod(),
                SubscribeRequest.newBuilder().setStart(start).build(),
                16);
    }

    void openCalls() throws IOException {
        var unused = open(client(), FetchServiceGrpc.getFetchMethod(), FetchRequest.getDefaultInstance(), 16);
    }

    /** A worker's batches stay in memory until it has settled their records. */
    void leaseRecords() throws IOException {
        var request = WorkRequest.newBuilder().setCredit(2);
        request.getStartBuilder().setQueue("work");
        var unused = open(client(), LogServiceGrpc.getWorkMethod(), request.build(), 1);
    }

    void publishToStalledPartition() throws IOException {
        var request = PublishOneRequest.newBuilder()
                .setTopic("stalled")
                .setPartition(stalledPartitions.getFirst())
                .setRecord(record(SMALL_BYTES));
        var unused = LogServiceGrpc.newFutureStub(client()).publishOne(request.build());
    }

    void publishLargeRecord() throws IOException {
        var request = PublishOneRequest.newBuilder().setTopic("large").setRecord(record(LARGE_BYTES));
        var unused = LogServiceGrpc.newBlockingStub(client()).publishOne(request.build());
    }

    /** The broker takes few batches for a partition that has stalled, so each gets one. */
    void produceToStalledPartitions() throws IOException {
        var batch = ProduceBatch.newBuilder()
                .setTopicId(stalled)
                .setCurrentLeaderEpoch(-1)
                .setTimeoutMs(HOLD_MS)
                .setRecords(ByteString.copyFrom(batch(9 * SMALL_BYTES)));
        ManagedChannel channel = client();
        for (int partition : stalledPartitions) {
            var request = ProduceRequest.newBuilder().addBatches(batch.setPartition(partition));
            var unused = open(channel, ProduceServiceGrpc.getProduceMethod(), request.build(), 1);
        }
    }

    /** A log keeps its last batch for seconds, but the batches before it only if they have come fast. */
    void appendToLogTails() {
        for (int partition = 0; partition < TAIL_PARTITIONS; partition++) {
            topics.append(tails, partition, batch(5 * SMALL_BYTES), 1);
        }
    }

    void leaveKafkaRequestUnfinished() throws IOException {
        KafkaWire wire = kafka();
        Thread.startVirtualThread(new FutureTask<>(() -> {
            wire.sendAlmost(1 << 20);
            return null;
        }));
    }

    void leaveRestBodyUnfinished() throws IOException {
        leaveBodyUnfinished(grpcPort + 5, "/topics/t/records");
    }

    void leaveRegistryBodyUnfinished() throws IOException {
        leaveBodyUnfinished(grpcPort + 4, "/subjects/any/versions");
    }

    private void leaveBodyUnfinished(int port, String path) throws IOException {
        sendHttp(
                port,
                "POST " + path + " HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000\r\n\r\n"
                        + "x".repeat(SMALL_BYTES));
    }

    /** The socket's buffers take the first responses. */
    void leaveHttpResponseUnread() throws IOException {
        sendHttp(grpcPort + 4, "GET /schemas/ids/1 HTTP/1.1\r\nHost: localhost\r\n\r\n".repeat(40));
    }

    private void sendHttp(int port, String text) throws IOException {
        users.socket(port).getOutputStream().write(text.getBytes(StandardCharsets.US_ASCII));
    }

    void leaveGrpcRequestsUnfinished(int count, int bytes) throws IOException {
        users.stallRequests(grpcPort, NO_HEADERS, count, bytes);
    }

    void leaveGrpcRequestUnfinishedAsBroker() throws IOException {
        users.stallRequests(grpcPort, brokerHeaders(), 2, 3 << 20);
    }

    void leaveFetchUnread() throws IOException {
        var unused = open(client(), FetchServiceGrpc.getFetchMethod(), fetchOf(large), 1);
    }

    void leaveFetchesUnreadAsBroker() throws IOException {
        var unused =
                open(users.channel(grpcPort, brokerHeaders()), FetchServiceGrpc.getFetchMethod(), fetchOf(small), 8);
    }

    void leaveRelayedFetchUnread() throws IOException {
        var method = FetchServiceGrpc.getFetchMethod();
        var relayed = method.toBuilder()
                .setFullMethodName("relay.1." + method.getFullMethodName())
                .build();
        var unused = open(client(), relayed, fetchOf(small), 1);
    }

    void leaveKafkaFetchUnread() throws IOException {
        kafka().askAndStall(ApiKeys.FETCH, (short) 4, kafkaFetchOf("large", 0));
    }

    void readAnotherLocalRange() throws IOException {
        readWithKafka("small", 10L * (batchesRead++ % 10));
    }

    void readAnotherRemotePage() throws IOException {
        readWithKafka(
                "old", (long) (pagesRead++ % InflatedTieredPartition.PAGES) * InflatedTieredPartition.PAGE_ENTRIES);
    }

    private void readWithKafka(String topic, long offset) throws IOException {
        try (KafkaWire wire = kafka()) {
            wire.askAndStall(ApiKeys.FETCH, (short) 4, kafkaFetchOf(topic, offset));
        }
    }

    private static Map<String, String> kafkaFetchOf(String topic, long offset) {
        return Map.of(
                "*", topic,
                "replica_id", "-1",
                "fetch_offset", Long.toString(offset),
                "min_bytes", "1",
                "max_wait_ms", "5000",
                "max_bytes", "1000000",
                "partition_max_bytes", "1000000");
    }

    private static FetchRequest fetchOf(ByteString topic) {
        var position = FetchPosition.newBuilder()
                .setTopicId(topic)
                .setCurrentLeaderEpoch(-1)
                .setLastReadEpoch(-1)
                .setNumber(1);
        return FetchRequest.newBuilder()
                .addAssign(position)
                .setCreditBytes(16 << 20)
                .setMaxPartitionBytes(3 * SMALL_BYTES)
                .build();
    }

    private static NewRecord.Builder record(int valueBytes) {
        return NewRecord.newBuilder().setValue(ByteString.copyFrom(new byte[valueBytes]));
    }

    private static Metadata brokerHeaders() {
        Metadata headers = new Metadata();
        headers.put(CallHeaders.PLAINTEXT_BROKER, "2");
        return headers;
    }

    private ManagedChannel client() throws IOException {
        return users.channel(grpcPort, NO_HEADERS);
    }

    private KafkaWire kafka() throws IOException {
        return new KafkaWire(users.socket(grpcPort + 3));
    }

    /** Opens streams that send one request and read no response. Returns the status of the first that ends. */
    private static <Q, R> CompletableFuture<Status> open(
            ManagedChannel channel, MethodDescriptor<Q, R> method, Q request, int count) {
        CompletableFuture<Status> ended = new CompletableFuture<>();
        for (int i = 0; i < count; i++) {
            ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
            call.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ended.complete(status);
                        }
                    },
                    new Metadata());
            call.sendMessage(request);
        }
        return ended;
    }

    /** Closes all connections. */
    @Override
    public void close() throws IOException {
        users.close();
    }
}
