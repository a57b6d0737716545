package io.lograft.broker.log;

import io.lograft.broker.log.damage.KnownDamage;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.RemoteOffsetRange;
import io.lograft.broker.log.state.SegmentInfo;
import io.lograft.model.FlushMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * An immutable snapshot of a partition's log, for readers outside the partition's event loop. Each change of the log
 * publishes a new snapshot.
 *
 * @param truncations a counter that rises before each truncation changes the files; a read is invalid if the counter
 *     rises during the read
 * @param sealed the segments that are no longer written to: all but the last
 * @param remote the offset range in remote storage that precedes the local log
 */
record LogView(
        long truncations,
        long logStartOffset,
        long logEndOffset,
        long flushedOffset,
        Sealed sealed,
        SegmentView active,
        LogTailCache.View tail,
        EpochHistory epochs,
        FlushMode flushMode,
        long tombstoneMs,
        RemoteOffsetRange remote,
        KnownDamage damage) {

    /** The segments that are not written to any more, ascending, their size, and if any has aborts. */
    record Sealed(List<SegmentView> views, long sizeBytes, boolean hasAborts) {
        static Sealed of(List<Segment> segments) {
            return ofViews(segments.subList(0, segments.size() - 1).stream()
                    .map(Segment::view)
                    .toList());
        }

        /** Returns these segments and one more. It copies references, and looks at no other segment. */
        Sealed with(SegmentView closed) {
            List<SegmentView> longer = new ArrayList<>(views.size() + 1);
            longer.addAll(views);
            longer.add(closed);
            return new Sealed(
                    Collections.unmodifiableList(longer),
                    sizeBytes + closed.sizeBytes(),
                    hasAborts || closed.aborts().count() > 0);
        }

        private Sealed first(int count) {
            return ofViews(views.subList(0, Math.min(count, views.size())));
        }

        private static Sealed ofViews(List<SegmentView> views) {
            return new Sealed(
                    views,
                    views.stream().mapToLong(SegmentView::sizeBytes).sum(),
                    views.stream().anyMatch(view -> view.aborts().count() > 0));
        }
    }

    /** The view to publish before a truncation changes the files: less than this view, and nothing from memory. */
    LogView cut(long nextTruncations, long startOffset, long endOffset, int keptSegment) {
        return new LogView(
                nextTruncations,
                startOffset,
                endOffset,
                Math.min(flushedOffset, endOffset),
                sealed.first(keptSegment),
                segment(keptSegment),
                LogTailCache.View.EMPTY,
                epochs.truncatedTo(endOffset),
                flushMode,
                tombstoneMs,
                remote,
                damage);
    }

    int segmentCount() {
        return sealed.views().size() + 1;
    }

    SegmentView segment(int index) {
        return index < sealed.views().size() ? sealed.views().get(index) : active;
    }

    /** Index of the segment that holds the offset, or will hold it; the offset is not below the first segment. */
    int segmentOf(long offset) {
        if (offset >= active.baseOffset()) {
            return sealed.views().size();
        }
        int low = 0;
        int high = sealed.views().size() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (sealed.views().get(middle).baseOffset() <= offset) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** The aborted transactions that overlap the offsets from {@code from} to below {@code end}. */
    List<AbortedTransaction> aborted(long from, long end) {
        if (from >= end || (!sealed.hasAborts() && active.aborts().count() == 0)) {
            return List.of();
        }
        List<AbortedTransaction> found = new ArrayList<>();
        boolean isComplete = false;
        for (int i = segmentOf(from); i < segmentCount() && !isComplete; i++) {
            isComplete = segment(i).aborts().collect(from, end, found);
        }
        return found;
    }

    /** Bytes in the {@code .log} files. */
    long sizeBytes() {
        return sealed.sizeBytes() + active.sizeBytes();
    }

    List<SegmentInfo> segmentInfos() {
        List<SegmentInfo> infos = new ArrayList<>(segmentCount());
        for (int i = 0; i < segmentCount(); i++) {
            SegmentView s = segment(i);
            infos.add(new SegmentInfo(s.baseOffset(), s.nextOffset(), s.sizeBytes(), s.maxTimestampMs()));
        }
        return infos;
    }
}
