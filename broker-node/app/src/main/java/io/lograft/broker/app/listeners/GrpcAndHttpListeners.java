package io.lograft.broker.app.listeners;

import io.grpc.BindableService;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.grpc.protobuf.services.ProtoReflectionService;
import io.grpc.protobuf.services.ProtoReflectionServiceV1;
import io.lograft.broker.api.access.GrpcAuthInterceptor;
import io.lograft.broker.api.access.InProcessGrpcInvoker;
import io.lograft.broker.app.config.HostPort;
import io.lograft.broker.app.config.NetworkConfig;
import io.lograft.broker.app.member.BrokerReadiness;
import io.lograft.broker.app.security.SecurityWiring;
import io.lograft.broker.concurrent.ThreadPerTask;
import io.lograft.broker.http.HealthAndMetricsEndpoints;
import io.lograft.broker.http.HttpApi;
import io.lograft.broker.http.HttpListener;
import io.lograft.broker.http.HttpRouter;
import io.lograft.broker.metrics.MicrometerMetrics;
import io.lograft.broker.rest.RestApi;
import io.lograft.broker.service.LeaderReadinessGate;
import io.lograft.broker.transport.ConnectionAdmission;
import io.lograft.broker.transport.GrpcCallMemoryLimiter;
import io.lograft.broker.transport.GrpcRelayHandlerRegistry;
import io.lograft.broker.transport.MalformedGrpcRequestGuard;
import io.lograft.broker.transport.PeerChannels;
import io.lograft.broker.transport.SimpleApiStreamStatus;
import io.lograft.model.BrokerId;
import io.lograft.wire.CallTargetCheck;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the broker's gRPC server, with all services plus health and reflection, and its HTTP server for probes, metrics
 * and the console. Started and closed once.
 */
