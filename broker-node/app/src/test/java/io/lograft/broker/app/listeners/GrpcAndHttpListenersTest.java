package io.lograft.broker.app.listeners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.ConfigLoader;
import io.lograft.broker.app.config.HostPort;
import io.lograft.broker.app.config.KafkaListenerConfig;
import io.lograft.broker.app.config.NetworkConfig;
import io.lograft.broker.app.member.BrokerReadiness;
import io.lograft.broker.app.security.SecurityWiring;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.metrics.MicrometerMetrics;
import io.lograft.broker.service.LeaderReadinessGate;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.DescribeClusterRequest;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.WatchMetadataRequest;
import io.lograft.wire.CallTarget;
import io.lograft.wire.CallTargetCheck;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What every gRPC tool expects to find beside the services. */
@Tag("slow")
class GrpcAndHttpListenersTest {
    private static final String SERVICE = "lograft.v1.MetadataService";

    private final SecurityWiring security = open();
    private final GrpcTransport transport = security.transport();
    private final PeerChannels peers = new PeerChannels(transport, broker -> Optional.of(ownAddress()));
    private final MicrometerMetrics metrics = new MicrometerMetrics();
    private final BrokerReadiness readiness = new BrokerReadiness(new BrokerId(1));
    private final HostPort anyPort = new HostPort("127.0.0.1", 0);
    private final GrpcAndHttpListeners endpoints = new GrpcAndHttpListeners(
            withoutKafkaListeners(anyPort, anyPort, anyPort, anyPort),
            security,
            peers,
            metrics,
            readiness,
            broken -> {});
    private ManagedChannel channel;

    @BeforeEach
    void start() throws Exception {
        open(endpoints);
        channel = transport.channel("127.0.0.1", endpoints.grpcPort());
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        endpoints.close();
        metrics.close();
        peers.close();
        security.close();
        transport.close();
    }

    @Test
    void aBrokerWithoutMetadataSendsClientsOnAndServesOperators() {
        var metadata = MetadataServiceGrpc.newBlockingStub(channel);
        assertThatThrownBy(() -> metadata.watchMetadata(WatchMetadataRequest.getDefaultInstance())
                        .next())
                .hasMessageContaining("UNAVAILABLE: this broker is starting");
        // The service implements nothing, and says so.
        assertThatThrownBy(() -> metadata.describeCluster(DescribeClusterRequest.getDefaultInstance()))
                .hasMessageContaining("is unimplemented");
    }

    @Test
    void grpcHealthOfTheBrokerAndEachServiceFollowsReadiness() {
        assertThat(health("")).isEqualTo(ServingStatus.NOT_SERVING);
        assertThat(health(SERVICE)).isEqualTo(ServingStatus.NOT_SERVING);
        readiness.ready();
        endpoints.publishHealth();
        assertThat(health("")).isEqualTo(ServingStatus.SERVING);
        assertThat(health(SERVICE)).isEqualTo(ServingStatus.SERVING);
        endpoints.stopping();
        assertThat(health("")).isEqualTo(ServingStatus.NOT_SERVING);
        assertThat(health(SERVICE)).isEqualTo(ServingStatus.NOT_SERVING);
    }

