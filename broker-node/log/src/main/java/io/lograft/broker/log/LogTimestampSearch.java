package io.lograft.broker.log;

import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.state.OffsetAndTime;
import io.lograft.record.BatchFault;
import io.lograft.record.BatchHeader;
import io.lograft.record.RecordBatch;
import io.lograft.record.RecordOutlines;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds records by timestamp in a partition's log, between the log start and a given end offset. Each instance runs one
 * search over one {@code LogView}, on one thread.
 *
 * <p>The time index only suggests where to begin scanning. Every scanned batch is verified, and index entries that
 * contradict each other or the batches are ignored. So a damaged index entry causes a scan of the whole segment or an
 * error, but never a wrong result.
 */
final class LogTimestampSearch {
    private final LogView view;
    private final long start;
    private final long end;

    private LogTimestampSearch(LogView view, long endOffsetExclusive) {
        this.view = view;
        this.start = view.logStartOffset();
        this.end = Math.min(endOffsetExclusive, view.logEndOffset());
    }

    /** The first record below the end and not below the log start with this timestamp or a later one. */
    static Optional<OffsetAndTime> find(LogView view, long timestampMs, long endOffsetExclusive) throws IOException {
        LogTimestampSearch search = new LogTimestampSearch(view, endOffsetExclusive);
        Optional<OffsetAndTime> found;
        try {
            found = search.first(timestampMs);
        } catch (CorruptLogException damage) {
            LogReader.requireNoKnownDamage(view, damage.offset());
            throw damage;
        }
        search.requireNoDamageBefore(found.map(OffsetAndTime::offset).orElse(search.end));
        return found;
    }

    /** The record with the greatest timestamp below the end and not below the log start, the first of them. */
    static Optional<OffsetAndTime> findGreatest(LogView view, long endOffsetExclusive) throws IOException {
        LogTimestampSearch search = new LogTimestampSearch(view, endOffsetExclusive);
        search.requireNoDamageBefore(search.end);
        try {
            return search.greatest();
        } catch (CorruptLogException damage) {
            LogReader.requireNoKnownDamage(view, damage.offset());
            throw damage;
        }
    }

    /**
     * Fails if a damaged range may hold a better result, since the indexes may lack its timestamps. A range that no copy has
     * is assumed to be no newer than the record after it, so that it does not block all later lookups.
     */
    private void requireNoDamageBefore(long offset) throws DamagedRangeException {
        for (DamagedRange range : view.damage().from(start)) {
            boolean isPassed = range.endOffset() < offset
                    && view.damage().unavailableFrom(range.startOffset()).isPresent();
            if (range.startOffset() < offset && !isPassed) {
                throw new DamagedRangeException(view, range, ", and may have records of that time");
            }
        }
    }

    private List<SegmentView> segments() {
        List<SegmentView> segments = new ArrayList<>();
        for (int i = view.segmentOf(start); i < view.segmentCount(); i++) {
            if (view.segment(i).baseOffset() < end) {
                segments.add(view.segment(i));
            }
        }
        return segments;
    }

    private Optional<OffsetAndTime> first(long timestampMs) throws IOException {
        for (SegmentView segment : segments()) {
            if (segment.maxTimestampMs() >= timestampMs) {
                var found = firstIn(segment, timestampMs);
                if (found.isPresent()) {
                    return found;
                }
            }
        }
        return Optional.empty();
    }

    private Optional<OffsetAndTime> firstIn(SegmentView segment, long timestampMs) throws IOException {
        Walk walk = new Walk(segment, walkFrom(segment, entryBelow(segment, timestampMs)));
        while (walk.next()) {
            if (walk.header().maxTimestampMs() >= timestampMs) {
                List<OffsetAndTime> found = new ArrayList<>(1);
                walk.outline((offset, recordMs, hasKey) -> {
                    if (offset >= start && offset < end && recordMs >= timestampMs) {
                        found.add(new OffsetAndTime(offset, recordMs));
                    }
                    return found.isEmpty();
                });
                if (!found.isEmpty()) {
                    return Optional.of(found.getFirst());
                }
            }
        }
        return Optional.empty();
    }

    private Optional<OffsetAndTime> greatest() throws IOException {
        List<SegmentView> candidates = segments();
        candidates.sort(Comparator.comparingLong(SegmentView::maxTimestampMs)
                .reversed()
                .thenComparingLong(SegmentView::baseOffset));
        Optional<OffsetAndTime> best = Optional.empty();
        for (SegmentView segment : candidates) {
            // A segment's greatest timestamp is only an upper bound: its record may lie below the log start or beyond
            // the end.
            if (best.isPresent() && best.get().timestampMs() > segment.maxTimestampMs()) {
                break;
            }
            best = greater(best, greatestIn(segment));
        }
        return best;
    }

