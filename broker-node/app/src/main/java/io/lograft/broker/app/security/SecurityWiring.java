package io.lograft.broker.app.security;

import io.grpc.BindableService;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.AuditLogger;
import io.lograft.broker.access.AuditSink;
import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.PlaintextBrokerAllowList;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.login.BrokerCertificates;
import io.lograft.broker.access.login.CertificateAuthenticator;
import io.lograft.broker.access.login.CredentialAuthenticator;
import io.lograft.broker.access.login.JwtAuthenticator;
import io.lograft.broker.access.login.UserCertificateExpiryTracker;
import io.lograft.broker.api.access.GrpcAuthInterceptor;
import io.lograft.broker.api.access.RpcAccessRules;
import io.lograft.broker.api.access.SecurityServiceApi;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.SecurityConfig;
import io.lograft.broker.app.disk.BrokerDirectoryLayout;
import io.lograft.broker.app.lifecycle.BrokerLifecycle;
import io.lograft.broker.app.lifecycle.StopStage;
import io.lograft.broker.app.process.FileDescriptorBudget;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.ConnectionLimitsConfig;
import io.lograft.broker.budget.HeapBudget;
import io.lograft.broker.budget.MemoryBudgetCategory;
import io.lograft.broker.concurrent.BlockingTaskPool;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.http.ConsoleSessions;
import io.lograft.broker.http.HttpApi;
import io.lograft.broker.http.HttpAuthenticator;
import io.lograft.broker.http.HttpRouter;
import io.lograft.broker.kafka.connection.KafkaChannelInitializer;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.service.FreshMetadataBarrier;
import io.lograft.broker.service.LeaderReadinessGate;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.broker.service.UserAclQuotaChangeService;
import io.lograft.broker.transport.BrokerTls;
import io.lograft.broker.transport.ConnectionAdmission;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.broker.transport.RenewalTickets;
import io.lograft.client.Credentials;
import io.lograft.client.tls.LiveKeys;
import io.lograft.client.tls.LiveTrust;
import io.lograft.client.tls.PublicFiles;
import io.lograft.client.tls.TlsFiles;
import io.lograft.metadata.control.BrokerSettings;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.QuorumConfig;
import io.lograft.metadata.ratis.VoterTls;
import io.lograft.metadata.setting.SecuritySettingTable;
import io.lograft.proto.v1.BrokerProtection;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;

/**
 * Creates and connects a broker's TLS, authentication, authorization, quotas and audit log. A broker without security
 * also uses this class, for its quotas.
 */
public final class SecurityWiring implements AutoCloseable {
    private static final long TICK_MS = 1_000;
    private static final int LOOP_TASKS_MAX = 20_000;
    /** Limits per-user metrics, because each series stays until the broker restarts. */
    private static final int METERED_USERS_MAX = 200;

    private final BrokerConfig config;
    private final SecurityMode mode;
    private final Optional<Path> directory;
    private final Optional<BrokerCertificates> certificates;
    private final Optional<CertificateAuthenticator> certificateAuth;
    private final Optional<AsyncAuditSink> auditOutput;
    private final BrokerAuthorizer authorizer;
    private final RpcAccessRules accessRules = new RpcAccessRules();
    private final EventLoop loop;
    private final BlockingTaskPool passwordWorker;
    private final BlockingTaskPool tokenWorker;
    private final BlockingTaskPool fileWorker;
    private final CredentialAuthenticator credentialAuth;
    private final RenewalTickets renewalTickets;
    private final SaslWiring sasl;
    private final Optional<BrokerTls> tls;
    private final GrpcTransport transport;
    private final ConsoleSessions sessions;
    private final HttpAuthenticator authenticator;
    private final SecurityStatusPoller statusPoller;
    private final Set<String> meteredUsers = new HashSet<>();
    private final PlaintextBrokerAllowList plaintextPeers = new PlaintextBrokerAllowList(Clock.SYSTEM);

