package io.lograft.broker.remote.read;

import io.lograft.broker.log.state.OffsetAndTime;
import io.lograft.broker.remote.store.ObjectStoreException;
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
final class TimestampSearchCache<Q> {
    static final int COUNT_MAX = 10_000;

    private final Map<Q, CompletableFuture<Optional<OffsetAndTime>>> running = new HashMap<>();

    /** The oldest first. */
    private final Map<Q, Optional<OffsetAndTime>> found = new LinkedHashMap<>();

    /** Starts the search unless it runs or its result is known. */
    CompletableFuture<Optional<OffsetAndTime>> find(
            Q query, Supplier<CompletableFuture<Optional<OffsetAndTime>>> search) {
        CompletableFuture<Optional<OffsetAndTime>> future = new CompletableFuture<>();
        synchronized (this) {
            if (found.containsKey(query)) {
                return CompletableFuture.completedFuture(found.get(query));
            }
            if (running.containsKey(query)) {
                return running.get(query);
            }
            if (running.size() >= COUNT_MAX) {
                return CompletableFuture.failedFuture(new ObjectStoreException(
                        ObjectStoreException.Kind.UNAVAILABLE,
                        COUNT_MAX + " searches by time are already waiting for remote storage"));
            }
            running.put(query, future);
        }
        search.get().whenComplete((result, failure) -> {
            synchronized (this) {
                running.remove(query);
                if (failure == null) {
                    keep(query, result);
                }
            }
            if (failure == null) {
                future.complete(result);
            } else {
                future.completeExceptionally(failure);
            }
        });
        return future;
    }

    private void keep(Q query, Optional<OffsetAndTime> result) {
        found.put(query, result);
        if (found.size() > COUNT_MAX) {
            found.remove(found.keySet().iterator().next());
        }
    }
}
