package io.lograft.record;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the batches of another cluster's partition as this cluster takes them. Records, offsets, times and codecs
 * stay. Here the offsets of a log have no gap: where the other log has one, or something that no consumer sees, a batch
 * without records stands for them. Producers and transactions stay behind, as their ids name others here.
 */
public final class ChunkBuilder {
    /** A request with more takes no less time for each byte. */
    private static final int CHUNK_BYTES = 1 << 20;

    private static final int BATCHES_MAX = 500;

    private List<RecordBatch> batches = new ArrayList<>();
    private int sizeBytes;
    private long nextOffset;

    /** Begins at this offset. */
    public ChunkBuilder(long nextOffset) {
        this.nextOffset = nextOffset;
    }

    /** Where the next batch belongs. */
    public long nextOffset() {
        return nextOffset;
    }

    /** Takes a copy of a batch that consumers see, so that a log which keeps it does not keep the buffer around it. */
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

    /** Passes over offsets that have no record. */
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

    /** True where this batch had better begin a new chunk. */
    public boolean isFullFor(RecordBatch batch) {
        return !isEmpty()
                && (sizeBytes + BatchHeader.SIZE_BYTES + batch.sizeBytes() > CHUNK_BYTES
                        || batches.size() >= BATCHES_MAX);
    }

    public boolean isEmpty() {
        return batches.isEmpty();
    }

    /** The collected batches in one buffer; the next chunk goes on behind them. */
    public ByteBuffer take() {
        ByteBuffer chunk = ByteBuffer.allocate(sizeBytes);
        takeBatches().forEach(batch -> chunk.put(batch.bytes()));
        return chunk.flip();
    }

    /** The same with each batch in a buffer of its own. */
    public List<RecordBatch> takeBatches() {
        List<RecordBatch> taken = batches;
        batches = new ArrayList<>();
        sizeBytes = 0;
        return taken;
    }
}
