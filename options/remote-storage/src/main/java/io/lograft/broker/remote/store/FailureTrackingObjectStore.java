package io.lograft.broker.remote.store;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Wraps an object store, and tracks its failures for operators. The store counts as failing while its writes or its
 * reads keep failing. Listings and deletions do not count, because no record depends on them. Thread-safe.
 */
public final class FailureTrackingObjectStore implements ObjectStore {
    /** Every store fails a request now and then. */
    private static final int FAILURES_MIN = 3;

    /** Uploads and readers retry much sooner. So after this time nothing waits for the store any more. */
    private static final long FORGET_MS = 120_000;

    /** A request that has failed, at a time in milliseconds since 1970. */
    public record Incident(long wallMs, String message) {}

    /** The failures of one kind of request since its last success. */
    private static final class Streak {
        private int count;
        private long firstMs;
        private long lastMs;

        boolean isOver(long nowMs) {
            return count == 0 || nowMs - lastMs > FORGET_MS;
        }
    }

    private interface Attempt<T> {
        T run() throws ObjectStoreException;
    }

    private final ObjectStore store;
    private final LongSupplier wallMs;

    // Guarded by this object's monitor.
    private final Streak writes = new Streak();
    private final Streak reads = new Streak();
    private final Streak others = new Streak();
    private Optional<Incident> lastFailure = Optional.empty();

    public FailureTrackingObjectStore(ObjectStore store, LongSupplier wallMs) {
        this.store = store;
        this.wallMs = wallMs;
    }

    public synchronized Optional<Incident> lastFailure() {
        return lastFailure;
    }

    /** Returns since when the store has been failing, or empty if it is not. */
    public synchronized OptionalLong failingSinceMs() {
        long nowMs = wallMs.getAsLong();
        return Stream.of(writes, reads)
                .filter(streak -> streak.count >= FAILURES_MIN && !streak.isOver(nowMs))
                .mapToLong(streak -> streak.firstMs)
                .min();
    }

    @Override
    public void put(String key, List<ByteBuffer> parts) throws ObjectStoreException {
        tracked(writes, () -> {
            store.put(key, parts);
            return key;
        });
    }

    @Override
    public byte[] get(String key) throws ObjectStoreException {
        return tracked(reads, () -> store.get(key));
    }

    @Override
    public byte[] get(String key, long position, int sizeBytes) throws ObjectStoreException {
        return tracked(reads, () -> store.get(key, position, sizeBytes));
    }

    @Override
    public List<Listed> list(String prefix, String afterKey) throws ObjectStoreException {
        return tracked(others, () -> store.list(prefix, afterKey));
    }

    @Override
    public void delete(List<String> keys) throws ObjectStoreException {
        tracked(others, () -> {
            store.delete(keys);
            return keys;
        });
    }

    private <T> T tracked(Streak streak, Attempt<T> attempt) throws ObjectStoreException {
        try {
            T result = attempt.run();
            succeeded(streak);
            return result;
        } catch (ObjectStoreException failure) {
            failed(streak, failure);
            throw failure;
        }
    }

    private synchronized void succeeded(Streak streak) {
        streak.count = 0;
    }

    private synchronized void failed(Streak streak, ObjectStoreException failure) {
        long nowMs = wallMs.getAsLong();
        if (streak.isOver(nowMs)) {
            streak.count = 0;
            streak.firstMs = nowMs;
        }
        // A store that answers that an object is missing works.
        streak.count = failure.kind() == ObjectStoreException.Kind.UNAVAILABLE ? streak.count + 1 : 0;
        streak.lastMs = nowMs;
        lastFailure = Optional.of(new Incident(nowMs, failure.getMessage()));
    }

    @Override
    public void close() {
        store.close();
    }
}
