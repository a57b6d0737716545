package io.lograft.broker.kafka.connection;

import io.lograft.broker.access.AuditLogger;
import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.login.CredentialAuthenticator;
import io.lograft.broker.access.login.KerberosAcceptor;
import io.lograft.broker.access.login.SaslExchange;
import io.lograft.broker.access.login.SaslMechanisms;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.transport.ConnectionPermit;
import io.lograft.broker.transport.GrpcOnKafkaPortDetector;
import io.lograft.broker.usage.ClientConnectionUsageMeter;
import io.lograft.broker.usage.ClientUsageKey;
import io.lograft.broker.usage.ConnectionMeters;
import io.lograft.broker.usage.RequestMeters;
import io.lograft.model.Failure;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

/**
 * Authenticates the client of one Kafka connection, by TLS certificate or SASL, and holds its identity. One port can
 * thus serve PLAINTEXT, SSL, SASL_PLAINTEXT and SASL_SSL clients. Owned by: the connection's network loop.
 */
public final class KafkaAuthenticator {
    /** The requests that are allowed before authentication. */
    public static final Set<ApiKeys> REQUESTS =
            Set.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    private static final String PROTOCOL = "kafka";
    private static final Failure AFTER_FAILURE = Failure.unauthenticated("a request after a failed sign-in");

    /** Tokens and tickets that name many groups are long. Those of Active Directory reach 48,000 bytes. */
    private static final int TOKEN_BYTES_MAX = 64 << 10;

    private final SaslMechanisms mechanisms;
    private final CredentialAuthenticator credentialAuth;
    private final BrokerAuthorizer authorizer;
    private final Channel connection;
    private final String host;
    private final ConnectionMeters meters;
    private CallerIdentity identity;
    private Tenant tenant;
    private SaslMechanisms.Transport transport;
    private boolean hasUsedSasl;
    private boolean hasFailed;
    private boolean isAdmitted;
    private boolean takesToken;
    private boolean expectsRawSasl;
    private boolean hasChosenMechanism;
    /** The SASL exchange in progress. Null if there is none, and while one of its messages is being checked. */
    private SaslExchange exchange;

    /** The listeners are numbered from 0. */
    KafkaAuthenticator(SaslMechanisms mechanisms, int listener, Channel connection) {
        this.mechanisms = mechanisms;
        this.credentialAuth = mechanisms.credentialAuth();
        this.transport = new SaslMechanisms.Transport(listener, false);
        this.authorizer = credentialAuth.authorizer();
        this.connection = connection;
        this.host = connection.remoteAddress() instanceof InetSocketAddress internet
                ? internet.getAddress().getHostAddress()
                : "";
        int port = connection.remoteAddress() instanceof InetSocketAddress remote ? remote.getPort() : 0;
        this.meters = new ConnectionMeters(authorizer.clients(), ClientUsageKey.KAFKA, host, port);
        identify(CallerIdentity.anonymous(host));
    }

    private void identify(CallerIdentity who) {
        if (identity != null && !identity.name().equals(who.name())) {
            meters.reset();
        }
        identity = who;
        tenant = Tenant.of(who);
    }

    /** Returns the tenant charged for the connection's memory. Before authentication, that is the client's address. */
    Tenant tenant() {
        return tenant;
    }

    public String host() {
        return host;
    }

    public Caller caller(String clientId, String request) {
        return new Caller(authorizer, identity, clientId, request, false, meter(clientId));
    }

    /**
     * Returns the client's meter. Requests before authentication are not counted, or every client would also be listed
     * as anonymous.
     */
    ClientConnectionUsageMeter meter(String clientId) {
        return needsAuthentication() ? ClientConnectionUsageMeter.UNCOUNTED : meters.of(identity.name(), clientId);
    }

    ConnectionMeters meters() {
        return meters;
    }

    RequestMeters requests() {
        return authorizer.requests();
    }

    public boolean needsAuthentication() {
        return authorizer.isEnforcing() && identity.isAnonymous();
    }

