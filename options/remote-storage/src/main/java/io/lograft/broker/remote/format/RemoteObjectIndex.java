package io.lograft.broker.remote.format;

import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.StoredBatchChecks;
import io.lograft.broker.remote.store.ObjectStoreException;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The index at the end of an object in remote storage. It lists the object's aborted transactions, and the byte
 * position of each chunk (a group of record batches that is downloaded as a unit). Immutable.
 *
 * @param chunks the chunks in ascending order, without gaps; at least one
 * @param aborted every aborted transaction that overlaps the object, even if its abort marker is in a later object. So
 *     a {@code read_committed} fetch needs no other object
 */
public record RemoteObjectIndex(List<Chunk> chunks, List<AbortedTransaction> aborted) {
    /**
     * Whole batches that are downloaded together.
     *
     * @param baseOffset of the first batch
     * @param crc of all bytes, as the checksum of a batch leaves out its offset and leader epoch
     */
    public record Chunk(long baseOffset, long nextOffset, long position, int sizeBytes, long maxTimestampMs, int crc) {
        /**
         * Verifies the downloaded bytes of this chunk. Its batches were verified before its checksum was computed, so
         * their own checksums are needed only to name the damaged batch.
         */
        public ByteBuffer verified(String key, byte[] bytes) throws ObjectStoreException {
            ByteBuffer batches = ByteBuffer.wrap(bytes);
            if (bytes.length == sizeBytes && RemoteFileEnvelope.crc(batches) == crc) {
                return batches;
            }
            throw ObjectStoreException.damaged(
                    key,
                    Objects.requireNonNullElse(
                            StoredBatchChecks.readAll(batches, baseOffset, 0, new ArrayList<>()),
                            "the checksum of the offsets " + baseOffset + " to " + (nextOffset - 1)
                                    + " does not match"));
        }

        /** Returns true if this chunk's checksum matches its bytes among all batches of its object. */
        boolean isIntactIn(ByteBuffer ofObject) {
            return position + sizeBytes <= ofObject.limit()
                    && RemoteFileEnvelope.crc(ofObject.slice((int) position, sizeBytes)) == crc;
        }
    }

    public RemoteObjectIndex {
        chunks = List.copyOf(chunks);
        aborted = List.copyOf(aborted);
    }

    /** The number of the chunk that holds an offset of the object. */
    public int chunkOf(long offset) {
        int low = 0;
        int high = chunks.size() - 1;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (chunks.get(middle).nextOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns an index with one chunk for all batches. That chunk has no checksum, so they must be verified already. */
    public RemoteObjectIndex asOneChunk() {
        Chunk all = new Chunk(
                chunks.getFirst().baseOffset(),
                chunks.getLast().nextOffset(),
                0,
                chunks.stream().mapToInt(Chunk::sizeBytes).sum(),
                chunks.stream().mapToLong(Chunk::maxTimestampMs).max().orElseThrow(),
                0);
        return new RemoteObjectIndex(List.of(all), aborted);
    }

    /** The aborted transactions that overlap the offsets from {@code from} to below {@code end}. */
    public List<AbortedTransaction> abortedIn(long from, long end) {
        return aborted.stream()
                .filter(transaction -> transaction.markerOffset() >= from && transaction.firstOffset() < end)
                .toList();
    }

    byte[] encode() {
        return RemoteFileEnvelope.INDEX.seal(out -> {
            out.writeInt(chunks.size());
            for (Chunk chunk : chunks) {
                out.writeLong(chunk.baseOffset());
                out.writeLong(chunk.nextOffset());
                out.writeLong(chunk.position());
                out.writeInt(chunk.sizeBytes());
                out.writeLong(chunk.maxTimestampMs());
                out.writeInt(chunk.crc());
            }
            out.writeInt(aborted.size());
            for (AbortedTransaction transaction : aborted) {
                out.writeLong(transaction.producerId());
                out.writeLong(transaction.firstOffset());
                out.writeLong(transaction.markerOffset());
                out.writeLong(transaction.stableOffset());
            }
        });
    }

    public static RemoteObjectIndex decode(String key, byte[] bytes) throws ObjectStoreException {
        return RemoteFileEnvelope.INDEX.open(
                key,
                bytes,
                in -> new RemoteObjectIndex(
                        RemoteFileEnvelope.readList(in, RemoteObjectIndex::readChunk),
                        RemoteFileEnvelope.readList(in, RemoteObjectIndex::readAborted)));
    }

    private static Chunk readChunk(DataInputStream in) throws IOException {
        return new Chunk(in.readLong(), in.readLong(), in.readLong(), in.readInt(), in.readLong(), in.readInt());
    }

    private static AbortedTransaction readAborted(DataInputStream in) throws IOException {
        return new AbortedTransaction(in.readLong(), in.readLong(), in.readLong(), in.readLong());
    }
}