public final class GrpcAndHttpListeners implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GrpcAndHttpListeners.class);
    private static final long STOP_MS_MAX = 500;

    private final NetworkConfig network;
    private final SecurityWiring security;

    /**
     * Relayed calls have their own channels. A broker closes a connection whose calls hold too much memory, and that
     * must not affect replication.
     */
    private final PeerChannels relays;

    private final MicrometerMetrics metrics;
    private final BrokerReadiness readiness;
    private final ThreadPerTask httpThreads;
    private final HealthStatusManager health = new HealthStatusManager();
    private final AtomicReference<ServingStatus> published = new AtomicReference<>();
    private List<BindableService> services = List.of();
    private GrpcAuthInterceptor gate;
    private Server server;
    private HttpListener http;

    /** Creates the listeners without opening their ports. */
    public GrpcAndHttpListeners(
            NetworkConfig network,
            SecurityWiring security,
            PeerChannels peers,
            MicrometerMetrics metrics,
            BrokerReadiness readiness,
            Consumer<Throwable> fatal) {
        this.network = network;
        this.security = security;
        this.relays = peers.forRelays();
        this.metrics = metrics;
        this.readiness = readiness;
        this.httpThreads = new ThreadPerTask("http", fatal);
    }

    /**
     * Opens both ports; fails with a {@link PortTakenException} that names the listener.
     *
     * @param services all gRPC services except health and reflection
     */
    public void start(
            List<BindableService> services,
            CallTargetCheck targetCheck,
            LeaderReadinessGate leaderWaits,
            Function<HealthAndMetricsEndpoints.Detail, String> scrape,
            Consumer<HttpRouter> features)
            throws IOException {
        this.services = List.copyOf(services);
        gate = security.newGate(leaderWaits);
        GrpcCallMemoryLimiter budgets =
                new GrpcCallMemoryLimiter(security.transport().admission());

        NettyServerBuilder builder = security.transport()
                .server(address(network.grpc()))
                .addTransportFilter(gate)
                .addTransportFilter(budgets)
                .intercept(gate)
                // Interceptors run in reverse order, so a call for another cluster is rejected before authentication
                // can fail.
                .intercept(targetCheck)
                .intercept(budgets)
                .intercept(metrics.grpcInterceptor())
                .intercept(new SimpleApiStreamStatus())
                .fallbackHandlerRegistry(new GrpcRelayHandlerRegistry(this::relayChannel))
                .addService(health.getHealthService())
                .addService(ProtoReflectionServiceV1.newInstance())
                .addService(olderReflection());
        services.forEach(service -> builder.addService(MalformedGrpcRequestGuard.around(service.bindService())));
        try {
            server = builder.build().start();
        } catch (IOException taken) {
            throw new PortTakenException("grpc", network.grpc(), taken);
        }
        publishHealth();
        try {
            startHttp(scrape, features);
        } catch (IOException taken) {
            throw new PortTakenException("http", network.http(), taken);
        }
        LOG.info(
                "gRPC listens at {}, HTTP at {}",
                new HostPort(network.grpc().host(), grpcPort()),
                new HostPort(network.http().host(), httpPort()));
    }

    /** After a long outage gRPC would wait up to two minutes before it connects to a broker that is back. */
    private Optional<ManagedChannel> relayChannel(BrokerId broker) {
        Optional<ManagedChannel> channel = relays.channelTo(broker);
        channel.filter(found -> found.getState(false) == ConnectivityState.TRANSIENT_FAILURE)
                .ifPresent(ManagedChannel::resetConnectBackoff);
        return channel;
    }

    /**
     * Updates gRPC's health service to match {@code /readyz}, for the broker and each service, and makes gRPC reject
     * clients while the broker is isolated. Call it several times a second. Watchers are notified only of changes.
     */
    public void publishHealth() {
        if (readiness.isCutOff()) {
            gate.rejectClients();
        } else {
            gate.acceptClients();
        }
        ServingStatus status = readiness.isReady() ? ServingStatus.SERVING : ServingStatus.NOT_SERVING;
        if (published.getAndSet(status) == status) {
            return;
        }
        health.setStatus(HealthStatusManager.SERVICE_NAME_ALL_SERVICES, status);
        server.getServices()
                .forEach(service ->
                        health.setStatus(service.getServiceDescriptor().getName(), status));
    }

    private void startHttp(Function<HealthAndMetricsEndpoints.Detail, String> scrape, Consumer<HttpRouter> features)
            throws IOException {
        HealthAndMetricsEndpoints monitoring = new HealthAndMetricsEndpoints(security.httpAuthenticator());
        HttpRouter routes = newRouter(monitoring);
        monitoring.addMetrics(routes, scrape);
        features.accept(routes);
        http = new HttpListener(
                security.transport(),
                security.tls(),
                address(network.http()),
                routes,
                httpThreads,
                ConnectionAdmission::acceptHttp);
    }

    /** Returns the router for an HTTP port of this broker. It has the health probes. */
    public HttpRouter newRouter(HttpApi api) {
        HttpRouter routes = security.newRouter(api);
        HealthAndMetricsEndpoints.addProbes(
                routes, readiness::health, readiness::readiness, readiness::inSyncReadiness);
        return routes;
    }

    /** Version v1alpha of reflection, the only one that many tools know, Python's client among them. */
    @SuppressWarnings("deprecation")
    private static BindableService olderReflection() {
        return ProtoReflectionService.newInstance();
    }

    /** Where a listener is to be bound. */
    public static InetSocketAddress address(HostPort listener) {
        return listener.isAllInterfaces()
                ? new InetSocketAddress(listener.port())
                : new InetSocketAddress(listener.host(), listener.port());
    }

    /** Returns in-process access to the gRPC services, for another protocol front. Call it after the start. */
    public InProcessGrpcInvoker localCalls() {
        return new InProcessGrpcInvoker(
                services, security.accessRules(), readiness::isCutOff, RestApi.WRITE_ACCEPT_TIMEOUT);
    }

    /** Where this process itself reaches the gRPC listener. */
    InetSocketAddress localGrpcAddress() {
        return network.grpc().isAllInterfaces()
                ? new InetSocketAddress(InetAddress.getLoopbackAddress(), grpcPort())
                : new InetSocketAddress(network.grpc().host(), grpcPort());
    }

    public int grpcPort() {
        return server.getPort();
    }

    int httpPort() {
        return http.number();
    }

    /** Health checks fail from now on, so that balancers send no client here; calls are still served. */
    public void stopping() {
        readiness.stopping();
        health.enterTerminalState();
    }

    @Override
    public void close() {
        if (http != null) {
            http.close();
        }
        if (server != null) {
            server.shutdown();
            try {
                if (!server.awaitTermination(STOP_MS_MAX, TimeUnit.MILLISECONDS)) {
                    server.shutdownNow();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        relays.close();
    }
}
