package io.lograft.broker.log;

import io.lograft.broker.log.io.LogFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A segment's index file, with fixed-size entries sorted by key: either the offset index (relative offset, position) or
 * the time index (timestamp, relative offset). New entries are buffered until there are enough for a write. Owned by
 * the partition loop; other threads search a {@link View}.
 *
 * <p>The file is not memory-mapped, because a process gets only about 65,000 mappings.
 */
final class IndexFile {
    /** Size of an offset index entry. */
    static final int OFFSET_ENTRY_BYTES = 8;

    /** Size of a time index entry. */
    static final int TIME_ENTRY_BYTES = 12;

    private static final int PENDING_ENTRIES_FIRST = 32;
    private static final int PENDING_ENTRIES_MAX = 512;
    /** A read of so many bytes costs little more than that of one entry. */
    private static final int BLOCK_BYTES = 4 << 10;

    private static final byte[] NO_ENTRIES = new byte[0];

    private final LogFile file;
    private final int entryBytes;
    private int writtenCount;
    private byte[] pending = NO_ENTRIES;
    private int pendingCount;
    /** A write failed: the file may have bytes beyond its entries, which the next write covers. */
    private boolean hasRemains;
    /** Whether all changes stay in memory, for {@link #takeOver}. */
    private boolean isDraft;

    IndexFile(LogFile file, int entryBytes, int writtenCount) {
        this.file = file;
        this.entryBytes = entryBytes;
        this.writtenCount = writtenCount;
    }

    /** Keeps all later changes in memory, so that the file may be read-only. */
    void beginDraft() {
        isDraft = true;
    }

    /** Takes the entries of a draft of the same file, and cuts the file to those that the draft has kept. */
    void takeOver(IndexFile draft) throws IOException {
        file.truncate((long) draft.writtenCount * entryBytes);
        writtenCount = draft.writtenCount;
        pending = draft.pending;
        pendingCount = draft.pendingCount;
    }

    /** Returns the memory that the unwritten entries take. */
    int pendingBytes() {
        return pending.length;
    }

    int count() {
        return writtenCount + pendingCount;
    }

    /** Whether the file has exactly this many entries. */
    boolean hasExactly(int entries) throws IOException {
        return file.sizeBytes() == (long) entries * entryBytes;
    }

    /** Whether the file has whole entries only, and the last is above the first. */
    boolean looksWhole() throws IOException {
        return hasExactly(count()) && (count() < 2 || view().key(count() - 1) > view().key(0));
    }

    /** Appends an offset index entry, in memory. */
    void append(int relativeOffset, int position) {
        makeRoom();
        ByteBuffer.wrap(pending)
                .putInt(pendingCount * entryBytes, relativeOffset)
                .putInt(pendingCount * entryBytes + 4, position);
        pendingCount++;
    }

    /** Appends a time index entry, in memory. */
    void append(long timestampMs, int relativeOffset) {
        makeRoom();
        ByteBuffer.wrap(pending)
                .putLong(pendingCount * entryBytes, timestampMs)
                .putInt(pendingCount * entryBytes + 8, relativeOffset);
        pendingCount++;
    }

    private void makeRoom() {
        if (pendingCount * entryBytes == pending.length) {
            pending = Arrays.copyOf(pending, Math.max(PENDING_ENTRIES_FIRST, pendingCount * 2) * entryBytes);
        }
    }

    /** Writes to the file if enough waits in memory. */
    void writeIfMany() throws IOException {
        if (pendingCount >= PENDING_ENTRIES_MAX && !isDraft) {
            write();
        }
    }

    /** Writes the entries in memory to the file. */
    void write() throws IOException {
        if (pendingCount == 0) {
            return;
        }
        hasRemains = true;
        file.write((long) writtenCount * entryBytes, ByteBuffer.wrap(pending, 0, pendingCount * entryBytes));
        hasRemains = false;
        writtenCount += pendingCount;
        // Readers of older views keep using the old array.
        pending = NO_ENTRIES;
        pendingCount = 0;
    }

    /** Keeps only the first entries. */
    void truncate(int count) throws IOException {
        if (count >= this.count()) {
            return;
        }
        if (hasRemains) {
            // There will be fewer entries than the next write would need to cover them.
            file.truncate((long) writtenCount * entryBytes);
            hasRemains = false;
        }
        if (count < writtenCount) {
            truncateFile(count);
            writtenCount = count;
            pending = NO_ENTRIES;
            pendingCount = 0;
        } else {
            pending = pending.clone();
            pendingCount = count - writtenCount;
        }
    }

    /** Drops all entries, and any part of one. */
    void clear() throws IOException {
        truncate(0);
        truncateFile(0);
    }

    private void truncateFile(int count) throws IOException {
        if (!isDraft) {
            file.truncate((long) count * entryBytes);
        }
    }

    View view() {
        return new View(file, entryBytes, writtenCount, pending, pendingCount);
    }

    /** An entry, as {@link View#key} and {@link View#value} return it. */
    record Entry(long key, int value) {}

