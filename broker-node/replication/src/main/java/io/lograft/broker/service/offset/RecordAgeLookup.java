package io.lograft.broker.service.offset;

import io.lograft.broker.log.LogReadResult;
import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.model.Isolation;
import io.lograft.record.BatchReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Looks up the age of the record at an offset, to express consumer lag in seconds. May block on the disk. */
final class RecordAgeLookup {
    /** The most batches that are read in search of a record at or after the offset. */
    private static final int BATCHES_MAX = 100;

    /** Where reading continues, and the timestamp of the first record there; -1 if there is none near by. */
    private record Next(long offset, long timestampMs) {}

    private RecordAgeLookup() {}

    /** Returns the age of the record at an offset of a local leader, within the committed range. */
    static OffsetLookupResult of(
            long requestedOffset,
            ReplicaRuntime partition,
            FetchDecision.Committed committed,
            Isolation isolation,
            RemoteTimestampLookup remote) {
        // An offset below the log start was deleted: the oldest record there is is the next one to read.
        long offset = Math.max(requestedOffset, committed.logStartOffset());
        try {
            Next next = offset < partition.log().logStartOffset()
                    ? new Next(offset, remote.estimateMs(partition, offset))
                    : next(partition, offset, committed.end(isolation));
            long timestampMs = next.timestampMs();
            long ageMs = timestampMs < 0 ? 0 : Math.max(0, System.currentTimeMillis() - timestampMs);
            return OffsetLookupResult.Found.at(next.offset(), timestampMs, partition.log(), committed.leaderEpoch())
                    .withAge(ageMs);
        } catch (IOException broken) {
            return LeaderOffsetLookup.unreadable(partition, broken);
        }
    }

    /**
     * The first record at or behind the offset may be in a later batch. Markers are skipped: a group that commits the
     * offset behind the last record of a transaction would otherwise seem to wait at its marker for ever.
     */
    private static Next next(ReplicaRuntime partition, long offset, long end) throws IOException {
        long behindMarkers = offset;
        long next = offset;
        for (int batches = 0; batches < BATCHES_MAX && next < end; batches++) {
            if (!(partition.read(next, 1, end) instanceof LogReadResult.Batches found)) {
                break;
            }
            for (ByteBuffer slice : found.slices()) {
                BatchReader reader = BatchReader.over(slice);
                while (reader.advance()) {
                    next = reader.batch().lastOffset() + 1;
                    if (reader.batch().header().isControl()) {
                        behindMarkers = next;
                        continue;
                    }
                    List<Long> first = new ArrayList<>(1);
                    reader.batch().outline((recordOffset, timestampMs, hasKey) -> {
                        if (recordOffset >= offset) {
                            first.add(timestampMs);
                        }
                        return first.isEmpty();
                    });
                    if (!first.isEmpty()) {
                        return new Next(behindMarkers, first.getFirst());
                    }
                }
            }
        }
        return new Next(behindMarkers, OffsetLookupResult.NONE);
    }
}
