package io.lograft.broker.api.access;

import com.google.protobuf.Message;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.SynchronizationContext;
import io.lograft.access.Quota;
import io.lograft.broker.access.BrokerAuthorizer;
import io.lograft.broker.access.CallCredential;
import io.lograft.broker.access.RenewableCaller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.RequestQuotaThrottle;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.service.LeaderReadinessGate;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.broker.transport.GrpcRelayHandlerRegistry;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.wire.GrpcErrors;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps one gRPC call in the broker, and authorizes and throttles each request before the service sees it.
 *
 * <p>A request waits here until the client is authenticated, any new leader of the requested partitions is ready, and
 * the client is within its quota. The service reads the next request only after that wait, which gives backpressure. If
 * there is no memory to hold a throttled request, the request is served at once ("on credit"). The delay then applies
 * to the next request, or to the end of the call.
 *
 * <p>Network, authentication and timer events run one at a time. Sending a response never overlaps with ending the
 * call.
 */
final class AuthorizingServerCall<Q, R> extends ForwardingServerCall.SimpleForwardingServerCall<Q, R> {
    private static final Logger LOG = LoggerFactory.getLogger(AuthorizingServerCall.class);
    /** The approximate memory of a call, excluding its request. */
    private static final int CALL_BYTES = 4 << 10;

    private final RpcAccessRule<Q, R> rule;
    private final RequestQuotaThrottle throttle;
    private final GrpcCallMetrics usage;
    private final EventLoop timers;
    private final LeaderReadinessGate leaderWaits;
    private final BooleanSupplier isTransportAllowed;
    private final StreamCredentialRenewal renewal;
    private final Consumer<AuthorizingServerCall<?, ?>> onTerminated;
    private final SynchronizationContext events = new SynchronizationContext((thread, failure) -> fail(failure));
    private final Queue<Q> waiting = new ArrayDeque<>();
    private Context context = Context.current();
    private ServerCall.Listener<Q> service;
    private boolean isHalfCloseWaiting;
    private boolean isTerminated;
    private boolean hasSentHeaders;

    /** The first waiting request's wait for a new leader. Null until that request is processed. */
    private CompletableFuture<Void> leaderWait;
    /** Actions of the service that are deferred until the throttle time of a request served on credit has passed. */
    private final Queue<Runnable> deferred = new ArrayDeque<>();

    /** The service has done all its work, though the end of the call may be deferred. */
    private volatile boolean isFinished;

    private volatile AuthorizationContext<R> authorization;
    /** Whether the interceptor has ended the call. */
    private volatile boolean isEnded;
    /** The service has ended the call. */
    private volatile boolean isClosed;

    AuthorizingServerCall(
            ServerCall<Q, R> call,
            RpcAccessRule<Q, R> rule,
            GrpcCallMetrics usage,
            LeaderReadinessGate leaderWaits,
            EventLoop timers,
            BooleanSupplier isTransportAllowed,
            StreamCredentialRenewal renewal,
            Consumer<AuthorizingServerCall<?, ?>> onTerminated) {
        super(call);
        this.rule = rule;
        this.usage = usage;
        this.timers = timers;
        this.leaderWaits = leaderWaits;
        this.throttle = new RequestQuotaThrottle(
                timers::schedule, () -> !call.isCancelled(), () -> events.execute(this::resume));
        this.isTransportAllowed = isTransportAllowed;
        this.renewal = renewal;
        this.onTerminated = onTerminated;
    }

    /** Starts the service once the caller is authenticated. */
    void start(RenewableCaller caller, Supplier<ServerCall.Listener<Q>> beginning) {
        events.execute(() -> {
            if (!isTerminated && !isEnded) {
                authorization = new AuthorizationContext<>(caller, this::respondDirectly);
                rule.admit(caller.current());
                if (isStreamOfClient()) {
                    // Some clients wait for the headers before they send their first request.
                    sendHeaders(renewal.begin(caller, this::renew));
                }
                context = GrpcCallerContext.with(context, caller);
                context.run(() -> service = beginning.get());
                resume();
            }
        });
    }

