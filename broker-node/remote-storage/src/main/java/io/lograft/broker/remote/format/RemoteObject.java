package io.lograft.broker.remote.format;

import java.util.List;
import java.util.Optional;

/**
 * One entry of a partition's manifest, the list of its objects in remote storage. The entry describes either an object
 * with record batches, or a page: an object that lists several objects with batches.
 *
 * @param baseOffset the end offset of the previous entry. The first batch of a partition may begin below this offset
 * @param sizeBytes the size of the batches, without the index and producer state that follow them; for a page, the
 *     total over its objects
 * @param indexBytes 0 for a page, as is {@code producerBytes}
 * @param maxTimestampMs the greatest timestamp of its records, -1 if there is none
 */
public record RemoteObject(
        String key,
        long baseOffset,
        long nextOffset,
        long sizeBytes,
        int indexBytes,
        int producerBytes,
        long maxTimestampMs,
        long uploadedMs) {

    /** The entry that stands for these objects. */
    public static RemoteObject page(String key, List<RemoteObject> objects) {
        return new RemoteObject(
                key,
                objects.getFirst().baseOffset,
                objects.getLast().nextOffset,
                objects.stream().mapToLong(RemoteObject::sizeBytes).sum(),
                0,
                0,
                objects.stream().mapToLong(RemoteObject::maxTimestampMs).max().orElseThrow(),
                objects.getLast().uploadedMs);
    }

    /** The first of these entries, which are ascending, that ends above an offset. */
    public static Optional<RemoteObject> holding(List<RemoteObject> entries, long offset) {
        return entries.stream().filter(entry -> entry.nextOffset > offset).findFirst();
    }

    /** The entry of a copy of this object. */
    public RemoteObject under(String otherKey) {
        return new RemoteObject(
                otherKey, baseOffset, nextOffset, sizeBytes, indexBytes, producerBytes, maxTimestampMs, uploadedMs);
    }

    public boolean isPage() {
        return key.endsWith(RemoteObjectKeys.PAGE);
    }

    public long producersPosition() {
        return sizeBytes + indexBytes;
    }

    /** The size in the store, of an object that is no page. */
    public long storedBytes() {
        return producersPosition() + producerBytes + RemoteObjectTrailer.SIZE_BYTES;
    }
}
