package io.lograft.broker.remote.read;

import io.lograft.broker.remote.read.RemoteChunkCache.Position;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Counts how many bytes each reader of remote storage has read in a row. A reader is known only by the position at
 * which its last read ended. Thread-safe.
 */
final class SequentialReadTracker {
    /** With more, a jump would too often land by chance where an earlier read has ended. */
    private static final int PARTITION_READERS_MAX = 64;

    private static final int READERS_MAX = 10_000;

    /** A reader that skips so many records is still in order. Downloading them is cheaper than another request. */
    private static final int SKIPPED_RECORDS_MAX = 3;

    /** The bytes by end offset, under offset 0 of each partition. Both maps have the least recently read first. */
    private final SequencedMap<Position, SequencedMap<Long, Integer>> partitions = new LinkedHashMap<>();

    private int readerCount;

    /** Returns how many bytes were read in a row up to the position, or 0 if a read there is a jump. */
    synchronized int bytesBefore(Position position) {
        Map<Long, Integer> readers = partitions.get(position.at(0));
        return readers == null ? 0 : readers.getOrDefault(endBefore(readers, position.offset()), 0);
    }

    /** Returns the end of the read that a read at this offset continues, or the offset itself if there is none. */
    private static long endBefore(Map<Long, Integer> readers, long offset) {
        for (long end = offset; end >= offset - SKIPPED_RECORDS_MAX; end--) {
            if (readers.containsKey(end)) {
                return end;
            }
        }
        return offset;
    }

    /** Counts a read from a position to below an offset. */
    synchronized void read(Position from, long nextOffset, int sizeBytes) {
        int bytes = Math.clamp((long) bytesBefore(from) + sizeBytes, 0, Integer.MAX_VALUE);
        SequencedMap<Long, Integer> readers = partitions.computeIfAbsent(from.at(0), first -> new LinkedHashMap<>());
        partitions.putLast(from.at(0), readers);
        readerCount -= readers.size();
        readers.remove(endBefore(readers, from.offset()));
        readers.putLast(nextOffset, Math.max(bytes, readers.getOrDefault(nextOffset, 0)));
        if (readers.size() > PARTITION_READERS_MAX) {
            readers.pollFirstEntry();
        }
        readerCount += readers.size();
        while (readerCount > READERS_MAX) {
            readerCount -= partitions.pollFirstEntry().getValue().size();
        }
    }
}
