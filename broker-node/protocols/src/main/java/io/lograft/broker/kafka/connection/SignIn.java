package io.lograft.broker.kafka.connection;

import io.lograft.broker.access.Audit;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.Gatekeeper;
import io.lograft.broker.access.Identity;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.access.login.Kerberos;
import io.lograft.broker.access.login.Logins;
import io.lograft.broker.access.login.Mechanisms;
import io.lograft.broker.access.login.SaslExchange;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.transport.ConnectionPermit;
import io.lograft.broker.transport.GrpcDetour;
import io.lograft.broker.usage.ClientKey;
import io.lograft.broker.usage.ClientMeter;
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
public final class SignIn {
    /** The requests that are allowed before authentication. */
    public static final Set<ApiKeys> REQUESTS =
            Set.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    private static final String PROTOCOL = "kafka";
    private static final Failure AFTER_FAILURE = Failure.unauthenticated("a request after a failed sign-in");

    /** Tokens and tickets that name many groups are long. Those of Active Directory reach 48,000 bytes. */
    private static final int TOKEN_BYTES_MAX = 64 << 10;

    private final Mechanisms mechanisms;
    private final Logins logins;
    private final Gatekeeper gatekeeper;
    private final Channel connection;
    private final String host;
    private final ConnectionMeters meters;
    private Identity identity;
    private Tenant tenant;
    private Mechanisms.Way way;
    private boolean hasUsedSasl;
    private boolean hasFailed;
    private boolean isAdmitted;
    private boolean takesToken;
    private boolean takesBareMessages;
    private boolean hasChosenMechanism;
    /** The SASL exchange in progress. Null if there is none, and while one of its messages is being checked. */
    private SaslExchange exchange;

    /** The listeners are numbered from 0. */
    SignIn(Mechanisms mechanisms, int listener, Channel connection) {
        this.mechanisms = mechanisms;
        this.logins = mechanisms.logins();
        this.way = new Mechanisms.Way(listener, false);
        this.gatekeeper = logins.gatekeeper();
        this.connection = connection;
        this.host = connection.remoteAddress() instanceof InetSocketAddress internet
                ? internet.getAddress().getHostAddress()
                : "";
        int port = connection.remoteAddress() instanceof InetSocketAddress remote ? remote.getPort() : 0;
        this.meters = new ConnectionMeters(gatekeeper.clients(), ClientKey.KAFKA, host, port);
        identify(Identity.anonymous(host));
    }

