package io.lograft.broker.remote.restore;

import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.broker.remote.store.ObjectStore.Listed;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.model.Backoff;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * Retries failed object store calls with backoff. A large restore makes so many calls that some always fail.
 * Thread-safe.
 *
 * @param pause completes after the given milliseconds
 */
record RetryingStore(AsyncObjectStore store, LongFunction<CompletableFuture<Void>> pause) implements AsyncObjectStore {
    /** The backoffs between the attempts add up to about 13 seconds. */
    static final int ATTEMPTS = 8;

    private static final Backoff BACKOFF = new Backoff(100, Long.MAX_VALUE);

    private <T> CompletableFuture<T> withRetries(Supplier<CompletableFuture<T>> call, int failures) {
        return call.get()
                .exceptionallyCompose(failure -> failures + 1 == ATTEMPTS || ObjectStoreException.isLoss(failure)
                        ? CompletableFuture.failedFuture(failure)
                        : pause.apply(BACKOFF.delayMs(failures + 1))
                                .thenCompose(over -> withRetries(call, failures + 1)));
    }

    @Override
    public CompletableFuture<Void> put(String key, List<ByteBuffer> parts) {
        return withRetries(
                () -> store.put(key, parts.stream().map(ByteBuffer::duplicate).toList()), 0);
    }

    @Override
    public CompletableFuture<byte[]> get(String key) {
        return withRetries(() -> store.get(key), 0);
    }

    @Override
    public CompletableFuture<byte[]> get(String key, long position, int sizeBytes) {
        return withRetries(() -> store.get(key, position, sizeBytes), 0);
    }

    @Override
    public CompletableFuture<List<Listed>> list(String prefix, String afterKey) {
        return withRetries(() -> store.list(prefix, afterKey), 0);
    }

    @Override
    public CompletableFuture<Void> delete(List<String> keys) {
        return withRetries(() -> store.delete(keys), 0);
    }
}
