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
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.CallCredential;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.CallerIdentity;
import io.lograft.broker.access.RenewableCaller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.access.login.CertificateAuthenticator;
import io.lograft.broker.access.login.CredentialAuthenticator;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.Lazy;
import io.lograft.broker.service.LeaderReadinessGate;
import io.lograft.broker.transport.ConnectionPermit;
import io.lograft.broker.transport.CredentialTermHeader;
import io.lograft.broker.transport.GrpcCallMemoryLimiter;
import io.lograft.broker.transport.OnBehalfHeaders;
import io.lograft.broker.transport.ProxiedClientAddresses;
import io.lograft.broker.transport.RenewalTickets;
import io.lograft.broker.usage.ClientConnectionUsageMeter;
import io.lograft.broker.usage.ClientUsageKey;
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
 * Authenticates every gRPC call, and applies the {@link RpcAccessRule} of its method before the service sees a request.
 * Thread-safe.
 */
public final class GrpcAuthInterceptor extends ServerTransportFilter implements ServerInterceptor {
    private static final Attributes.Key<Peer> PEER = Attributes.Key.create("peer");

    /**
     * The state of a connection. A rejected certificate is checked again on each call, because its CA may have been
     * added since.
     */
    private record Peer(String host, boolean isEncrypted, Lazy<CallerIdentity> certified, ConnectionMeters meters) {}

    private final BrokerAuthorizer authorizer;
    private final RpcAccessRules rules;
    private final CredentialAuthenticator credentialAuth;
    private final Optional<CertificateAuthenticator> certificateAuth;
    private final ProxiedClientAddresses proxiedAddresses;
    private final IntPredicate mayUsePlaintext;
    private final LeaderReadinessGate leaderWaits;
    private final RenewalTickets tickets;
    private final EventLoop timers;
    private final Set<AuthorizingServerCall<?, ?>> open = ConcurrentHashMap.newKeySet();
    private volatile boolean isCutOff;

    /**
     * Creates the interceptor, and starts reauthorizing open calls periodically.
     *
     * @param mayUsePlaintext whether a plaintext peer that claims this broker id is trusted without proof
     */
    public GrpcAuthInterceptor(
            RpcAccessRules rules,
            CredentialAuthenticator credentialAuth,
            Optional<CertificateAuthenticator> certificateAuth,
            ProxiedClientAddresses proxiedAddresses,
            IntPredicate mayUsePlaintext,
            LeaderReadinessGate leaderWaits,
            RenewalTickets tickets,
            EventLoop timers) {
        this.authorizer = credentialAuth.authorizer();
        this.rules = rules;
        this.credentialAuth = credentialAuth;
        this.certificateAuth = certificateAuth;
        this.proxiedAddresses = proxiedAddresses;
        this.mayUsePlaintext = mayUsePlaintext;
        this.leaderWaits = leaderWaits;
        this.tickets = tickets;
        this.timers = timers;
        if (authorizer.mode() != SecurityMode.OPEN) {
            timers.scheduleEvery(
                    BrokerAuthorizer.RECHECK_INTERVAL_MS, () -> open.forEach(AuthorizingServerCall::reauthorize));
        }
    }

    /** Ends and rejects client calls as {@link IsolatedBrokerCallPolicy} specifies. Idempotent. */
    public void rejectClients() {
        if (!isCutOff) {
            isCutOff = true;
            open.stream()
                    .filter(call -> IsolatedBrokerCallPolicy.isEnded(rules, call.getMethodDescriptor()))
                    .forEach(call -> call.endBetweenEvents(IsolatedBrokerCallPolicy.FAILURE));
        }
    }

    /** Undoes {@link #rejectClients}. */
    public void acceptClients() {
        isCutOff = false;
    }