    /** Reads the certificates; the image is not asked for before the broker starts. */
    public SecurityWiring(
            BrokerConfig config,
            BrokerSettings settings,
            Supplier<ClusterImage> image,
            int networkThreads,
            Consumer<Throwable> fatal)
            throws IOException, ConfigException {
        this.config = config;
        SecurityConfig security = config.security();
        mode = security.mode();
        directory = security.directoryOf(config.brokerId());
        certificates = directory.isPresent() ? Optional.of(read(directory.get(), config)) : Optional.empty();
        certificateAuth =
                certificates.map(own -> new CertificateAuthenticator(own, security.subjectNames(), Clock.SYSTEM));
        auditOutput = directory.isPresent()
                ? Optional.of(new AsyncAuditSink(new BrokerDirectoryLayout(config).auditFile()))
                : Optional.empty();
        authorizer = new BrokerAuthorizer(
                mode,
                security.superUsers(),
                image,
                auditOutput.map(AuditSink.class::cast).orElse(line -> {}),
                Clock.SYSTEM);
        loop = new EventLoop("security", Clock.SYSTEM, LOOP_TASKS_MAX, fatal);
        passwordWorker = new BlockingTaskPool("passwords", 1, fatal);
        tokenWorker = new BlockingTaskPool("tokens", 1, fatal);
        fileWorker = new BlockingTaskPool("certificates", 1, fatal);
        ConnectionLimitsConfig connections = config.network().connections(settings);
        credentialAuth = new CredentialAuthenticator(
                authorizer,
                security.tokens().isPresent()
                        ? Optional.of(new JwtAuthenticator(security.tokens().get()))
                        : Optional.empty(),
                passwordWorker,
                tokenWorker,
                CompletableFuture.delayedExecutor(
                        connections.failedAuthenticationDelay().toMillis(), TimeUnit.MILLISECONDS, Runnable::run));
        renewalTickets = new RenewalTickets(config.brokerId());
        sasl = new SaslWiring(config, credentialAuth, passwordWorker);
        tls = certificates.isPresent()
                ? Optional.of(new BrokerTls(
                        certificates.get(), certificateAuth.orElseThrow(), credentialAuth, security.tls()))
                : Optional.empty();
        ConnectionAdmission admission = new ConnectionAdmission(
                connections,
                FileDescriptorBudget.connectionLimits(
                        config.storage().openFilesMax(), connections.clientsMax(), networkThreads),
                BrokerResourcePools.of(config.heap()),
                authorizer.isEnforcing() ? Optional.of(ConnectionAdmission.AUTHENTICATION_TIMEOUT) : Optional.empty());
        transport = GrpcTransport.of(networkThreads, config.brokerId(), mode, tls, admission);
        statusPoller = new SecurityStatusPoller(config, image, transport);
        sessions = new ConsoleSessions(config.brokerId(), authorizer, statusPoller.peers());
        authenticator = new HttpAuthenticator(sessions, credentialAuth, certificateAuth);
    }

    private static BrokerCertificates read(Path directory, BrokerConfig config) throws ConfigException {
        try {
            BrokerCertificates read = new BrokerCertificates(
                    new TlsFiles(directory, BrokerCertificates.requirementsFor(config.brokerId())),
                    new PublicFiles(directory),
                    Clock.SYSTEM);
            String algorithm = read.content().own().orElseThrow().key().getAlgorithm();
            if (!config.security().tls().fits(algorithm)) {
                throw new ConfigException(
                        "ssl.cipher.suites has no suite that fits ssl.enabled.protocols and this broker's " + algorithm
                                + " key");
            }
            return read;
        } catch (IOException unusable) {
            throw new ConfigException("security.dir cannot be used: " + unusable.getMessage());
        }
    }

