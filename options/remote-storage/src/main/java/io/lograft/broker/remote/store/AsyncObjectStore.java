package io.lograft.broker.remote.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A non-blocking interface to an {@link ObjectStore}. Each future eventually completes, on any thread; a failure is a
 * {@link ObjectStoreException}. Thread-safe.
 */
public interface AsyncObjectStore {
    /** Decodes downloaded bytes, or reports them as damaged. */
    interface Decoder<T> {
        T decode(byte[] bytes) throws ObjectStoreException;
    }

    CompletableFuture<Void> put(String key, List<ByteBuffer> parts);

    CompletableFuture<byte[]> get(String key);

    CompletableFuture<byte[]> get(String key, long position, int sizeBytes);

    CompletableFuture<List<ObjectStore.Listed>> list(String prefix, String afterKey);

    CompletableFuture<Void> delete(List<String> keys);

    /** All objects below a prefix, ascending. */
    default CompletableFuture<List<ObjectStore.Listed>> listAll(String prefix) {
        return listRest(prefix, new ArrayList<>());
    }

    private CompletableFuture<List<ObjectStore.Listed>> listRest(String prefix, List<ObjectStore.Listed> found) {
        return list(prefix, found.isEmpty() ? "" : found.getLast().key())
                .thenCompose(page ->
                        found.addAll(page) ? listRest(prefix, found) : CompletableFuture.completedFuture(found));
    }
}
