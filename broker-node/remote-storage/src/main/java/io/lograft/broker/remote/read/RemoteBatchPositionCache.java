package io.lograft.broker.remote.read;

import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectIndex;
import io.lograft.record.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/**
 * A size-limited cache of the positions of batches within chunks that were downloaded from remote storage earlier. A
 * remote object's own index locates only whole chunks. With a chunk's cached positions (its outline), a reader that
 * needs one batch can download and verify just a small piece of the chunk. Thread-safe.
 */
final class RemoteBatchPositionCache {
    /** A piece has whole batches up to this size, or one larger batch. A smaller download would not be faster. */
    static final int PIECE_BYTES = 16 << 10;

    private static final int OUTLINE_BYTES = 512;
    private static final int ENTRY_BYTES = 64;

    /** The index lists the pieces as its chunks. */
    private record Outline(RemoteObject object, RemoteObjectIndex index) {
        long sizeBytes() {
            return OUTLINE_BYTES
                    + (long) ENTRY_BYTES
                            * (index.chunks().size() + index.aborted().size());
        }
    }

    private final long bytesMax;
    private final NavigableMap<RemoteChunkCache.Position, Outline> outlines =
            new TreeMap<>(RemoteChunkCache.Position.ORDER);
    private final Queue<RemoteChunkCache.Position> byAge = new ArrayDeque<>();
    private long usedBytes;

    RemoteBatchPositionCache(long bytesMax) {
        this.bytesMax = bytesMax;
    }

    synchronized long usedBytes() {
        return usedBytes;
    }

    /** Returns the piece that holds the position. */
    synchronized Optional<RemoteChunkCache.Location> find(RemoteChunkCache.Position position) {
        Map.Entry<RemoteChunkCache.Position, Outline> floor = outlines.floorEntry(position);
        if (floor == null || !floor.getKey().at(position.offset()).equals(position)) {
            return Optional.empty();
        }
        RemoteObjectIndex index = floor.getValue().index();
        return position.offset() < index.chunks().getLast().nextOffset()
                ? Optional.of(new RemoteChunkCache.Location(
                        floor.getValue().object(), index, index.chunkOf(position.offset())))
                : Optional.empty();
    }

    /** Caches the outline of a verified chunk that begins at this position. */
    void learn(RemoteChunkCache.Position base, RemoteChunkCache.Location location, ByteBuffer batches) {
        RemoteObjectIndex.Chunk chunk = location.chunk();
        List<RemoteObjectIndex.Chunk> pieces = pieces(chunk, batches);
        if (pieces.size() > 1) {
            RemoteObjectIndex index =
                    new RemoteObjectIndex(pieces, location.index().abortedIn(chunk.baseOffset(), chunk.nextOffset()));
            keep(base, new Outline(location.object(), index));
        }
    }

    private static List<RemoteObjectIndex.Chunk> pieces(RemoteObjectIndex.Chunk chunk, ByteBuffer batches) {
        List<RemoteObjectIndex.Chunk> pieces = new ArrayList<>();
        long nextOffset = chunk.baseOffset();
        for (int end = 0; end < batches.limit(); ) {
            int start = end;
            long baseOffset = nextOffset;
            while (end < batches.limit()) {
                BatchHeader batch = BatchHeader.read(batches, end);
                if (end > start && end + batch.sizeBytes() - start > PIECE_BYTES) {
                    break;
                }
                end += batch.sizeBytes();
                nextOffset = batch.nextOffset();
            }
            CRC32C crc = new CRC32C();
            crc.update(batches.slice(start, end - start));
            pieces.add(new RemoteObjectIndex.Chunk(
                    baseOffset, nextOffset, chunk.position() + start, end - start, chunk.maxTimestampMs(), (int)
                            crc.getValue()));
        }
        return pieces;
    }

    private synchronized void keep(RemoteChunkCache.Position base, Outline outline) {
        if (outlines.putIfAbsent(base, outline) == null) {
            byAge.add(base);
            usedBytes += outline.sizeBytes();
        }
        while (usedBytes > bytesMax) {
            usedBytes -= outlines.remove(byAge.remove()).sizeBytes();
        }
    }
}
