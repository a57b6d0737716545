package io.lograft.broker.remote.read;

import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.broker.remote.format.RemoteObjectIndex;
import io.lograft.broker.remote.store.ObjectStoreException;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchReader;
import io.lograft.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The positions and checksums of the pieces of a chunk that was downloaded and verified. An object's own index has only
 * whole chunks. With an outline, a reader can download and verify a small {@link Range} of a chunk. Immutable.
 *
 * <p>A piece is either some whole batches, or some records of a large batch that {@link BatchSplitter} can split.
 */
final class RemoteChunkOutline {
    /** A piece has up to this size, unless it cannot be divided. A smaller download would not be cheaper. */
    static final int PIECE_BYTES = 4 << 10;

    private static final int FIXED_BYTES = 512;
    private static final int PIECE_ENTRY_BYTES = 28;
    private static final int HEADER_ENTRY_BYTES = 72;
    private static final int ABORTED_ENTRY_BYTES = 64;

    /** A piece while the outline is built. The header is that of its split batch, or null. */
    private record Piece(long nextOffset, int end, long maxTimestampMs, BatchHeader header) {}

    private final RemoteObject object;
    private final RemoteObjectIndex.Chunk chunk;
    private final List<AbortedTransaction> aborted;

    // One element for each piece. Objects would take twice the memory.
    private final long[] nextOffsets;
    private final int[] ends;
    private final long[] maxTimestampsMs;
    private final int[] crcs;

    /** The pieces of a split batch have its header. A piece of whole batches has null. */
    private final BatchHeader[] headers;

    /** Outlines the verified batches of the chunk at this location. */
    RemoteChunkOutline(RemoteChunkCache.Location location, ByteBuffer batches) {
        object = location.object();
        chunk = location.chunk();
        aborted = location.index().abortedIn(chunk.baseOffset(), chunk.nextOffset());
        List<Piece> pieces = divide(batches);
        nextOffsets = pieces.stream().mapToLong(Piece::nextOffset).toArray();
        ends = pieces.stream().mapToInt(Piece::end).toArray();
        maxTimestampsMs = pieces.stream().mapToLong(Piece::maxTimestampMs).toArray();
        headers = pieces.stream().map(Piece::header).toArray(BatchHeader[]::new);
        crcs = new int[ends.length];
        Arrays.setAll(crcs, piece -> crc(batches, start(piece), ends[piece]));
    }

    private static List<Piece> divide(ByteBuffer batches) {
        List<Piece> pieces = new ArrayList<>();
        int position = 0;
        for (BatchReader reader = BatchReader.over(batches); reader.advance(); ) {
            RecordBatch batch = reader.batch();
            List<BatchSplitter.Part> parts = BatchSplitter.split(batch, PIECE_BYTES);
            long timestampMs = batch.header().maxTimestampMs();
            if (parts.size() > 1) {
                for (BatchSplitter.Part part : parts) {
                    pieces.add(new Piece(part.nextOffset(), position + part.end(), timestampMs, batch.header()));
                }
            } else {
                int end = position + batch.sizeBytes();
                if (canExtendLast(pieces, end)) {
                    timestampMs = Math.max(timestampMs, pieces.removeLast().maxTimestampMs());
                }
                pieces.add(new Piece(batch.nextOffset(), end, timestampMs, null));
            }
            position += batch.sizeBytes();
        }
        return pieces;
    }

    private static boolean canExtendLast(List<Piece> pieces, int end) {
        int start = pieces.size() > 1 ? pieces.get(pieces.size() - 2).end() : 0;
        return !pieces.isEmpty() && pieces.getLast().header() == null && end - start <= PIECE_BYTES;
    }

