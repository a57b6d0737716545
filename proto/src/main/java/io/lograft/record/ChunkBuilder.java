package io.lograft.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Prepares batches from another cluster's partition for appending to a Lograft partition, and groups them into chunks.
 * Records, offsets, timestamps and codecs are preserved. A Lograft log must cover every offset, so empty batches fill
 * the source's gaps and replace batches that consumers do not see. Producer ids and transaction flags are removed,
 * because the ids are not valid in the destination cluster.
 */
public final class ChunkBuilder {
    /** Larger requests are no faster per byte. */
    private static final int CHUNK_BYTES = 1 << 20;

    private static final int BATCHES_MAX = 500;

    private List<RecordBatch> batches = new ArrayList<>();
    private int sizeBytes;
    private long nextOffset;

    /** Begins at this offset. */
    public ChunkBuilder(long nextOffset) {
        this.nextOffset = nextOffset;
    }

    /** Returns the offset that follows the added batches. */
    public long nextOffset() {
        return nextOffset;
    }

    /**
     * Adds a batch that is visible to consumers. It is copied, so that a log that keeps it does not retain the
     * surrounding buffer.
     */
    public void add(RecordBatch batch) {
        if (batch.baseOffset() < nextOffset) {
            throw new IllegalArgumentException(
                    "a batch begins at offset " + batch.baseOffset() + ", the one before ends at " + nextOffset);
        }
        fillTo(batch.baseOffset());
        byte[] bytes = new byte[batch.sizeBytes()];
        batch.bytes().get(bytes);
        RecordBatch copy = RecordBatch.of(bytes);
        copy.assign(copy.baseOffset(), 0);
        if (copy.header().hasProducer() || copy.header().isTransactional()) {
            copy.forgetProducer();
        }
        append(copy);
    }

    /** Adds empty batches up to this offset. */
    public void fillTo(long offset) {
        while (nextOffset < offset) {
            long next = Math.min(offset, nextOffset + Integer.MAX_VALUE);
            append(RecordBatch.at(BatchRewriter.filler(nextOffset, next - 1, 0), 0));
        }
    }

    private void append(RecordBatch batch) {
        batches.add(batch);
        sizeBytes += batch.sizeBytes();
        nextOffset = batch.nextOffset();
    }

    /** Returns true if this batch should start a new chunk. */
    public boolean isFullFor(RecordBatch batch) {
        return !isEmpty()
                && (sizeBytes + BatchHeader.SIZE_BYTES + batch.sizeBytes() > CHUNK_BYTES
                        || batches.size() >= BATCHES_MAX);
    }

    public boolean isEmpty() {
        return batches.isEmpty();
    }

    /** Returns the collected batches in one buffer, and starts the next chunk. */
    public ByteBuffer take() {
        ByteBuffer chunk = ByteBuffer.allocate(sizeBytes);
        takeBatches().forEach(batch -> chunk.put(batch.bytes()));
        return chunk.flip();
    }

    /** Returns the collected batches, each in its own buffer, and starts the next chunk. */
    public List<RecordBatch> takeBatches() {
        List<RecordBatch> taken = batches;
        batches = new ArrayList<>();
        sizeBytes = 0;
        return taken;
    }
}
