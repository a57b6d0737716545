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
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.Gatekeeper;
import io.lograft.broker.access.QuotaHold;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.service.LeaderWaits;
import io.lograft.broker.transport.Callers;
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
 * Wraps one gRPC call, and authorizes and throttles each request before the service sees it.
 *
 * <p>A request waits here for authentication, for a new leader and for the quota. The service requests the next message
 * only after that, which gives backpressure. If there is no memory for a request to wait in, it is served "on credit":
 * the next request, or the end of the call, waits instead.
 *
 * <p>Network, authentication and timer events run one at a time. Sending and ending are mutually exclusive.
 */
final class GatedCall<Q, R> extends ForwardingServerCall.SimpleForwardingServerCall<Q, R> {
    private static final Logger LOG = LoggerFactory.getLogger(GatedCall.class);
    /** The approximate memory of a call, excluding its request. */
    private static final int CALL_BYTES = 4 << 10;

    private final RpcRule<Q, R> rule;
    private final QuotaHold quotaHold;
    private final GrpcUsage usage;
    private final EventLoop timers;
    private final LeaderWaits leaderWaits;
    private final BooleanSupplier isWayOpen;
    private final Consumer<GatedCall<?, ?>> over;
    private final SynchronizationContext events = new SynchronizationContext((thread, failure) -> fail(failure));
    private final Queue<Q> waiting = new ArrayDeque<>();
    private Context context = Context.current();
    private ServerCall.Listener<Q> service;
    private boolean isHalfCloseWaiting;
    private boolean isGone;
    private boolean hasSentHeaders;

    /** The first waiting request's wait for a new leader. Null until that request is processed. */
    private CompletableFuture<Void> leaderWait;
    /** Actions of the service that are deferred until the throttle time of a request served on credit has passed. */
    private final Queue<Runnable> deferred = new ArrayDeque<>();

    /** The service has done all its work, though the end of the call may be deferred. */
    private volatile boolean isFinished;

    private volatile Judging<R> judging;
    /** Whether the interceptor has ended the call. */
    private volatile boolean isEnded;
    /** The service has ended the call. */
    private volatile boolean isClosed;

    GatedCall(
            ServerCall<Q, R> call,
            RpcRule<Q, R> rule,
            GrpcUsage usage,
            LeaderWaits leaderWaits,
            EventLoop timers,
            BooleanSupplier isWayOpen,
            Consumer<GatedCall<?, ?>> over) {
        super(call);
        this.rule = rule;
        this.usage = usage;
        this.timers = timers;
        this.leaderWaits = leaderWaits;
        this.quotaHold = new QuotaHold(timers::schedule, () -> !call.isCancelled(), () -> events.execute(this::resume));
        this.isWayOpen = isWayOpen;
        this.over = over;
    }

    /** Starts the service once the caller is authenticated. */
    void start(Caller caller, Supplier<ServerCall.Listener<Q>> beginning) {
        events.execute(() -> {
            if (!isGone && !isEnded) {
                judging = new Judging<>(caller, this::answerItself);
                rule.admit(caller);
                context = Callers.with(context, caller);
                context.run(() -> service = beginning.get());
                resume();
            }
        });
    }

    ServerCall.Listener<Q> listener() {
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Q message) {
                events.execute(() -> {
                    waiting.add(message);
                    passOn();
                });
            }

            @Override
            public void onHalfClose() {
                events.execute(() -> {
                    isHalfCloseWaiting = true;
                    passOn();
                });
            }

            @Override
            public void onReady() {
                events.execute(() -> tell(ServerCall.Listener::onReady));
            }

            @Override
            public void onCancel() {
                events.execute(() -> gone(ServerCall.Listener::onCancel));
            }

