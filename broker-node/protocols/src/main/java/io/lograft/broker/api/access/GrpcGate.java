package io.lograft.broker.api.access;

import io.grpc.Attributes;
import io.grpc.ForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.Gatekeeper;
import io.lograft.broker.access.Identity;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.login.BrokerCertificates;
import io.lograft.broker.access.login.Logins;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.Lazy;
import io.lograft.broker.service.LeaderWaits;
import io.lograft.broker.transport.CallBudgets;
import io.lograft.broker.transport.ConnectionPermit;
import io.lograft.broker.transport.ProxiedAddresses;
import io.lograft.broker.usage.ClientKey;
import io.lograft.broker.usage.ClientMeter;
import io.lograft.broker.usage.ConnectionMeters;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.wire.CallHeaders;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import javax.net.ssl.SSLSession;

/**
 * Authenticates every gRPC call, and applies the {@link RpcRule} of its method before the service sees a request.
 * Thread-safe.
 */
public final class GrpcGate extends ServerTransportFilter implements ServerInterceptor {
    private static final Attributes.Key<Peer> PEER = Attributes.Key.create("peer");

    /**
     * The state of a connection. A rejected certificate is checked again on each call, because its CA may have been
     * added since.
     */
    private record Peer(String host, boolean isEncrypted, Lazy<Identity> certified, ConnectionMeters meters) {}

    private final Gatekeeper gatekeeper;
    private final Logins logins;
    private final Optional<BrokerCertificates> certificates;
    private final ProxiedAddresses proxiedAddresses;
    private final IntPredicate mayUsePlaintext;
    private final LeaderWaits leaderWaits;
    private final EventLoop timers;
    private final Set<GatedCall<?, ?>> open = ConcurrentHashMap.newKeySet();
    private volatile boolean isCutOff;

    /**
     * Creates the interceptor, and starts reauthorizing open calls periodically.
     *
     * @param mayUsePlaintext whether a plaintext peer that claims this broker id is trusted without proof
     */
    public GrpcGate(
            Logins logins,
            Optional<BrokerCertificates> certificates,
            ProxiedAddresses proxiedAddresses,
            IntPredicate mayUsePlaintext,
            LeaderWaits leaderWaits,
            EventLoop timers) {
        this.gatekeeper = logins.gatekeeper();
        this.logins = logins;
        this.certificates = certificates;
        this.proxiedAddresses = proxiedAddresses;
        this.mayUsePlaintext = mayUsePlaintext;
        this.leaderWaits = leaderWaits;
        this.timers = timers;
        if (gatekeeper.mode() != SecurityMode.OPEN) {
            timers.scheduleEvery(Gatekeeper.LOOK_MS, () -> open.forEach(GatedCall::judgeAgain));
        }
    }

    /** Ends and rejects client calls as {@link CutOffCalls} specifies. Idempotent. */
    public void sendClientsAway() {
        if (!isCutOff) {
            isCutOff = true;
            open.stream()
                    .filter(call -> CutOffCalls.isEnded(call.getMethodDescriptor()))
                    .forEach(call -> call.endInTurn(CutOffCalls.FAILURE));
        }
    }

    /** Undoes {@link #sendClientsAway}. */
    public void takeClients() {
        isCutOff = false;
    }