    @Test
    void relayedCallsDoNotUseTheConnectionOfReplication() {
        peers.channelTo(new BrokerId(2)).orElseThrow().shutdownNow();
        var describe = MetadataServiceGrpc.getDescribeClusterMethod();
        var relayed = describe.toBuilder()
                .setFullMethodName("relay.1." + describe.getFullMethodName())
                .build();

        // The service behind the relay implements nothing, and says so.
        assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(
                        channel, relayed, CallOptions.DEFAULT, DescribeClusterRequest.getDefaultInstance()))
                .hasMessageContaining("Method " + describe.getFullMethodName() + " is unimplemented");
    }

    @Test
    void aRelayThatReachesAnotherBrokerSaysSoAndDoesNotBlameItsClientsConnection() {
        var describe = MetadataServiceGrpc.getDescribeClusterMethod();
        var relayed = describe.toBuilder()
                .setFullMethodName("relay.2." + describe.getFullMethodName())
                .build();
        List<Integer> reached = new CopyOnWriteArrayList<>();
        var call = new CallTarget("ours", CallTarget.ANY_BROKER)
                .attachTo(channel.newCall(relayed, CallOptions.DEFAULT), reached::add);

        assertThatThrownBy(() -> ClientCalls.blockingUnaryCall(call, DescribeClusterRequest.getDefaultInstance()))
                .hasMessageContainingAll("UNAVAILABLE", "leads to broker 1, not to broker 2");
        assertThat(reached).isEmpty();
    }

    @Test
    void aPeerThatReachesAnotherClusterDropsTheConnection() {
        try (PeerChannels strangers =
                new PeerChannels(transport, () -> "theirs", broker -> Optional.of(ownAddress()))) {
            BrokerId broker = new BrokerId(1);
            var answer = strangers.call(
                    broker,
                    MetadataServiceGrpc.getDescribeClusterMethod(),
                    DescribeClusterRequest.getDefaultInstance(),
                    60_000);
            assertThatThrownBy(answer::join).hasMessageContaining("leads to another cluster, not to cluster theirs");

            CompletableFuture<Void> dropped = new CompletableFuture<>();
            strangers
                    .channelTo(broker)
                    .orElseThrow()
                    .notifyWhenStateChanged(ConnectivityState.READY, () -> dropped.complete(null));
            assertThat(dropped).succeedsWithin(Duration.ofMinutes(1));
        }
    }

    private InetSocketAddress ownAddress() {
        return InetSocketAddress.createUnresolved("127.0.0.1", endpoints.grpcPort());
    }

    @Test
    void requestsThatNeverEndHoldUpNoOthers() throws Exception {
        InetSocketAddress http = new InetSocketAddress(InetAddress.getLoopbackAddress(), endpoints.httpPort());
        List<Socket> silent = new ArrayList<>();
        try {
            for (int i = 0; i < 20; i++) {
                Socket socket = new Socket(http.getAddress(), http.getPort());
                silent.add(socket);
                socket.getOutputStream().write("GET /hea".getBytes(StandardCharsets.US_ASCII));
            }
            try (Socket socket = new Socket(http.getAddress(), http.getPort())) {
                socket.setSoTimeout(20_000);
                socket.getOutputStream()
                        .write("GET /healthz HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                assertThat(new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII))
                        .isEqualTo("HTTP/1.1 200");
            }
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    @Test
    void aProbeThatEndsItsHalfOfTheConnectionIsAnswered() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoints.httpPort())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write("GET /healthz HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            socket.shutdownOutput();
            assertThat(socket.getInputStream().readAllBytes()).asString().startsWith("HTTP/1.1 200");
        }
    }

    @Test
    void probesAndMetricsHaveTheirRoutes() throws Exception {
        assertThat(ask("GET /readyz")).startsWith("HTTP/1.1 503");
        readiness.ready();
        assertThat(ask("GET /readyz")).startsWith("HTTP/1.1 200").endsWith("broker 1 is ready\n");
        assertThat(ask("GET /readyz?in-sync")).startsWith("HTTP/1.1 200").endsWith("caught up since its start\n");
        assertThat(ask("GET /readyz?in-sync=true")).endsWith("caught up since its start\n");
        assertThat(ask("GET /metrics")).contains("text/plain; version=0.0.4").endsWith("detail BROKER");
        assertThat(ask("GET /metrics?detail=topic")).endsWith("detail TOPICS");
        assertThat(ask("POST /metrics")).startsWith("HTTP/1.1 405");
        assertThat(ask("GET /healthz/x")).startsWith("HTTP/1.1 404");
    }

    @Test
    void metricsHaveTheirValues() throws Exception {
        metrics.produced(3, 700);
        metrics.register(Metric.OFFLINE, () -> 2);
        metrics.flushTook(1_500_000);
        assertThat(ask("GET /metrics"))
                .contains("lograft_produced_records_total 3.0")
                .contains("lograft_produced_bytes_total 700.0")
                .contains("lograft_offline_partitions 2.0")
                .contains("lograft_flush_seconds_count 1")
                .contains("jvm_memory_used_bytes");
    }

    private String ask(String methodAndPath) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), endpoints.httpPort())) {
            socket.setSoTimeout(20_000);
            socket.getOutputStream().write((methodAndPath + " HTTP/1.0\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void aTakenPortIsNamedWithItsListener() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            HostPort port = new HostPort("127.0.0.1", taken.getLocalPort());
            assertThat(refusal(withoutKafkaListeners(port, anyPort, anyPort, anyPort)))
                    .isEqualTo("listener grpc://" + port
                            + " cannot be opened: its port is in use by another program; set listeners");
            assertThat(refusal(withoutKafkaListeners(anyPort, anyPort, port, anyPort)))
                    .startsWith("listener http://" + port + " cannot be opened: its port is in use");
        }
    }

    private String refusal(NetworkConfig network) {
        GrpcAndHttpListeners others = new GrpcAndHttpListeners(
                network, security, peers, metrics, new BrokerReadiness(new BrokerId(2)), broken -> {});
        try {
            return assertThrows(PortTakenException.class, () -> open(others)).getMessage();
        } finally {
            others.close();
        }
    }

    private ServingStatus health(String service) {
        return HealthGrpc.newBlockingStub(channel)
                .check(HealthCheckRequest.newBuilder().setService(service).build())
                .getStatus();
    }

    @Test
    void reflectionIsServedInBothVersions() throws Exception {
        var newer = new First<io.grpc.reflection.v1.ServerReflectionResponse>();
        var requests =
                io.grpc.reflection.v1.ServerReflectionGrpc.newStub(channel).serverReflectionInfo(newer);
        requests.onNext(io.grpc.reflection.v1.ServerReflectionRequest.newBuilder()
                .setListServices("")
                .build());
        assertThat(newer.get().toString()).contains(SERVICE);
        requests.onCompleted();

        var older = new First<io.grpc.reflection.v1alpha.ServerReflectionResponse>();
        var olderRequests =
                io.grpc.reflection.v1alpha.ServerReflectionGrpc.newStub(channel).serverReflectionInfo(older);
        olderRequests.onNext(io.grpc.reflection.v1alpha.ServerReflectionRequest.newBuilder()
                .setFileContainingSymbol(SERVICE)
                .build());
        assertThat(older.get().getFileDescriptorResponse().getFileDescriptorProtoCount())
                .isPositive();
        olderRequests.onCompleted();
    }

    /** Takes the first answer. */
    private static final class First<T> implements StreamObserver<T> {
        private final CompletableFuture<T> answer = new CompletableFuture<>();

        T get() throws Exception {
            return answer.get(10, TimeUnit.SECONDS);
        }

        @Override
        public void onNext(T message) {
            answer.complete(message);
        }

        @Override
        public void onError(Throwable failure) {
            answer.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            answer.completeExceptionally(new AssertionError("ended without an answer"));
        }
    }

    private void open(GrpcAndHttpListeners ports) throws IOException {
        ports.start(
                List.of(new MetadataServiceGrpc.MetadataServiceImplBase() {}),
                new CallTargetCheck(1, () -> "ours"),
                LeaderReadinessGate.NONE,
                detail -> metrics.scrape() + "detail " + detail,
                routes -> {});
    }

    private static SecurityWiring open() {
        try {
            return new SecurityWiring(
                    ConfigLoader.load(Optional.empty(), Map.of(), List.of()),
                    BrokerSettings.DEFAULTS,
                    ClusterImage::empty,
                    1,
                    Throwable::printStackTrace);
        } catch (IOException | ConfigException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** Creates a configuration without Kafka listeners. */
    private static NetworkConfig withoutKafkaListeners(
            HostPort grpc, HostPort raft, HostPort http, HostPort advertised) {
        return new NetworkConfig(
                grpc, raft, http, advertised, Map.of(), KafkaListenerConfig.NONE, Map.of(), Optional.empty());
    }
}
