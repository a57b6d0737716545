package io.lograft.broker.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.Compactions.Seen;
import io.lograft.broker.log.cache.SegmentReadCache;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchOptions;
import io.lograft.record.BatchReader;
import io.lograft.record.Compression;
import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import io.lograft.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Batches of transactions for tests, and what a reader of committed records gets. */
final class Transactions {
    static final long TIME_MS = 1000;

    private Transactions() {}

    static ByteBuffer batch(long producerId, int epoch, int sequence, String... keysAndValues) {
        BatchOptions options = BatchOptions.idempotent(Compression.NONE, producerId, (short) epoch, sequence)
                .withFlags(BatchHeader.TRANSACTIONAL_ATTRIBUTE);
        return Compactions.batch(options, TIME_MS, keysAndValues);
    }

    static ByteBuffer marker(long producerId, int epoch, TransactionMarker.Outcome outcome, int number) {
        return new TransactionMarker(producerId, (short) epoch, outcome, number).toBatch(TIME_MS);
    }

    /**
     * Reads in steps, and filters as Kafka's consumer does: a producer's batches are skipped from the first offset of
     * an aborted transaction up to its next abort marker.
     */
    static List<Seen> readCommitted(PartitionLog log, long from, long end, int maxBytes) throws IOException {
        List<Seen> seen = new ArrayList<>();
        for (long next = from; next < end; ) {
            ReadCommittedResult read = log.readCommitted(
                    next, new LogReadSizeLimit(maxBytes, Integer.MAX_VALUE), end, SegmentReadCache.unshared());
            LogReadResult.Batches batches = (LogReadResult.Batches) read.read();
            if (batches.nextOffset() == next) {
                // The batch reaches over the end.
                break;
            }
            filter(batches, new ArrayList<>(read.aborted()), seen);
            next = batches.nextOffset();
        }
        return seen.stream().filter(record -> record.offset() >= from).toList();
    }

    private static void filter(LogReadResult.Batches batches, List<AbortedTransaction> aborted, List<Seen> seen) {
        Set<Long> skipped = new HashSet<>();
        for (ByteBuffer slice : batches.slices()) {
            for (BatchReader reader = BatchReader.over(slice); reader.advance(); ) {
                RecordBatch batch = reader.batch();
                BatchHeader header = batch.header();
                for (AbortedTransaction each : List.copyOf(aborted)) {
                    if (each.firstOffset() <= header.lastOffset()) {
                        skipped.add(each.producerId());
                        aborted.remove(each);
                    }
                }
                if (header.isControl()) {
                    if (TransactionMarker.read(batch.bytes(), 0).orElseThrow().outcome()
                            == TransactionMarker.Outcome.ABORT) {
                        skipped.remove(header.producerId());
                    }
                } else if (!header.isTransactional() || !skipped.contains(header.producerId())) {
                    for (RecordCursor records = batch.records(); records.advance(); ) {
                        DecodedRecord record = records.record();
                        String value = record.hasValue() ? new String(record.value(), UTF_8) : null;
                        seen.add(new Seen(record.offset(), TIME_MS, new String(record.key(), UTF_8), value));
                    }
                }
            }
        }
    }

    /** Has a follower start over at the leader's log start, and copy everything. */
    static void refill(PartitionLog follower, PartitionLog leader, long nowMs) throws IOException {
        long start = leader.logStartOffset();
        follower.startOver(start, leader.compactionCheckpoint().tombstonesGoneBelow(), leader.producersBelow(start));
        while (follower.logEndOffset() < leader.logEndOffset()) {
            var read = (LogReadResult.Batches) leader.read(follower.logEndOffset(), 400, Long.MAX_VALUE);
            for (ByteBuffer slice : read.slices()) {
                assertThat(follower.appendAsFollower(slice, nowMs)).isInstanceOf(AppendResult.Appended.class);
            }
        }
    }
}
