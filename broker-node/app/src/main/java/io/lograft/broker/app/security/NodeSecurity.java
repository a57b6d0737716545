package io.lograft.broker.app.security;

import io.grpc.BindableService;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Audit;
import io.lograft.broker.access.AuditSink;
import io.lograft.broker.access.Gatekeeper;
import io.lograft.broker.access.Identity;
import io.lograft.broker.access.PlaintextPeers;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.login.BrokerCertificates;
import io.lograft.broker.access.login.Logins;
import io.lograft.broker.access.login.Tokens;
import io.lograft.broker.access.login.UserCertificates;
import io.lograft.broker.api.access.GrpcGate;
import io.lograft.broker.api.access.SecurityServiceApi;
import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.SecurityConfig;
import io.lograft.broker.app.disk.DirectoryLayout;
import io.lograft.broker.app.process.OpenFileLimit;
import io.lograft.broker.budget.Budgets;
import io.lograft.broker.budget.ConnectionConfig;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.Workers;
import io.lograft.broker.http.UnreadResponses;
import io.lograft.broker.http.Visitors;
import io.lograft.broker.kafka.connection.ConnectionSetup;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.metrics.Metric;
import io.lograft.broker.service.AccessChanges;
import io.lograft.broker.service.CommandSubmitter;
import io.lograft.broker.service.LeaderWaits;
import io.lograft.broker.transport.BrokerTls;
import io.lograft.broker.transport.ConnectionAdmission;
import io.lograft.broker.transport.GrpcTransport;
import io.lograft.client.Credentials;
import io.lograft.client.tls.LiveKeys;
import io.lograft.client.tls.LiveTrust;
import io.lograft.client.tls.PublicFiles;
import io.lograft.client.tls.TlsFiles;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.QuorumConfig;
import io.lograft.metadata.ratis.VoterTls;
import io.lograft.proto.v1.BrokerProtection;
import io.lograft.wire.CallHeaders;
import java.io.IOException;
import java.nio.file.Files;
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
import org.slf4j.LoggerFactory;

/**
 * Creates and connects a broker's TLS, authentication, authorization, quotas and audit log. A broker without security
 * has one too, for its quotas.
 */
public final class NodeSecurity implements AutoCloseable {
    private static final long LOOK_MS = 1_000;
    private static final int LOOP_TASKS_MAX = 20_000;
    /** Limits per-user metrics, because each series stays until the broker restarts. */
    private static final int METERED_USERS_MAX = 200;

    private final BrokerConfig config;
    private final SecurityMode mode;
    private final Optional<Path> directory;
    private final Optional<BrokerCertificates> certificates;
    private final Optional<AuditOutput> auditOutput;
    private final Gatekeeper gatekeeper;
    private final EventLoop loop;
    private final Workers passwordWorker;
    private final Workers tokenWorker;
    private final Workers fileWorker;
    private final Logins logins;
    private final NodeSasl sasl;
    private final Optional<BrokerTls> tls;
    private final GrpcTransport transport;
    private final Visitors visitors;
    private final ProtectionSurvey survey;
    private final Set<String> meteredUsers = new HashSet<>();
    private final PlaintextPeers plaintextPeers = new PlaintextPeers(Clock.SYSTEM);

