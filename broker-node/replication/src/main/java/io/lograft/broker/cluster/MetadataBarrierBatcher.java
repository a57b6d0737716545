package io.lograft.broker.cluster;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.model.ErrorCode;
import io.lograft.wire.GrpcErrors;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Combines concurrent metadata barriers (waits until this broker has all committed metadata) into one call to the
 * controller. A caller joins only a call that has not started, because a call that is already in flight may miss
 * changes committed before the caller's request.
 *
 * <p>Owned by: metadata loop; {@link #pass} may be called by any thread.
 */
final class MetadataBarrierBatcher {
    /** The longest time that a call waits for the previous one, which may hang at a deposed controller. */
    static final long TURN_MS_MAX = 100;

    private final EventLoop loop;
    private final Supplier<CompletableFuture<Long>> call;
    /** The outcome of the call that has not begun; null while no caller waits for one. */
    private final AtomicReference<CompletableFuture<Long>> next = new AtomicReference<>();
    /** The call that the next one waits for; null if there is none. */
    private CompletableFuture<Long> current;

    /** Creates a batcher that runs {@code call} on the loop to start each call to the controller. */
    MetadataBarrierBatcher(EventLoop loop, Supplier<CompletableFuture<Long>> call) {
        this.loop = loop;
        this.call = call;
    }

    CompletableFuture<Long> pass() {
        CompletableFuture<Long> fresh = new CompletableFuture<>();
        CompletableFuture<Long> joined = next.compareAndExchange(null, fresh);
        if (joined != null) {
            return joined;
        }
        if (!loop.tryExecute(this::beginNext) && next.compareAndSet(fresh, null)) {
            fresh.completeExceptionally(GrpcErrors.exception(ErrorCode.BUSY, "the metadata loop is overloaded"));
        }
        return fresh;
    }

    private void beginNext() {
        CompletableFuture<Long> waiting = current == null ? next.getAndSet(null) : null;
        if (waiting == null) {
            return;
        }
        current = waiting;
        EventLoop.Timer turn = loop.schedule(TURN_MS_MAX, () -> endTurn(waiting));
        call.get().whenComplete((index, failure) -> {
            turn.cancel();
            endTurn(waiting);
            if (failure == null) {
                waiting.complete(index);
            } else {
                waiting.completeExceptionally(failure);
            }
        });
    }

    @SuppressWarnings("ReferenceEquality") // A future stands for its call.
    private void endTurn(CompletableFuture<Long> of) {
        if (current == of) {
            current = null;
            beginNext();
        }
    }
}
