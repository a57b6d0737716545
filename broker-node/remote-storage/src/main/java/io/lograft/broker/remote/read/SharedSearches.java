package io.lograft.broker.remote.read;

import io.lograft.broker.log.state.OffsetAndTime;
import io.lograft.broker.remote.store.StoreException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Shares running timestamp searches in remote storage between callers, and caches recent results. A client that retries
 * after a timeout must not restart the downloads, or it would never get a response from a slow store. Thread-safe.
 *
 * @param <Q> all that the result of a search depends on
 */
final class SharedSearches<Q> {
    static final int COUNT_MAX = 10_000;

    private final Map<Q, CompletableFuture<Optional<OffsetAndTime>>> running = new HashMap<>();

    /** The oldest first. */
    private final Map<Q, Optional<OffsetAndTime>> found = new LinkedHashMap<>();

    /** Starts the search unless it runs or its result is known. */
    CompletableFuture<Optional<OffsetAndTime>> find(
            Q question, Supplier<CompletableFuture<Optional<OffsetAndTime>>> search) {
        CompletableFuture<Optional<OffsetAndTime>> answer = new CompletableFuture<>();
        synchronized (this) {
            if (found.containsKey(question)) {
                return CompletableFuture.completedFuture(found.get(question));
            }
            if (running.containsKey(question)) {
                return running.get(question);
            }
            if (running.size() >= COUNT_MAX) {
                return CompletableFuture.failedFuture(new StoreException(
                        StoreException.Kind.UNAVAILABLE,
                        COUNT_MAX + " searches by time are already waiting for remote storage"));
            }
            running.put(question, answer);
        }
        search.get().whenComplete((result, failure) -> {
            synchronized (this) {
                running.remove(question);
                if (failure == null) {
                    keep(question, result);
                }
            }
            if (failure == null) {
                answer.complete(result);
            } else {
                answer.completeExceptionally(failure);
            }
        });
        return answer;
    }

    private void keep(Q question, Optional<OffsetAndTime> result) {
        found.put(question, result);
        if (found.size() > COUNT_MAX) {
            found.remove(found.keySet().iterator().next());
        }
    }
}