    /** Reads the certificates; the image is not asked for before {@link #start}. */
    public NodeSecurity(
            BrokerConfig config, Supplier<ClusterImage> image, int networkThreads, Consumer<Throwable> fatal)
            throws IOException, ConfigException {
        this.config = config;
        SecurityConfig security = config.security();
        mode = security.mode();
        // On one machine all brokers may be given the directory of "security init" itself.
        directory = security.directory()
                .map(named -> Optional.of(named.resolve("broker-" + config.brokerId()))
                        .filter(Files::isDirectory)
                        .orElse(named));
        certificates = directory.isPresent() ? Optional.of(read(directory.get(), config, image)) : Optional.empty();
        auditOutput = directory.isPresent()
                ? Optional.of(new AuditOutput(new DirectoryLayout(config).auditFile()))
                : Optional.empty();
        gatekeeper = new Gatekeeper(
                mode,
                security.superUsers(),
                image,
                auditOutput.map(AuditSink.class::cast).orElse(line -> {}),
                Clock.SYSTEM);
        loop = new EventLoop("security", Clock.SYSTEM, LOOP_TASKS_MAX, fatal);
        passwordWorker = new Workers("passwords", 1, fatal);
        tokenWorker = new Workers("tokens", 1, fatal);
        fileWorker = new Workers("certificates", 1, fatal);
        ConnectionConfig connections = config.network().connections();
        logins = new Logins(
                gatekeeper,
                security.tokens().isPresent()
                        ? Optional.of(new Tokens(security.tokens().get()))
                        : Optional.empty(),
                passwordWorker,
                tokenWorker,
                CompletableFuture.delayedExecutor(
                        connections.failedSignInDelay().toMillis(), TimeUnit.MILLISECONDS, Runnable::run));
        sasl = new NodeSasl(config, logins, passwordWorker);
        tls = certificates.isPresent()
                ? Optional.of(new BrokerTls(certificates.get(), logins, security.tls()))
                : Optional.empty();
        ConnectionAdmission admission = new ConnectionAdmission(
                connections,
                OpenFileLimit.connectionLimits(
                        config.storage().openFilesMax(), connections.clientsMax(), networkThreads),
                Budgets.ofThisProcess(),
                gatekeeper.isEnforcing() ? Optional.of(ConnectionAdmission.SIGN_IN_TIME) : Optional.empty());
        transport = GrpcTransport.of(networkThreads, config.brokerId(), mode, tls, admission);
        visitors = new Visitors(config.brokerId(), logins, certificates);
        survey = new ProtectionSurvey(config, image, transport);
    }

    private static BrokerCertificates read(Path directory, BrokerConfig config, Supplier<ClusterImage> image)
            throws ConfigException {
        try {
            BrokerCertificates read = new BrokerCertificates(
                    new TlsFiles(directory, BrokerCertificates.demandOf(config.brokerId())),
                    new PublicFiles(directory),
                    config.security().subjectNames(),
                    image,
                    Clock.SYSTEM);
            String algorithm = read.content().own().orElseThrow().key().getAlgorithm();
            if (!config.security().tls().fits(algorithm)) {
                throw new ConfigException(
                        "ssl.cipher.suites has no suite that fits ssl.enabled.protocols and this broker's " + algorithm
                                + " key");
            }
            read.adviceOnNames()
                    .ifPresent(advice ->
                            LoggerFactory.getLogger(NodeSecurity.class).warn("{}", advice));
            return read;
        } catch (IOException unusable) {
            throw new ConfigException("security.dir cannot be used: " + unusable.getMessage());
        }
    }

    public void start(BrokerMetrics metrics) {
        Audit audit = gatekeeper.audit();
        metrics.register(Metric.FAILED_LOGINS, () -> audit.count(Audit.Event.LOGIN_FAILED));
        metrics.register(Metric.DENIALS, () -> audit.count(Audit.Event.DENIED));
        metrics.register(Metric.THROTTLED_TIME, gatekeeper::throttledSeconds);
        metrics.register(
                Metric.RELOAD_FAILURES,
                () -> certificates.map(BrokerCertificates::reloadFailures).orElse(0.0));
        metrics.register(Metric.CERTIFICATE_LIFE, () -> secondsUntil(certificates.map(BrokerCertificates::expiry)));
        loop.execute(() -> look(metrics));
        loop.scheduleEvery(LOOK_MS, () -> look(metrics));
    }