    private void identify(Identity who) {
        if (identity != null && !identity.name().equals(who.name())) {
            meters.startOver();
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
        return new Caller(gatekeeper, identity, clientId, request, false, meter(clientId));
    }

    /**
     * Returns the client's meter. Requests before authentication are not counted, or every client would also be listed
     * as anonymous.
     */
    ClientMeter meter(String clientId) {
        return isAwaited() ? ClientMeter.UNCOUNTED : meters.of(identity.name(), clientId);
    }

    ConnectionMeters meters() {
        return meters;
    }

    RequestMeters requests() {
        return gatekeeper.requests();
    }

    public boolean isAwaited() {
        return gatekeeper.isEnforcing() && identity.isAnonymous();
    }

    /**
     * Returns the request size limit before authentication. Small requests do not use the memory that other clients
     * wait for.
     */
    int messageBytesMax() {
        return takesToken || mayGetBareTicket() ? TOKEN_BYTES_MAX : FrameMemory.SMALL_BYTES_MAX;
    }

    /** Identifies the client by its certificate after the TLS handshake. */
    void encrypted(Function<String, Identity> certified) {
        way = new Mechanisms.Way(way.listener(), true);
        try {
            identify(certified.apply(host));
            if (!identity.isAnonymous() && gatekeeper.refusalOf(identity).isEmpty()) {
                gatekeeper.audit().write(Audit.Event.LOGIN, identity, "protocol", PROTOCOL);
                admit();
            }
        } catch (RefusedException refused) {
            shutOut(refused.refusal());
        }
    }

    /** Makes the connection count as a client's. False if the broker has no room for it, which ends the connection. */
    public boolean admit() {
        if (!isAdmitted && connection.isOpen()) {
            isAdmitted = ConnectionPermit.of(connection)
                    .flatMap(permit -> permit.signIn(identity))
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
    public boolean admits() {
        Optional<Failure> refusal = hasFailed ? Optional.of(AFTER_FAILURE) : gatekeeper.refusalOf(identity);
        refusal.ifPresent(this::shutOut);
        return refusal.isEmpty();
    }

    /**
     * Closes the connection if its credentials are no longer valid. An expired token counts only during a request,
     * because an idle client reauthenticates just before its next one (KIP-368).
     */
    void judgeAgain(boolean isServing) {
        if (!identity.isAnonymous()
                && (isServing || identity.expiresMs() > gatekeeper.clock().wallMs())) {
            gatekeeper.refusalOf(identity).ifPresent(this::shutOut);
        }
    }

    private void shutOut(Failure why) {
        hasFailed = true;
        logins.failed(PROTOCOL, host, why);
        connection.close();
    }

    public void handshake(Call call) {
        SaslHandshakeRequestData request = call.request();
        String mechanism = request.mechanism();
        List<String> offered = hasFailed ? List.of() : mechanisms.offered(way);
        boolean isOffered = offered.contains(mechanism);
        if (isOffered) {
            begin(mechanism);
        } else {
            exchange = null;
            call.over().thenRun(connection::close);
            logins.failed(PROTOCOL, host, hasFailed ? AFTER_FAILURE : mechanisms.refuse(mechanism, way, host));
        }
        takesBareMessages = isOffered && call.version() == 0;
        call.answer(new SaslHandshakeResponseData()
                .setMechanisms(offered)
                .setErrorCode((isOffered ? Errors.NONE : Errors.UNSUPPORTED_SASL_MECHANISM).code()));
    }

    private void begin(String mechanism) {
        exchange = mechanisms.begin(mechanism, host);
        hasChosenMechanism = true;
        takesToken = mechanism.equals(Mechanisms.OAUTHBEARER) || mechanism.equals(Mechanisms.GSSAPI);
    }

    public void authenticate(Call call) {
        SaslAuthenticateRequestData request = call.request();
        step(request.authBytes()).whenComplete((answer, failure) -> {
            SaslAuthenticateResponseData response = new SaslAuthenticateResponseData();
            if (failure == null) {
                long lifeMs = identity.expiresMs() == Identity.NEVER
                        ? 0
                        : Math.max(1, identity.expiresMs() - gatekeeper.clock().wallMs());
                call.answer(response.setAuthBytes(answer.map(Utils::toArray).orElseGet(() -> new byte[0]))
                        .setSessionLifetimeMs(lifeMs));
                return;
            }
            Failure refusal = RefusedException.in(failure);
            if (refusal.code().isRetriable()) {
                // Clients treat any error response as fatal, but retry after a disconnect.
                connection.close();
            } else {
                call.over().thenRun(connection::close);
                call.answer(response.setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
                        .setErrorMessage(refusal.message()));
            }
        });
    }

    /**
     * Returns whether SASL messages arrive as frames without a request header, as they do after version 0 of the
     * handshake.
     */
    boolean takesBareMessages() {
        return takesBareMessages;
    }

    /**
     * Returns whether a raw Kerberos ticket may arrive. Some releases of Sarama and franz-go send one without a
     * handshake.
     */
    private boolean mayGetBareTicket() {
        return !hasChosenMechanism && !hasFailed && mechanisms.isOffered(Mechanisms.GSSAPI, way);
    }

    /** True for a frame that is a message of SASL, and not a request. */
    boolean isBareMessage(ByteBuffer frame) {
        return takesBareMessages || (Kerberos.beginsTicket(frame) && mayGetBareTicket());
    }

    /** Completes on the connection's loop, once the message is answered or the connection is closed. */
    CompletableFuture<Void> authenticate(ByteBuffer frame) {
        if (!takesBareMessages) {
            begin(Mechanisms.GSSAPI);
            takesBareMessages = true;
        }
        return step(Utils.toArray(frame)).handle((answer, failure) -> {
            if (failure == null) {
                answer.ifPresent(bytes -> connection.writeAndFlush(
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
        return logins.slowToFail(CompletableFuture.completedFuture(message)
                        .thenCompose(bytes -> current.orElseThrow(
                                        () -> RefusedException.unauthenticated("a SASL message arrived out of order"))
                                .next(bytes)))
                .thenApplyAsync(
                        step -> {
                            step.identity()
                                    .ifPresentOrElse(
                                            proven -> become(proven, current.orElseThrow()),
                                            () -> exchange = current.orElseThrow());
                            return step.answer();
                        },
                        connection.eventLoop())
                .whenCompleteAsync(
                        (answer, failure) -> {
                            if (failure != null) {
                                hasFailed = true;
                                logins.failed(PROTOCOL, host, RefusedException.in(failure));
                            }
                        },
                        connection.eventLoop());
    }

    private void become(Identity proven, SaslExchange completed) {
        if (hasUsedSasl && !proven.name().equals(identity.name())) {
            throw RefusedException.unauthenticated("a connection cannot change its user");
        }
        gatekeeper.refusalOf(proven).or(() -> mechanisms.refusalOf(proven, way)).ifPresent(RefusedException::raise);
        List<String> details = new ArrayList<>(List.of("protocol", PROTOCOL));
        details.addAll(completed.details());
        if (!way.isEncrypted()) {
            details.addAll(List.of("tls", "false"));
        }
        gatekeeper.audit().write(Audit.Event.LOGIN, proven, details.toArray(String[]::new));
        identify(proven);
        takesBareMessages = false;
        if (admit() && !hasUsedSasl) {
            afterFirstSignIn();
        }
        hasUsedSasl = true;
    }

    private void afterFirstSignIn() {
        if (!way.isEncrypted()) {
            Runnable leave = mechanisms.plaintextUsers().enter(identity);
            connection.closeFuture().addListener(closed -> leave.run());
        }
        ChannelHandlerContext frames = connection.pipeline().context(FrameDecoder.class);
        if (frames != null) {
            GrpcDetour.after(connection, identity)
                    .ifPresent(detour -> connection.pipeline().addBefore(frames.name(), null, detour));
        }
    }
}