    /**
     * Returns the request size limit before authentication. Small requests do not use the memory that other clients
     * wait for.
     */
    int messageBytesMax() {
        return takesToken || mayGetBareTicket() ? TOKEN_BYTES_MAX : KafkaRequestMemoryPool.SMALL_BYTES_MAX;
    }

    /** Identifies the client by its certificate after the TLS handshake. */
    void encrypted(Function<String, CallerIdentity> certified) {
        transport = new SaslMechanisms.Transport(transport.listener(), true);
        try {
            identify(certified.apply(host));
            if (!identity.isAnonymous() && authorizer.checkCredentials(identity).isEmpty()) {
                authorizer.audit().write(AuditLogger.Event.LOGIN, identity, "protocol", PROTOCOL);
                admit();
            }
        } catch (RequestFailedException refused) {
            rejectAndClose(refused.refusal());
        }
    }

    /** Makes the connection count as a client's. False if the broker has no room for it, which ends the connection. */
    public boolean admit() {
        if (!isAdmitted && connection.isOpen()) {
            isAdmitted = ConnectionPermit.of(connection)
                    .flatMap(permit -> permit.admit(identity))
                    .isEmpty();
            if (!isAdmitted) {
                connection.close();
            }
        }
        return isAdmitted;
    }

    /**
     * Returns whether the client may be served. If not, closes the connection, because the Kafka protocol has no
     * response for that.
     */
    public boolean checkCredentials() {
        Optional<Failure> refusal = hasFailed ? Optional.of(AFTER_FAILURE) : authorizer.checkCredentials(identity);
        refusal.ifPresent(this::rejectAndClose);
        return refusal.isEmpty();
    }

    /**
     * Closes the connection if its credentials are no longer valid. An expired token counts only during a request,
     * because an idle client reauthenticates just before its next one (KIP-368).
     */
    void recheck(boolean isServing) {
        if (!identity.isAnonymous()
                && (isServing || identity.expiresMs() > authorizer.clock().wallMs())) {
            authorizer.checkCredentials(identity).ifPresent(this::rejectAndClose);
        }
    }

    private void rejectAndClose(Failure why) {
        hasFailed = true;
        credentialAuth.failed(PROTOCOL, host, why);
        connection.close();
    }

    public void handshake(KafkaRequestContext call) {
        SaslHandshakeRequestData request = call.request();
        String mechanism = request.mechanism();
        List<String> offered = hasFailed ? List.of() : mechanisms.offered(transport);
        boolean isOffered = offered.contains(mechanism);
        if (isOffered) {
            begin(mechanism);
        } else {
            exchange = null;
            call.finished().thenRun(connection::close);
            credentialAuth.failed(
                    PROTOCOL, host, hasFailed ? AFTER_FAILURE : mechanisms.refuse(mechanism, transport, host));
        }
        expectsRawSasl = isOffered && call.version() == 0;
        call.respond(new SaslHandshakeResponseData()
                .setMechanisms(offered)
                .setErrorCode((isOffered ? Errors.NONE : Errors.UNSUPPORTED_SASL_MECHANISM).code()));
    }

    private void begin(String mechanism) {
        exchange = mechanisms.begin(mechanism, host);
        hasChosenMechanism = true;
        takesToken = mechanism.equals(SaslMechanisms.OAUTHBEARER) || mechanism.equals(SaslMechanisms.GSSAPI);
    }

    public void authenticate(KafkaRequestContext call) {
        SaslAuthenticateRequestData request = call.request();
        step(request.authBytes()).whenComplete((answer, failure) -> {
            SaslAuthenticateResponseData response = new SaslAuthenticateResponseData();
            if (failure == null) {
                long lifeMs = identity.expiresMs() == CallerIdentity.NEVER
                        ? 0
                        : Math.max(1, identity.expiresMs() - authorizer.clock().wallMs());
                call.respond(response.setAuthBytes(answer.map(Utils::toArray).orElseGet(() -> new byte[0]))
                        .setSessionLifetimeMs(lifeMs));
                return;
            }
            Failure refusal = RequestFailedException.in(failure);
            if (refusal.code().isRetriable()) {
                // Clients treat any error response as fatal, but retry after a disconnect.
                connection.close();
            } else {
                call.finished().thenRun(connection::close);
                call.respond(response.setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
                        .setErrorMessage(refusal.message()));
            }
        });
    }

