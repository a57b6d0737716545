package io.lograft.broker.log;

import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;
import io.lograft.record.BatchHeader;
import java.util.List;

/** The result of appending batches to a partition's log. */
public sealed interface AppendResult {

    /**
     * The batches are in the log; whether they are on the disk {@link PartitionLog#flushedOffset} says.
     *
     * @param firstOffset offset of the first record
     * @param lastOffset offset of the last record
     * @param maxTimestampMs greatest timestamp of the last batch, the append time where the log stamps by that
     * @param sizeBytes bytes appended
     * @param logAppendTimeMs the time that a broker gave the last batch, -1 if it has its producer's times
     */
    record Appended(long firstOffset, long lastOffset, long maxTimestampMs, int sizeBytes, long logAppendTimeMs)
            implements AppendResult {
        static Appended of(List<BatchHeader> batches, int sizeBytes) {
            BatchHeader last = batches.getLast();
            long appendTimeMs = last.isLogAppendTime() ? last.maxTimestampMs() : -1;
            return new Appended(
                    batches.getFirst().baseOffset(), last.lastOffset(), last.maxTimestampMs(), sizeBytes, appendTimeMs);
        }
    }

    /** Nothing was appended: the batches are damaged or do not continue the log. */
    record Refused(Failure failure) implements AppendResult, FailedResult {
        public Refused(ErrorCode code, String message) {
            this(new Failure(code, message));
        }
    }
}
