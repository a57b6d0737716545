package io.lograft.broker.kafka.connection;

import io.lograft.broker.access.Audit;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.Gatekeeper;
import io.lograft.broker.access.Identity;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.access.login.Logins;
import io.lograft.broker.access.login.SaslExchange;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.transport.Seat;
import io.lograft.broker.usage.ClientKey;
import io.lograft.broker.usage.ClientMeter;
import io.lograft.broker.usage.ConnectionMeters;
import io.lograft.broker.usage.RequestMeters;
import io.lograft.model.Failure;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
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

/**
 * The identity of one connection's client: the owner of its certificate, or its SASL user. So one port serves what
 * Kafka has PLAINTEXT, SSL and SASL_SSL for. Owned by: the connection's network loop.
 */
public final class SignIn {
    /** The requests that a client needs in order to sign in. */
    public static final Set<ApiKeys> REQUESTS =
            Set.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);

    private static final String PROTOCOL = "kafka";

    private static final int TOKEN_BYTES_MAX = 64 << 10;

    private final Logins logins;
    private final Gatekeeper gatekeeper;
    private final Channel connection;
    private final String host;
    private final ConnectionMeters meters;
    private Identity identity;
    private Tenant tenant;
    private boolean isEncrypted;
    private boolean hasUsedSasl;
    private boolean hasFailed;
    private boolean isSeated;
    private boolean takesToken;
    private boolean takesBareMessages;
    /** Null while none is under way, and while a message of it is checked. */
    private SaslExchange exchange;

    SignIn(Logins logins, Channel connection) {
        this.logins = logins;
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

    /** Whose share of the memory the connection uses: its address's until it has signed in. */
    Tenant tenant() {
        return tenant;
    }

    public String host() {
        return host;
    }

    public Caller caller(String clientId, String request) {
        return new Caller(gatekeeper, identity, clientId, request, false, meter(clientId));
    }

    /** The sign-in itself counts for no client, or each client would be listed as anonymous too. */
    ClientMeter meter(String clientId) {
        return isAwaited() ? ClientMeter.UNCOUNTED : meters.of(identity.name(), clientId);
    }

    ConnectionMeters meters() {
        return meters;
    }

    RequestMeters requests() {
        return gatekeeper.requests();
    }

    /** True while the client still has to sign in. */
    public boolean isAwaited() {
        return gatekeeper.isEnforcing() && identity.isAnonymous();
    }

    /** Of a request until then: small ones take nothing of the memory that others wait for. */
    int messageBytesMax() {
        return takesToken ? TOKEN_BYTES_MAX : FrameMemory.SMALL_BYTES_MAX;
    }

    /** The handshake of TLS is done. */
    void encrypted(Function<String, Identity> certified) {
        isEncrypted = true;
        try {
            identify(certified.apply(host));
            if (!identity.isAnonymous() && gatekeeper.refusalOf(identity).isEmpty()) {
                gatekeeper.audit().write(Audit.Event.LOGIN, identity, "protocol", PROTOCOL);
                takeSeat();
            }
        } catch (RefusedException refused) {
            shutOut(refused.refusal());
        }
    }

    /** Makes the connection count as a client's. False if the broker has no room for it, which ends the connection. */
    public boolean takeSeat() {
        if (!isSeated && connection.isOpen()) {
            isSeated =
                    Seat.of(connection).flatMap(seat -> seat.signIn(identity)).isEmpty();
            if (!isSeated) {
                connection.close();
            }
        }
        return isSeated;
    }

    /** False where the client is not served, which ends the connection: Kafka's protocol has no answer for that. */
    public boolean admits() {
        Optional<Failure> refusal = hasFailed
                ? Optional.of(Failure.unauthenticated("a request after a failed sign-in"))
                : gatekeeper.refusalOf(identity);
        refusal.ifPresent(this::shutOut);
        return refusal.isEmpty();
    }

    /**
     * An idle client renews its token only before its next request (KIP-368), so an expired one ends only what is under
     * way.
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
        Map<String, SaslExchange> offered = isEncrypted && !hasFailed ? SaslExchange.offered(logins, host) : Map.of();
        exchange = offered.get(request.mechanism());
        takesBareMessages = exchange != null && call.version() == 0;
        takesToken = exchange != null && request.mechanism().equals(SaslExchange.OAUTHBEARER);
        if (exchange == null) {
            call.over().thenRun(connection::close);
            logins.failed(
                    PROTOCOL,
                    host,
                    Failure.unauthenticated(
                            isEncrypted
                                    ? "the mechanism " + request.mechanism() + " is not served"
                                    : "SASL is served over TLS only: SASL_SSL"));
        }
        call.answer(new SaslHandshakeResponseData()
                .setMechanisms(List.copyOf(offered.keySet()))
                .setErrorCode((exchange == null ? Errors.UNSUPPORTED_SASL_MECHANISM : Errors.NONE).code()));
    }

    public void authenticate(Call call) {
        SaslAuthenticateRequestData request = call.request();
        step(request.authBytes()).whenComplete((answer, failure) -> {
            SaslAuthenticateResponseData response = new SaslAuthenticateResponseData();
            if (failure == null) {
                long lifeMs = identity.expiresMs() == Identity.NEVER
                        ? 0
                        : Math.max(1, identity.expiresMs() - gatekeeper.clock().wallMs());
                call.answer(response.setAuthBytes(answer).setSessionLifetimeMs(lifeMs));
                return;
            }
            Failure refusal = RefusedException.in(failure);
            if (refusal.code().isRetriable()) {
                // Clients give up at any answer, and try again after a broken connection.
                connection.close();
            } else {
                call.over().thenRun(connection::close);
                call.answer(response.setErrorCode(Errors.SASL_AUTHENTICATION_FAILED.code())
                        .setErrorMessage(refusal.message()));
            }
        });
    }

    /** After version 0 of the handshake the messages of SASL are frames of their own, without a header. */
    boolean takesBareMessages() {
        return takesBareMessages;
    }

    public void authenticate(ByteBuffer frame) {
        byte[] message = new byte[frame.remaining()];
        frame.get(message);
        step(message).whenComplete((answer, failure) -> {
            if (failure == null) {
                connection.writeAndFlush(
                        Unpooled.buffer().writeInt(answer.length).writeBytes(answer));
            } else {
                connection.close();
            }
        });
    }

    private CompletableFuture<byte[]> step(byte[] message) {
        Optional<SaslExchange> current = Optional.ofNullable(exchange);
        exchange = null;
        return logins.slowToFail(CompletableFuture.completedFuture(new String(message, StandardCharsets.UTF_8))
                        .thenCompose(text -> current.orElseThrow(
                                        () -> RefusedException.unauthenticated("a SASL message arrived out of order"))
                                .next(text)))
                .thenApplyAsync(
                        step -> {
                            step.identity().ifPresentOrElse(this::become, () -> exchange = current.orElseThrow());
                            return step.answer().getBytes(StandardCharsets.UTF_8);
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

    private void become(Identity proven) {
        if (hasUsedSasl && !proven.name().equals(identity.name())) {
            throw RefusedException.unauthenticated("a connection cannot change its user");
        }
        gatekeeper.refusalOf(proven).ifPresent(RefusedException::raise);
        gatekeeper.audit().write(Audit.Event.LOGIN, proven, "protocol", PROTOCOL);
        identify(proven);
        hasUsedSasl = true;
        takesBareMessages = false;
        takeSeat();
    }
}
