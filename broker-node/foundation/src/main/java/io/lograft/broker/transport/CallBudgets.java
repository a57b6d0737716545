package io.lograft.broker.transport;

import com.google.protobuf.MessageLite;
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
import io.lograft.broker.budget.Budgets;
import io.lograft.broker.budget.Limit;
import io.lograft.broker.budget.MemoryUse;
import io.lograft.broker.budget.Pool;
import io.lograft.broker.budget.Tenant;
import io.lograft.proto.v1.LogServiceGrpc;
import io.lograft.proto.v1.ReplicationServiceGrpc;
import io.lograft.wire.GrpcErrors;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits what open gRPC calls hold for each tenant: pending requests, unread responses and metadata watches. A tenant
 * whose unread responses exceed its share gets no more records until it reads. If other responses take it far beyond
 * that, its new calls are rejected.
 *
 * <p>Wraps the authentication interceptor, whose listener accepts events from any thread. Thread-safe.
 */
public final class CallBudgets extends ServerTransportFilter implements ServerInterceptor {
    private static final Set<String> GIVING_RECORDS =
            Set.of("Fetch", "Subscribe", "FetchOne", "LeaseRecords", "Work", "ReceiveOne");
    private static final Attributes.Key<Place> PLACE = Attributes.Key.create("place");
    private static final long RETRY_MS = 100;
    /** Smaller messages are covered by what each open call is charged, and by gRPC's own flow control. */
    private static final int COUNTED_BYTES_MIN = 4 << 10;
    /** Streams of records overshoot a share by one message each, which must not stop the tenant's heartbeats. */
    private static final int TOLERANCE_PARTS = 16;

    /** A broker that relays reads a large response at once, so one such response must not get its connection closed. */
    private static final int UNVERIFIED_RESPONSES_MIN = 8;

    private record Place(
            ConnectionPermit permit,
            Pool.Lease requests,
            Pool.Lease responses,
            Pool.Lease watches,
            Pool.Lease relayed) {}

    private final ConnectionAdmission admission;
    private final Budgets budgets;
    /**
     * Brokers fetch for the simple API, the console and relayed clients. Each of their connections has a share of this
     * pool, so hundreds of subscribers are not sent a batch each at the same moment.
     */
    private final Pool fetchesOfBrokers;

    public CallBudgets(ConnectionAdmission admission) {
        this.admission = admission;
        this.budgets = admission.budgets();
        this.fetchesOfBrokers = new Pool(MemoryUse.FETCHES_OF_BROKERS.bytesOfThisProcess());
    }

    /** The permit of a call's connection; empty if the server has no budgets. */
    public static Optional<ConnectionPermit> permitOf(ServerCall<?, ?> call) {
        return Optional.ofNullable(call.getAttributes().get(PLACE)).map(Place::permit);
    }

    /**
     * Returns the memory account of a relayed call. Empty if it has a single response, or if the server has no budgets.
     */
    static Optional<RelayWindow> windowOf(ServerCall<?, ?> call) {
        return Optional.ofNullable(call.getAttributes().get(PLACE))
                .filter(place -> !RelayRegistry.served(call.getMethodDescriptor())
                        .getType()
                        .serverSendsOneMessage())
                .map(place -> new RelayWindow(
                        place.relayed(),
                        place.permit().tenant(),
                        place.permit().admission().budgets().refusals(),
                        task -> place.permit()
                                .channel()
                                .eventLoop()
                                .schedule(task, RelayWindow.GRACE_MS, TimeUnit.MILLISECONDS)));
    }

