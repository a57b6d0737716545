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
 * <p>The time index only suggests where to begin scanning, and entries that contradict each other or the batches are
 * ignored. A batch is skipped without its checksum only if both its header and the index say that it is too old. So a
 * damaged entry or header causes a scan of the whole segment or an error, but never a wrong result.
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
        Walk walk = walkFrom(segment, entryBelow(segment, timestampMs), timestampMs);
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
            var late = greatestOf(walkFrom(segment, entry, Long.MIN_VALUE));
            boolean isDecided = late.isPresent()
                    && late.get().timestampMs() >= segment.times().key(entry);
            if (isDecided) {
                return late;
            }
        }
        return greatestOf(new Walk(segment));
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

    private Optional<OffsetAndTime> greatestOf(Walk walk) throws IOException {
        Optional<OffsetAndTime> best = Optional.empty();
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
     * Returns a walk from a safe offset for an index entry. That is the previous entry's offset if the two are consistent
     * and its batch has the indexed time, or else the segment's start. If one of the two is damaged, either the other
     * suffices or they are inconsistent.
     *
     * @param wantedMs the walk may leave out batches that are older
     */
    private Walk walkFrom(SegmentView segment, int entry, long wantedMs) throws IOException {
        if (entry < 1) {
            return new Walk(segment);
        }
        List<IndexFile.Entry> entries = segment.times().read(entry - 1, 3);
        long beforeMs = entries.getFirst().key();
        long before = segment.baseOffset() + entries.getFirst().value();
        long offset = segment.baseOffset() + entries.get(1).value();
        boolean isAscending = beforeMs < entries.get(1).key()
                && segment.baseOffset() <= before
                && before < offset
                && offset < segment.nextOffset();
        if (!isAscending) {
            return new Walk(segment);
        }
        SegmentBatchScanner scanner = segment.seek(before);
        if (scanner.header().maxTimestampMs() != beforeMs) {
            return new Walk(segment);
        }
        // An entry names the first batch with its time, so the batches before one with the wanted time are older too.
        long olderBelow = entries.getLast().key() == wantedMs
                ? segment.baseOffset() + entries.getLast().value()
                : offset + 1;
        return new Walk(segment, before < start ? null : scanner, olderBelow, wantedMs);
    }

    /** The verified batches of a segment, from the log start at the earliest to the end. */
    private final class Walk {
        private final SegmentView segment;
        private final long olderBelow;
        private final long wantedMs;
        private SegmentBatchScanner scanner;
        private boolean hasBegun;

        /** Creates a walk that leaves out no batch. */
        private Walk(SegmentView segment) {
            this(segment, null, segment.baseOffset(), Long.MIN_VALUE);
        }

        /**
         * Creates a walk.
         *
         * @param first stands on the first batch; null to begin at the start
         * @param olderBelow the index says that the batches below this offset are older than {@code wantedMs}
         */
        private Walk(SegmentView segment, SegmentBatchScanner first, long olderBelow, long wantedMs) {
            this.segment = segment;
            this.scanner = first;
            this.olderBelow = olderBelow;
            this.wantedMs = wantedMs;
        }

        boolean next() throws IOException {
            while (nextHeader()) {
                boolean isOlder = header().lastOffset() < olderBelow && header().maxTimestampMs() < wantedMs;
                // The offset in the next header confirms a batch's length, and the last batch has no such witness.
                if (!isOlder || scanner.nextPosition() == segment.sizeBytes()) {
                    scanner.requireChecksum();
                    return header().baseOffset() < end;
                }
            }
            return false;
        }

        private boolean nextHeader() throws IOException {
            if (hasBegun) {
                boolean hasNext = scanner.nextHeader();
                if (scanner.damage() != null) {
                    throw scanner.corruption();
                }
                return hasNext;
            }
            hasBegun = true;
            long from = Math.max(segment.baseOffset(), start);
            if (scanner == null && from < segment.nextOffset()) {
                scanner = segment.seek(from);
            }
            return scanner != null;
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
