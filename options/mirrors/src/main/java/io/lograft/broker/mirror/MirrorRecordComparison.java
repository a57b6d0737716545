package io.lograft.broker.mirror;

import io.lograft.record.DecodedRecord;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordCursor;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Compares an offset range of a mirrored partition with its source, record by record, and holds the result. Pure.
 *
 * @param unmatchedCount the number of records that only one side has, where compaction or an aborted transaction can
 *     explain the difference
 */
public record MirrorRecordComparison(long equalCount, long unmatchedCount, Optional<String> difference) {

    /** The offsets from the first to below the second. In a compacted topic each side removes records by itself. */
    public record Scope(long fromOffset, long toOffset, boolean isCompacted) {}

    public static MirrorRecordComparison of(List<RecordBatch> own, List<RecordBatch> source, Scope scope) {
        Side here = new Side(own, scope);
        Side there = new Side(source, scope);
        long equal = 0;
        long unmatched = 0;
        while (here.record != null || there.record != null) {
            long offset = Math.min(here.offset(), there.offset());
            if (here.offset() == there.offset()) {
                if (!isSame(here.record, there.record)) {
                    return differs(equal, unmatched, "the source has another record at offset " + offset);
                }
                equal++;
                here.advance();
                there.advance();
            } else if (here.offset() == offset) {
                // A topic that was once the source itself still has its aborted records.
                if (!scope.isCompacted() && !here.isTransactional) {
                    return differs(equal, unmatched, "the source no longer has the record at offset " + offset);
                }
                unmatched++;
                here.advance();
            } else {
                if (!scope.isCompacted()) {
                    return differs(
                            equal,
                            unmatched,
                            "the source has a record at offset " + offset + ", and the copy has none");
                }
                unmatched++;
                there.advance();
            }
        }
        return new MirrorRecordComparison(equal, unmatched, Optional.empty());
    }

    private static MirrorRecordComparison differs(long equal, long unmatched, String how) {
        return new MirrorRecordComparison(equal, unmatched, Optional.of(how));
    }

    private static boolean isSame(DecodedRecord one, DecodedRecord other) {
        return one.timestampMs() == other.timestampMs()
                && Objects.equals(one.keyBuffer(), other.keyBuffer())
                && Objects.equals(one.valueBuffer(), other.valueBuffer())
                && one.headers().equals(other.headers());
    }

    /** Walks over the records of one side that lie in the scope. */
    private static final class Side {
        private final Iterator<RecordBatch> batches;
        private final Scope scope;
        private RecordCursor records;
        private boolean isTransactional;

        /** Null at the end. */
        private DecodedRecord record;

        private Side(List<RecordBatch> batches, Scope scope) {
            this.batches = batches.stream()
                    .filter(batch -> !batch.header().isControl())
                    .filter(batch -> batch.nextOffset() > scope.fromOffset() && batch.baseOffset() < scope.toOffset())
                    .iterator();
            this.scope = scope;
            advance();
        }

        private long offset() {
            return record == null ? Long.MAX_VALUE : record.offset();
        }

        private void advance() {
            record = null;
            while (record == null) {
                if (records != null && records.advance()) {
                    long offset = records.record().offset();
                    record = offset >= scope.fromOffset() && offset < scope.toOffset() ? records.record() : null;
                } else if (batches.hasNext()) {
                    RecordBatch batch = batches.next();
                    isTransactional = batch.header().isTransactional();
                    records = batch.records();
                } else {
                    return;
                }
            }
        }
    }
}
