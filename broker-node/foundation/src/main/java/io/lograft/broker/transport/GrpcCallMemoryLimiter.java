package io.lograft.broker.transport;

import io.grpc.Attributes;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lograft.broker.budget.BrokerResourcePools;
import io.lograft.broker.budget.OverloadLimitName;
import io.lograft.broker.budget.Tenant;
import io.lograft.broker.budget.TenantFairSharePool;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.ReplicationServiceGrpc;
import io.lograft.wire.GrpcErrors;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the broker memory that open gRPC calls hold for each tenant (a user, or an anonymous client's IP address):
 * pending requests, unread responses and metadata subscriptions.
 *
 * <p>Once a tenant's unread responses exceed its share of memory, the broker sends that tenant no more records until it
 * catches up. Responses without records are still sent. If they take the tenant well beyond its share, the tenant's new
 * calls are rejected.
 *
 * <p>This interceptor resumes a paused call from a timer. That is safe because it wraps the authentication interceptor,
 * whose call listener accepts events from any thread. Thread-safe.
 */
public final class GrpcCallMemoryLimiter extends ServerTransportFilter implements ServerInterceptor {
    private static final Set<String> RECORD_READING_METHODS =
            Set.of("Fetch", "Subscribe", "FetchOne", "LeaseRecords", "Work", "ReceiveOne");
    private static final Attributes.Key<ConnectionLeases> LEASES = Attributes.Key.create("place");
    private static final long RETRY_MS = 100;
    /** Smaller messages are covered by what each open call is charged, and by gRPC's own flow control. */
    private static final int COUNTED_BYTES_MIN = 4 << 10;
    /** Streams of records overshoot a share by one message each, which must not stop the tenant's heartbeats. */
    private static final int TOLERANCE_PARTS = 16;

    /** A broker that relays reads a large response at once, so one such response must not get its connection closed. */
    private static final int UNVERIFIED_RESPONSES_MIN = 8;

    private record ConnectionLeases(
            ConnectionPermit permit,
            TenantFairSharePool.Lease requests,
            TenantFairSharePool.Lease responses,
            TenantFairSharePool.Lease watches,
            TenantFairSharePool.Lease relayed) {}

    private final ConnectionAdmission admission;
    private final BrokerResourcePools budgets;
    /**
     * Brokers fetch for the simple API, the console and relayed clients. Each of their connections has a share of this
     * pool, so hundreds of subscribers are not sent a batch each at the same moment.
     */
    private final TenantFairSharePool fetchesOfBrokers;

    public GrpcCallMemoryLimiter(ConnectionAdmission admission) {
        this.admission = admission;
        this.budgets = admission.budgets();
        this.fetchesOfBrokers = admission.fetchesOfBrokers();
    }

    /** The permit of a call's connection; empty if the server has no budgets. */
    public static Optional<ConnectionPermit> permitOf(ServerCall<?, ?> call) {
        return Optional.ofNullable(call.getAttributes().get(LEASES)).map(ConnectionLeases::permit);
    }

    /**
     * Returns the memory account of a relayed call. Empty if it has a single response, or if the server has no budgets.
     */
    static Optional<RelayedStreamMemoryLimiter> windowOf(ServerCall<?, ?> call) {
        return Optional.ofNullable(call.getAttributes().get(LEASES))
                .filter(leases -> !GrpcRelayHandlerRegistry.served(call.getMethodDescriptor())
                        .getType()
                        .serverSendsOneMessage())
                .map(leases -> new RelayedStreamMemoryLimiter(
                        leases.relayed(),
                        leases.permit().tenant(),
                        leases.permit().admission().budgets().refusals(),
                        task -> leases.permit()
                                .channel()
                                .eventLoop()
                                .schedule(task, RelayedStreamMemoryLimiter.GRACE_MS, TimeUnit.MILLISECONDS)));
    }

    @Override
    public Attributes transportReady(Attributes connection) {
        return admission
                .permitAt(
                        connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR))
                .map(permit -> new ConnectionLeases(
                        permit,
                        permit.lease(budgets.queuedRequests()),
                        permit.lease(budgets.responses()),
                        permit.lease(budgets.metadataWatches()),
                        permit.lease(budgets.relayedResponses())))
                .map(leases -> connection.toBuilder().set(LEASES, leases).build())
                .orElse(connection);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ConnectionLeases leases = call.getAttributes().get(LEASES);
        String method = call.getMethodDescriptor().getFullMethodName();
        // Replication has its own limit on the bytes in flight to each follower.
        if (leases == null
                || ReplicationServiceGrpc.SERVICE_NAME.equals(
                        call.getMethodDescriptor().getServiceName())
                || (leases.permit().isExempt() && !method.endsWith("/Fetch"))) {
            return next.startCall(call, headers);
        }
        if (leases.permit().isBroker() && method.endsWith("/Fetch")) {
            TenantFairSharePool.Lease responses = fetchesOfBrokers.lease(
                    new Tenant(leases.permit().channel().id().asShortText()));
            Counted<Q, R> fetch = new Counted<>(
                    call,
                    new ConnectionLeases(
                            leases.permit(), leases.requests(), responses, leases.watches(), leases.relayed()),
                    method);
            return fetch.listenWith(next.startCall(fetch, headers), responses::close);
        }
        boolean isWatch = method.endsWith("/WatchMetadata");
        // A client that is not known yet may be a broker at the same address.
        if (leases.permit().isAdmitted()
                && !leases.responses().hasRoom(-budgets.responses().shareMax() / TOLERANCE_PARTS)) {
            return refuse(
                    call,
                    OverloadLimitName.RESPONSE_MEMORY,
                    leases.permit().tenant() + " leaves too many responses unread");
        }
        if (isWatch && !leases.watches().tryTake(1)) {
            return refuse(
                    call,
                    OverloadLimitName.METADATA_WATCHES,
                    leases.permit().tenant() + " has too many clients at this broker");
        }
        Counted<Q, R> counted = new Counted<>(call, leases, method);
        return counted.listenWith(
                next.startCall(counted, headers), () -> leases.watches().release(isWatch ? 1 : 0));
    }

    private <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, OverloadLimitName limit, String why) {
        StatusRuntimeException busy = GrpcErrors.exception(budgets.refusals().refuse(limit, why));
        call.close(busy.getStatus(), busy.getTrailers());
        return new ServerCall.Listener<>() {};
    }

    private static int countedBytes(Object message) {
        int bytes = switch (message) {
            case byte[] relayed -> relayed.length;
            default -> SerializedGrpcResponse.sizeOf(message);
        };
        return bytes < COUNTED_BYTES_MIN ? 0 : bytes;
    }

    /**
     * Charges the request of a unary call until the call ends. Charges a response from when it makes the call
     * unwritable until the call is writable again or ends. The authentication interceptor keeps sending and closing
     * mutually exclusive.
     */
    private final class Counted<Q, R> extends ForwardingServerCall.SimpleForwardingServerCall<Q, R> {
        private final ConnectionLeases leases;
        private final boolean isUnary;
        private final boolean givesRecords;
        /** False for a broker's fetch, whose responses count in a pool for such fetches. */
        private final boolean isOfPermit;
        /**
         * The simple API counts its requests itself, because its work outlives a cancelled call. A relayed request
         * counts here, because it reaches the other broker over a connection without limits.
         */
        private final boolean countsRequest;

        private final AtomicLong unreadBytes = new AtomicLong();
        private final AtomicBoolean isRetryDue = new AtomicBoolean();
        private final AtomicBoolean isClosed = new AtomicBoolean();
        private volatile ServerCall.Listener<Q> listener;
        private volatile boolean isOver;

        private Counted(ServerCall<Q, R> call, ConnectionLeases leases, String method) {
            super(call);
            this.leases = leases;
            this.isOfPermit = leases.equals(call.getAttributes().get(LEASES));
            this.isUnary = call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY;
            this.givesRecords = RECORD_READING_METHODS.contains(method.substring(method.lastIndexOf('/') + 1));
            MethodDescriptor<?, ?> served = GrpcRelayHandlerRegistry.served(call.getMethodDescriptor());
            this.countsRequest = served.getType() == MethodDescriptor.MethodType.UNARY
                    && !LogServiceGrpc.SERVICE_NAME.equals(served.getServiceName());
        }

        @Override
        public void sendMessage(R message) {
            int bytes = countedBytes(message);
            if (isOfPermit && leases.permit().isBroker()) {
                bytes = (int) Math.min(bytes, budgets.unverifiedBytesMax() / UNVERIFIED_RESPONSES_MIN);
            }
            if (isUnary && givesRecords && bytes > 0 && !leases.responses().hasRoom(bytes)) {
                refuse(
                        this,
                        OverloadLimitName.RESPONSE_MEMORY,
                        leases.permit().tenant() + " leaves too many responses unread");
                return;
            }
            super.sendMessage(message);
            if (bytes > 0 && (isUnary || !super.isReady())) {
                leases.responses().take(bytes);
                unreadBytes.addAndGet(bytes);
                // The event that releases the bytes may have come meanwhile.
                if (isOver || (!isUnary && super.isReady())) {
                    release();
                }
            }
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (isClosed.compareAndSet(false, true)) {
                super.close(status, trailers);
            }
        }

        private void release() {
            long bytes = unreadBytes.getAndSet(0);
            if (bytes > 0) {
                leases.responses().release(bytes);
            }
        }

        @Override
        public boolean isReady() {
            if (!super.isReady()) {
                return false;
            }
            if (!givesRecords || leases.responses().hasRoom(0)) {
                return true;
            }
            if (isRetryDue.compareAndSet(false, true)) {
                leases.permit().channel().eventLoop().schedule(this::retry, RETRY_MS, TimeUnit.MILLISECONDS);
            }
            return false;
        }

        private void retry() {
            isRetryDue.set(false);
            if (!isOver && isReady()) {
                listener.onReady();
            }
        }

        private ServerCall.Listener<Q> listenWith(ServerCall.Listener<Q> service, Runnable onEnd) {
            listener = service;
            return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(service) {
                private int requestBytes;

                @Override
                public void onMessage(Q message) {
                    int bytes = countsRequest ? countedBytes(message) : 0;
                    if (bytes == 0 || leases.requests().tryTake(bytes)) {
                        requestBytes += bytes;
                        super.onMessage(message);
                    } else {
                        refuse(
                                Counted.this,
                                OverloadLimitName.QUEUED_REQUESTS,
                                "too many requests of " + leases.permit().tenant() + " wait at this broker");
                    }
                }

                @Override
                public void onHalfClose() {
                    if (!isClosed.get()) {
                        super.onHalfClose();
                    }
                }

                @Override
                public void onReady() {
                    release();
                    super.onReady();
                }

                @Override
                public void onCancel() {
                    end();
                    super.onCancel();
                }

                @Override
                public void onComplete() {
                    end();
                    super.onComplete();
                }

                private void end() {
                    isOver = true;
                    release();
                    onEnd.run();
                    leases.requests().release(requestBytes);
                }
            };
        }
    }
}
