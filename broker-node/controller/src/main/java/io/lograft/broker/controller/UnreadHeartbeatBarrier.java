package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

/**
 * Keeps the controller from fencing a broker whose heartbeat has arrived but is still unread. That could happen on a
 * slow disk, because the network threads that read heartbeats also write the logs.
 *
 * <p>The barrier notes the current time, and waits until every network thread has read its sockets. It then runs the
 * check for expired broker sessions as of the noted time. Owned by: controller loop.
 */
final class UnreadHeartbeatBarrier {
    private final EventLoop loop;
    private final Executor afterArrived;
    private boolean isWaiting;

    /** {@code afterArrived} runs a task on the loop, once that has handled all messages that have arrived by the call. */
    UnreadHeartbeatBarrier(EventLoop loop, Executor afterArrived) {
        this.loop = loop;
        this.afterArrived = afterArrived;
    }

    /**
     * Calls back with the time of this call, once all messages that have arrived by then are handled. Does nothing
     * while an earlier call is waiting.
     */
    void afterAllArrived(LongConsumer check) {
        if (isWaiting) {
            return;
        }
        long askedMs = loop.clock().nowMs();
        isWaiting = true;
        afterArrived.execute(() -> {
            isWaiting = false;
            check.accept(askedMs);
        });
    }

    /** Returns whether the barrier still waits for a network thread to read its sockets. */
    boolean isHeldUp() {
        return isWaiting;
    }
}
