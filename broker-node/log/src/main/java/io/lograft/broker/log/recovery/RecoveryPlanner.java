package io.lograft.broker.log.recovery;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.LogLoader;
import io.lograft.broker.log.SegmentSurvey;
import io.lograft.broker.log.state.EpochHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Turns the survey of a log into the steps that recover it. {@link SegmentPlanner} decides about the damage, {@link
 * EpochPlanner} about the leader epochs, and this class about the order of the steps. After a crash at any step, the next
 * survey leads to a log with the same records. Pure.
 */
final class RecoveryPlanner {

    /** Why a log is recovered. */
    enum Purpose {
        START,
        /** An operator accepts a loss, and a guess at a leader epoch. */
        REPAIR
    }

    private final LogSurvey survey;
    private final List<RecoveryStep> steps = new ArrayList<>();

    private RecoveryPlanner(LogSurvey survey) {
        this.survey = survey;
    }

    /** Plans a start. */
    static RecoveryPlan plan(LogSurvey survey) {
        return survey.journal()
                .refusal()
                .map(refusal -> RecoveryPlan.refusing(survey.folder(), refusal))
                .orElseGet(() -> new RecoveryPlanner(survey).plan(Purpose.START, Long.MAX_VALUE));
    }

    /** Plans a repair that gives up the records from this offset on, or none if it is Long.MAX_VALUE. */
    static RecoveryPlan planRepair(LogSurvey survey, long givenUpFrom) {
        return new RecoveryPlanner(survey).plan(Purpose.REPAIR, givenUpFrom);
    }

    private RecoveryPlan plan(Purpose purpose, long givenUpFrom) {
        SegmentPlanner.Layout layout = SegmentPlanner.plan(survey);
        if (layout.refusal().isPresent()) {
            return refuse(layout.refusal().get());
        }
        EpochPlanner.Decision epochs = EpochPlanner.plan(survey, layout, purpose);
        if (epochs.refusal().isPresent()) {
            return refuse(epochs.refusal().get());
        }
        Optional<RecoveryStep.Cut> cut = epochs.cut().or(layout::cut);
        long end = cut.map(RecoveryStep.Cut::offset).orElse(layout.endOffset());
        Check.atMost(survey.bounds().durableEnd(), end, "a recovery is about to cut durable records");

        prepareFiles(givenUpFrom);
        long lastBase = cut.map(RecoveryStep.Cut::segment).orElse(Long.MAX_VALUE);
        openSegments(
                layout.segments().stream()
                        .filter(segment -> segment.baseOffset() <= lastBase)
                        .toList(),
                end);
        steps.addAll(epochs.rewrites());
        cut.ifPresent(this::endAt);
        return !survey.bounds().isClean() && end < survey.bounds().logStartOffset()
                ? startOver(end)
                : finish(epochs, end);
    }

    /** A refused log is a source for repairs, so it gets the batches that only the journal has. */
    private RecoveryPlan refuse(RecoveryStep.Refuse refusal) {
        if (survey.journal().sizeBytes() > 0) {
            steps.add(new RecoveryStep.ReplayJournal(survey.journal().sizeBytes()));
        }
        steps.add(refusal);
        return new RecoveryPlan(survey.folder(), steps, -1, null);
    }

    /** Makes the files what the survey has taken them for. */
    private void prepareFiles(long givenUpFrom) {
        if (survey.journal().hasMarks()) {
            steps.add(new RecoveryStep.ReplayJournal(survey.journal().sizeBytes()));
        }
        if (survey.files().hasLeftovers()) {
            steps.add(new RecoveryStep.FinishInterrupted());
        }
        if (givenUpFrom < Long.MAX_VALUE) {
            steps.add(new RecoveryStep.GiveUp(givenUpFrom));
        }
    }

    private void openSegments(List<SegmentPlanner.Kept> segments, long end) {
        // The newest comes first, because it records the log end, which is certain only until a crash.
        for (SegmentPlanner.Kept segment : segments.reversed()) {
            if (segment.found().source() == SegmentSurvey.Source.MISSING) {
                steps.add(new RecoveryStep.RecreateSegment(segment.baseOffset()));
            }
        }
        for (SegmentPlanner.Kept segment : segments) {
            switch (segment.found().source()) {
                case SIDE_FILES -> steps.add(new RecoveryStep.OpenSegment(segment.found()));
                case BATCHES -> steps.add(new RecoveryStep.RebuildIndexes(segment.found()));
                case MISSING -> {}
            }
            segment.damage().stream()
                    .filter(damage -> damage.range().startOffset() < end)
                    .forEach(damage -> steps.add(new RecoveryStep.RecordDamage(segment.baseOffset(), damage)));
            segment.surplus().filter(surplus -> surplus.offset() <= end).ifPresent(steps::add);
        }
    }

    /** A crash among the deletions leaves a gap behind the cut, at which the next recovery ends the log too. */
    private void endAt(RecoveryStep.Cut cut) {
        steps.add(cut);
        survey.files().segments().reversed().stream()
                .filter(base -> base > cut.segment())
                .forEach(base -> steps.add(new RecoveryStep.DeleteSegment(base)));
    }

    private RecoveryPlan startOver(long end) {
        long start = survey.bounds().logStartOffset();
        steps.add(new RecoveryStep.StartOver(end, start));
        writeHistory(EpochHistory.EMPTY);
        // A start-over voids the checkpoints.
        return new RecoveryPlan(
                survey.folder(), steps, start, new LogLoader.Outcome(start, 0, 0, 0, EpochHistory.EMPTY));
    }

    private RecoveryPlan finish(EpochPlanner.Decision decision, long end) {
        RecoveryBounds bounds = survey.bounds();
        long start = Math.min(decision.logStartOffset(), end);
        if (!bounds.isClean() || steps.stream().anyMatch(step -> !(step instanceof RecoveryStep.OpenSegment))) {
            steps.add(new RecoveryStep.Flush(bounds.recoveryPoint()));
        }
        if (!bounds.isClean()) {
            writeHistory(decision.epochs());
        }
        long recordedStart = Math.min(Math.min(start, bounds.logStartOffset()), bounds.truncationPoint());
        return new RecoveryPlan(
                survey.folder(),
                steps,
                end,
                new LogLoader.Outcome(
                        start, recordedStart, decision.recoveryPoint(), bounds.highWatermark(), decision.epochs()));
    }

    private void writeHistory(EpochHistory epochs) {
        if (!epochs.equals(survey.files().history().orElse(EpochHistory.EMPTY))) {
            steps.add(new RecoveryStep.WriteHistory(epochs));
        }
    }
}