    @Override
    public Attributes transportReady(Attributes connection) {
        return admission
                .permitAt(
                        connection.get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR), connection.get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR))
                .map(permit -> new Place(
                        permit,
                        permit.lease(budgets.queuedRequests()),
                        permit.lease(budgets.responses()),
                        permit.lease(budgets.metadataWatches()),
                        permit.lease(budgets.relayedResponses())))
                .map(place -> connection.toBuilder().set(PLACE, place).build())
                .orElse(connection);
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        Place place = call.getAttributes().get(PLACE);
        String method = call.getMethodDescriptor().getFullMethodName();
        // Replication has its own limit on the bytes in flight to each follower.
        if (place == null
                || ReplicationServiceGrpc.SERVICE_NAME.equals(
                        call.getMethodDescriptor().getServiceName())
                || (place.permit().isExempt() && !method.endsWith("/Fetch"))) {
            return next.startCall(call, headers);
        }
        if (place.permit().isBroker() && method.endsWith("/Fetch")) {
            Pool.Lease responses = fetchesOfBrokers.lease(
                    new Tenant(place.permit().channel().id().asShortText()));
            Counted<Q, R> fetch = new Counted<>(
                    call,
                    new Place(place.permit(), place.requests(), responses, place.watches(), place.relayed()),
                    method);
            return fetch.listenWith(next.startCall(fetch, headers), responses::close);
        }
        boolean isWatch = method.endsWith("/WatchMetadata");
        // A client that is not known yet may be a broker at the same address.
        if (place.permit().isSettled()
                && !place.responses().hasRoom(-budgets.responses().shareMax() / TOLERANCE_PARTS)) {
            return refuse(call, Limit.RESPONSE_MEMORY, place.permit().tenant() + " leaves too many responses unread");
        }
        if (isWatch && !place.watches().tryTake(1)) {
            return refuse(
                    call, Limit.METADATA_WATCHES, place.permit().tenant() + " has too many clients at this broker");
        }
        Counted<Q, R> counted = new Counted<>(call, place, method);
        return counted.listenWith(
                next.startCall(counted, headers), () -> place.watches().release(isWatch ? 1 : 0));
    }

    private <Q> ServerCall.Listener<Q> refuse(ServerCall<Q, ?> call, Limit limit, String why) {
        StatusRuntimeException busy = GrpcErrors.exception(budgets.refusals().refuse(limit, why));
        call.close(busy.getStatus(), busy.getTrailers());
        return new ServerCall.Listener<>() {};
    }

    private static int countedBytes(Object message) {
        int bytes = switch (message) {
            case MessageLite proto -> proto.getSerializedSize();
            case byte[] relayed -> relayed.length;
            default -> 0;
        };
        return bytes < COUNTED_BYTES_MIN ? 0 : bytes;
    }

    /**
     * Charges the request of a unary call until the call ends. Charges a response from when it makes the call
     * unwritable until the call is writable again or ends. The authentication interceptor keeps sending and closing
     * mutually exclusive.
     */
    private final class Counted<Q, R> extends ForwardingServerCall.SimpleForwardingServerCall<Q, R> {
        private final Place place;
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

        private Counted(ServerCall<Q, R> call, Place place, String method) {
            super(call);
            this.place = place;
            this.isOfPermit = place.equals(call.getAttributes().get(PLACE));
            this.isUnary = call.getMethodDescriptor().getType() == MethodDescriptor.MethodType.UNARY;
            this.givesRecords = GIVING_RECORDS.contains(method.substring(method.lastIndexOf('/') + 1));
            MethodDescriptor<?, ?> served = RelayRegistry.served(call.getMethodDescriptor());
            this.countsRequest = served.getType() == MethodDescriptor.MethodType.UNARY
                    && !LogServiceGrpc.SERVICE_NAME.equals(served.getServiceName());
        }

        @Override
        public void sendMessage(R message) {
            int bytes = countedBytes(message);
            if (isOfPermit && place.permit().isBroker()) {
                bytes = (int) Math.min(bytes, budgets.unverifiedBytesMax() / UNVERIFIED_RESPONSES_MIN);
            }
            if (isUnary && givesRecords && bytes > 0 && !place.responses().hasRoom(bytes)) {
                refuse(this, Limit.RESPONSE_MEMORY, place.permit().tenant() + " leaves too many responses unread");
                return;
            }
            super.sendMessage(message);
            if (bytes > 0 && (isUnary || !super.isReady())) {
                place.responses().take(bytes);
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
                place.responses().release(bytes);
            }
        }

        @Override
        public boolean isReady() {
            if (!super.isReady()) {
                return false;
            }
            if (!givesRecords || place.responses().hasRoom(0)) {
                return true;
            }
            if (isRetryDue.compareAndSet(false, true)) {
                place.permit().channel().eventLoop().schedule(this::retry, RETRY_MS, TimeUnit.MILLISECONDS);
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
                    if (bytes == 0 || place.requests().tryTake(bytes)) {
                        requestBytes += bytes;
                        super.onMessage(message);
                    } else {
                        refuse(
                                Counted.this,
                                Limit.QUEUED_REQUESTS,
                                "too many requests of " + place.permit().tenant() + " wait at this broker");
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
                    place.requests().release(requestBytes);
                }
            };
        }
    }
}
