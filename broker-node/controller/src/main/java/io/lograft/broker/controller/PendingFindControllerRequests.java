package io.lograft.broker.controller;

import io.lograft.broker.concurrent.EventLoop;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Holds {@code FindController} requests for a short time on a voter that is not the controller, so that it can respond
 * at once if it is elected. Owned by: controller loop.
 */
final class PendingFindControllerRequests {
    private static final int WAITERS_MAX = 1_000;
    private static final long WAIT_MS_MAX = 1_000;

    private final EventLoop loop;
    private final Map<Long, Waiter> waiters = new LinkedHashMap<>();
    private long lastNumber;

    private record Waiter(Runnable respond, EventLoop.Timer timeout) {}

    PendingFindControllerRequests(EventLoop loop) {
        this.loop = loop;
    }

    /** Runs the callback once: at {@link #release}, or when the wait times out. */
    void add(long waitMs, Runnable respond) {
        if (waiters.size() >= WAITERS_MAX) {
            respond.run();
            return;
        }
        long number = ++lastNumber;
        EventLoop.Timer timeout = loop.schedule(Math.min(waitMs, WAIT_MS_MAX), () -> {
            waiters.remove(number);
            respond.run();
        });
        waiters.put(number, new Waiter(respond, timeout));
    }

    /** Responds to all waiting requests. */
    void release() {
        Map<Long, Waiter> released = new LinkedHashMap<>(waiters);
        waiters.clear();
        released.values().forEach(waiter -> {
            waiter.timeout().cancel();
            waiter.respond().run();
        });
    }
}
