package io.lograft.broker.log;

import io.lograft.broker.log.config.LogTailCacheBudget;
import io.lograft.broker.log.config.LogTailCacheConfig;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Caches a log's newest batches in memory, so that caught-up followers, consumers and the journal never read the file. It is bounded
 * by size, by age, and by a budget that all logs share. Owned by the partition loop; other threads search a
 * {@link View}.
 *
 * <p>The batches are held in an array. Each slot is written once, before a view that covers it is published. An evicted
 * batch's slot is set to null. Readers of older views see either the batch or null, and read the file in the latter
 * case.
 *
 * <p>The batches are on the heap. Memory outside it would save one copy for each Kafka consumer, but cost one for each
 * append, also in topics without such a reader. And gRPC would have to copy them back for the followers.
 */
final class LogTailCache {

    /** One append: one or more whole batches. Readers duplicate the buffer before they move its position. */
    record Entry(long baseOffset, long nextOffset, ByteBuffer bytes, long appendedMs) {}

    /**
     * An append drops the batches that are so much older than itself. In a busy log they would outlive the young
     * generation, and their promotion would cost more than the occasional read from the page cache.
     */
    static final long BUSY_AGE_MS = 250;

    private static final int FIRST_SLOTS = 16;
    private static final Entry[] NO_SLOTS = new Entry[0];

    private final int bytesMax;
    private final LogTailCacheBudget budget;
    private Entry[] slots = NO_SLOTS;
    private int from;
    private int to;
    private long sizeBytes;

    LogTailCache(LogTailCacheConfig config) {
        this.bytesMax = config.bytesMax();
        this.budget = config.budget();
    }

    void append(Entry entry) {
        int size = entry.bytes().remaining();
        if (!takeRoom(size)) {
            clear();
            return;
        }
        if (to == slots.length) {
            makeRoom();
        }
        slots[to++] = entry;
        sizeBytes += size;
        while (sizeBytes > bytesMax || slots[from].appendedMs() < entry.appendedMs() - BUSY_AGE_MS) {
            dropFirst();
        }
    }

    /** Makes room by dropping this log's oldest batches, where other logs have left none. */
    private boolean takeRoom(int size) {
        if (size > bytesMax) {
            return false;
        }
        boolean isTaken = budget.take(size);
        while (!isTaken && from < to) {
            dropFirst();
            isTaken = budget.take(size);
        }
        return isTaken;
    }

    private void makeRoom() {
        int count = to - from;
        Entry[] roomier = new Entry[Math.max(FIRST_SLOTS, count * 2)];
        System.arraycopy(slots, from, roomier, 0, count);
        slots = roomier;
        from = 0;
        to = count;
    }

    boolean holdsMemory() {
        return slots.length > 0;
    }

    /** Drops the batches appended before this time; true if there was anything in memory. */
    boolean expire(long beforeMs) {
        boolean hasAny = holdsMemory();
        while (from < to && slots[from].appendedMs() < beforeMs) {
            dropFirst();
        }
        if (from == to) {
            clear();
        }
        return hasAny;
    }

    /** Drops the appends that begin below an offset. */
    void dropBelow(long offset) {
        while (from < to && slots[from].baseOffset() < offset) {
            dropFirst();
        }
    }

    void clear() {
        budget.release(sizeBytes);
        slots = NO_SLOTS;
        from = 0;
        to = 0;
        sizeBytes = 0;
    }

    /** Returns the last bytes of a log with this end, or no buffer unless they are all here as whole appends. */
    List<ByteBuffer> last(int bytes, long logEndOffset) {
        if (from == to || slots[to - 1].nextOffset() != logEndOffset) {
            return List.of();
        }
        List<ByteBuffer> newestFirst = new ArrayList<>();
        int missing = bytes;
        for (int i = to - 1; i >= from && missing > 0; i--) {
            newestFirst.add(slots[i].bytes());
            missing -= slots[i].bytes().remaining();
        }
        return missing == 0 ? newestFirst.reversed() : List.of();
    }

    long sizeBytes() {
        return sizeBytes;
    }

    private void dropFirst() {
        int size = slots[from].bytes().remaining();
        sizeBytes -= size;
        budget.release(size);
        slots[from++] = null;
    }

    View view() {
        return new View(slots, from, to);
    }

    /** The readers' view of the tail at one moment. */
    static final class View {
        static final View EMPTY = new View(new Entry[0], 0, 0);

        private final Entry[] slots;
        private final int from;
        private final int to;

        private View(Entry[] slots, int from, int to) {
            this.slots = slots;
            this.from = from;
            this.to = to;
        }

        /** Index of the entry that holds the offset, -1 if it is not in memory. */
        int find(long offset) {
            int low = from;
            int high = to - 1;
            while (low <= high) {
                int middle = (low + high) >>> 1;
                Entry entry = slots[middle];
                if (entry == null || entry.nextOffset() <= offset) {
                    low = middle + 1;
                } else if (entry.baseOffset() > offset) {
                    high = middle - 1;
                } else {
                    return middle;
                }
            }
            return -1;
        }

        /** The entry at an index from {@link #find} or one that follows it; null at the end, or when it was dropped. */
        Entry at(int index) {
            return index < to ? slots[index] : null;
        }

        @Override
        public String toString() {
            return Arrays.toString(Arrays.copyOfRange(slots, from, to));
        }
    }
}
