package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Attributes;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.StreamObserver;
import io.lograft.client.tls.TlsFiles;
import io.lograft.client.transport.ClientChannelSecurity;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.NewRecord;
import io.lograft.proto.v1.PublishBatchRequest;
import io.lograft.proto.v1.PublishOneRequest;
import io.lograft.proto.v1.SubscribeRequest;
import io.lograft.record.NamedProducerId;
import io.netty.handler.ssl.SslContext;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A fleet of one user connects at once over TLS. Each client has its own connection and loopback address. With {@code
 * -Dlograft.full=true} it has the size that the manual reports.
 */
@Tag("security")
@Timeout(600)
@EnabledOnOs(OS.LINUX)
@Tag("long")
final class FleetTest {
    private static final boolean IS_FULL = Boolean.getBoolean("lograft.full");
    private static final int PUBLISHERS = IS_FULL ? 5_000 : 300;
    private static final int SUBSCRIBERS = IS_FULL ? 2_000 : 20;
    private static final int KAFKA_CLIENTS = IS_FULL ? 1_000 : 50;

    @RegisterExtension
    final ClusterProcesses broker = new ClusterProcesses(1).withKafka();

    private final List<ManagedChannel> channels = new ArrayList<>();
    private final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
    private final AtomicInteger served = new AtomicInteger();
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private SslContext tls;
    private SSLContext kafkaTls;

    @AfterEach
    void disconnect() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        channels.forEach(ManagedChannel::shutdownNow);
    }

    @BeforeEach
    void start(@TempDir Path root) throws Exception {
        Operator operator = new Operator(broker, root.resolve("security").toString());
        operator.runs("security init");
        broker.enlarge(1, IS_FULL ? 1_024 : 320);
        broker.start(root, "security.dir=" + root.resolve("security"), "offsets.topic.num.partitions=4");
        operator.runs("security user add web --certificate --out " + root.resolve("web"));
        operator.runs("security grant web read,write topic:web* --group web*");
        operator.runs("topic create web-events -p 12");
        operator.runs("topic create web-news -p 1");
        tls = ClientChannelSecurity.context(new TlsFiles(root.resolve("web"), any -> {})::content);
        kafkaTls = KafkaWire.tls(root.resolve("web"));
    }

    @Test
    void allPublishersAndSubscribersAreServed() throws IOException {
        serve("first publisher", 1, number -> publish("web-news", number));

        serve("publishers", PUBLISHERS, number -> publish("web-events", number));
        serve("subscribers", SUBSCRIBERS, this::subscribe);

        assertThat(broker.said(1)).doesNotContain("(limit ");
    }

    @Test
    void allKafkaClientsAreServed() throws IOException {
        serve("Kafka clients", KAFKA_CLIENTS, number -> Thread.startVirtualThread(() -> askForMetadata(number)));

        assertThat(broker.said(1)).doesNotContain("(limit ");
    }

    private void serve(String kind, int count, IntConsumer client) throws IOException {
        long before = broker.liveHeapBytes(1);
        long beganNs = System.nanoTime();
        served.set(0);
        IntStream.range(0, count).forEach(client);
        Eventually.holds(
                Duration.ofMinutes(2),
                () -> "all " + count + " " + kind + " are served, not only " + served + ". The channels are "
                        + channelStates(),
                () -> served.get() >= count || !failures.isEmpty());
        long seconds = Duration.ofNanos(System.nanoTime() - beganNs).toSeconds();
        long heap = broker.liveHeapBytes(1);
        System.out.printf(
                "%d %s in %d s: heap %d MiB, %d KiB each%n",
                served.get(), kind, seconds, heap >> 20, (heap - before) / count / 1_024);
        assertThat(failures.peek()).isNull();
    }

    private Map<ConnectivityState, Long> channelStates() {
        return channels.stream()
                .collect(Collectors.groupingBy(channel -> channel.getState(false), Collectors.counting()));
    }

    /** Publishes one record as the packages do, and stays connected. */
    private void publish(String topic, int number) {
        connect()
                .publishBatch(counting(response -> {
                    if (response.getFailedCount() > 0) {
                        failures.add(new AssertionError("publisher " + number + " has got " + response));
                    }
                    return true;
                }))
                .onNext(PublishBatchRequest.newBuilder()
                        .setProducerName("web-" + number)
                        .setFirstSequence(NamedProducerId.TEMPORARY_FROM)
                        .addRecords(PublishOneRequest.newBuilder()
                                .setTopic(topic)
                                .setRecord(NewRecord.newBuilder().setValue(ByteString.copyFromUtf8("x"))))
                        .build());
    }

    private void subscribe(int number) {
        connect()
                .subscribe(counting(response -> response.getRecordsCount() > 0))
                .onNext(SubscribeRequest.newBuilder()
                        .setStart(SubscribeRequest.Start.newBuilder()
                                .addTopics("web-news")
                                .setGroup("web-" + number)
                                .setSessionTimeoutMs(45_000)
                                .setCreditBytes(1 << 20))
                        .build());
    }

    private void askForMetadata(int number) {
        try {
            Socket socket = kafkaTls.getSocketFactory()
                    .createSocket(
                            InetAddress.getLoopbackAddress(),
                            broker.grpcPort(1) + 3,
                            addressOf(number).getAddress(),
                            0);
            sockets.add(socket);
            new KafkaPipeline(socket).ask(List.of(new MetadataRequestData()), 9, ApiMessage.class);
            served.incrementAndGet();
        } catch (IOException failed) {
            failures.add(failed);
        }
    }

    private static InetSocketAddress addressOf(int client) {
        return new InetSocketAddress("127.1." + client / 250 + "." + (client % 250 + 1), 0);
    }

    private LogServiceGrpc.LogServiceStub connect() {
        SocketAddress own = addressOf(channels.size());
        channels.add(NettyChannelBuilder.forAddress(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), broker.grpcPort(1)))
                .sslContext(tls)
                .directExecutor()
                .localSocketPicker(new NettyChannelBuilder.LocalSocketPicker() {
                    @Override
                    public SocketAddress createSocketAddress(SocketAddress remote, Attributes attributes) {
                        return own;
                    }
                })
                .build());
        return LogServiceGrpc.newStub(channels.getLast()).withWaitForReady();
    }

    private <R> StreamObserver<R> counting(Predicate<R> isServed) {
        return new StreamObserver<>() {
            private boolean isCounted;

            @Override
            public void onNext(R response) {
                if (!isCounted && isServed.test(response)) {
                    isCounted = true;
                    served.incrementAndGet();
                }
            }

            @Override
            public void onError(Throwable cause) {
                failures.add(cause);
            }

            @Override
            public void onCompleted() {
                failures.add(new AssertionError("the broker ended a stream"));
            }
        };
    }
}