    private static int crc(ByteBuffer bytes, int start, int end) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(start, end - start));
        return (int) crc.getValue();
    }

    RemoteObject object() {
        return object;
    }

    long baseOffset() {
        return chunk.baseOffset();
    }

    long nextOffset() {
        return chunk.nextOffset();
    }

    int pieceCount() {
        return ends.length;
    }

    /** Returns the heap that this outline takes. */
    long sizeBytes() {
        long headerCount = batchStarts().filter(piece -> headers[piece] != null).count();
        return FIXED_BYTES
                + (long) PIECE_ENTRY_BYTES * pieceCount()
                + HEADER_ENTRY_BYTES * headerCount
                + (long) ABORTED_ENTRY_BYTES * aborted.size();
    }

    /** Returns whole batches from the one that holds the offset. Only that batch's pieces may exceed the limit. */
    Range batchesFrom(long offset, int bytesMax) {
        int first = batchStart(pieceOf(offset));
        int end = batchEnd(first);
        while (end < pieceCount() && ends[batchEnd(end) - 1] - start(first) <= bytesMax) {
            end = batchEnd(end);
        }
        return new Range(first, end);
    }

    /** Like {@link #batchesFrom}, but returns only a part of a split batch that exceeds the limit. */
    Range recordsFrom(long offset, int bytesMax) {
        int first = pieceOf(offset);
        int batchEnd = batchEnd(first);
        if (ends[batchEnd - 1] - start(batchStart(first)) <= bytesMax) {
            return batchesFrom(offset, bytesMax);
        }
        int end = first + 1;
        while (end < batchEnd && ends[end] - start(first) <= bytesMax) {
            end++;
        }
        return new Range(first, end);
    }

    /** Returns the smallest ranges of whole batches that have a timestamp at or after this one, in ascending order. */
    Stream<Range> batchesReaching(long timestampMs) {
        return batchStarts()
                .filter(piece -> maxTimestampsMs[piece] >= timestampMs)
                .mapToObj(piece -> new Range(piece, batchEnd(piece)));
    }

    private int pieceOf(long offset) {
        int found = Arrays.binarySearch(nextOffsets, offset);
        return found >= 0 ? found + 1 : -found - 1;
    }

    private int start(int piece) {
        return piece == 0 ? 0 : ends[piece - 1];
    }

    private boolean continuesBatch(int piece) {
        return piece > 0 && piece < pieceCount() && headers[piece] != null && headers[piece].equals(headers[piece - 1]);
    }

    private IntStream batchStarts() {
        return IntStream.range(0, pieceCount()).filter(piece -> !continuesBatch(piece));
    }

    private int batchStart(int piece) {
        int first = piece;
        while (continuesBatch(first)) {
            first--;
        }
        return first;
    }

    private int batchEnd(int piece) {
        int end = piece + 1;
        while (continuesBatch(end)) {
            end++;
        }
        return end;
    }

    /** Consecutive pieces that are downloaded with one request. They are whole batches, or lie within one batch. */
    final class Range {
        private final int first;
        private final int end;

        private Range(int first, int end) {
            this.first = first;
            this.end = end;
        }

        RemoteObject object() {
            return object;
        }

        long baseOffset() {
            return first == 0 ? chunk.baseOffset() : nextOffsets[first - 1];
        }

        long nextOffset() {
            return nextOffsets[end - 1];
        }

        /** Returns where the range begins in its object. */
        long position() {
            return chunk.position() + start(first);
        }

        int sizeBytes() {
            return ends[end - 1] - start(first);
        }

        /** Describes the range to a cache, as a chunk without a checksum and with room for a batch's header. */
        RemoteChunkCache.Location location() {
            RemoteObjectIndex.Chunk asChunk = new RemoteObjectIndex.Chunk(
                    baseOffset(),
                    nextOffset(),
                    position(),
                    sizeBytes() + BatchHeader.SIZE_BYTES,
                    chunk.maxTimestampMs(),
                    0);
            return new RemoteChunkCache.Location(
                    object, new RemoteObjectIndex(List.of(asChunk), aborted), 0, Optional.empty());
        }

        /** Verifies the downloaded bytes, and returns them as batches. A part of a batch becomes a batch of its own. */
        ByteBuffer verified(byte[] bytes) throws ObjectStoreException {
            ByteBuffer downloaded = ByteBuffer.wrap(bytes);
            int shift = start(first);
            for (int piece = first; piece < end; piece++) {
                if (bytes.length != sizeBytes()
                        || crc(downloaded, start(piece) - shift, ends[piece] - shift) != crcs[piece]) {
                    throw ObjectStoreException.damaged(
                            object.key(),
                            "the checksum of the offsets " + baseOffset() + " to " + (nextOffset() - 1)
                                    + " does not match");
                }
            }
            if (!continuesBatch(first) && !continuesBatch(end)) {
                return downloaded;
            }
            ByteBuffer records = downloaded.position(continuesBatch(first) ? 0 : BatchHeader.SIZE_BYTES);
            return BatchSplitter.batchOf(headers[first], records, baseOffset(), nextOffset());
        }
    }
}
