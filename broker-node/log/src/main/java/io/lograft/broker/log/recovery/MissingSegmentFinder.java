package io.lograft.broker.log.recovery;

import io.lograft.broker.log.SegmentSurvey;
import io.lograft.broker.log.SideFiles;
import io.lograft.broker.log.state.SegmentSummary;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Finds the segments that a log must have had, and whose files are missing. Pure. */
final class MissingSegmentFinder {

    private MissingSegmentFinder() {}

    /**
     * Returns the surveyed segments together with the missing ones, ascending. The list has at least one segment. Its last
     * one may never have existed: an empty segment there fixes the log end behind damage.
     */
    static List<SegmentSurvey> complete(LogSurvey survey) {
        NavigableMap<Long, SegmentSurvey> all = new TreeMap<>();
        survey.segments().forEach(segment -> all.put(segment.baseOffset(), segment));
        long start = certainStart(survey);
        certainEnd(survey, start).ifPresent(end -> all.put(end, SegmentSurvey.missing(end)));

        // The summary at a segment's base offset tells where the segment before it began.
        for (Long base = all.lastKey(); base != null; base = all.lowerKey(base)) {
            Map.Entry<Long, SegmentSurvey> before = all.lowerEntry(base);
            SegmentSummary summary = survey.files().summaries().get(base);
            long told = summary != null && summary.baseOffset() < base ? summary.baseOffset() : -1;
            if (before == null && base > start) {
                long first = told >= 0 ? told : start;
                all.put(first, SegmentSurvey.missing(first));
            } else if (before != null
                    && told > before.getKey()
                    && told >= before.getValue().intactEnd()) {
                all.put(told, SegmentSurvey.missing(told));
            }
        }
        return List.copyOf(all.values());
    }

    /**
     * Returns the offset at which the log must start, or Long.MAX_VALUE if nothing tells it. A log start that was guessed
     * from the first file would spread to the intact replicas.
     */
    private static long certainStart(LogSurvey survey) {
        RecoveryBounds bounds = survey.bounds();
        SideFiles files = survey.files();
        if (bounds.isClean() || files.truncationPoint().orElse(-1) != 0) {
            return bounds.logStartOffset() < 0
                    ? Long.MAX_VALUE
                    : Math.max(bounds.logStartOffset(), files.deletedBelow());
        }
        // The log was emptied after its checkpoints were written, and its oldest epoch mark tells where it began again.
        return files.isTruncationPointDamaged()
                        || files.startOverOffset().isPresent()
                        || files.epochMarks().isEmpty()
                ? Long.MAX_VALUE
                : Math.max(files.epochMarks().getFirst().startOffset(), files.deletedBelow());
    }

    /** Returns the log end if it is certain, and no intact batch shows it. */
    private static OptionalLong certainEnd(LogSurvey survey, long start) {
        RecoveryBounds bounds = survey.bounds();
        if (survey.segments().isEmpty()) {
            long emptyAt = survey.files()
                    .startOverOffset()
                    .orElse(survey.files().truncationPoint().orElse(Math.max(bounds.logStartOffset(), 0)));
            return OptionalLong.of(survey.hasCleanEnd() && start < bounds.durableEnd() ? bounds.durableEnd() : emptyAt);
        }
        SegmentSurvey last = survey.segments().getLast();
        boolean isCertain = survey.hasCleanEnd() || last.endsWith(SegmentSurvey.Rest.Kind.LAST_DURABLE_BATCH);
        return last.intactEnd() < bounds.durableEnd() && isCertain
                ? OptionalLong.of(bounds.durableEnd())
                : OptionalLong.empty();
    }
}
