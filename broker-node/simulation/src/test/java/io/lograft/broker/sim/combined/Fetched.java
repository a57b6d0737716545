package io.lograft.broker.sim.combined;

import io.lograft.broker.budget.Tenant;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.replica.FetchDecision;
import io.lograft.broker.service.read.FetchBufferPool;
import io.lograft.broker.service.read.FetchReadResult;
import io.lograft.broker.service.read.FetchStartPosition;
import io.lograft.broker.service.read.PartitionFetchCursor;
import io.lograft.broker.service.read.PartitionFetchCursorFactory;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The answer to one read of committed records.
 *
 * @param nextOffset where the reader continues
 * @param lastEpoch of the batch before that offset
 */
record Fetched(
        List<SeenRecord> records,
        long nextOffset,
        int lastEpoch,
        long lastStableOffset,
        long highWatermark,
        Optional<FetchDecision.Refused> refusal) {
    private static final int BYTES_MAX = 2_000;

    /** Waits for the verdict and for a download, but not for new records. */
    static CompletableFuture<Fetched> by(
            PartitionFetchCursorFactory reader, PartitionId partition, FetchStartPosition start, EventLoop loop) {
        Read read = new Read(start);
        read.cursor = reader.open(partition, start, Tenant.UNKNOWN, loop, read::proceed);
        read.proceed();
        return read.answer;
    }

    private static final class Read {
        private final FetchStartPosition start;
        private final CompletableFuture<Fetched> answer = new CompletableFuture<>();
        private PartitionFetchCursor cursor;
        private long nextOffset;
        private int lastEpoch;

        Read(FetchStartPosition start) {
            this.start = start;
            this.nextOffset = start.offset();
            this.lastEpoch = start.lastReadEpoch();
        }

        void proceed() {
            if (answer.isDone() || !cursor.isValidated()) {
                return;
            }
            List<SeenRecord> records = cursor.poll() ? read() : List.of();
            if (nextOffset > start.offset() || cursor.state().refusal().isPresent() || !cursor.isBehind()) {
                cursor.close();
                answer.complete(new Fetched(
                        records,
                        nextOffset,
                        lastEpoch,
                        cursor.lastStableOffset(),
                        cursor.highWatermark(),
                        cursor.state().refusal()));
            }
        }

        private List<SeenRecord> read() {
            try (FetchBufferPool.Loan loan = FetchBufferPool.unpooled().loan()) {
                FetchReadResult.Batches batches =
                        cursor.read(BYTES_MAX, Integer.MAX_VALUE, loan).batchesOrNone();
                List<SeenRecord> records = SeenRecord.in(batches.slices(), header -> {
                    nextOffset = header.nextOffset();
                    lastEpoch = header.leaderEpoch();
                    return !batches.aborted().covers(header);
                });
                records.removeIf(record -> record.offset() < start.offset());
                return records;
            }
        }
    }
}
