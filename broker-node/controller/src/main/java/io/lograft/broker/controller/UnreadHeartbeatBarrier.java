package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

/**
 * Delays the controller's fencing check until all heartbeats that have arrived are read. They arrive on network
 * threads, which also write the logs, so a slow disk can hold them up. A broker's silence therefore counts only up to a
 * time after which all these threads have read their sockets. Owned by: controller loop.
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

    /** True while a network thread has yet to read its sockets. */
    boolean isHeldUp() {
        return isWaiting;
    }
}