    private static Optional<OffsetAndTime> greater(Optional<OffsetAndTime> one, Optional<OffsetAndTime> other) {
        if (one.isEmpty() || other.isEmpty()) {
            return one.or(() -> other);
        }
        long difference = one.get().timestampMs() - other.get().timestampMs();
        boolean isFirst = one.get().offset() < other.get().offset();
        return difference > 0 || (difference == 0 && isFirst) ? one : other;
    }

    private Optional<OffsetAndTime> greatestIn(SegmentView segment) throws IOException {
        var claimed = firstIn(segment, segment.maxTimestampMs());
        if (claimed.isPresent()) {
            return claimed;
        }
        // The records behind the last entry below the end are few; they decide unless its batch lies below the start,
        // too.
        int entry = lastEntryBelowEnd(segment);
        if (entry > 0) {
            var late = greatestFrom(segment, walkFrom(segment, entry));
            boolean isDecided = late.isPresent()
                    && late.get().timestampMs() >= segment.times().key(entry);
            if (isDecided) {
                return late;
            }
        }
        return greatestFrom(segment, segment.baseOffset());
    }

    private int lastEntryBelowEnd(SegmentView segment) throws IOException {
        int low = 0;
        int high = segment.times().count() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            if (segment.baseOffset() + segment.times().value(middle) < end) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    private Optional<OffsetAndTime> greatestFrom(SegmentView segment, long from) throws IOException {
        Optional<OffsetAndTime> best = Optional.empty();
        Walk walk = new Walk(segment, from);
        while (walk.next()) {
            if (best.isEmpty() || walk.header().maxTimestampMs() > best.get().timestampMs()) {
                List<Optional<OffsetAndTime>> greatest = new ArrayList<>(List.of(best));
                walk.outline((offset, recordMs, hasKey) -> {
                    if (offset >= start && offset < end) {
                        greatest.set(0, greater(greatest.getFirst(), Optional.of(new OffsetAndTime(offset, recordMs))));
                    }
                    return true;
                });
                best = greatest.getFirst();
            }
        }
        return best;
    }

    /**
     * The last entry below a timestamp: all batches up to the offset in it are older than that. -1 if there is none.
     */
    private static int entryBelow(SegmentView segment, long timestampMs) throws IOException {
        return timestampMs == Long.MIN_VALUE ? -1 : segment.times().floor(timestampMs - 1);
    }

    /**
     * Returns a safe offset from which to scan for an index entry. That is the previous entry's offset if the two are
     * consistent and its batch has the indexed time, or else the segment's start. If one of the two is damaged, either
     * the other suffices or they are inconsistent.
     */
    private static long walkFrom(SegmentView segment, int entry) throws IOException {
        if (entry < 1) {
            return segment.baseOffset();
        }
        IndexFile.View times = segment.times();
        long beforeMs = times.key(entry - 1);
        long before = segment.baseOffset() + times.value(entry - 1);
        long offset = segment.baseOffset() + times.value(entry);
        boolean isAscending = beforeMs < times.key(entry)
                && segment.baseOffset() <= before
                && before < offset
                && offset < segment.nextOffset();
        if (!isAscending) {
            return segment.baseOffset();
        }
        SegmentBatchScanner scanner = segment.seek(before);
        scanner.requireChecksum();
        return scanner.header().maxTimestampMs() == beforeMs ? before : segment.baseOffset();
    }

    /** The verified batches of a segment, from one offset on or from the log start, if that is later, to the end. */
    private final class Walk {
        private final SegmentView segment;
        private final long from;
        private SegmentBatchScanner scanner;

        private Walk(SegmentView segment, long from) {
            this.segment = segment;
            this.from = Math.max(from, start);
        }

        boolean next() throws IOException {
            if (scanner == null) {
                if (from >= segment.nextOffset()) {
                    return false;
                }
                scanner = segment.seek(from);
                scanner.requireChecksum();
            } else if (!scanner.nextVerified()) {
                if (scanner.damage() != null) {
                    throw scanner.corruption();
                }
                return false;
            }
            return scanner.header().baseOffset() < end;
        }

        BatchHeader header() {
            return scanner.header();
        }

        void outline(RecordOutlines outlines) throws CorruptLogException {
            Optional<BatchFault> fault = RecordBatch.at(scanner.bytes(), 0).outline(outlines);
            if (fault.isPresent()) {
                throw new CorruptLogException(
                        segment.log().path(),
                        scanner.position(),
                        scanner.header().baseOffset(),
                        fault.get().toString());
            }
        }
    }
}