    private void look(BrokerMetrics metrics) {
        gatekeeper.tidy();
        auditOutput.ifPresent(AuditOutput::retry);
        sasl.look(metrics, fileWorker);
        certificates.ifPresent(own -> fileWorker.execute(own::look));
        certificates.ifPresent(own -> meter(own.users(), metrics));
        if (mode == SecurityMode.REQUIRED && plaintextPeers.shouldAsk()) {
            survey.askEach()
                    .forEach(coming -> coming.thenAccept(answer -> answer.ifPresent(peer -> plaintextPeers.record(
                            peer.getBrokerId(), peer.getMode().equals(SecurityMode.OPTIONAL.word())))));
        }
    }

    private void meter(UserCertificates users, BrokerMetrics metrics) {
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

    /** Returns the gRPC transport, which the caller must close. */
    public GrpcTransport transport() {
        return transport;
    }

    public Gatekeeper gatekeeper() {
        return gatekeeper;
    }

    public Optional<BrokerTls> tls() {
        return tls;
    }

    public GrpcGate newGate(LeaderWaits leaderWaits) {
        return new GrpcGate(
                logins,
                certificates,
                transport.proxiedAddresses(),
                broker -> mode != SecurityMode.REQUIRED || plaintextPeers.admits(broker),
                leaderWaits,
                loop);
    }

    public UnreadResponses unreadResponses() {
        return new UnreadResponses(transport.admission().budgets());
    }

    public Visitors visitors() {
        return visitors;
    }

    public BindableService service(CommandSubmitter controller) {
        return new SecurityServiceApi(gatekeeper, new AccessChanges(controller), survey::askAll);
    }

    /** Why the metadata version must not be raised yet, by the first broker that knows a reason. */
    public CompletableFuture<Optional<String>> upgradeObstacle() {
        return survey.askAll()
                .thenApply(brokers -> brokers.stream()
                        .filter(broker -> !broker.getUpgradeObstacle().isEmpty())
                        .map(broker -> "at broker " + broker.getBrokerId() + ", " + broker.getUpgradeObstacle())
                        .findFirst());
    }

    public ConnectionSetup kafkaConnections(long requestBytes) {
        return new ConnectionSetup(requestBytes, sasl.mechanisms(), tls);
    }

    /** Returns the credentials with which internal SDK clients authenticate as this broker. */
    public Credentials credentials() {
        return mode == SecurityMode.REQUIRED
                ? Credentials.of(directory.orElseThrow())
                : Credentials.none()
                        .withHeader(
                                CallHeaders.PLAINTEXT_BROKER.name(),
                                config.brokerId().toString());
    }

    /** Returns true if the principal may read the topic. Used for the pattern subscriptions of groups. */
    public boolean mayRead(String reader, String topic) {
        return gatekeeper.may(Identity.parse(reader), Operation.READ, Resource.topic(topic));
    }

    public QuorumConfig guarding(QuorumConfig quorum) {
        return certificates
                .map(own -> quorum.securedBy(new Voters(
                        own,
                        mode == SecurityMode.REQUIRED,
                        plaintextPeers,
                        config.security().tls().versions(),
                        config.security().tls().suites())))
                .orElse(quorum);
    }

    private record Voters(
            BrokerCertificates certificates,
            boolean dialsTls,
            PlaintextPeers peers,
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
            return certificates.holder(session).filter(Identity::isBroker).isPresent();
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
                mode == SecurityMode.OPTIONAL ? "security.mode=optional keeps the whole cluster open" : "");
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
                        note(), certificates.map(own -> own.users().note()).orElse("")))
                .setUpgradeObstacle(certificates
                        .flatMap(BrokerCertificates::upgradeObstacle)
                        .orElse(""))
                .addAllAnonymousHosts(gatekeeper.anonymousHosts())
                .addAllPlaintextClients(sasl.plaintextClients())
                .build();
    }

    @Override
    public void close() {
        loop.close();
        survey.close();
        Stream.of(passwordWorker, tokenWorker, fileWorker).forEach(Workers::close);
        auditOutput.ifPresent(AuditOutput::close);
    }
}
