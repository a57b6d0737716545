package io.lograft.broker.gateway;

import io.lograft.client.LograftException;
import io.lograft.client.ReadMemory;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.LogRecord;
import io.lograft.record.BatchFault;
import io.lograft.record.BatchReader;
import io.lograft.record.Compression;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Collects the records of one {@code FetchOne} response from batches. The records refer to the bytes of their batches,
 * so those stay charged to the call's memory. Owned by: the call's thread.
 */
final class FetchOneRecordCollector {
    /** A batch that expands to more is measured first, and decompressed only if there is memory for it. */
    private static final int UNMEASURED_BYTES_MAX = 4 << 20;
    /** No further batch is opened once the records keep so much in memory. */
    private static final int HELD_BYTES_MAX = 4 << 20;
    /** The estimated memory of one header as an object in a message. */
    private static final int HEADER_COST_BYTES = 256;

    private final TopicPartition partition;
    private final SimpleApiBackend.Limits limits;
    private final ReadMemory memory;
    private final List<LogRecord> records = new ArrayList<>();
    private long nextOffset;
    private long sizeBytes;
    private long heldBytes;
    private boolean isFull;

    FetchOneRecordCollector(TopicPartition partition, long offset, SimpleApiBackend.Limits limits, ReadMemory memory) {
        this.partition = partition;
        this.nextOffset = offset;
        this.limits = limits;
        this.memory = memory;
    }

    List<LogRecord> records() {
        return records;
    }

    /** Returns the first offset that is neither collected nor skipped. */
    long nextOffset() {
        return nextOffset;
    }

    /** Returns the size of the records as messages. */
    long sizeBytes() {
        return sizeBytes;
    }

    boolean isFull() {
        return isFull;
    }

    /**
     * Adds records until the response is full. Returns false if there is no memory for the next one now, and throws
     * {@link LograftException} if it can never be read. The records before it stay in both cases.
     */
    boolean add(ByteBuffer chunk) {
        BatchReader batches = BatchReader.over(chunk);
        int chunkBytes = chunk.remaining();
        try {
            if (!take(chunkBytes, chunkBytes)) {
                return false;
            }
            while (!isFull && batches.advance()) {
                if (batches.batch().lastOffset() >= nextOffset && !add(batches.batch(), chunkBytes)) {
                    return false;
                }
                releaseIfEmpty(chunkBytes);
                isFull |= heldBytes >= HELD_BYTES_MAX && !records.isEmpty();
            }
            batches.fault().ifPresent(this::raise);
            return true;
        } finally {
            releaseIfEmpty(0);
        }
    }

    private boolean add(RecordBatch batch, int chunkBytes) {
        if (!batch.verifyCrc()) {
            throw new LograftException(
                    ErrorCode.CORRUPT_BATCH,
                    "the batch at offset " + batch.baseOffset() + " of partition " + partition + " fails its checksum");
        }
        if (batch.header().isControl()) {
            nextOffset = batch.nextOffset();
            return true;
        }
        Compression.forBits(batch.header().codecBits())
                .flatMap(Compression::whyUnusable)
                .ifPresent(why -> raise(new BatchFault(ErrorCode.UNSUPPORTED_COMPRESSION, why)));
        RecordCursor ordinary = batch.records(UNMEASURED_BYTES_MAX);
        boolean isLarge = ordinary.fault().map(BatchFault::code).equals(Optional.of(ErrorCode.RECORD_TOO_LARGE));
        int plainBytes = isLarge ? batch.plainSizeBytes() : ordinary.decompressedBytes();
        long batchBytes = (long) chunkBytes + plainBytes;
        if (!take(plainBytes, batchBytes)) {
            return false;
        }
        RecordCursor cursor = isLarge ? batch.recordsOfSize(plainBytes) : ordinary;
        while (cursor.advance()) {
            DecodedRecord record = cursor.record();
            if (record.offset() < nextOffset) {
                continue;
            }
            long headerBytes = (long) record.headerCount() * HEADER_COST_BYTES + 2L * record.headersSizeBytes();
            if (record.headerCount() > 0 && !take(headerBytes, batchBytes + headerBytes)) {
                return false;
            }
            collect(SimpleApiRecordConverter.fromBatch(partition, record));
            if (isFull) {
                return true;
            }
        }
        cursor.fault().ifPresent(this::raise);
        nextOffset = batch.nextOffset();
        return true;
    }

    private void collect(LogRecord record) {
        if (!records.isEmpty() && sizeBytes + record.getSerializedSize() > limits.sizeBytesMax()) {
            isFull = true;
            return;
        }
        records.add(record);
        sizeBytes += record.getSerializedSize();
        nextOffset = record.getOffset() + 1;
        isFull = records.size() >= limits.recordsMax();
    }

    /** {@code neededBytes} is all that the next record needs at once, these bytes included. */
    private boolean take(long bytes, long neededBytes) {
        if (bytes == 0) {
            return true;
        }
        if (neededBytes > memory.bytesMax()) {
            throw new LograftException(
                    ErrorCode.RECORD_TOO_LARGE,
                    "the batch at offset " + nextOffset + " of partition " + partition + " takes " + neededBytes
                            + " bytes to read, but the memory for one reader is " + memory.bytesMax());
        }
        boolean isTaken = memory.tryTake(bytes);
        heldBytes += isTaken ? bytes : 0;
        return isTaken;
    }

    private void releaseIfEmpty(long keptBytes) {
        if (records.isEmpty() && heldBytes > keptBytes) {
            memory.release(heldBytes - keptBytes);
            heldBytes = keptBytes;
        }
    }

    private void raise(BatchFault fault) {
        throw new LograftException(fault.code(), "partition " + partition + ": " + fault.message());
    }
}
