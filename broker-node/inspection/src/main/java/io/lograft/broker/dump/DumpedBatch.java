package io.lograft.broker.dump;

import io.lograft.record.BatchFault;
import io.lograft.record.BatchHeader;
import io.lograft.record.DecodedRecord;
import java.nio.ByteBuffer;
import java.util.function.Consumer;

/**
 * A record batch, or a message of an older format, that {@code log dump} read from a segment file, with its position.
 */
interface DumpedBatch {
    long position();

    int sizeBytes();

    long baseOffset();

    long lastOffset();

    long maxTimestampMs();

    int recordCount();

    /** Returns whether the checksum matches. */
    boolean isValid();

    /** The header of a batch of format 2; null for older formats. */
    BatchHeader header();

    /** Returns the bytes, or null if the batch is too large to load. */
    ByteBuffer bytes();

    /** Hands out the records in order; returns the fault that stops it, null at the end. */
    BatchFault forEachRecord(Consumer<DecodedRecord> consumer);

    default long nextOffset() {
        return lastOffset() + 1;
    }
}
