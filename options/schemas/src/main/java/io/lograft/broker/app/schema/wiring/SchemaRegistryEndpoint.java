package io.lograft.broker.app.schema.wiring;

import io.lograft.broker.app.config.HostPort;
import io.lograft.broker.app.config.SchemaRegistryConfig;
import io.lograft.broker.app.listeners.GrpcAndHttpListeners;
import io.lograft.broker.app.listeners.PortTakenException;
import io.lograft.broker.app.security.SecurityWiring;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.broker.concurrent.ThreadPerTask;
import io.lograft.broker.http.HttpListener;
import io.lograft.broker.http.HttpRouter;
import io.lograft.broker.schema.rest.SchemaRegistryRestHandler;
import io.lograft.broker.transport.ConnectionAdmission;
import io.lograft.proto.v1.DescribeRestListenerResponse;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listener for the schema registry's REST API. It uses the same TLS settings as the broker's HTTP listener. An
 * instance is opened and closed only once.
 */
public final class SchemaRegistryEndpoint implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaRegistryEndpoint.class);

    private final SchemaRegistryConfig config;
    private final SecurityWiring security;
    private final Executor threads;
    private volatile HttpListener port;

    public SchemaRegistryEndpoint(SchemaRegistryConfig config, SecurityWiring security, Consumer<Throwable> fatal) {
        this.config = config;
        this.security = security;
        this.threads = new ThreadPerTask("registry", fatal);
    }

    /** Fails only for a port that the configuration requires. */
    public void open(SchemaRegistryRestHandler front, GrpcAndHttpListeners others) throws PortTakenException {
        if (config.listener().isEmpty()) {
            return;
        }
        HostPort listener = config.listener().get();
        TenantFairSharePool bodies =
                security.transport().admission().budgets().heap().pool(MemoryBudgetCategory.REGISTRY_BODIES);
        HttpRouter routes = others.newRouter(front).takingBodiesUpTo(SchemaRegistryRestHandler.BODY_BYTES_MAX, bodies);
        front.addTo(routes);
        try {
            port = new HttpListener(
                    security.transport(),
                    security.tls(),
                    GrpcAndHttpListeners.address(listener),
                    routes,
                    threads,
                    ConnectionAdmission::acceptRegistry);
            LOG.info("the schema registry listens at {}", new HostPort(listener.host(), port.number()));
        } catch (IOException taken) {
            if (config.isRequired()) {
                throw new PortTakenException("registry", listener, taken);
            }
            LOG.warn(
                    "the schema registry has no REST API here, because another program uses port {}; choose another"
                            + " port in listeners",
                    listener.port());
        }
    }

    /** Returns the fields that say where this listener is open. Any thread may call this. */
    public DescribeRestListenerResponse describe() {
        DescribeRestListenerResponse.Builder response = DescribeRestListenerResponse.newBuilder();
        if (port != null) {
            HostPort listener = config.listener().orElseThrow();
            response.setRegistryHost(listener.isAllInterfaces() ? "" : listener.host())
                    .setRegistryPort(port.number());
        }
        return response.build();
    }

    @Override
    public void close() {
        if (port != null) {
            port.close();
        }
    }
}
