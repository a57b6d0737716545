package io.lograft.broker.service.offset;

import io.lograft.broker.log.LogRead;
import io.lograft.broker.replica.FetchVerdict;
import io.lograft.broker.replica.runtime.PartitionRuntime;
import io.lograft.record.BatchReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** How old the record at an offset is, for the lag in seconds. May wait for the disk. */
final class RecordAges {
    /** Batches in a row without a record at or behind the offset are looked at up to this number. */
    private static final int BATCHES_MAX = 100;

    private RecordAges() {}

    /** The age at an offset of a partition that is led here and committed as the verdict says. */
    static OffsetFinding of(long asked, PartitionRuntime partition, FetchVerdict.Committed committed) {
        // An offset below the log start was deleted: the oldest record there is is the next one to read.
        long offset = Math.max(asked, committed.logStartOffset());
        try {
            long timestampMs = offset < committed.highWatermark()
                    ? timestampMs(partition, offset, committed.highWatermark())
                    : OffsetFinding.NONE;
            long ageMs = timestampMs < 0 ? 0 : Math.max(0, System.currentTimeMillis() - timestampMs);
            return OffsetFinding.Found.at(offset, timestampMs, partition.log(), committed.leaderEpoch())
                    .withAge(ageMs);
        } catch (IOException broken) {
            return LeaderOffsets.unreadable(partition, broken);
        }
    }

    /**
     * The timestamp of the first record at or behind the offset, which may be in a later batch; -1 where there is none
     * near by.
     */
    private static long timestampMs(PartitionRuntime partition, long offset, long highWatermark) throws IOException {
        long next = offset;
        for (int batches = 0; batches < BATCHES_MAX && next < highWatermark; batches++) {
            if (!(partition.read(next, 1, highWatermark) instanceof LogRead.Batches found)) {
                return -1;
            }
            for (ByteBuffer slice : found.slices()) {
                BatchReader reader = BatchReader.over(slice);
                while (reader.advance()) {
                    List<Long> first = new ArrayList<>(1);
                    reader.batch().outline((recordOffset, timestampMs, hasKey) -> {
                        if (recordOffset >= offset) {
                            first.add(timestampMs);
                        }
                        return first.isEmpty();
                    });
                    if (!first.isEmpty()) {
                        return first.getFirst();
                    }
                    next = reader.batch().lastOffset() + 1;
                }
            }
        }
        return -1;
    }
}
