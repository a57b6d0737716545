package io.lograft.broker.coordinator;

import com.google.protobuf.ByteString;
import io.lograft.broker.log.LogReadResult;
import io.lograft.record.BatchFault;
import io.lograft.record.BatchReader;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordCursor;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * Loads a coordinator's state by replaying the committed records of one partition of its internal topic, up to an end
 * offset. Owned by: the coordinator's event loop for that partition.
 *
 * <p>These logs roll early, and are compacted first. So a load reads about twice the live state, the newest segment,
 * and the tombstones of the last {@code delete.retention.ms}.
 */
final class CoordinatorLogReader {
    private static final int STEP_BYTES = 1 << 20;

    private final CoordinatorLogAccess partition;
    private final long endOffset;
    private final CoordinatorCore<?, ?> core;
    private long nextOffset = -1;
    private long recordCount;

    /** The result of one read step. */
    enum Progress {
        /** There is more to be read at once. */
        MORE,
        /** The next records are not committed yet. */
        WAITING,
        DONE
    }

    CoordinatorLogReader(CoordinatorLogAccess partition, long endOffset, CoordinatorCore<?, ?> core) {
        this.partition = partition;
        this.endOffset = endOffset;
        this.core = core;
    }

    /** Reads the next piece; may wait for the disk. */
    Progress readNext() throws IOException {
        long committed = partition.view().highWatermark();
        if (nextOffset < 0) {
            nextOffset = partition.view().logStartOffset();
        }
        if (nextOffset >= endOffset) {
            return Progress.DONE;
        }
        if (nextOffset >= committed) {
            return Progress.WAITING;
        }
        switch (partition.read(nextOffset, STEP_BYTES, Math.min(committed, endOffset))) {
            case LogReadResult.Batches batches -> {
                if (batches.sizeBytes() == 0) {
                    return Progress.WAITING;
                }
                for (ByteBuffer slice : batches.slices()) {
                    readAll(slice);
                }
                nextOffset = batches.nextOffset();
            }
            case LogReadResult.OutOfRange outside -> nextOffset = Math.max(nextOffset, outside.logStartOffset());
        }
        return nextOffset >= endOffset ? Progress.DONE : Progress.MORE;
    }

    private void readAll(ByteBuffer slice) throws IOException {
        BatchReader reader = BatchReader.over(slice);
        while (reader.advance()) {
            RecordCursor records = reader.batch().records();
            while (records.advance()) {
                read(records.record());
            }
            check(records.fault());
        }
        check(reader.fault());
    }

    private void check(Optional<BatchFault> fault) throws IOException {
        if (fault.isPresent()) {
            throw new IOException(partition.name() + ": " + fault.get().message());
        }
    }

    private void read(DecodedRecord record) throws IOException {
        if (record.offset() < nextOffset || !record.hasKey()) {
            return;
        }
        ByteString key = ByteString.copyFrom(record.keyBuffer());
        Optional<ByteString> value =
                record.hasValue() ? Optional.of(ByteString.copyFrom(record.valueBuffer())) : Optional.empty();
        try {
            core.replay(new CoordinatorRecord(key, value));
        } catch (IOException | IllegalArgumentException malformed) {
            throw new IOException(
                    partition.name() + ": the record at offset " + record.offset() + " cannot be decoded", malformed);
        }
        recordCount++;
    }

    long recordCount() {
        return recordCount;
    }
}
