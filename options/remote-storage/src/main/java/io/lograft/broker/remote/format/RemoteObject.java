package io.lograft.broker.remote.format;

import java.util.List;
import java.util.Optional;

/**
 * One entry of a partition's manifest, the list of its objects in remote storage. The entry describes either a data
 * object or a page. A data object holds record batches, followed by an index and producer state. A page is an object
 * that lists several data objects, or several pages.
 *
 * @param baseOffset the end offset of the previous entry. The first batch of a partition may begin below this offset
 * @param sizeBytes the size of the batches alone; for a page, the total over its data objects
 * @param indexBytes the size of the index; for a page, the {@link #level} of its entries
 * @param producerBytes the size of the producer state; 0 for a page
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
                objects.getFirst().level(),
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

    /** Returns 0 for a data object, 1 for a page of data objects, 2 for a page of such pages, and so on. */
    public int level() {
        return isPage() ? indexBytes + 1 : 0;
    }

    public boolean isPageOfPages() {
        return level() > 1;
    }

    public long producersPosition() {
        return sizeBytes + indexBytes;
    }

    /** The size in the store, of an object that is no page. */
    public long storedBytes() {
        return producersPosition() + producerBytes + RemoteObjectTrailer.SIZE_BYTES;
    }
}