    @Override
    public Attributes transportReady(Attributes connection) {
        InetSocketAddress remote = (InetSocketAddress) connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        InetSocketAddress local = (InetSocketAddress) connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR);
        InetSocketAddress origin = proxiedAddresses.originOf(remote, local);
        Optional<Identity> bySasl = proxiedAddresses.userOf(remote, local);
        String host = origin.getAddress().getHostAddress();
        ConnectionMeters meters = new ConnectionMeters(gatekeeper.clients(), ClientKey.GRPC, host, origin.getPort());
        SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        Lazy<Identity> certified = new Lazy<>(() -> session == null
                ? bySasl.orElseGet(() -> Identity.anonymous(host))
                : certificates.orElseThrow().identify(session, host));
        return connection.toBuilder()
                .set(PEER, new Peer(host, session != null, certified, meters))
                .build();
    }

    @Override
    public void transportTerminated(Attributes connection) {
        // A connection that ends during its handshake has no attributes.
        if (connection != null && connection.get(PEER) != null) {
            connection.get(PEER).meters().close();
        }
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        MethodDescriptor<Q, R> method = call.getMethodDescriptor();
        RpcRule<Q, R> rule = RpcRules.of(method);
        if (rule.audience() == RpcRule.Audience.ANYBODY) {
            return gatekeeper.isEnforcing() ? answerUnread(call, headers, next) : next.startCall(call, headers);
        }
        if (rule.audience() == RpcRule.Audience.BROKERS && !gatekeeper.isEnforcing()) {
            CallBudgets.permitOf(call).ifPresent(ConnectionPermit::signInUnverified);
            return next.startCall(call, headers);
        }
        Peer peer = call.getAttributes().get(PEER);
        OptionalInt claimed = peer.isEncrypted() ? OptionalInt.empty() : claimedBroker(headers);
        BooleanSupplier isWayOpen = () -> claimed.stream().allMatch(mayUsePlaintext);
        GrpcUsage usage = new GrpcUsage(gatekeeper, method);
        GatedCall<Q, R> gated = new GatedCall<>(call, rule, usage, leaderWaits, timers, isWayOpen, open::remove);
        open.add(gated);
        if (!isWayOpen.getAsBoolean()) {
            gated.end(new Failure(
                    ErrorCode.UNAVAILABLE,
                    "this broker has security.mode=required, and accepts no plaintext from broker "
                            + claimed.getAsInt()));
            return gated.listener();
        }
        if (gatekeeper.lackOfMetadata().isPresent() && !StartingCalls.isServed(method)) {
            gated.end(new Failure(ErrorCode.UNAVAILABLE, "this broker is starting, and has reached no controller yet"));
            return gated.listener();
        }
        if (isCutOff && CutOffCalls.isRefused(method)) {
            gated.end(CutOffCalls.FAILURE);
            return gated.listener();
        }
        logins.admit(
                        "grpc",
                        peer.host(),
                        () -> identify(peer, claimed, headers).thenApply(who -> actedFor(who, headers)))
                .thenApply(who -> admitted(call, who, headers, claimed))
                .whenComplete((who, failure) -> {
                    if (failure != null) {
                        gated.end(RefusedException.in(failure));
                        return;
                    }
                    boolean isCharged =
                            headers.containsKey(CallHeaders.ON_BEHALF_OF) && headers.containsKey(CallHeaders.CHARGED);
                    String clientId = Objects.toString(headers.get(CallHeaders.CLIENT_ID), "");
                    ClientMeter meter = usage.identified(who, clientId, headers, peer.meters());
                    gated.start(
                            new Caller(gatekeeper, who, clientId, method.getBareMethodName(), isCharged, meter),
                            () -> next.startCall(gated, headers));
                });
        return gated.listener();
    }

    /**
     * Serves an empty health check instead of reading an unauthenticated client's request, which could be megabytes
     * long. All services are as healthy as their broker.
     */
    private static <Q, R> ServerCall.Listener<Q> answerUnread(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ServerCall.Listener<Q> service = next.startCall(
                new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
                    @Override
                    public void request(int messages) {}
                },
                headers);
        service.onMessage(call.getMethodDescriptor().parseRequest(InputStream.nullInputStream()));
        service.onHalfClose();
        return new ServerCall.Listener<>() {};
    }

    /** Throws {@link RefusedException} if the broker has no room for another client's connection. */
    private static Identity admitted(ServerCall<?, ?> call, Identity who, Metadata headers, OptionalInt claimed) {
        CallBudgets.permitOf(call).ifPresent(permit -> {
            if (claimed.isPresent()) {
                permit.signInUnverified();
            } else if (headers.containsKey(CallHeaders.ON_BEHALF_OF)) {
                permit.signInBroker();
            }
            permit.signIn(who).ifPresent(why -> {
                permit.close();
                throw new RefusedException(why);
            });
        });
        return who;
    }

    private static OptionalInt claimedBroker(Metadata headers) {
        String id = Objects.toString(headers.get(CallHeaders.PLAINTEXT_BROKER), "");
        boolean isId = !id.isEmpty() && id.matches("[0-9]{1,10}") && Long.parseLong(id) <= Integer.MAX_VALUE;
        return isId ? OptionalInt.of(Integer.parseInt(id)) : OptionalInt.empty();
    }

    private CompletableFuture<Identity> identify(Peer peer, OptionalInt claimed, Metadata headers) {
        if (claimed.isPresent()) {
            return CompletableFuture.completedFuture(Identity.broker(claimed.getAsInt(), peer.host()));
        }
        String authorization = headers.get(CallHeaders.AUTHORIZATION);
        Identity certified = peer.certified().value();
        return logins.isMeant(authorization, peer.isEncrypted())
                ? logins.byHeader(authorization, peer.isEncrypted(), peer.host())
                : CompletableFuture.completedFuture(certified);
    }

    private static Identity actedFor(Identity who, Metadata headers) {
        String other = headers.get(CallHeaders.ON_BEHALF_OF);
        if (other != null && !who.isBroker()) {
            throw RefusedException.unauthenticated(
                    "only brokers may call on behalf of others, and " + who.principal() + " is not a broker");
        }
        return other == null ? who : Identity.parse(other);
    }
}