    /** Adds the start and the stop, also that of the transport. */
    public void addTo(BrokerLifecycle lifecycle, BrokerMetrics metrics) {
        lifecycle.onStart(() -> start(metrics));
        lifecycle.onStop(StopStage.SERVICES, this::close);
        lifecycle.onStop(StopStage.RESOURCES, transport::close);
    }

    private void start(BrokerMetrics metrics) {
        AuditLogger audit = authorizer.audit();
        metrics.register(Metric.FAILED_LOGINS, () -> audit.count(AuditLogger.Event.LOGIN_FAILED));
        metrics.register(Metric.RENEWED_STREAMS, () -> audit.count(AuditLogger.Event.RENEWED));
        metrics.register(Metric.DENIALS, () -> audit.count(AuditLogger.Event.DENIED));
        metrics.register(Metric.THROTTLED_TIME, authorizer::throttledSeconds);
        metrics.register(
                Metric.RELOAD_FAILURES,
                () -> certificates.map(BrokerCertificates::reloadFailures).orElse(0.0));
        metrics.register(Metric.CERTIFICATE_LIFE, () -> secondsUntil(certificates.map(BrokerCertificates::expiry)));
        loop.execute(() -> tick(metrics));
        loop.scheduleEvery(TICK_MS, () -> tick(metrics));
    }

    private void tick(BrokerMetrics metrics) {
        authorizer.tick();
        auditOutput.ifPresent(AsyncAuditSink::retry);
        sasl.tick(metrics, fileWorker);
        certificates.ifPresent(own -> fileWorker.execute(own::tick));
        certificateAuth.ifPresent(auth -> fileWorker.execute(auth::tick));
        certificateAuth.ifPresent(auth -> meter(auth.users(), metrics));
        if (mode == SecurityMode.REQUIRED && plaintextPeers.shouldPoll()) {
            statusPoller
                    .pollEach()
                    .forEach(pending -> pending.thenAccept(response -> response.ifPresent(peer -> plaintextPeers.record(
                            peer.getBrokerId(), peer.getMode().equals(SecurityMode.OPTIONAL.word())))));
        }
    }

    private void meter(UserCertificateExpiryTracker users, BrokerMetrics metrics) {
        for (String user : users.names()) {
            if (meteredUsers.size() < METERED_USERS_MAX && meteredUsers.add(user)) {
                metrics.register(Metric.USER_CERTIFICATE_LIFE, user, () -> secondsUntil(users.expiryOf(user)));
            }
        }
    }

    private static double secondsUntil(Optional<Instant> expiry) {
        return expiry.map(time -> (time.toEpochMilli() - Clock.SYSTEM.wallMs()) / 1_000.0)
                .orElse(Double.POSITIVE_INFINITY);
    }

    /** Returns the gRPC transport, which {@link #close} leaves open. */
    public GrpcTransport transport() {
        return transport;
    }

    public BrokerAuthorizer authorizer() {
        return authorizer;
    }

    /** The rules of the gRPC methods, to which an option adds those of its services. */
    public RpcAccessRules accessRules() {
        return accessRules;
    }

    public Optional<BrokerTls> tls() {
        return tls;
    }

    public GrpcAuthInterceptor newGate(LeaderReadinessGate leaderWaits) {
        return new GrpcAuthInterceptor(
                accessRules,
                credentialAuth,
                certificateAuth,
                transport.proxiedAddresses(),
                broker -> mode != SecurityMode.REQUIRED || plaintextPeers.admits(broker),
                leaderWaits,
                renewalTickets,
                loop);
    }

    /** Returns the tickets of this broker's open streams. */
    public RenewalTickets renewalTickets() {
        return renewalTickets;
    }

    /** Returns a router without routes, for the port of this API. */
    public HttpRouter newRouter(HttpApi api) {
        return new HttpRouter(
                api, authorizer().requests(), transport.admission().budgets());
    }

    public HttpAuthenticator httpAuthenticator() {
        return authenticator;
    }