    @Override
    public Attributes transportReady(Attributes connection) {
        InetSocketAddress remote = (InetSocketAddress) connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        InetSocketAddress local = (InetSocketAddress) connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR);
        InetSocketAddress origin = proxiedAddresses.originOf(remote, local);
        Optional<CallerIdentity> bySasl = proxiedAddresses.userOf(remote, local);
        String host = origin.getAddress().getHostAddress();
        ConnectionMeters meters =
                new ConnectionMeters(authorizer.clients(), ClientUsageKey.GRPC, host, origin.getPort());
        SSLSession session = connection.get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        Lazy<CallerIdentity> certified = new Lazy<>(() -> session == null
                ? bySasl.orElseGet(() -> CallerIdentity.anonymous(host))
                : certificateAuth.orElseThrow().identify(session, host));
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
        RpcAccessRule<Q, R> rule = rules.of(method);
        if (rule.audience() == RpcAccessRule.Audience.ANYBODY) {
            return authorizer.isEnforcing() ? serveWithoutReading(call, headers, next) : next.startCall(call, headers);
        }
        if (rule.audience() == RpcAccessRule.Audience.BROKERS && !authorizer.isEnforcing()) {
            GrpcCallMemoryLimiter.permitOf(call).ifPresent(ConnectionPermit::admitUnverified);
            return next.startCall(call, headers);
        }
        Peer peer = call.getAttributes().get(PEER);
        OptionalInt claimed = peer.isEncrypted() ? OptionalInt.empty() : claimedBroker(headers);
        BooleanSupplier isTransportAllowed = () -> claimed.stream().allMatch(mayUsePlaintext);
        GrpcCallMetrics usage = new GrpcCallMetrics(authorizer, method);
        StreamCredentialRenewal renewal = new StreamCredentialRenewal(tickets, GrpcCallMemoryLimiter.permitOf(call));
        AuthorizingServerCall<Q, R> gated = new AuthorizingServerCall<>(
                call, rule, usage, leaderWaits, timers, isTransportAllowed, renewal, open::remove);
        open.add(gated);
        if (!isTransportAllowed.getAsBoolean()) {
            gated.end(new Failure(
                    ErrorCode.UNAVAILABLE,
                    "this broker has security.mode=required, and accepts no plaintext from broker "
                            + claimed.getAsInt()));
            return gated.listener();
        }
        Optional<Failure> starting = StartingBrokerCallPolicy.check(authorizer, rules, method);
        if (starting.isPresent()) {
            gated.end(starting.get());
            return gated.listener();
        }
        if (isCutOff && IsolatedBrokerCallPolicy.isRefused(method)) {
            gated.end(IsolatedBrokerCallPolicy.FAILURE);
            return gated.listener();
        }
        credentialAuth
                .admit(
                        "grpc",
                        peer.host(),
                        () -> identify(peer, claimed, headers)
                                .thenApply(identity -> effectiveIdentity(identity, headers)))
                .thenApply(identity -> admitted(call, rule, identity, headers, claimed))
                .thenApply(identity -> credentialOf(identity, call, headers))
                .whenComplete((credential, failure) -> {
                    if (failure != null) {
                        gated.end(RequestFailedException.in(failure));
                        return;
                    }
                    CallerIdentity identity = credential.identity();
                    boolean isCharged =
                            headers.containsKey(CallHeaders.ON_BEHALF_OF) && headers.containsKey(CallHeaders.CHARGED);
                    String clientId = Objects.toString(headers.get(CallHeaders.CLIENT_ID), "");
                    ClientConnectionUsageMeter meter = usage.identified(identity, clientId, headers, peer.meters());
                    Caller caller =
                            new Caller(authorizer, identity, clientId, method.getBareMethodName(), isCharged, meter);
                    gated.start(new RenewableCaller(caller, credential), () -> next.startCall(gated, headers));
                });
        return gated.listener();
    }

    /**
     * Serves an empty health check instead of reading an unauthenticated client's request, which could be megabytes
     * long. All services are as healthy as their broker.
     */
    private static <Q, R> ServerCall.Listener<Q> serveWithoutReading(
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

    /**
     * Throws {@link RequestFailedException} if the broker has no room for another client's connection. A user who may lift that
     * limit can still make the calls for that. The connection then goes on counting as a new one, so it cannot be used for others.
     */
    private CallerIdentity admitted(
            ServerCall<?, ?> call,
            RpcAccessRule<?, ?> rule,
            CallerIdentity identity,
            Metadata headers,
            OptionalInt claimed) {
        GrpcCallMemoryLimiter.permitOf(call).ifPresent(permit -> {
            if (claimed.isPresent()) {
                permit.admitUnverified();
            } else if (headers.containsKey(CallHeaders.ON_BEHALF_OF)) {
                permit.admitBroker();
            }
            if (mayLiftLimits(rule, identity)) {
                permit.admitIfRoom(identity);
            } else {
                permit.admit(identity).ifPresent(why -> {
                    permit.close();
                    throw new RequestFailedException(why);
                });
            }
        });
        return identity;
    }

    private CallCredential credentialOf(CallerIdentity identity, ServerCall<?, ?> call, Metadata headers) {
        if (headers.containsKey(CallHeaders.ON_BEHALF_OF)) {
            return CredentialTermHeader.read(
                    headers,
                    identity,
                    user -> authorizer.acls().passwords(user),
                    chain -> certificateAuth.orElseThrow().watch(chain));
        }
        SSLSession session = call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION);
        return identity.proof() == CallerIdentity.Proof.CERTIFICATE && session != null
                ? new CallCredential(identity, certificateAuth.map(auth -> auth.certificateOf(session)), false)
                : CallCredential.of(identity);
    }

    private boolean mayLiftLimits(RpcAccessRule<?, ?> rule, CallerIdentity identity) {
        return rule.isExemptFromConnectionLimits()
                && authorizer.may(identity, Operation.ALTER_CONFIGS, Resource.CLUSTER);
    }

    private static OptionalInt claimedBroker(Metadata headers) {
        String id = Objects.toString(headers.get(CallHeaders.PLAINTEXT_BROKER), "");
        boolean isId = !id.isEmpty() && id.matches("[0-9]{1,10}") && Long.parseLong(id) <= Integer.MAX_VALUE;
        return isId ? OptionalInt.of(Integer.parseInt(id)) : OptionalInt.empty();
    }

    private CompletableFuture<CallerIdentity> identify(Peer peer, OptionalInt claimed, Metadata headers) {
        if (claimed.isPresent()) {
            return CompletableFuture.completedFuture(CallerIdentity.broker(claimed.getAsInt(), peer.host()));
        }
        String authorization = headers.get(CallHeaders.AUTHORIZATION);
        CallerIdentity certified = peer.certified().value();
        return credentialAuth.shouldUseHeader(authorization, peer.isEncrypted())
                ? credentialAuth.byHeader(authorization, peer.isEncrypted(), peer.host())
                : CompletableFuture.completedFuture(certified);
    }

    private static CallerIdentity effectiveIdentity(CallerIdentity identity, Metadata headers) {
        if (headers.containsKey(CallHeaders.ON_BEHALF_OF) && !identity.isBroker()) {
            throw RequestFailedException.unauthenticated(
                    "only brokers may call on behalf of others, and " + identity.principal() + " is not a broker");
        }
        return OnBehalfHeaders.userIn(headers).orElse(identity);
    }
}
