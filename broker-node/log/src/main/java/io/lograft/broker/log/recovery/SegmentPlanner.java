package io.lograft.broker.log.recovery;

import io.lograft.broker.log.SegmentDamage;
import io.lograft.broker.log.SegmentSurvey;
import io.lograft.broker.log.damage.DamagedRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides what the damage in each segment means. Pure.
 *
 * <p>Damage where the log {@linkplain LogSurvey#wasDurable was durable} is corruption, and becomes a damaged range. So
 * does damage that a read error may have caused. Any other damage may be a write that a crash has interrupted, and the
 * log ends before it. A log is refused if corruption hides where it ends.
 */
final class SegmentPlanner {

    /**
     * A segment that stays in the log.
     *
     * @param nextBase where the next segment begins; Long.MAX_VALUE if there is none
     * @param damage its damaged ranges, ascending
     * @param surplus the cut of any bytes behind its last offset
     */
    record Kept(SegmentSurvey found, long nextBase, List<SegmentDamage> damage, Optional<RecoveryStep.Cut> surplus) {

        long baseOffset() {
            return found.baseOffset();
        }
    }

    /**
     * The segments of the recovered log.
     *
     * @param cut present if the log ends early, in the last of these segments
     */
    record Layout(List<Kept> segments, Optional<RecoveryStep.Cut> cut, Optional<RecoveryStep.Refuse> refusal) {

        long endOffset() {
            return cut.map(RecoveryStep.Cut::offset)
                    .orElse(segments.getLast().found().intactEnd());
        }
    }

    private final LogSurvey survey;
    private final List<Kept> kept = new ArrayList<>();
    private Optional<RecoveryStep.Cut> cut = Optional.empty();
    private Optional<RecoveryStep.Refuse> refusal = Optional.empty();

    private SegmentPlanner(LogSurvey survey) {
        this.survey = survey;
    }

    static Layout plan(LogSurvey survey) {
        SegmentPlanner planner = new SegmentPlanner(survey);
        List<SegmentSurvey> all = MissingSegmentFinder.complete(survey);
        for (int i = 0; i < all.size() && planner.cut.isEmpty() && planner.refusal.isEmpty(); i++) {
            planner.judge(all.get(i), i + 1 < all.size() ? all.get(i + 1).baseOffset() : Long.MAX_VALUE);
        }
        return new Layout(planner.kept, planner.cut, planner.refusal.or(planner::refusalOfEarlyEnd));
    }

    private void judge(SegmentSurvey segment, long nextBase) {
        List<SegmentDamage> ranges = new ArrayList<>();
        for (SegmentDamage damage : damageOf(segment, nextBase)) {
            long offset = damage.range().startOffset();
            if (!damage.isPlaceholder() && isTorn(segment, offset, nextBase)) {
                cut = Optional.of(cutAt(survey, segment, damage.position(), offset, damage.reason()));
                break;
            }
            ranges.add(damage);
        }
        boolean hasSurplus = cut.isEmpty()
                && segment.rest().isPresent()
                && (nextBase == Long.MAX_VALUE || segment.intactEnd() == nextBase);
        kept.add(new Kept(segment, nextBase, ranges, hasSurplus ? judgeSurplus(segment, nextBase) : Optional.empty()));
    }

    /** Returns the damage among a segment's batches, and the offsets that it lacks up to the next segment. */
    private static List<SegmentDamage> damageOf(SegmentSurvey segment, long nextBase) {
        List<SegmentDamage> all = new ArrayList<>(segment.damage());
        if (nextBase < Long.MAX_VALUE && segment.intactEnd() < nextBase) {
            String lack = segment.source() == SegmentSurvey.Source.MISSING
                    ? "the file was missing"
                    : "the file ends before offset " + nextBase;
            all.add(new SegmentDamage(
                    new DamagedRange(segment.intactEnd(), nextBase),
                    segment.intactBytes(),
                    segment.fileBytes(),
                    false,
                    segment.rest().map(SegmentSurvey.Rest::reason).orElse(lack)));
        }
        return all;
    }

    /** Cuts the bytes behind a segment's last offset if they cannot be durable records, and else refuses the log. */
    private Optional<RecoveryStep.Cut> judgeSurplus(SegmentSurvey segment, long nextBase) {
        long end = segment.intactEnd();
        SegmentSurvey.Rest rest = segment.rest().orElseThrow();
        boolean isHarmless = nextBase == Long.MAX_VALUE
                ? isTorn(segment, end, nextBase)
                        || (survey.hasCleanEnd() && end == survey.bounds().durableEnd())
                : rest.kind() != SegmentSurvey.Rest.Kind.INTACT_BATCH;
        if (isHarmless) {
            return Optional.of(new RecoveryStep.Cut(
                    segment.baseOffset(), segment.intactBytes(), rest.sizeBytes(), end, end, rest.reason()));
        }
        refusal = Optional.of(new RecoveryStep.Refuse(
                survey.pathOf(segment.baseOffset()), segment.intactBytes(), end, rest.reason(), segment.readFailure()));
        return Optional.empty();
    }

    private boolean isTorn(SegmentSurvey segment, long offset, long nextBase) {
        // No crash takes a whole file and leaves the snapshot at its end, whatever was truncated before.
        boolean isLostFile = segment.source() == SegmentSurvey.Source.MISSING
                && survey.files().snapshots().contains(nextBase);
        return !isLostFile
                && !survey.wasDurable(offset, nextBase)
                && segment.readFailure().isEmpty();
    }

    /** Returns the cut that ends the log at this position. */
    static RecoveryStep.Cut cutAt(LogSurvey survey, SegmentSurvey segment, long position, long offset, String reason) {
        long intactEnd = survey.segments().isEmpty()
                ? offset
                : survey.segments().getLast().intactEnd();
        return new RecoveryStep.Cut(
                segment.baseOffset(), position, segment.fileBytes() - position, offset, intactEnd, reason);
    }

    private Optional<RecoveryStep.Refuse> refusalOfEarlyEnd() {
        SegmentSurvey last = kept.getLast().found();
        long durableEnd = survey.bounds().durableEnd();
        return cut.isPresent() || last.intactEnd() >= durableEnd
                ? Optional.empty()
                : Optional.of(new RecoveryStep.Refuse(
                        survey.pathOf(last.baseOffset()),
                        last.intactBytes(),
                        last.intactEnd(),
                        "all below " + durableEnd + " had been flushed or committed",
                        Optional.empty()));
    }
}