    /**
     * Returns whether SASL messages arrive as frames without a request header, as they do after version 0 of the
     * handshake.
     */
    boolean expectsRawSasl() {
        return expectsRawSasl;
    }

    /**
     * Returns whether a raw Kerberos ticket may arrive. Some releases of Sarama and franz-go send one without a
     * handshake.
     */
    private boolean mayGetBareTicket() {
        return !hasChosenMechanism && !hasFailed && mechanisms.isOffered(SaslMechanisms.GSSAPI, transport);
    }

    /** Returns true if the frame is a raw SASL message rather than a Kafka request. */
    boolean isRawSasl(ByteBuffer frame) {
        return expectsRawSasl || (KerberosAcceptor.beginsTicket(frame) && mayGetBareTicket());
    }

    /** Completes on the connection's loop, once the message is answered or the connection is closed. */
    CompletableFuture<Void> authenticate(ByteBuffer frame) {
        if (!expectsRawSasl) {
            begin(SaslMechanisms.GSSAPI);
            expectsRawSasl = true;
        }
        return step(Utils.toArray(frame)).handle((response, failure) -> {
            if (failure == null) {
                response.ifPresent(bytes -> connection.writeAndFlush(
                        Unpooled.buffer().writeInt(bytes.remaining()).writeBytes(bytes)));
            } else {
                connection.close();
            }
            return null;
        });
    }

    private CompletableFuture<Optional<ByteBuffer>> step(byte[] message) {
        Optional<SaslExchange> current = Optional.ofNullable(exchange);
        exchange = null;
        return credentialAuth
                .delayFailure(CompletableFuture.completedFuture(message)
                        .thenCompose(bytes -> current.orElseThrow(() ->
                                        RequestFailedException.unauthenticated("a SASL message arrived out of order"))
                                .next(bytes)))
                .thenApplyAsync(
                        step -> {
                            step.identity()
                                    .ifPresentOrElse(
                                            proven -> completeAuthentication(proven, current.orElseThrow()),
                                            () -> exchange = current.orElseThrow());
                            return step.response();
                        },
                        connection.eventLoop())
                .whenCompleteAsync(
                        (response, failure) -> {
                            if (failure != null) {
                                hasFailed = true;
                                credentialAuth.failed(PROTOCOL, host, RequestFailedException.in(failure));
                            }
                        },
                        connection.eventLoop());
    }

    private void completeAuthentication(CallerIdentity proven, SaslExchange completed) {
        if (hasUsedSasl && !proven.name().equals(identity.name())) {
            throw RequestFailedException.unauthenticated("a connection cannot change its user");
        }
        authorizer
                .checkCredentials(proven)
                .or(() -> mechanisms.refusalOf(proven, transport))
                .ifPresent(RequestFailedException::raise);
        List<String> details = new ArrayList<>(List.of("protocol", PROTOCOL));
        details.addAll(completed.details());
        if (!transport.isEncrypted()) {
            details.addAll(List.of("tls", "false"));
        }
        authorizer.audit().write(AuditLogger.Event.LOGIN, proven, details.toArray(String[]::new));
        identify(proven);
        expectsRawSasl = false;
        if (admit() && !hasUsedSasl) {
            afterFirstAuthentication();
        }
        hasUsedSasl = true;
    }

    private void afterFirstAuthentication() {
        if (!transport.isEncrypted()) {
            Runnable leave = mechanisms.plaintextUsers().enter(identity);
            connection.closeFuture().addListener(closed -> leave.run());
        }
        ChannelHandlerContext frames = connection.pipeline().context(KafkaFrameDecoder.class);
        if (frames != null) {
            GrpcOnKafkaPortDetector.after(connection, identity)
                    .ifPresent(detour -> connection.pipeline().addBefore(frames.name(), null, detour));
        }
    }
}
