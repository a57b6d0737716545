package io.lograft.broker.remote.store;

import io.lograft.broker.metrics.TimeHistogram;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Makes a blocking object store asynchronous by running its calls on an executor, and records their metrics. The
 * callers limit how many calls are queued.
 */
public record ThreadedAsyncObjectStore(ObjectStore store, Executor threads, Counts counts) implements AsyncObjectStore {
    /** The kinds of call. */
    public enum Operation {
        PUT,
        GET,
        LIST,
        DELETE
    }

    /** Request counts, bytes and latencies, for metrics. */
    public static final class Counts {
        private final Map<Operation, LongAdder> requests = forEachOperation(LongAdder::new);
        private final Map<Operation, LongAdder> failures = forEachOperation(LongAdder::new);
        private final Map<Operation, TimeHistogram> times = forEachOperation(TimeHistogram::new);
        private final LongAdder uploadedBytes = new LongAdder();
        private final LongAdder downloadedBytes = new LongAdder();

        private static <T> Map<Operation, T> forEachOperation(Supplier<T> meter) {
            Map<Operation, T> meters = new EnumMap<>(Operation.class);
            for (Operation operation : Operation.values()) {
                meters.put(operation, meter.get());
            }
            return meters;
        }

        public long requests(Operation operation) {
            return requests.get(operation).sum();
        }

        public long failures(Operation operation) {
            return failures.get(operation).sum();
        }

        /** Returns the latencies, excluding the wait for a thread. */
        public TimeHistogram times(Operation operation) {
            return times.get(operation);
        }

        public long uploadedBytes() {
            return uploadedBytes.sum();
        }

        public long downloadedBytes() {
            return downloadedBytes.sum();
        }
    }

    private interface Request<T> {
        T send() throws ObjectStoreException;
    }

    @Override
    public CompletableFuture<Void> put(String key, List<ByteBuffer> parts) {
        return call(Operation.PUT, () -> {
            try {
                store.put(key, parts);
            } catch (InternalError fault) {
                // This is how the JVM reports a disk error in a mapped file, such as that of a SpillBuffer.
                if (parts.stream().noneMatch(ByteBuffer::isDirect)) {
                    throw fault;
                }
                throw new ObjectStoreException(
                        ObjectStoreException.Kind.UNAVAILABLE, "cannot read the local file of " + key, fault);
            }
            counts.uploadedBytes.add(
                    parts.stream().mapToLong(ByteBuffer::remaining).sum());
            return null;
        });
    }

    @Override
    public CompletableFuture<byte[]> get(String key) {
        return call(Operation.GET, () -> downloaded(store.get(key)));
    }

    @Override
    public CompletableFuture<byte[]> get(String key, long position, int sizeBytes) {
        return call(Operation.GET, () -> downloaded(store.get(key, position, sizeBytes)));
    }

    private byte[] downloaded(byte[] bytes) {
        counts.downloadedBytes.add(bytes.length);
        return bytes;
    }

    @Override
    public CompletableFuture<List<ObjectStore.Listed>> list(String prefix, String afterKey) {
        return call(Operation.LIST, () -> store.list(prefix, afterKey));
    }

    @Override
    public CompletableFuture<Void> delete(List<String> keys) {
        return call(Operation.DELETE, () -> {
            store.delete(keys);
            return null;
        });
    }

    private <T> CompletableFuture<T> call(Operation operation, Request<T> request) {
        CompletableFuture<T> result = new CompletableFuture<>();
        try {
            threads.execute(() -> {
                counts.requests.get(operation).increment();
                try {
                    result.complete(timed(operation, request));
                } catch (ObjectStoreException failed) {
                    counts.failures.get(operation).increment();
                    result.completeExceptionally(failed);
                }
            });
        } catch (RejectedExecutionException stopping) {
            result.completeExceptionally(new ObjectStoreException(
                    ObjectStoreException.Kind.UNAVAILABLE, "the broker is stopping", stopping));
        }
        return result;
    }

    private <T> T timed(Operation operation, Request<T> request) throws ObjectStoreException {
        long beginNs = System.nanoTime();
        try {
            return request.send();
        } finally {
            counts.times(operation).record(System.nanoTime() - beginNs);
        }
    }
}