            @Override
            public void onComplete() {
                events.execute(() -> gone(isEnded ? ServerCall.Listener::onCancel : ServerCall.Listener::onComplete));
            }
        };
    }

    private boolean isServed() {
        return service != null && !isEnded && !isGone;
    }

    /** Returns whether the request is throttled here. Relayed bytes are throttled by their target broker. */
    private boolean mustWait(Q request) {
        return request instanceof Message && isHeldBack(quota());
    }

    private void passOn() {
        while (isServed() && !waiting.isEmpty()) {
            if (awaitsLeader(waiting.element())) {
                return;
            }
            if (mustWait(waiting.element())) {
                if (isDeadlineNear() || takeRoom(waiting.element())) {
                    hold();
                    return;
                }
            }
            quotaHold.releaseRoom();
            leaderWait = null;
            usage.received(waiting.element());
            Q judged = rule.judge(judging, waiting.remove());
            tell(listener -> listener.onMessage(judged));
        }
        if (isServed() && isHalfCloseWaiting) {
            isHalfCloseWaiting = false;
            tell(ServerCall.Listener::onHalfClose);
        }
    }

    private boolean awaitsLeader(Q request) {
        if (leaderWait == null) {
            leaderWait = leaderWaits.before(() -> LeaderRequests.partitionsOf(request));
            if (!leaderWait.isDone()) {
                leaderWait.thenRun(() -> timers.execute(() -> events.execute(this::passOn)));
            }
        }
        return !leaderWait.isDone();
    }

    private Quota.Kind quota() {
        return rule.quotaOfRequests(getMethodDescriptor());
    }

    private boolean takeRoom(Q request) {
        int bytes = CALL_BYTES + ((Message) request).getSerializedSize();
        return quotaHold.waits(judging.caller(), quota(), bytes);
    }

    /**
     * Notifies the client of throttling. Fails the call with BUSY if its deadline is near: unlike a timeout, BUSY
     * guarantees that nothing was done.
     */
    private void hold() {
        sendNotice();
        if (isDeadlineNear()) {
            end(new Failure(
                    ErrorCode.BUSY,
                    "a quota of " + judging.caller().identity().principal() + " is used up for "
                            + judging.caller().delayMs(quota()) + " ms"));
        }
    }

    private void sendNotice() {
        if (super.isReady()) {
            rule.notice().ifPresent(this::answerItself);
        }
    }

    private boolean isDeadlineNear() {
        Deadline deadline = context.getDeadline();
        return deadline != null && deadline.timeRemaining(TimeUnit.MILLISECONDS) < 2 * Gatekeeper.LOOK_MS;
    }

    private void whenPaid(Runnable step) {
        if (quotaHold.isOnCredit()) {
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
            quotaHold.endCredit();
        } else if (!quotaHold.settle()) {
            sendNotice();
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

    private void tell(Consumer<ServerCall.Listener<Q>> event) {
        if (isServed()) {
            long startNs = System.nanoTime();
            context.run(() -> event.accept(service));
            judging.caller().chargeTime(System.nanoTime() - startNs);
        }
    }

    private void gone(Consumer<ServerCall.Listener<Q>> last) {
        isGone = true;
        waiting.clear();
        quotaHold.releaseRoom();
        over.accept(this);
        usage.gone();
        if (service != null) {
            context.run(() -> last.accept(service));
        }
    }

    private void resume() {
        settleCredit();
        passOn();
        if (isReady()) {
            tell(ServerCall.Listener::onReady);
        }
    }

    private boolean isHeldBack(Quota.Kind kind) {
        return quotaHold.isHeldBack(judging.caller(), kind);
    }

    /**
     * Ends the call if its credentials or a permission that it uses are no longer valid. The client retries, and then
     * learns whether it is still allowed.
     */
    void judgeAgain() {
        events.execute(() -> {
            if (isServed() && !isFinished) {
                Optional<String> lapse = isWayOpen.getAsBoolean()
                        ? judging.lapse().map(Failure::message)
                        : Optional.of("plaintext is no longer accepted");
                lapse.ifPresent(why -> end(new Failure(ErrorCode.UNAVAILABLE, "the call was ended: " + why)));
            }
        });
    }

    private void fail(Throwable failure) {
        if (failure instanceof RefusedException refused) {
            end(refused.refusal());
        } else {
            LOG.error("a call of {} failed", getMethodDescriptor().getFullMethodName(), failure);
            end(new Failure(ErrorCode.INTERNAL, "the call failed in the broker"));
        }
    }

    /** Ends the call between two of its events. */
    void endInTurn(Failure reason) {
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

    private synchronized void answerItself(R answer) {
        if (!isClosed) {
            sendHeaders(new Metadata());
            sendMessage(answer);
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
            R shown = rule.shown(judging, message);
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
        return !isEnded && super.isReady() && !(rule.givesRecords() && isHeldBack(Quota.Kind.CONSUMER_BYTE_RATE));
    }

    @Override
    public boolean isCancelled() {
        return isEnded || super.isCancelled();
    }
}
