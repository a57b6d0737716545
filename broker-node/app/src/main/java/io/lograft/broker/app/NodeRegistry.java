package io.lograft.broker.app;

import io.grpc.BindableService;
import io.lograft.broker.app.config.RegistryConfig;
import io.lograft.broker.app.listeners.PortTakenException;
import io.lograft.broker.app.listeners.RegistryEndpoint;
import io.lograft.broker.app.security.NodeSecurity;
import io.lograft.broker.app.services.NodeServices;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.BoundedTasks;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.Workers;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.gateway.OwnClients;
import io.lograft.broker.gateway.ReadBudget;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.schema.grpc.SchemaServiceApi;
import io.lograft.broker.schema.records.ConsumedRecords;
import io.lograft.broker.schema.records.RetainedSchemas;
import io.lograft.broker.schema.records.StoredRecords;
import io.lograft.broker.schema.records.TopicValidation;
import io.lograft.broker.schema.registry.ParsedSchemas;
import io.lograft.broker.schema.rest.RestFront;
import io.lograft.broker.schema.service.RecordGuards;
import io.lograft.broker.schema.service.RegistryChanges;
import io.lograft.broker.schema.service.RegistryReads;
import io.lograft.broker.schema.service.SchemaWork;
import io.lograft.broker.schema.store.BlockingCalls;
import io.lograft.broker.schema.store.LedSchemaLog;
import io.lograft.broker.schema.store.RoutedSchemaLog;
import io.lograft.broker.schema.store.SchemaStore;
import io.lograft.broker.service.offset.LeaderOffsets;
import io.lograft.model.InternalTopic;
import java.time.Duration;
import java.util.function.Consumer;

/**
 * Creates the built-in schema registry with its store, threads, gRPC services and REST listener, and connects it to the
 * rest of the broker.
 */
final class NodeRegistry implements AutoCloseable {
    private static final long FOLLOW_MS = 1_000;
    private static final int SEGMENT_BYTES = 16 << 20;
    private static final int CALLS_MAX = 1_000;
    private static final int CHECK_THREADS = 2;
    private static final Duration SEARCH_REQUEST_TIMEOUT = Duration.ofSeconds(5);

    private final NodeSecurity security;
    private final Workers checks;

    /** Client calls wait for inter-broker calls, so each kind has its own concurrency limit. */
    private final BoundedTasks clientCalls;

    private final BoundedTasks brokerCalls;
    private final BoundedTasks following;
    private final SchemaStore store;
    private final RegistryReads reads;
    private final RegistryChanges changes;
    private final RecordGuards guards;
    private final TopicValidation validation;
    private final LedSchemaLog ledLog;
    private final RegistryEndpoint endpoint;

    /** Creates the registry without opening its listener. */
    NodeRegistry(
            NodeServices.Parts parts,
            LeaderOffsets offsets,
            NodeSecurity security,
            StoredRecords records,
            Consumer<Throwable> fatal) {
        RegistryConfig config = parts.config().registry();
        this.security = security;
        endpoint = new RegistryEndpoint(config, security, fatal);
        checks = new Workers("schema-check", CHECK_THREADS, fatal);
        clientCalls = new BoundedTasks("schema-call", CALLS_MAX, fatal);
        brokerCalls = new BoundedTasks("schema-log", CALLS_MAX, fatal);
        following = new BoundedTasks("schema-follow", 1, fatal);
        BrokerSession session = parts.session();
        CoordinatorTopic topic = new CoordinatorTopic(
                InternalTopic.SCHEMAS,
                session::image,
                session::submit,
                new CoordinatorTopic.Settings(
                        1,
                        config.replicationFactor(),
                        SEGMENT_BYTES,
                        parts.config().topics()));
        store = new SchemaStore(
                new RoutedSchemaLog(
                        topic,
                        session::image,
                        () -> session.barrier().thenAccept(index -> {}),
                        parts.peers()::channelTo),
                Clock.SYSTEM);
        ledLog = new LedSchemaLog(
                session::image, parts.registry(), offsets, Clock.SYSTEM, new BlockingCalls(brokerCalls));
        SchemaWork work = new SchemaWork(new ParsedSchemas(), checks);
        reads = new RegistryReads(store, work);
        guards = new RecordGuards(store, work, new RetainedSchemas(records, Clock.SYSTEM));
        validation = new TopicValidation(store, clientCalls);
        changes = new RegistryChanges(store, work, guards, () -> MirrorRegistries.idBan(session.image()));
    }

    /** This broker's copy of the registry. */
    SchemaStore store() {
        return store;
    }

    /** Reads the topics as this broker, within its memory for readers. */
    static StoredRecords records(OwnClients clients, ReadBudget budget, BrokerSession session) {
        return new ConsumedRecords(() -> clients.asBroker(SEARCH_REQUEST_TIMEOUT), session::image, reader -> {
            try (ReadBudget.Reading memory = budget.open(new Tenant("the schema registry"))) {
                reader.accept(memory);
            }
        });
    }

    TopicValidation validation() {
        return validation;
    }

    BindableService clientService() {
        return new SchemaServiceApi(reads, changes, guards, new BlockingCalls(clientCalls));
    }

    BindableService brokerService() {
        return ledLog;
    }

    /** Opens the port; fails with a {@link PortTakenException} for one that the configuration requires. */
    void start(EventLoop timers, BrokerMetrics metrics) throws PortTakenException {
        metrics.register(Metric.SCHEMAS, () -> store.image().schemaCount());
        metrics.register(Metric.SCHEMA_VERSIONS, () -> store.image().versionCount());
        metrics.register(Metric.SCHEMA_BYTES, () -> store.image().sizeBytes());
        metrics.register(Metric.SCHEMA_CHANGES, changes::changeCount);
        metrics.register(Metric.REFUSED_SCHEMAS, changes::refusedSchemaCount);
        timers.scheduleEvery(FOLLOW_MS, () -> following.tryExecute(store::follow));
        endpoint.open(new RestFront(reads, changes, security.visitors()::caller, security.unreadResponses()));
    }

    @Override
    public void close() {
        endpoint.close();
        following.close();
        clientCalls.close();
        brokerCalls.close();
        checks.close();
    }
}
