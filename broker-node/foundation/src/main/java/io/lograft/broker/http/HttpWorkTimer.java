package io.lograft.broker.http;

import io.lograft.broker.access.Caller;
import java.util.function.Supplier;

/**
 * Measures the work that one request costs this broker, and charges it to the caller's quota when the request ends. An
 * earlier charge could use the quota up, and so refuse the same request each time. Owned by: the request's thread.
 */
public final class HttpWorkTimer implements AutoCloseable {
    private final Caller caller;
    private long totalNs;

    public HttpWorkTimer(Caller caller) {
        this.caller = caller;
    }

    /** Runs work that does not wait for anything. */
    public void run(Runnable work) {
        long startNs = System.nanoTime();
        try {
            work.run();
        } finally {
            totalNs += System.nanoTime() - startNs;
        }
    }

    /** Runs work that does not wait for anything, and returns its result. */
    public <T> T compute(Supplier<T> work) {
        long startNs = System.nanoTime();
        try {
            return work.get();
        } finally {
            totalNs += System.nanoTime() - startNs;
        }
    }

    @Override
    public void close() {
        if (totalNs > 0) {
            caller.chargeTime(totalNs);
        }
    }
}
