package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

/**
 * Delays the controller's check for brokers to fence until all heartbeats that have arrived are read. Heartbeats are
 * read by the network threads, which also write the logs, so a slow disk can leave a live broker's heartbeat unread.
 * The check therefore measures a broker's silence only up to the last time since which every network thread has read
 * its sockets. Owned by: controller loop.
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
