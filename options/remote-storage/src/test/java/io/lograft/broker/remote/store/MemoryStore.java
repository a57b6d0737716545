package io.lograft.broker.remote.store;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** A store in memory that records its calls, and refuses those that a test names. */
public final class MemoryStore implements ObjectStore {
    public final NavigableMap<String, byte[]> objects = new TreeMap<>();

    /** Each as the operation and the key, such as "get a/b". */
    public final List<String> calls = new ArrayList<>();

    public long downloadedBytes;

    public Predicate<String> refuses = call -> false;

    /** These calls are carried out, and fail nevertheless. */
    public Predicate<String> losesAnswer = call -> false;

    @Override
    public synchronized void put(String key, List<ByteBuffer> parts) throws ObjectStoreException {
        begin("put " + key);
        ByteBuffer whole = ByteBuffer.allocate(
                parts.stream().mapToInt(ByteBuffer::remaining).sum());
        parts.forEach(part -> whole.put(part.duplicate()));
        objects.put(key, whole.array());
        failIf(losesAnswer, "put " + key);
    }

    @Override
    public byte[] get(String key) throws ObjectStoreException {
        return get(key, 0, Integer.MAX_VALUE);
    }

    @Override
    public synchronized byte[] get(String key, long position, int sizeBytes) throws ObjectStoreException {
        begin("get " + key);
        byte[] whole = objects.get(key);
        if (whole == null) {
            throw ObjectStoreException.missing(key);
        }
        byte[] part = Arrays.copyOfRange(
                whole, Math.clamp(position, 0, whole.length), Math.clamp(position + sizeBytes, 0, whole.length));
        downloadedBytes += part.length;
        return part;
    }

    @Override
    public synchronized List<Listed> list(String prefix, String afterKey) throws ObjectStoreException {
        begin("list " + prefix);
        return objects.tailMap(afterKey, false).entrySet().stream()
                .filter(object -> object.getKey().startsWith(prefix))
                .limit(KEYS_MAX)
                .map(object -> new Listed(object.getKey(), object.getValue().length))
                .toList();
    }

    @Override
    public synchronized void delete(List<String> keys) throws ObjectStoreException {
        begin("delete " + keys);
        keys.forEach(objects::remove);
        failIf(losesAnswer, "delete " + keys);
    }

    private void begin(String call) throws ObjectStoreException {
        calls.add(call);
        failIf(refuses, call);
    }

    private static void failIf(Predicate<String> fails, String call) throws ObjectStoreException {
        if (fails.test(call)) {
            throw new ObjectStoreException(ObjectStoreException.Kind.UNAVAILABLE, "no answer to " + call);
        }
    }
}