    public BindableService service(MetadataCommandSubmitter controller, FreshMetadataBarrier barrier) {
        return new SecurityServiceApi(
                authorizer, new UserAclQuotaChangeService(controller), barrier, statusPoller::pollAll, sessions::serve);
    }

    public KafkaChannelInitializer kafkaConnections(HeapBudget heap) {
        MemoryBudgetCategory requests = MemoryBudgetCategory.KAFKA_REQUESTS;
        return new KafkaChannelInitializer(heap.plan().bytes(requests), heap.account(requests), sasl.mechanisms(), tls);
    }

    /** Returns the credentials with which internal SDK clients authenticate as this broker. */
    public Credentials credentials() {
        return config.security().credentialsOf(config.brokerId());
    }

    /**
     * Returns true if a member's pattern may match the topic. Its user need not be allowed to read it, so that a missing
     * right fails the fetch instead of going unnoticed.
     */
    public boolean maySee(String reader, String topic) {
        return authorizer.may(CallerIdentity.parse(reader), Operation.DESCRIBE, Resource.topic(topic));
    }

    public QuorumConfig withVoterTls(QuorumConfig quorum) {
        return certificates
                .map(own -> quorum.securedBy(new Voters(
                        own,
                        certificateAuth.orElseThrow(),
                        mode == SecurityMode.REQUIRED,
                        plaintextPeers,
                        config.security().tls().versions(),
                        config.security().tls().suites())))
                .orElse(quorum);
    }

    private record Voters(
            BrokerCertificates certificates,
            CertificateAuthenticator certificateAuth,
            boolean dialsTls,
            PlaintextBrokerAllowList peers,
            List<String> versions,
            List<String> suites)
            implements VoterTls {
        @Override
        public KeyManager keyManager() {
            return new LiveKeys(certificates::content);
        }

        @Override
        public TrustManager trustManager() {
            return new LiveTrust(certificates::content);
        }

        @Override
        public boolean isBroker(SSLSession session) {
            return certificateAuth
                    .holder(session)
                    .filter(CallerIdentity::isBroker)
                    .isPresent();
        }

        @Override
        public boolean admitsPlaintext() {
            return !dialsTls || peers.admitsAny();
        }
    }

    /** A note for operators; empty where all is well. */
    public String note() {
        return joined(
                certificates.map(BrokerCertificates::note).orElse(""),
                sasl.note(),
                groupsNote(),
                mode == SecurityMode.OPTIONAL ? "security.mode=optional keeps the whole cluster open" : "");
    }

    private String groupsNote() {
        boolean ignoresGroups = config.security()
                .tokens()
                .filter(tokens -> tokens.groupsClaim().isEmpty())
                .isPresent();
        return ignoresGroups && authorizer.acls().roles().includeGroups()
                ? "roles have groups as members, but this broker ignores the groups of tokens, as "
                        + SecuritySettingTable.TOKEN_GROUPS.key() + " is not set"
                : "";
    }

    private static String joined(String... notes) {
        return Stream.of(notes).filter(part -> !part.isEmpty()).collect(Collectors.joining("; "));
    }

    public BrokerProtection protection() {
        return BrokerProtection.newBuilder()
                .setBrokerId(config.brokerId().value())
                .setMode(mode.word())
                .setCertificateExpiresMs(
                        certificates.map(own -> own.expiry().toEpochMilli()).orElse(0L))
                // The health checks are public, so only this response names users.
                .setNote(joined(
                        note(), certificateAuth.map(auth -> auth.users().note()).orElse("")))
                .addAllAnonymousHosts(authorizer.anonymousHosts())
                .addAllPlaintextClients(sasl.plaintextClients())
                .build();
    }

    @Override
    public void close() {
        loop.close();
        statusPoller.close();
        Stream.of(passwordWorker, tokenWorker, fileWorker).forEach(BlockingTaskPool::close);
        auditOutput.ifPresent(AsyncAuditSink::close);
    }
}
