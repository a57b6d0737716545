package io.lograft.broker.remote.restore;

import io.lograft.broker.remote.store.ObjectStore.Listed;
import io.lograft.broker.remote.store.StoreCalls;
import io.lograft.broker.remote.store.StoreException;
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
record PatientStore(StoreCalls store, LongFunction<CompletableFuture<Void>> pause) implements StoreCalls {
    /** The backoffs between the attempts add up to about 13 seconds. */
    static final int ATTEMPTS = 8;

    private static final Backoff PAUSES = new Backoff(100, Long.MAX_VALUE);

    private <T> CompletableFuture<T> patiently(Supplier<CompletableFuture<T>> call, int failures) {
        return call.get()
                .exceptionallyCompose(failure -> failures + 1 == ATTEMPTS || StoreException.isLoss(failure)
                        ? CompletableFuture.failedFuture(failure)
                        : pause.apply(PAUSES.delayMs(failures + 1)).thenCompose(over -> patiently(call, failures + 1)));
    }

    @Override
    public CompletableFuture<Void> put(String key, List<ByteBuffer> parts) {
        return patiently(
                () -> store.put(key, parts.stream().map(ByteBuffer::duplicate).toList()), 0);
    }

    @Override
    public CompletableFuture<byte[]> get(String key) {
        return patiently(() -> store.get(key), 0);
    }

    @Override
    public CompletableFuture<byte[]> get(String key, long position, int sizeBytes) {
        return patiently(() -> store.get(key, position, sizeBytes), 0);
    }

    @Override
    public CompletableFuture<List<Listed>> list(String prefix, String afterKey) {
        return patiently(() -> store.list(prefix, afterKey), 0);
    }

    @Override
    public CompletableFuture<Void> delete(List<String> keys) {
        return patiently(() -> store.delete(keys), 0);
    }
}