    /** The readers' view of the index at one moment. */
    static final class View {
        private final LogFile file;
        private final int entryBytes;
        private final int writtenCount;
        private final byte[] pending;
        private final int pendingCount;

        private View(LogFile file, int entryBytes, int writtenCount, byte[] pending, int pendingCount) {
            this.file = file;
            this.entryBytes = entryBytes;
            this.writtenCount = writtenCount;
            this.pending = pending;
            this.pendingCount = pendingCount;
        }

        int count() {
            return writtenCount + pendingCount;
        }

        /** The leading number of an entry: relative offset or timestamp. */
        long key(int entry) throws IOException {
            return keyAt(entries(entry, 1), 0);
        }

        private long keyAt(ByteBuffer entries, int index) {
            return entryBytes == TIME_ENTRY_BYTES
                    ? entries.getLong(index * entryBytes)
                    : entries.getInt(index * entryBytes);
        }

        /** Returns an entry's value: a position or a relative offset. */
        int value(int entry) throws IOException {
            return entries(entry, 1).getInt(entryBytes - Integer.BYTES);
        }

        /** Returns up to so many entries from this one on, with one read. */
        List<Entry> read(int first, int countMax) throws IOException {
            int count = Math.min(countMax, count() - first);
            ByteBuffer bytes = entries(first, count);
            return IntStream.range(0, count)
                    .mapToObj(i -> new Entry(keyAt(bytes, i), bytes.getInt((i + 1) * entryBytes - Integer.BYTES)))
                    .toList();
        }

        /** Whether exactly this many entries are of offsets below this relative one. */
        boolean splits(int entries, long relativeOffset) throws IOException {
            return count() >= entries
                    && (entries == 0 || relativeOffset(entries - 1) < relativeOffset)
                    && (entries == count() || relativeOffset(entries) >= relativeOffset);
        }

        /** The relative offset in an entry, whichever kind of index it is. */
        private int relativeOffset(int entry) throws IOException {
            return entryBytes == TIME_ENTRY_BYTES ? value(entry) : (int) key(entry);
        }

        private ByteBuffer entries(int first, int count) throws IOException {
            if (first >= writtenCount) {
                return ByteBuffer.wrap(pending).slice((first - writtenCount) * entryBytes, count * entryBytes);
            }
            int fileBytes = Math.min(count, writtenCount - first) * entryBytes;
            ByteBuffer bytes = ByteBuffer.allocate(count * entryBytes).limit(fileBytes);
            long position = (long) first * entryBytes;
            int readBytes = file.read(bytes, position);
            if (readBytes < fileBytes) {
                throw new CorruptLogException(file.path(), position + readBytes, -1, "the index ends early");
            }
            return bytes.clear().put(fileBytes, pending, 0, bytes.capacity() - fileBytes);
        }

        /** Copies the entries from this one on into memory, so that they outlast a rebuild of the index. */
        View copyFrom(int first) throws IOException {
            int from = Math.clamp(first, 0, writtenCount);
            ByteBuffer copy = ByteBuffer.allocate((count() - from) * entryBytes);
            if (from < writtenCount) {
                copy.put(new BadSectorReader(file)
                        .bytesAt((long) from * entryBytes, (writtenCount - from) * entryBytes));
            }
            copy.put(pending, 0, pendingCount * entryBytes);
            return new View(file, entryBytes, 0, copy.array(), count() - from);
        }

        /** Returns the batches that the entries of this offset index name. */
        IntactBatchFinder.KnownBatches batches(long baseOffset) {
            return (lastOffset, position) -> {
                int entry = floorIfReadable(lastOffset - baseOffset);
                return entry >= 0 && key(entry) == lastOffset - baseOffset && value(entry) == position;
            };
        }

        /** Returns the last entry whose key is not above this one, or -1 if there is none or the file cannot be read. */
        int floorIfReadable(long key) throws IOException {
            try {
                return floor(key);
            } catch (IOException failed) {
                if (CorruptLogException.isDamage(failed)) {
                    return -1;
                }
                throw failed;
            }
        }

        /** Returns true if all entries can be read from the file. */
        boolean isReadable() throws IOException {
            BadSectorReader reader = new BadSectorReader(file);
            int sizeBytes = writtenCount * entryBytes;
            return sizeBytes == 0
                    || (reader.read(ByteBuffer.allocate(sizeBytes), 0) == sizeBytes
                            && reader.failure().isEmpty());
        }

        /** The last entry whose key is not above the one given, -1 if there is none. */
        int floor(long key) throws IOException {
            int low = 0;
            int high = count() - 1;
            ByteBuffer block = null;
            int blockStart = 0;
            while (low <= high) {
                if (block == null && high - low < BLOCK_BYTES / entryBytes) {
                    block = entries(low, high - low + 1);
                    blockStart = low;
                }
                int middle = (low + high) >>> 1;
                if ((block == null ? key(middle) : keyAt(block, middle - blockStart)) <= key) {
                    low = middle + 1;
                } else {
                    high = middle - 1;
                }
            }
            return high;
        }
    }
}
