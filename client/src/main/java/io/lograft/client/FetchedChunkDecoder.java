package io.lograft.client;

import io.lograft.client.transport.FetchedChunk;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.record.BatchFault;
import io.lograft.record.BatchReader;
import io.lograft.record.Compression;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import java.util.List;
import java.util.Optional;

/**
 * Decodes a fetched chunk of batches into consumer records. It stops when a poll is full, and resumes in the next one.
 * Owned by: the consumer's thread.
 */
final class FetchedChunkDecoder {
    /** A batch that expands to more is measured first, and decompressed only if there is memory for it. */
    private static final int UNMEASURED_BYTES_MAX = 4 << 20;

    /** The estimated memory overhead of one header as an object in a message. */
    private static final int HEADER_COST_BYTES = 256;

    private final ConsumerMemoryTracker held;
    private final FetchedChunk chunk;
    private final boolean verifiesChecksums;
    private final BatchReader batches;
    private RecordBatch batch;
    private RecordCursor cursor;
    private Failure failure;
    /** The memory taken for decompressing the batch. */
    private int plainBytes;

    FetchedChunkDecoder(FetchedChunk chunk, boolean verifiesChecksums, ConsumerMemoryTracker held) {
        this.held = held;
        this.chunk = chunk;
        this.verifiesChecksums = verifiesChecksums;
        this.batches = chunk.records() == null ? null : BatchReader.over(chunk.records());
    }

    FetchedChunk chunk() {
        return chunk;
    }

    /** Returns why {@link #read} cannot continue, or null if it can. */
    Failure failure() {
        return failure;
    }

    /**
     * Adds records until {@code out} has {@code max}, and returns true once the chunk is exhausted. After corrupt data,
     * every call returns false, and {@link #failure} describes the error.
     */
    boolean read(ConsumerPartitionState partition, List<ConsumerRecord> out, int max) {
        while (failure == null) {
            if (cursor == null && out.isEmpty()) {
                held.releaseFinished();
            } else if (cursor == null && held.isPollFull()) {
                return false;
            }
            if (cursor == null && !nextBatch(partition)) {
                return failure == null;
            }
            while (cursor != null && failure == null) {
                if (out.size() >= max) {
                    return false;
                }
                readRecord(partition, out);
            }
        }
        return false;
    }

    private void readRecord(ConsumerPartitionState partition, List<ConsumerRecord> out) {
        if (cursor.advance()) {
            long offset = cursor.record().offset();
            if (offset >= partition.position() && takeForHeaders(cursor.record())) {
                out.add(new ConsumerRecord(chunk.partition(), cursor.record(), batch.header()));
                partition.advanceTo(offset + 1, batch.leaderEpoch());
            }
        } else if (cursor.fault().isPresent()) {
            damaged(cursor.fault());
        } else {
            if (partition.position() < batch.nextOffset()) {
                partition.advanceTo(batch.nextOffset(), batch.leaderEpoch());
            }
            cursor = null;
            held.finished(plainBytes);
            plainBytes = 0;
        }
    }

    /** Marks the chunk as consumed, so that its memory can be released. */
    void finish() {
        held.finished((long) plainBytes + chunk.sizeBytes());
    }

    private boolean takeForHeaders(DecodedRecord record) {
        if (record.headerCount() == 0 || !held.isBounded()) {
            return true;
        }
        long bytes = (long) record.headerCount() * HEADER_COST_BYTES + 2L * record.headersSizeBytes();
        boolean isTaken = take(bytes);
        held.finished(isTaken ? bytes : 0);
        return isTaken;
    }

    private boolean openWithinMemory() {
        RecordCursor ordinary = batch.records(UNMEASURED_BYTES_MAX);
        boolean isLarge = ordinary.fault()
                .filter(fault -> fault.code() == ErrorCode.RECORD_TOO_LARGE)
                .isPresent();
        int bytes = isLarge ? batch.plainSizeBytes() : ordinary.decompressedBytes();
        if (bytes > 0 && !take(bytes)) {
            return false;
        }
        plainBytes = bytes;
        cursor = isLarge ? batch.recordsOfSize(bytes) : ordinary;
        return true;
    }

    private boolean take(long bytes) {
        long neededBytes = bytes + plainBytes + chunk.sizeBytes();
        if (neededBytes > held.bytesMax()) {
            failure = new Failure(
                    ErrorCode.RECORD_TOO_LARGE,
                    "the batch at offset " + batch.baseOffset() + " of partition " + chunk.partition() + " takes "
                            + neededBytes + " bytes to read, but the memory for one reader is " + held.bytesMax());
        } else if (!held.tryTake(bytes)) {
            failure = FetchedChunk.NO_MEMORY;
        }
        return failure == null;
    }

    private boolean nextBatch(ConsumerPartitionState partition) {
        while (batches.advance()) {
            batch = batches.batch();
            if (batch.lastOffset() < partition.position()) {
                continue;
            }
            if (verifiesChecksums && !batch.verifyCrc()) {
                failure = new Failure(
                        ErrorCode.CORRUPT_BATCH,
                        "the batch at offset " + batch.baseOffset() + " of partition " + chunk.partition()
                                + " fails its checksum");
                return false;
            }
            if (batch.header().isControl()) {
                partition.advanceTo(batch.nextOffset(), batch.leaderEpoch());
                continue;
            }
            Optional<String> unusable =
                    Compression.forBits(batch.header().codecBits()).flatMap(Compression::whyUnusable);
            if (unusable.isPresent()) {
                failure = new Failure(
                        ErrorCode.UNSUPPORTED_COMPRESSION, "partition " + chunk.partition() + ": " + unusable.get());
                return false;
            }
            if (held.isBounded()) {
                return openWithinMemory();
            }
            cursor = batch.records();
            return true;
        }
        damaged(batches.fault());
        return false;
    }

    private void damaged(Optional<BatchFault> fault) {
        fault.ifPresent(found ->
                failure = new Failure(found.code(), "partition " + chunk.partition() + ": " + found.message()));
    }
}