    private boolean isStreamOfClient() {
        return rule.audience() == RpcAccessRule.Audience.SIGNED_IN
                && !GrpcRelayHandlerRegistry.served(getMethodDescriptor())
                        .getType()
                        .serverSendsOneMessage();
    }

    private void renew(CallCredential offered) {
        events.execute(() -> {
            if (isServed() && !isClosed && renewal.renew(authorization.sender(), offered)) {
                reauthorize();
            }
        });
    }

    ServerCall.Listener<Q> listener() {
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Q message) {
                events.execute(() -> {
                    waiting.add(message);
                    deliverRequests();
                });
            }

            @Override
            public void onHalfClose() {
                events.execute(() -> {
                    isHalfCloseWaiting = true;
                    deliverRequests();
                });
            }

            @Override
            public void onReady() {
                events.execute(() -> notifyService(ServerCall.Listener::onReady));
            }

            @Override
            public void onCancel() {
                events.execute(() -> terminate(ServerCall.Listener::onCancel));
            }

            @Override
            public void onComplete() {
                events.execute(
                        () -> terminate(isEnded ? ServerCall.Listener::onCancel : ServerCall.Listener::onComplete));
            }
        };
    }

    private boolean isServed() {
        return service != null && !isEnded && !isTerminated;
    }

    /** Returns whether the request is throttled here. Relayed bytes are throttled by their target broker. */
    private boolean mustWait(Q request) {
        return request instanceof Message && isThrottled(quota());
    }

    private void deliverRequests() {
        while (isServed() && !waiting.isEmpty()) {
            if (awaitsLeader(waiting.element())) {
                return;
            }
            if (mustWait(waiting.element())) {
                if (isDeadlineNear() || reserveWaitMemory(waiting.element())) {
                    hold();
                    return;
                }
            }
            throttle.releaseMemory();
            leaderWait = null;
            usage.received(waiting.element());
            Q authorized = rule.authorize(authorization, waiting.remove());
            notifyService(listener -> listener.onMessage(authorized));
        }
        if (isServed() && isHalfCloseWaiting) {
            isHalfCloseWaiting = false;
            notifyService(ServerCall.Listener::onHalfClose);
        }
    }

    private boolean awaitsLeader(Q request) {
        if (leaderWait == null) {
            leaderWait = leaderWaits.whenReady(() -> RequestPartitionExtractor.partitionsOf(request));
            if (!leaderWait.isDone()) {
                leaderWait.thenRun(() -> timers.execute(() -> events.execute(this::deliverRequests)));
            }
        }
        return !leaderWait.isDone();
    }

    private Quota.Kind quota() {
        return rule.quotaOfRequests(getMethodDescriptor());
    }

    private boolean reserveWaitMemory(Q request) {
        int bytes = CALL_BYTES + ((Message) request).getSerializedSize();
        return throttle.tryReserveMemory(authorization.caller(), quota(), bytes);
    }

    /**
     * Notifies the client of throttling. Fails the call with BUSY if its deadline is near: unlike a timeout, BUSY
     * guarantees that nothing was done.
     */
    private void hold() {
        sendThrottleNotice();
        if (isDeadlineNear()) {
            end(new Failure(
                    ErrorCode.BUSY,
                    "a quota of " + authorization.caller().identity().principal() + " is used up for "
                            + authorization.caller().delayMs(quota()) + " ms"));
        }
    }

    private void sendThrottleNotice() {
        if (super.isReady()) {
            rule.throttleNotice().ifPresent(this::respondDirectly);
        }
    }

    private boolean isDeadlineNear() {
        Deadline deadline = context.getDeadline();
        return deadline != null
                && deadline.timeRemaining(TimeUnit.MILLISECONDS) < 2 * BrokerAuthorizer.RECHECK_INTERVAL_MS;
    }

    private void whenPaid(Runnable step) {
        if (throttle.isOnCredit()) {
            events.execute(() -> {
                deferred.add(step);
                settleCredit();
            });
        } else {
            step.run();
        }
    }

    private void settleCredit() {
        if (isDeadlineNear()) {
            throttle.endCredit();
        } else if (!throttle.settle()) {
            sendThrottleNotice();
            return;
        }
        while (isServed() && !deferred.isEmpty()) {
            deferred.remove().run();
        }
    }

    @Override
    public void request(int messages) {
        whenPaid(() -> super.request(messages));
    }

    private void notifyService(Consumer<ServerCall.Listener<Q>> event) {
        if (isServed()) {
            long startNs = System.nanoTime();
            context.run(() -> event.accept(service));
            authorization.caller().chargeTime(System.nanoTime() - startNs);
        }
    }

    private void terminate(Consumer<ServerCall.Listener<Q>> last) {
        isTerminated = true;
        renewal.end();
        waiting.clear();
        throttle.releaseMemory();
        onTerminated.accept(this);
        usage.terminated();
        if (service != null) {
            context.run(() -> last.accept(service));
        }
    }

    private void resume() {
        settleCredit();
        deliverRequests();
        if (isReady()) {
            notifyService(ServerCall.Listener::onReady);
        }
    }

    private boolean isThrottled(Quota.Kind kind) {
        return throttle.isThrottled(authorization.caller(), kind);
    }

    /**
     * Ends the call if its credentials or a permission that it uses are no longer valid. The client retries, and then
     * learns whether it is still allowed.
     */
    void reauthorize() {
        events.execute(() -> {
            if (isServed() && !isFinished) {
                Optional<String> lapse = isTransportAllowed.getAsBoolean()
                        ? authorization
                                .recheck()
                                .map(Failure::message)
                                .or(() -> renewal.certificateLapse(authorization.sender()))
                        : Optional.of("plaintext is no longer accepted");
                lapse.ifPresent(why -> end(new Failure(ErrorCode.UNAVAILABLE, "the call was ended: " + why)));
            }
            if (isEnded || isClosed) {
                // A client that does not read the end of its stream must not keep a lapsed connection open.
                renewal.end();
            }
        });
    }

    private void fail(Throwable failure) {
        if (failure instanceof RequestFailedException refused) {
            end(refused.refusal());
        } else {
            LOG.error("a call of {} failed", getMethodDescriptor().getFullMethodName(), failure);
            end(new Failure(ErrorCode.INTERNAL, "the call failed in the broker"));
        }
    }

    /** Ends the call between two of its events. */
    void endBetweenEvents(Failure reason) {
        events.execute(() -> end(reason));
    }

    void end(Failure refusal) {
        StatusRuntimeException failure = GrpcErrors.exception(refusal);
        end(failure.getStatus(), failure.getTrailers());
    }

    private synchronized void end(Status status, Metadata trailers) {
        if (!isEnded && !isClosed) {
            isEnded = true;
            usage.ended(status, trailers);
            super.close(status, trailers);
        }
    }

    private synchronized void respondDirectly(R response) {
        if (!isClosed) {
            sendHeaders(new Metadata());
            sendMessage(response);
            if (getMethodDescriptor().getType().serverSendsOneMessage()) {
                end(Status.OK, new Metadata());
            }
        }
    }

    @Override
    public synchronized void sendHeaders(Metadata headers) {
        if (!isEnded && !hasSentHeaders) {
            hasSentHeaders = true;
            super.sendHeaders(headers);
        }
    }

    @Override
    public synchronized void sendMessage(R message) {
        if (!isEnded) {
            R shown = rule.prepareResponse(authorization, message);
            usage.sent(shown);
            super.sendMessage(shown);
        }
    }

    @Override
    public void close(Status status, Metadata trailers) {
        isFinished = true;
        whenPaid(() -> closeNow(status, trailers));
    }

    private synchronized void closeNow(Status status, Metadata trailers) {
        if (!isEnded) {
            isClosed = true;
            usage.ended(status, trailers);
            super.close(status, trailers);
        }
    }

    @Override
    public boolean isReady() {
        return !isEnded && super.isReady() && !(rule.returnsRecords() && isThrottled(Quota.Kind.CONSUMER_BYTE_RATE));
    }

    @Override
    public boolean isCancelled() {
        return isEnded || super.isCancelled();
    }
}
