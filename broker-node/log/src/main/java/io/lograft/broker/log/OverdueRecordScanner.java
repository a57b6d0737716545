package io.lograft.broker.log;

import io.lograft.broker.log.retention.OverdueRecordSearch;
import java.io.IOException;

/** Runs an {@link OverdueRecordSearch} over a log's files. It reads only what has expired. Any thread that may block. */
final class OverdueRecordScanner {
    private OverdueRecordScanner() {}

    /** See {@link PartitionLog#findOverdue}. */
    static long scan(LogView view, OverdueRecordSearch.Rules rules, long fromOffset, long endOffset)
            throws IOException {
        OverdueRecordSearch search = new OverdueRecordSearch(rules);
        long next = Math.max(fromOffset, view.segment(0).baseOffset());
        try {
            while (next < Math.min(endOffset, view.logEndOffset())) {
                SegmentView segment = view.segment(view.segmentOf(next));
                SegmentBatchScanner scanner = segment.seek(next);
                scanner.requireChecksum();
                do {
                    if (scanner.header().nextOffset() > endOffset || !search.accept(scanner.header(), rules.nowMs())) {
                        return search.expiredBelow();
                    }
                    next = scanner.header().nextOffset();
                } while (scanner.nextVerified());
            }
        } catch (CorruptLogException damaged) {
            // The age of a damaged batch is unknown. It stays until it is repaired, or its whole segment expires.
            return search.expiredBelow();
        }
        return search.expiredBelow();
    }
}
