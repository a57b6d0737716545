package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.lograft.client.Credentials;
import io.lograft.client.Lograft;
import io.lograft.client.LograftOptions;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.FetchOneRequest;
import io.lograft.proto.v1.FetchOneResponse;
import io.lograft.proto.v1.LogRecord;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.proto.v1.SubscribeResponse;
import io.lograft.wire.GrpcErrors;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * One secure broker with 256 MB of heap and 1,024 open files. In each test a stranger or the user "greedy" takes all that
 * they can get, and the user "other" is served meanwhile.
 */
@Tag("security")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
final class SmallBrokerTest {
    private static final byte[] HTTP_2_GREETING =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);

    private final ClusterProcesses broker = new ClusterProcesses(1).withKafka().withOpenFilesMax(1_024);
    private final List<AutoCloseable> open = new ArrayList<>();
    private Path root;
    private Operator operator;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        root = directory;
        operator = new Operator(broker, root.resolve("security").toString());
        operator.runs("security init");
        broker.start(root, "security.dir=" + root.resolve("security"), "offsets.topic.num.partitions=1");
        for (String user : List.of("greedy", "other")) {
            operator.runs("security user add " + user + " --certificate --out " + root.resolve(user));
            operator.runs("security grant " + user + " read,write topic:" + user + "* --group " + user + "*");
        }
        operator.runs("topic create other");
    }

    @AfterEach
    void theBrokerLives() throws Exception {
        for (AutoCloseable each : open) {
            each.close();
        }
        open.clear();
        assertThat(broker.isAlive(1)).as(() -> broker.tail(1)).isTrue();
        assertThat(broker.said(1)).doesNotContain("Too many open files", "OutOf", "Stream Error", "LEAK", "\tat ");
    }

    @AfterAll
    void stop() {
        broker.end();
    }

    @Test
    void unauthenticatedConnectionsAtEveryPortAreClosedAndOtherUsersAreServed() throws Exception {
        List<Socket> newest = new ArrayList<>();
        for (int port = 0; port < 4; port++) {
            Socket socket = null;
            for (int i = 0; i < 1_100; i++) {
                socket = new Socket(InetAddress.getLoopbackAddress(), broker.grpcPort(1) + port);
                open.add(socket);
                socket.getOutputStream().write(port == 2 ? new byte[] {'G'} : HTTP_2_GREETING);
            }
            newest.add(socket);
            anotherUserIsServed();
        }
        assertThat(broker.areReady()).isTrue();
        operator.runs("topic create meanwhile -p 3");
        for (Socket socket : newest) {
            socket.setSoTimeout(60_000);
            // Returns once the broker has closed the connection.
            socket.getInputStream().readAllBytes();
        }
        assertThat(broker.said(1))
                .contains("(limit new-connections)", "(limit http-connections)", "(limit sign-in-time)");
    }

    @Test
    void halfSentRequestsAndSilentStreamsTakeOnlyAShareAndEnd() throws Exception {
        List<Subscriber> silent = new ArrayList<>();
        ManagedChannel channel = channel("greedy");
        for (int i = 0; i < 400; i++) {
            silent.add(new Subscriber(channel));
        }
        List<StalledRequest> stalled = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            stalled.add(new StalledRequest(broker.grpcPort(1), root.resolve("greedy")));
            open.add(stalled.getLast());
        }

        anotherUserIsServed();

        assertThat(stalled.stream().map(StalledRequest::awaitRefusal).toList())
                .anyMatch(message -> message.contains("(limit request-memory)"))
                .anyMatch(message -> message.contains("(limit request-time)"));
        assertThat(silent)
                .allSatisfy(stream -> assertThat(
                                GrpcErrors.of(stream.failure.join()).message())
                        .contains("(limit request-time)"));
    }

    @Test
    void aBatchThatExpandsTo63MibIsReadByOneCallAtATime() throws Exception {
        operator.runs("topic create greedy-zip");
        operator.runs("topic create greedy-compacted -c cleanup.policy=compact");
        byte[] zeros = new byte[63 << 20];
        try (var kafka = new KafkaProducer<>(zipping(), new ByteArraySerializer(), new ByteArraySerializer())) {
            kafka.send(new org.apache.kafka.clients.producer.ProducerRecord<>("greedy-zip", zeros))
                    .get();
            assertThatThrownBy(() -> kafka.send(new org.apache.kafka.clients.producer.ProducerRecord<>(
                                    "greedy-compacted", new byte[1], zeros))
                            .get())
                    .hasCauseInstanceOf(RecordTooLargeException.class);
        }
        var reader = LogServiceGrpc.newFutureStub(channel("greedy")).withMaxInboundMessageSize(80 << 20);
        List<Future<FetchOneResponse>> reads = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            reads.add(reader.fetchOne(
                    FetchOneRequest.newBuilder().setTopic("greedy-zip").build()));
        }

        anotherUserIsServed();

        int whole = 0;
        for (var read : reads) {
            try {
                assertThat(read.get().getRecords(0).getValue().size()).isEqualTo(zeros.length);
                whole++;
            } catch (ExecutionException refused) {
                assertThat(GrpcErrors.of(refused.getCause()).code()).isEqualTo(ErrorCode.BUSY);
            }
        }
        assertThat(whole).isPositive();
    }

    private Map<String, Object> zipping() throws IOException {
        Map<String, Object> settings = SecureCluster.kafkaSettings(broker, root.resolve("greedy"));
        settings.put("compression.type", "gzip");
        settings.put("max.request.size", 80 << 20);
        settings.put("buffer.memory", 80 << 20);
        return settings;
    }

    @Test
    void subscribersThatTakeNothingHoldLittleAndLoseNoRecord() throws Exception {
        operator.runs("topic create greedy-wide");
        try (Lograft cluster =
                Lograft.connect(LograftOptions.of(broker.address(1)), Credentials.of(root.resolve("greedy")))) {
            Producer producer = cluster.producer();
            for (int i = 0; i < 4; i++) {
                producer.send(ProducerRecord.of("greedy-wide", null, new byte[i == 0 ? 1 : 900_000]))
                        .join();
            }
        }
        ManagedChannel channel = channel("greedy");
        List<Subscriber> streams = new ArrayList<>();
        for (int i = 0; i < 250; i++) {
            streams.add(new Subscriber(channel).start("greedy-wide", "greedy" + i, 1));
        }
        Eventually.holds(
                Duration.ofMinutes(2),
                "each stream has had the one record of its credit",
                () -> streams.stream().allMatch(stream -> stream.offsets.size() == 1));

        anotherUserIsServed();

        for (Subscriber stream : List.of(streams.getFirst(), streams.getLast())) {
            stream.requests.onNext(
                    SubscribeRequest.newBuilder().setCreditBytes(10 << 20).build());
            Eventually.holds(Operator.WAIT, "the stream has all records", () -> stream.offsets.size() >= 4);
            assertThat(stream.offsets)
                    .containsExactlyElementsOf(LongStream.range(0, 4).boxed().toList());
        }
    }

    @Test
    void stalledKafkaRequestsAndUnreadFetchesTakeOnlyAShare() throws Exception {
        int recordBytes = 7 << 20;
        for (String user : List.of("greedy", "other")) {
            operator.runs("topic create " + user + "-kafka -p 1 -c max.message.bytes=" + (8 << 20));
        }
        produceOverKafka("greedy", recordBytes);
        List<Integer> unread = new ArrayList<>();
        for (int i = 0; i < 14; i++) {
            unread.add(kafkaWire("greedy").askAndStall(ApiKeys.FETCH, (short) 4, fetchOf("greedy")));
        }
        assertThat(unread.getFirst()).isGreaterThan(recordBytes);
        assertThat(unread.getLast()).as("an answer without records").isLessThan(1_000);
        for (int i = 0; i < 48; i++) {
            kafkaWire("greedy").announce(i < 8 ? 16 << 20 : 2 << 20);
        }

        produceOverKafka("other", recordBytes);
        produceOverKafka("other", 900_000);
        assertThat(kafkaWire("other").askAndStall(ApiKeys.FETCH, (short) 4, fetchOf("other")))
                .isGreaterThan(recordBytes);
    }

    @Test
    void aUserWhoFillsAllBudgetsAtOnceStopsNeitherTheBrokerNorOtherUsers() throws Exception {
        operator.runs("topic create greedy-all -p 1");
        operator.runs("topic create greedy-plain -p 1");
        try (var kafka = new KafkaProducer<>(zipping(), new ByteArraySerializer(), new ByteArraySerializer())) {
            kafka.send(new org.apache.kafka.clients.producer.ProducerRecord<>("greedy-all", new byte[63 << 20]))
                    .get();
        }
        ManagedChannel channel = channel("greedy");
        for (int i = 0; i < 10; i++) {
            publish(channel, "greedy-plain");
        }
        Map<String, String> fetch = Map.of(
                "*", "greedy-plain", "replica_id", "-1", "max_bytes", "8000000", "partition_max_bytes", "8000000");
        for (int i = 0; i < 30; i++) {
            kafkaWire("greedy").askAndStall(ApiKeys.FETCH, (short) 4, fetch);
        }
        for (int i = 0; i < 16; i++) {
            KafkaWire wire = new KafkaWire(broker.grpcPort(1) + 3, root.resolve("greedy"));
            open.add(wire::abort);
            int bytes = i < 2 ? 16 << 20 : 2 << 20;
            Thread.ofVirtual().start(new FutureTask<>(() -> {
                wire.sendAlmost(bytes);
                return null;
            }));
        }
        for (int i = 0; i < 2; i++) {
            open.add(new StalledRequest(broker.grpcPort(1), root.resolve("greedy")));
        }
        for (int i = 0; i < 200; i++) {
            Socket socket = new Socket(InetAddress.getLoopbackAddress(), broker.grpcPort(1) + 2);
            open.add(socket);
            socket.getOutputStream().write('G');
        }
        Future<FetchOneResponse> large = LogServiceGrpc.newFutureStub(channel)
                .withMaxInboundMessageSize(80 << 20)
                .fetchOne(FetchOneRequest.newBuilder().setTopic("greedy-all").build());
        CompletableFuture<Throwable> firstRefusal = new CompletableFuture<>();
        for (int i = 0; i < 3_000; i++) {
            new Subscriber(channel).failure.thenAccept(firstRefusal::complete);
        }
        assertThat(GrpcErrors.of(firstRefusal.join()).message()).contains("(limit open-calls)");

        anotherUserIsServed();

        assertThat(broker.areReady()).isTrue();
        assertThat(large.get().getRecords(0).getValue().size()).isEqualTo(63 << 20);
    }

    private void produceOverKafka(String user, int bytes) throws Exception {
        Map<String, Object> settings = SecureCluster.kafkaSettings(broker, root.resolve(user));
        settings.put("max.request.size", 8 << 20);
        try (var kafka = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            kafka.send(new org.apache.kafka.clients.producer.ProducerRecord<>(user + "-kafka", new byte[bytes]))
                    .get(20, TimeUnit.SECONDS);
        }
    }

    private static Map<String, String> fetchOf(String user) {
        return Map.of("*", user + "-kafka", "replica_id", "-1", "max_bytes", "1000", "partition_max_bytes", "1000");
    }

    private KafkaWire kafkaWire(String user) throws IOException, GeneralSecurityException {
        KafkaWire wire = new KafkaWire(broker.grpcPort(1) + 3, root.resolve(user));
        open.add(wire);
        return wire;
    }

    /** Over a new connection. */
    private void anotherUserIsServed() throws IOException {
        ManagedChannel channel = channel("other");
        long offset = publish(channel, "other");
        Subscriber stream = new Subscriber(channel).start("other", "", Long.MAX_VALUE);
        Eventually.holds(Operator.WAIT, "the other user reads their record", () -> stream.offsets.contains(offset));
        channel.shutdownNow();
    }

    private static long publish(ManagedChannel channel, String topic) {
        return LogServiceGrpc.newBlockingStub(channel)
                .withWaitForReady()
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .publishOne(PublishOneRequest.newBuilder()
                        .setTopic(topic)
                        .setRecord(NewRecord.newBuilder().setValue(ByteString.copyFrom(new byte[900_000])))
                        .build())
                .getOffset();
    }

    private ManagedChannel channel(String user) throws IOException {
        ManagedChannel channel = SecureCluster.channel(broker.address(1), root.resolve(user));
        open.add(channel::shutdownNow);
        return channel;
    }

    /** A Subscribe stream. */
    private static final class Subscriber implements StreamObserver<SubscribeResponse> {
        private final Queue<Long> offsets = new ConcurrentLinkedQueue<>();
        private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
        private final StreamObserver<SubscribeRequest> requests;

        private Subscriber(ManagedChannel channel) {
            requests = LogServiceGrpc.newStub(channel).subscribe(this);
        }

        private Subscriber start(String topic, String group, long creditBytes) {
            requests.onNext(SubscribeRequest.newBuilder()
                    .setStart(SubscribeRequest.Start.newBuilder()
                            .addTopics(topic)
                            .setGroup(group)
                            .setCreditBytes(creditBytes))
                    .build());
            return this;
        }

        @Override
        public void onNext(SubscribeResponse response) {
            response.getRecordsList().stream().map(LogRecord::getOffset).forEach(offsets::add);
        }

        @Override
        public void onError(Throwable cause) {
            failure.complete(cause);
        }

        @Override
        public void onCompleted() {}
    }
}
