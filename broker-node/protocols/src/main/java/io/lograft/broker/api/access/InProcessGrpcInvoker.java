package io.lograft.broker.api.access;

import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.lograft.access.Quota;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.QuotaUsedUpException;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Invokes this broker's gRPC services in process, for clients of another protocol such as REST. Each call passes its
 * method's {@link RpcAccessRule}, so it has the same ACLs, quotas and audit entries as over gRPC.
 *
 * <p>All request messages of a streaming call are authorized before the service sees the first. So a denial or a quota
 * never causes a partial write. Thread-safe.
 */
public final class InProcessGrpcInvoker {
    private static final long POLL_INTERVAL_MS = 50;

    private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
    private final RpcAccessRules rules;
    private final BooleanSupplier isCutOff;
    private final Duration acceptTimeout;

    /** Creates an invoker that cancels a call if the service has not accepted all its requests within the timeout. */
    public InProcessGrpcInvoker(
            List<BindableService> services, RpcAccessRules rules, BooleanSupplier isCutOff, Duration acceptTimeout) {
        this.rules = rules;
        this.acceptTimeout = acceptTimeout;
        this.isCutOff = isCutOff;
        services.stream()
                .flatMap(service -> service.bindService().getMethods().stream())
                .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
    }

    /**
     * Blocks until the service has ended the call, and returns its responses. Throws {@link RequestFailedException} for
     * any failure, or {@link QuotaUsedUpException}.
     *
     * @param isDisconnected true once the client is gone, which the service sees as a cancelled context
     */
    public <Q, R> List<R> call(
            Caller caller, MethodDescriptor<Q, R> method, List<Q> requests, BooleanSupplier isDisconnected) {
        RpcAccessRule<Q, R> rule = rules.of(method);
        admit(caller, method);
        Exchange<Q, R> exchange = new Exchange<>(method, acceptTimeout);
        AuthorizationContext<R> authorization = new AuthorizationContext<>(caller, exchange::sendMessage);
        List<Q> authorized =
                requests.stream().map(one -> rule.authorize(authorization, one)).toList();

        Context.CancellableContext context =
                GrpcCallerContext.with(Context.ROOT, caller).withCancellation();
        try (context) {
            context.run(() -> exchange.run(handlerOf(method), authorized, () -> {
                // A record that is leased for a caller who will be refused would cost an attempt.
                if (isDisconnected.getAsBoolean() || (rule.returnsRecords() && hasLapsed(caller))) {
                    context.cancel(null);
                }
            }));
        }
        if (rule.returnsRecords()) {
            // The credentials or permissions may have been revoked while the call waited.
            authorization.recheck().ifPresent(RequestFailedException::raise);
        }
        return exchange.responses().stream()
                .map(response -> rule.prepareResponse(authorization, response))
                .toList();
    }

    private static boolean hasLapsed(Caller caller) {
        return caller.authorizer().checkCredentials(caller.identity()).isPresent();
    }

    /** Throws as {@link #call} would before it looks at a request. A front calls this before it prepares a costly one. */
    public <Q, R> void admit(Caller caller, MethodDescriptor<Q, R> method) {
        RpcAccessRule<Q, R> rule = rules.of(method);
        caller.authorizer().lackOfMetadata().ifPresent(RequestFailedException::raise);
        StartingBrokerCallPolicy.check(caller.authorizer(), rules, method).ifPresent(RequestFailedException::raise);
        if (isCutOff.getAsBoolean() && IsolatedBrokerCallPolicy.isRefused(method)) {
            throw new RequestFailedException(IsolatedBrokerCallPolicy.FAILURE);
        }
        rule.admit(caller);
        Quota.Kind quota = rule.quotaOfRequests(method);
        long delayMs = caller.delayMs(quota);
        if (delayMs > 0) {
            caller.throttled(delayMs);
            throw new QuotaUsedUpException(caller.identity(), delayMs);
        }
    }

    @SuppressWarnings("unchecked") // The key names the method, and with it its types.
    private <Q, R> ServerCallHandler<Q, R> handlerOf(MethodDescriptor<Q, R> method) {
        return ((ServerMethodDefinition<Q, R>) methods.get(method.getFullMethodName())).getServerCallHandler();
    }

    /**
     * The server side of one in-process call. The service may use it from any thread, and gets its events on the
     * calling thread.
     */
    private static final class Exchange<Q, R> extends ServerCall<Q, R> {
        private final MethodDescriptor<Q, R> method;
        private final Duration acceptTimeout;
        private final Semaphore wanted = new Semaphore(0);
        private final Queue<R> responses = new ConcurrentLinkedQueue<>();
        private final CountDownLatch closed = new CountDownLatch(1);

        /** Null unless the call has failed. */
        private volatile Failure failure;

        private Exchange(MethodDescriptor<Q, R> method, Duration acceptTimeout) {
            this.acceptTimeout = acceptTimeout;
            this.method = method;
        }

        private void run(ServerCallHandler<Q, R> handler, List<Q> requests, Runnable whileWaiting) {
            Listener<Q> service = handler.startCall(this, new Metadata());
            long deadlineNs = System.nanoTime() + acceptTimeout.toNanos();
            try {
                for (Q request : requests) {
                    if (!wanted.tryAcquire(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                        service.onCancel();
                        failure = new Failure(
                                ErrorCode.REQUEST_TIMED_OUT,
                                "the cluster has not taken all records within " + acceptTimeout.toSeconds()
                                        + " s; some may have been written");
                        return;
                    }
                    if (closed.getCount() == 0) {
                        break;
                    }
                    service.onMessage(request);
                }
                service.onHalfClose();
                while (!closed.await(POLL_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
                    whileWaiting.run();
                }
                service.onComplete();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                service.onCancel();
                failure = new Failure(ErrorCode.UNAVAILABLE, "this broker is stopping");
            }
        }

        private Queue<R> responses() {
            if (failure != null) {
                throw new RequestFailedException(failure);
            }
            return responses;
        }

        @Override
        public void request(int messages) {
            wanted.release(messages);
        }

        @Override
        public void sendHeaders(Metadata headers) {}

        @Override
        public void sendMessage(R response) {
            responses.add(response);
        }

        @Override
        public void close(Status status, Metadata trailers) {
            if (!status.isOk()) {
                RemoteError error = GrpcErrors.of(status.asRuntimeException(trailers));
                failure = error.failure();
            }
            closed.countDown();
            wanted.release();
        }

        @Override
        public boolean isCancelled() {
            return false;
        }

        @Override
        public MethodDescriptor<Q, R> getMethodDescriptor() {
            return method;
        }
    }
}
