package io.lograft.broker.log.recovery;

import io.lograft.broker.log.SegmentSurvey;
import io.lograft.broker.log.SegmentSurveyor;
import io.lograft.broker.log.SideFiles;
import io.lograft.broker.log.damage.KnownDamage;
import io.lograft.broker.log.state.EpochHistory;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Chooses how much of a log has to be read, and reads it. Flushed segments are not read. After a crash, the batches are
 * verified from the last summary below the recovery point on. So is a segment with known damage, or whose side files do
 * not fit it. Without a usable history of leader epochs, all batches are read.
 */
final class LogSurveyor {

    private final SegmentSurveyor segments;
    private final SideFiles files;
    private final RecoveryBounds bounds;
    /** The offsets at which another record decides the leader epoch. */
    private final NavigableSet<Long> borders = new TreeSet<>();

    private LogSurveyor(SegmentSurveyor segments, JournalSurvey journal, RecoveryBounds bounds) {
        this.segments = segments;
        this.files = segments.sideFiles();
        this.bounds = bounds;
        Stream.of(files.history().orElse(EpochHistory.EMPTY).starts(), files.epochMarks(), journal.epochs())
                .flatMap(List::stream)
                .forEach(start -> borders.add(start.startOffset()));
        borders.add(bounds.recoveryPoint());
        borders.add(bounds.logStartOffset());
    }

    static LogSurvey survey(String folder, SegmentSurveyor segments, JournalSurvey journal, RecoveryBounds bounds)
            throws IOException {
        LogSurveyor surveyor = new LogSurveyor(segments, journal, bounds);
        LogSurvey survey = new LogSurvey(folder, bounds, segments.sideFiles(), journal, surveyor.surveySegments());
        if (EpochPlanner.trustsHistory(survey)) {
            return survey;
        }
        List<SegmentSurvey> whole = new ArrayList<>();
        for (SegmentSurvey segment : survey.segments()) {
            whole.add(segments.withAllEpochs(segment, surveyor.borders));
        }
        return new LogSurvey(folder, bounds, survey.files(), journal, whole);
    }

    private List<SegmentSurvey> surveySegments() throws IOException {
        List<Long> bases = files.segments();
        List<SegmentSurvey> found = new ArrayList<>();
        for (int i = 0; i < bases.size(); i++) {
            found.add(surveySegment(bases.get(i), i + 1 < bases.size() ? bases.get(i + 1) : Long.MAX_VALUE));
        }
        return found;
    }

    private SegmentSurvey surveySegment(long base, long nextBase) throws IOException {
        boolean hadDamage = files.damage().orElse(KnownDamage.NONE).ranges().stream()
                .anyMatch(range -> range.endOffset() > base && range.startOffset() < nextBase);
        boolean isTrusted = bounds.isTrustedBelow(nextBase);
        if (isTrusted && !hadDamage) {
            Optional<SegmentSurvey> flushed = segments.takeAsFlushed(base, nextBase)
                    .filter(found -> nextBase == Long.MAX_VALUE
                            ? found.intactEnd() >= bounds.durableEnd()
                            : found.intactEnd() == nextBase);
            if (flushed.isPresent()) {
                return flushed.get();
            }
        }
        long trustedEnd = isTrusted || hadDamage ? -1 : bounds.trustedEnd();
        return segments.verify(base, nextBase, trustedEnd, bounds.durableEnd(), borders);
    }
}
