package io.lograft.broker.access.login;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.model.ErrorCode;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * A bounded queue for slow credential checks, such as password hashing. One host cannot fill it, and calls with the
 * same credentials share one check. Thread-safe.
 *
 * @param <T> the result of a check
 */
final class CredentialCheckQueue<T> {
    static final int PER_HOST_MAX = 32;

    private static final int WAITING_MAX = 256;

    private record Waiting<T>(String host, CompletableFuture<T> outcome) {}

    private final Executor worker;
    private final Map<String, Waiting<T>> waiting = new HashMap<>();

    CredentialCheckQueue(Executor worker) {
        this.worker = worker;
    }

    /**
     * Queues a check, or joins a pending one with the same key. Throws {@link RequestFailedException} with BUSY if the
     * queue is full.
     */
    synchronized CompletableFuture<T> check(String key, String host, Supplier<T> slowCheck) {
        waiting.values().removeIf(each -> each.outcome().isDone());
        if (!waiting.containsKey(key)) {
            if (waiting.size() >= WAITING_MAX
                    || waiting.values().stream()
                                    .filter(each -> each.host().equals(host))
                                    .count()
                            >= PER_HOST_MAX) {
                throw new RequestFailedException(ErrorCode.BUSY, "too many sign-ins are waiting at this broker");
            }
            waiting.put(key, new Waiting<>(host, CompletableFuture.supplyAsync(slowCheck, worker)));
        }
        return waiting.get(key).outcome();
    }
}
