package io.lograft.client.transport.group;

import io.grpc.MethodDescriptor;
import io.lograft.client.transport.ClientLoop;
import io.lograft.client.transport.Session;
import io.lograft.model.Backoff;
import io.lograft.model.Failure;
import java.util.concurrent.CompletableFuture;

/** Calls to one coordinator, which is remembered between them. May be called from any thread. */
public final class CoordinatorCalls {
    /** Longer than a coordinator holds a request. */
    private static final long ATTEMPT_MS_MAX = 8_000;

    private final ClientLoop loop;
    private final Coordinator coordinator;

    private CoordinatorCalls(Session session, Coordinator coordinator) {
        this.loop = session.loop();
        this.coordinator = coordinator;
        session.metadata().start();
    }

    public static CoordinatorCalls ofGroup(Session session, String groupId) {
        return new CoordinatorCalls(session, Coordinator.ofGroup(session, groupId));
    }

    public static CoordinatorCalls ofTransactionalId(Session session, String id) {
        return new CoordinatorCalls(session, Coordinator.ofTransactionalId(session, id));
    }

    /** The outcome of a call; {@code wasRepeated} if earlier attempts failed, any of which may have taken effect. */
    public record Attempted<R>(R answer, Failure failure, boolean wasRepeated) {}

    /** Repeats the call after each retriable failure until the time is over. */
    public <Q, R> CompletableFuture<Attempted<R>> call(MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        CompletableFuture<Attempted<R>> done = new CompletableFuture<>();
        long deadlineMs = ClientLoop.nowMs() + timeoutMs;
        loop.execute(() -> attempt(method, request, deadlineMs, 0, done));
        return loop.orAtEnd(done, new Attempted<>(null, ClientLoop.CLOSED, true));
    }

    private <Q, R> void attempt(
            MethodDescriptor<Q, R> method,
            Q request,
            long deadlineMs,
            int failures,
            CompletableFuture<Attempted<R>> done) {
        long timeoutMs = Math.max(1, Math.min(ATTEMPT_MS_MAX, deadlineMs - ClientLoop.nowMs()));
        coordinator.call(method, request, timeoutMs, reply -> {
            long delayMs = Backoff.REQUESTS.delayMs(failures + 1);
            if (reply.failure() != null
                    && reply.failure().code().isRetriable()
                    && ClientLoop.nowMs() + delayMs < deadlineMs) {
                loop.schedule(() -> attempt(method, request, deadlineMs, failures + 1, done), delayMs);
            } else {
                done.complete(new Attempted<>(reply.answer(), reply.failure(), failures > 0));
            }
        });
    }
}
