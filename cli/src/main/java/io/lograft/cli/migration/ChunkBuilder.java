package io.lograft.cli.migration;

import io.lograft.record.BatchHeader;
import io.lograft.record.BatchRewriter;
import io.lograft.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/**
 * Collects the batches of a Kafka's partition as this cluster takes them. Records, offsets, times and codecs stay. Here
 * the offsets of a log have no gap: where Kafka's has one, or something that no consumer sees, a batch without records
 * stands for them. Producers and transactions stay behind, as their ids name others here.
 */
final class ChunkBuilder {
    /** A request with more takes no less time for each byte. */
    private static final int CHUNK_BYTES = 1 << 20;

    private static final int BATCHES_MAX = 500;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private int batchCount;
    private long nextOffset;

    /** Begins at this offset. */
    ChunkBuilder(long nextOffset) {
        this.nextOffset = nextOffset;
    }

    /** Where the next batch belongs. */
    long nextOffset() {
        return nextOffset;
    }

    /** Takes a batch that consumers see; the bytes are changed. */
    void add(RecordBatch batch) {
        if (batch.baseOffset() < nextOffset) {
            throw new IllegalArgumentException(
                    "a batch begins at offset " + batch.baseOffset() + ", the one before ends at " + nextOffset);
        }
        fillTo(batch.baseOffset());
        batch.assign(batch.baseOffset(), 0);
        if (batch.header().hasProducer() || batch.header().isTransactional()) {
            batch.forgetProducer();
        }
        append(batch.bytes(), batch.nextOffset());
    }

    /** Passes over offsets that have no record. */
    void fillTo(long offset) {
        while (nextOffset < offset) {
            long next = Math.min(offset, nextOffset + Integer.MAX_VALUE);
            append(BatchRewriter.filler(nextOffset, next - 1, 0), next);
        }
    }

    private void append(ByteBuffer batch, long next) {
        byte[] copy = new byte[batch.remaining()];
        batch.get(copy);
        bytes.writeBytes(copy);
        batchCount++;
        nextOffset = next;
    }

    /** True where this batch had better begin a new chunk. */
    boolean isFullFor(RecordBatch batch) {
        return batchCount > 0
                && (bytes.size() + BatchHeader.SIZE_BYTES + batch.sizeBytes() > CHUNK_BYTES
                        || batchCount >= BATCHES_MAX);
    }

    boolean isEmpty() {
        return batchCount == 0;
    }

    /** The collected batches; the next chunk goes on behind them. */
    ByteBuffer take() {
        ByteBuffer chunk = ByteBuffer.wrap(bytes.toByteArray());
        bytes.reset();
        batchCount = 0;
        return chunk;
    }
}
