package io.lograft.broker.app.schema.wiring;

import io.lograft.broker.api.access.RpcAccessRules;
import io.lograft.broker.app.config.SchemaRegistryConfig;
import io.lograft.broker.app.extension.BrokerCore;
import io.lograft.broker.app.extension.BrokerHooks;
import io.lograft.broker.app.lifecycle.BrokerLifecycle;
import io.lograft.broker.app.lifecycle.StopStage;
import io.lograft.broker.app.listeners.PortTakenException;
import io.lograft.broker.app.schema.external.SchemaRegistryHttpClient;
import io.lograft.broker.app.security.SecurityWiring;
import io.lograft.broker.app.services.GrpcServiceFactory;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.budget.MemoryPlan;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.concurrent.BlockingTaskPool;
import io.lograft.broker.concurrent.BoundedVirtualThreadExecutor;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.decode.RecordDecoder;
import io.lograft.broker.gateway.EmbeddedConsumerMemoryBudget;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.schema.SchemaMetric;
import io.lograft.broker.schema.SchemaRecordDecoder;
import io.lograft.broker.schema.grpc.SchemaServiceApi;
import io.lograft.broker.schema.records.ConsumerSchemaIdScanner;
import io.lograft.broker.schema.records.ProduceSchemaValidator;
import io.lograft.broker.schema.records.SchemaUsageFinder;
import io.lograft.broker.schema.records.TopicSchemaIdScanner;
import io.lograft.broker.schema.registry.CachingSchemaParser;
import io.lograft.broker.schema.rest.SchemaRegistryRestHandler;
import io.lograft.broker.schema.service.SchemaInUseGuard;
import io.lograft.broker.schema.service.SchemaRegistryReadService;
import io.lograft.broker.schema.service.SchemaRegistryWriteService;
import io.lograft.broker.schema.service.SchemaTaskExecutor;
import io.lograft.broker.schema.store.SchemaLogGrpcClient;
import io.lograft.broker.schema.store.SchemaLogLeaderServiceApi;
import io.lograft.broker.schema.store.SchemaRegistryGrpcCallRunner;
import io.lograft.broker.schema.store.SchemaRegistryStore;
import io.lograft.client.Lograft;
import io.lograft.model.InternalTopic;
import io.lograft.proto.v1.SchemaLogServiceGrpc;
import io.lograft.proto.v1.SchemaServiceGrpc;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Creates the built-in schema registry with its store, threads, gRPC services and REST listener, and connects it to the
 * rest of the broker.
 */
public final class SchemaRegistryWiring {
    private static final long FOLLOW_MS = 1_000;
    private static final int SEGMENT_BYTES = 16 << 20;
    private static final int CALLS_MAX = 1_000;
    private static final int CHECK_THREADS = 2;
    private static final Duration SEARCH_REQUEST_TIMEOUT = Duration.ofSeconds(5);

    /** A decoded record takes many times its size, in the memory of a broker that has other work. */
    private static final int DECODED_BYTES_MAX = 1 << 20;

    private final BrokerCore core;
    private final BrokerSession session;
    private final BlockingTaskPool checks;

    /** Client calls wait for inter-broker calls, so each kind has its own concurrency limit. */
    private final BoundedVirtualThreadExecutor clientCalls;

    private final BoundedVirtualThreadExecutor brokerCalls;
    private final BoundedVirtualThreadExecutor following;
    private final SchemaRegistryStore store;
    private final SchemaRegistryReadService reads;
    private final SchemaRegistryWriteService changes;
    private final SchemaInUseGuard guards;
    private final ProduceSchemaValidator validation;

    /** The registry and the validation of records share it, so that it stays within its part of the heap. */
    private final CachingSchemaParser parsed =
            new CachingSchemaParser(MemoryPlan.ofThisProcess().bytes(MemoryBudgetCategory.PARSED_SCHEMAS));

    private final SchemaLogLeaderServiceApi ledLog;
    private final SchemaRegistryEndpoint endpoint;

