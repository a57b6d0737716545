package io.lograft.broker.remote;

import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ObjectStoreException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A store that has a {@link ComputedHistory} beside the objects of another store, and counts what is asked of it. */
public final class ComputedHistoryStore implements ObjectStore {
    /** The requests since the last {@link #takeCounts}. */
    public record Counts(long requests, long listings, long downloadedBytes, long uploadedBytes) {}

    /** All keys that were deleted. */
    public final Set<String> deleted = new HashSet<>();

    private final ObjectStore written;
    private final ComputedHistory history;
    private long requests;
    private long listings;
    private long downloadedBytes;
    private long uploadedBytes;

    public ComputedHistoryStore(ObjectStore written, ComputedHistory history) {
        this.written = written;
        this.history = history;
    }

    public synchronized Counts takeCounts() {
        Counts counts = new Counts(requests, listings, downloadedBytes, uploadedBytes);
        requests = 0;
        listings = 0;
        downloadedBytes = 0;
        uploadedBytes = 0;
        return counts;
    }

    @Override
    public synchronized void put(String key, List<ByteBuffer> parts) throws ObjectStoreException {
        requests++;
        uploadedBytes += parts.stream().mapToLong(ByteBuffer::remaining).sum();
        written.put(key, parts);
    }

    @Override
    public byte[] get(String key) throws ObjectStoreException {
        return get(key, 0, Integer.MAX_VALUE);
    }

    @Override
    public synchronized byte[] get(String key, long position, int sizeBytes) throws ObjectStoreException {
        requests++;
        Optional<byte[]> computed = deleted.contains(key) ? Optional.empty() : history.get(key);
        byte[] whole = computed.isPresent() ? computed.get() : written.get(key);
        byte[] part = Arrays.copyOfRange(
                whole, Math.clamp(position, 0, whole.length), Math.clamp(position + sizeBytes, 0, whole.length));
        downloadedBytes += part.length;
        return part;
    }

    @Override
    public synchronized List<Listed> list(String prefix, String afterKey) throws ObjectStoreException {
        requests++;
        listings++;
        List<Listed> computed = history.listAfter(afterKey)
                .takeWhile(listed -> listed.key().startsWith(prefix))
                .filter(listed -> !deleted.contains(listed.key()))
                .limit(KEYS_MAX)
                .toList();
        return Stream.concat(computed.stream(), written.list(prefix, afterKey).stream())
                .sorted(Comparator.comparing(Listed::key))
                .limit(KEYS_MAX)
                .toList();
    }

    @Override
    public synchronized void delete(List<String> keys) throws ObjectStoreException {
        requests++;
        written.delete(keys);
        deleted.addAll(keys);
    }
}
