package io.lograft.broker.remote.read;

import io.lograft.broker.remote.read.RemoteChunkCache.Position;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.TreeMap;

/**
 * A size-limited LRU cache of {@link RemoteChunkOutline outlines}. Besides its own room, it uses what the
 * {@link RemoteIndexCache} leaves free. Thread-safe.
 */
final class RemoteOutlineCache {
    private final long ownBytes;

    /** By base offset. They do not overlap. */
    private final NavigableMap<Position, RemoteChunkOutline> outlines = new TreeMap<>(Position.ORDER);

    /** The least recently used first. */
    private final SequencedSet<Position> byUse = new LinkedHashSet<>();

    private long borrowedBytes;
    private long usedBytes;

    RemoteOutlineCache(long ownBytes) {
        this.ownBytes = ownBytes;
    }

    synchronized long usedBytes() {
        return usedBytes;
    }

    /** Sets how much room this cache may use besides its own, and evicts what no longer fits. */
    synchronized void borrow(long bytes) {
        borrowedBytes = bytes;
        evict();
    }

    /** Returns the outline of the chunk that holds the position. */
    synchronized Optional<RemoteChunkOutline> find(Position position) {
        Map.Entry<Position, RemoteChunkOutline> floor = outlines.floorEntry(position);
        if (floor == null
                || !floor.getKey().at(position.offset()).equals(position)
                || position.offset() >= floor.getValue().nextOffset()) {
            return Optional.empty();
        }
        byUse.addLast(floor.getKey());
        return Optional.of(floor.getValue());
    }

    /** Keeps an outline of the partition of this position, in place of those that it overlaps. */
    synchronized void keep(Position inPartition, RemoteChunkOutline outline) {
        Position base = inPartition.at(outline.baseOffset());
        find(base).ifPresent(former -> remove(base.at(former.baseOffset())));
        List.copyOf(outlines.subMap(base, base.at(outline.nextOffset())).keySet())
                .forEach(this::remove);
        if (outline.pieceCount() > 1) {
            outlines.put(base, outline);
            byUse.add(base);
            usedBytes += outline.sizeBytes();
            evict();
        }
    }

    private void evict() {
        while (usedBytes > ownBytes + borrowedBytes) {
            remove(byUse.getFirst());
        }
    }

    private void remove(Position base) {
        byUse.remove(base);
        usedBytes -= outlines.remove(base).sizeBytes();
    }
}