    /** Creates the registry without opening its listener. */
    public SchemaRegistryWiring(BrokerCore core) {
        this.core = core;
        GrpcServiceFactory.Parts parts = core.parts();
        SecurityWiring security = core.security();
        Consumer<Throwable> fatal = core.fatal();
        SchemaRegistryConfig config = parts.config().registry();
        endpoint = new SchemaRegistryEndpoint(config, security, fatal);
        checks = new BlockingTaskPool("schema-check", CHECK_THREADS, fatal);
        clientCalls = new BoundedVirtualThreadExecutor("schema-call", CALLS_MAX, fatal);
        brokerCalls = new BoundedVirtualThreadExecutor("schema-log", CALLS_MAX, fatal);
        following = new BoundedVirtualThreadExecutor("schema-follow", 1, fatal);
        session = parts.session();
        CoordinatorTopic topic = new CoordinatorTopic(
                InternalTopic.SCHEMAS,
                session::image,
                session::submit,
                new CoordinatorTopic.Settings(
                        1,
                        config.replicationFactor(),
                        SEGMENT_BYTES,
                        parts.config().topics()));
        store = new SchemaRegistryStore(
                new SchemaLogGrpcClient(
                        topic,
                        session::image,
                        () -> session.barrier().thenAccept(index -> {}),
                        session::submit,
                        parts.peers()::channelTo,
                        Clock.SYSTEM),
                Clock.SYSTEM,
                security.authorizer().requests().unserved());
        ledLog = new SchemaLogLeaderServiceApi(
                session::image,
                parts.registry(),
                core.partitions().offsets(),
                Clock.SYSTEM,
                new SchemaRegistryGrpcCallRunner(brokerCalls));
        SchemaTaskExecutor work = new SchemaTaskExecutor(parsed, checks);
        reads = new SchemaRegistryReadService(store, work);
        guards = new SchemaInUseGuard(store, work, new SchemaUsageFinder(records(), Clock.SYSTEM));
        validation = new ProduceSchemaValidator(store, parsed, clientCalls);
        changes = new SchemaRegistryWriteService(store, work, guards, new ClusterSchemaIdGate(session, store));
    }

    public SchemaRegistryStore store() {
        return store;
    }

    /** Reads the topics as this broker, within its memory for readers. */
    private TopicSchemaIdScanner records() {
        return new ConsumerSchemaIdScanner(
                () -> core.ownClients().asBroker(SEARCH_REQUEST_TIMEOUT), session::image, reader -> {
                    try (EmbeddedConsumerMemoryBudget.ConsumerMemory memory =
                            core.readBudget().open(new Tenant("the schema registry"))) {
                        reader.accept(memory);
                    }
                });
    }

    /** Adds the registry to the broker's lifecycle, and fills the broker's hooks. */
    public void connect() {
        addTo(core.lifecycle());
        addTo(core.security().accessRules());
        BrokerHooks hooks = core.hooks();
        hooks.validateRecordsWith(validation);
        hooks.encodeRestRecordsWith(new RegistryRestSchemaEncoders(reads));
        hooks.decodeConsoleRecordsWith(consoleDecoders());
        hooks.skipLostSchemaIdsWith(ledLog::skipIdsOfDamagedRecords);
        hooks.addListener(endpoint::describe);
    }

    /**
     * With an external registry, all users share one cache. The built-in registry authorizes each user, so nothing is
     * shared.
     */
    private Function<Lograft, RecordDecoder> consoleDecoders() {
        Optional<SchemaRecordDecoder> shared = core.parts()
                .config()
                .operations()
                .schemaRegistry()
                .map(address -> SchemaRegistryHttpClient.of(address).decoder(DECODED_BYTES_MAX));
        return cluster -> shared.orElseGet(
                () -> SchemaRecordDecoder.builtIn(cluster.admin().schemas(), DECODED_BYTES_MAX));
    }

    /** The service authorizes each subject itself, as it does for the REST API. */
    private static void addTo(RpcAccessRules rules) {
        SchemaServiceGrpc.getServiceDescriptor().getMethods().forEach(method -> rules.users(method));
        SchemaLogServiceGrpc.getServiceDescriptor().getMethods().forEach(method -> rules.brokers(method));
    }

    private void addTo(BrokerLifecycle lifecycle) {
        lifecycle.addService(
                new SchemaServiceApi(reads, changes, guards, new SchemaRegistryGrpcCallRunner(clientCalls)));
        lifecycle.addService(ledLog);
        lifecycle.addMetrics(detail ->
                validation.metrics(topic -> session.image().topic(topic).isPresent()));
        lifecycle.onStart(this::start);
        lifecycle.onStop(StopStage.FRONTS, this::close);
    }

    /** Opens the port; fails with a {@link PortTakenException} for one that the configuration requires. */
    private void start() throws PortTakenException {
        BrokerMetrics metrics = core.metrics();
        metrics.register(SchemaMetric.SCHEMAS, () -> store.image().schemaCount());
        metrics.register(SchemaMetric.SCHEMA_VERSIONS, () -> store.image().versionCount());
        metrics.register(SchemaMetric.SCHEMA_BYTES, () -> store.image().sizeBytes());
        metrics.register(SchemaMetric.SCHEMA_CHANGES, changes::changeCount);
        metrics.register(SchemaMetric.REFUSED_SCHEMAS, changes::refusedSchemaCount);
        metrics.register(Metric.MEMORY_USED, MemoryBudgetCategory.PARSED_SCHEMAS.label(), parsed::usedBytes);
        core.member().loop().scheduleEvery(FOLLOW_MS, () -> following.tryExecute(store::follow));
        endpoint.open(
                new SchemaRegistryRestHandler(reads, changes, core.security().httpAuthenticator()::caller),
                core.listeners());
    }

    private void close() {
        endpoint.close();
        following.close();
        clientCalls.close();
        brokerCalls.close();
        checks.close();
    }
}
