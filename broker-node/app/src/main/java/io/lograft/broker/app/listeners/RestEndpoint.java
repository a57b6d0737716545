package io.lograft.broker.app.listeners;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.HostPort;
import io.lograft.broker.app.lifecycle.BrokerLifecycle;
import io.lograft.broker.app.lifecycle.StopStage;
import io.lograft.broker.app.member.ReplicationStackSettingsFactory;
import io.lograft.broker.app.security.SecurityWiring;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.cluster.TopicWriteRulesCache;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.ThreadPerTask;
import io.lograft.broker.console.ConsoleAccessPolicy;
import io.lograft.broker.http.HttpListener;
import io.lograft.broker.http.HttpRouter;
import io.lograft.broker.rest.RestApi;
import io.lograft.broker.rest.RestApiRoute;
import io.lograft.broker.rest.RestRecordValidator;
import io.lograft.broker.rest.RestSchemaEncoders;
import io.lograft.broker.rest.RestSkippedRecordCounter;
import io.lograft.broker.rest.RestWriteEndpoints;
import io.lograft.broker.service.ProduceSchemaValidation;
import io.lograft.broker.transport.ConnectionAdmission;
import io.lograft.broker.usage.ClientUsageKey;
import io.lograft.proto.v1.DescribeRestListenerResponse;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listener for the REST API that serves records and queues. It uses the same TLS settings as the broker's HTTP
 * listener. An instance is opened and closed only once.
 */
public final class RestEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(RestEndpoint.class);

    private final BrokerConfig config;
    private final SecurityWiring security;
    private final BrokerSession session;
    private final Executor threads;
    private final RestSkippedRecordCounter skipped = new RestSkippedRecordCounter(Clock.SYSTEM::nowMs);
    private volatile HttpListener port;

    public RestEndpoint(
            BrokerConfig config, SecurityWiring security, BrokerSession session, Consumer<Throwable> fatal) {
        this.config = config;
        this.security = security;
        this.session = session;
        this.threads = new ThreadPerTask("rest", fatal);
    }

    public void addTo(
            BrokerLifecycle lifecycle,
            GrpcAndHttpListeners others,
            ProduceSchemaValidation schemas,
            RestSchemaEncoders encoders,
            List<RestApiRoute> addedRoutes,
            Clock clock) {
        lifecycle.addMetrics(
                detail -> skipped.metrics(topic -> session.image().topic(topic).isPresent()));
        lifecycle.onStart(() -> open(others, schemas, encoders, addedRoutes, clock));
        lifecycle.onStop(StopStage.FRONTS, this::close);
    }

    /** Does nothing unless the configuration names the listener. */
    private void open(
            GrpcAndHttpListeners others,
            ProduceSchemaValidation schemas,
            RestSchemaEncoders encoders,
            List<RestApiRoute> addedRoutes,
            Clock clock)
            throws PortTakenException {
        if (config.rest().isEmpty()) {
            return;
        }
        HostPort listener = config.rest().get();
        ConsoleAccessPolicy names = new ConsoleAccessPolicy(
                true,
                listener.host(),
                config.network().advertised().host(),
                config.operations().consoleHosts(),
                false);
        RestApi api = new RestApi(
                security.authorizer(),
                new RestApi.Senders(
                        request -> security.httpAuthenticator().withoutCookie(ClientUsageKey.REST, request),
                        names::mayRead),
                others.localCalls(),
                new RestWriteEndpoints(
                        new RestRecordValidator(
                                new TopicWriteRulesCache(
                                        session::image, ReplicationStackSettingsFactory.replicaDefaults(config))::of,
                                session::barrier,
                                schemas,
                                clock),
                        encoders,
                        skipped),
                addedRoutes,
                security.transport().admission().budgets());
        TenantFairSharePool bodies = config.heap().pool(MemoryBudgetCategory.REST_BODIES);
        HttpRouter routes = others.newRouter(api).takingBodiesUpTo(RestApi.BODY_BYTES_MAX, bodies);
        api.addTo(routes);
        try {
            port = new HttpListener(
                    security.transport(),
                    security.tls(),
                    GrpcAndHttpListeners.address(listener),
                    routes,
                    threads,
                    ConnectionAdmission::acceptRest);
        } catch (IOException taken) {
            throw new PortTakenException("rest", listener, taken);
        }
        LOG.info("records over plain HTTP are served at {}", new HostPort(listener.host(), port.number()));
    }

    /** Returns where the listener is open. Any thread may call this. */
    public DescribeRestListenerResponse describe() {
        HttpListener open = port;
        if (open == null) {
            return DescribeRestListenerResponse.getDefaultInstance();
        }
        HostPort listener = config.rest().orElseThrow();
        return DescribeRestListenerResponse.newBuilder()
                .setHost(listener.isAllInterfaces() ? "" : listener.host())
                .setPort(open.number())
                .build();
    }

    private void close() {
        if (port != null) {
            port.close();
        }
    }
}
