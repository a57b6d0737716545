package io.lograft.broker.log.recovery;

import io.lograft.broker.invariant.Check;
import io.lograft.broker.log.EpochRun;
import io.lograft.broker.log.SegmentDamage;
import io.lograft.broker.log.SegmentSurvey;
import io.lograft.broker.log.recovery.EpochCase.Stated;
import io.lograft.broker.log.recovery.EpochCase.Successor;
import io.lograft.broker.log.recovery.EpochCase.Witness;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.SegmentSummary;
import io.lograft.model.EpochStart;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides the leader epoch of each batch. No checksum covers the epoch in a batch's header, and elections and truncations
 * rely on it. Pure.
 *
 * <ul>
 *   <li>Below the recovery point, {@code leader-epoch-checkpoint} decides, and a batch that differs is rewritten.
 *   <li>Above it, a batch must have the epoch that the epoch marks and the journal tell, or a later one that the file
 *       has for it. A mark may be lost, so they cannot overrule a batch alone. They do if the batch was durable, and its
 *       epoch does not fit between its neighbors.
 *   <li>Where neither the file nor a mark tells an epoch, the batches decide, and their epochs only must not fall.
 * </ul>
 *
 * <p>{@link EpochCase} lists the cases of the last two rules. Any other batch is doubtful. The log ends before it, and is
 * refused if the batch was durable. It is also refused if damage hides where an epoch begins.
 */
final class EpochPlanner {

    /**
     * The epochs of the recovered log.
     *
     * @param recoveryPoint the history in the file was meant to be complete below this offset
     * @param cut present if a doubtful batch ends the log
     */
    record Decision(
            long logStartOffset,
            long recoveryPoint,
            EpochHistory epochs,
            List<RecoveryStep.RewriteEpoch> rewrites,
            Optional<RecoveryStep.Cut> cut,
            Optional<RecoveryStep.Refuse> refusal) {}

    /** A piece of the log. Exactly one of {@code run} and {@code damage} is null. */
    private record Part(SegmentPlanner.Kept segment, EpochRun run, SegmentDamage damage) {

        long firstOffset() {
            return run == null ? damage.range().startOffset() : run.firstOffset();
        }
    }

    private final LogSurvey survey;
    private final RecoveryPlanner.Purpose purpose;
    private final EpochHistory file;
    private final long recoveryPoint;
    private final long start;
    /** The file decides the batches below this offset. */
    private final long decidedEnd;
    /** The epoch marks, with those that were deleted and that the file replaces. */
    private final List<EpochStart> marks;
    /** From each of these offsets on, the marks and the journal tell at least this epoch. */
    private final NavigableMap<Long, Integer> told = new TreeMap<>();

    private final List<RecoveryStep.RewriteEpoch> rewrites = new ArrayList<>();
    private EpochHistory history;
    /** The damage since the last intact batch, whose epochs are not known yet. */
    private Optional<RecoveryStep.Refuse> unresolved = Optional.empty();

    private EpochPlanner(LogSurvey survey, RecoveryPlanner.Purpose purpose) {
        this.survey = survey;
        this.purpose = purpose;
        this.recoveryPoint = recoveryPointOf(survey);
        EpochHistory written = survey.files().history().orElse(EpochHistory.EMPTY);
        long first = firstOffsetOf(survey);
        boolean decides = recoveryPoint > first && trustsHistory(survey);
        // The history knows the log start as well: its first epoch begins nowhere below.
        this.start = decides ? Math.max(first, written.starts().getFirst().startOffset()) : first;
        this.decidedEnd = decides ? recoveryPoint : start;
        this.file = written.startingAt(start, Long.MAX_VALUE);
        this.history = file.truncatedTo(decidedEnd);
        this.marks = withDeletedMarks(survey.files().epochMarks(), file);
        Stream.concat(marks.stream(), survey.journal().epochs().stream())
                .forEach(mark -> told.merge(mark.startOffset(), mark.epoch(), Math::max));
    }

    /**
     * Returns the marks, ascending, with the file's entries in place of those that may have been deleted. Marks are deleted
     * below the recovery point, but that falls back to a segment's start until its roll is flushed. And no fsync follows,
     * so a power cut may bring back any of them. The newest mark that the file has is never among the deleted ones. A
     * file that has a mark's epoch at its offset has all earlier epochs too (R2).
     */
    private static List<EpochStart> withDeletedMarks(List<EpochStart> found, EpochHistory file) {
        Stream<EpochStart> deleted = found.reversed().stream()
                .filter(mark -> file.epochAt(mark.startOffset()) == mark.epoch())
                .limit(1)
                .flatMap(newest -> file.truncatedTo(newest.startOffset()).starts().stream());
        return Stream.concat(deleted, found.stream())
                .sorted(Comparator.comparingLong(EpochStart::startOffset).thenComparingInt(EpochStart::epoch))
                .toList();
    }

    /** Returns false if the history in the file cannot tell the epochs below the recovery point. */
    static boolean trustsHistory(LogSurvey survey) {
        long end = recoveryPointOf(survey);
        long first = firstOffsetOf(survey);
        if (end <= first) {
            return true;
        }
        EpochHistory file = survey.files().history().orElse(EpochHistory.EMPTY);
        int last = file.epochAt(end - 1);
        if (last < 0) {
            return false;
        }
        // An intact file may still be outdated. The newest mark, the newest summary or two equal batches show that.
        long start = Math.max(first, file.starts().getFirst().startOffset());
        Map.Entry<Long, SegmentSummary> summary = survey.files().summaries().floorEntry(end);
        boolean fitsSummary = summary == null
                || summary.getKey() <= start
                || summary.getValue().lastEpoch() == file.epochAt(summary.getKey() - 1);
        boolean fitsMark = withDeletedMarks(survey.files().epochMarks(), file).reversed().stream()
                .filter(mark -> mark.startOffset() < end)
                .limit(1)
                .allMatch(mark -> mark.epoch() == last);
        boolean fitsBatches = survey.segments().stream()
                .flatMap(segment -> segment.epochs().stream())
                .filter(run -> run.batchCount() > 1 && run.firstOffset() >= start && run.firstOffset() < end)
                .allMatch(run -> run.epoch() == file.epochAt(run.firstOffset()));
        return fitsSummary && fitsMark && fitsBatches;
    }

    /** After a clean shutdown, the side files cover the whole log. */
    private static long recoveryPointOf(LogSurvey survey) {
        RecoveryBounds bounds = survey.bounds();
        long end = survey.segments().isEmpty() ? 0 : survey.segments().getLast().intactEnd();
        return bounds.isClean() ? Math.max(bounds.durableEnd(), end) : bounds.recoveryPoint();
    }

    private static long firstOffsetOf(LogSurvey survey) {
        return Math.max(
                survey.bounds().logStartOffset(),
                MissingSegmentFinder.complete(survey).getFirst().baseOffset());
    }

    static Decision plan(LogSurvey survey, SegmentPlanner.Layout layout, RecoveryPlanner.Purpose purpose) {
        return new EpochPlanner(survey, purpose).decide(layout);
    }

    /** Returns the parts that have offsets of the log. No reader gets the epoch of a batch below its start. */
    private List<Part> partsOf(SegmentPlanner.Layout layout) {
        return layout.segments().stream()
                .flatMap(segment -> Stream.concat(
                        segment.found().epochs().stream().map(run -> new Part(segment, run, null)),
                        segment.damage().stream()
                                .filter(damage -> !damage.isPlaceholder())
                                .map(damage -> new Part(segment, null, damage))))
                .filter(part -> part.firstOffset() < layout.endOffset())
                .filter(part -> part.run() == null || part.run().nextOffset() > start)
                .sorted(Comparator.comparingLong(Part::firstOffset))
                .toList();
    }

    private Decision decide(SegmentPlanner.Layout layout) {
        List<Part> parts = partsOf(layout);
        for (int i = 0; i < parts.size(); i++) {
            Part part = parts.get(i);
            EpochRun run = part.run();
            if (run == null) {
                passDamage(part);
            } else if (Math.max(run.firstOffset(), start) < decidedEnd) {
                rewrite(part, file.epochAt(Math.min(run.nextOffset(), decidedEnd) - 1));
            } else {
                OptionalInt epoch =
                        epochOf(part, i + 1 < parts.size() ? parts.get(i + 1).run() : null);
                if (epoch.isEmpty()) {
                    return endAtDoubt(part);
                }
                if (!extendHistory(run, epoch.getAsInt())) {
                    break;
                }
                rewrite(part, epoch.getAsInt());
            }
        }
        return new Decision(start, recoveryPoint, history, rewrites, Optional.empty(), unresolved);
    }

    private void passDamage(Part part) {
        SegmentDamage damage = part.damage();
        if (unresolved.isEmpty() && damage.range().endOffset() > decidedEnd) {
            unresolved = Optional.of(new RecoveryStep.Refuse(
                    survey.pathOf(part.segment().baseOffset()),
                    damage.position(),
                    part.firstOffset(),
                    damage.reason(),
                    Optional.empty()));
        }
    }

    /**
     * Returns the epoch of batches that the file does not decide, or empty if it is doubtful.
     *
     * @param next the batches that follow directly; null if there are none
     */
    private OptionalInt epochOf(Part part, EpochRun next) {
        EpochRun run = part.run();
        long offset = run.nextOffset() - 1;
        Witness witness = witnessOf(run.epoch(), offset);
        int expected = Math.max(
                history.lastEpoch(),
                witness == Witness.NONE ? -1 : told.floorEntry(offset).getValue());
        EpochCase found = EpochCase.of(statedAgainst(run, expected), witness, successorOf(run, next, expected));

        OptionalInt rewritten = run.batchCount() == 1 && expected >= 0 ? OptionalInt.of(expected) : OptionalInt.empty();
        return switch (found.verdict(purpose)) {
            case KEEP -> OptionalInt.of(run.epoch());
            case DOUBT -> OptionalInt.empty();
            case REWRITE -> rewritten;
            case REWRITE_IF_DURABLE -> wasDurable(part) ? rewritten : OptionalInt.empty();
            case REWRITE_OR_KEEP -> OptionalInt.of(rewritten.orElse(run.epoch()));
        };
    }

    private Witness witnessOf(int statedEpoch, long offset) {
        // An outdated file may also be a sign of a deleted mark. A missing or damaged one is not.
        boolean areMarksTrusted =
                offset >= recoveryPoint || survey.files().history().isEmpty();
        if (!areMarksTrusted || marks.isEmpty() || marks.getFirst().startOffset() > offset) {
            return Witness.NONE;
        }
        return statedEpoch == file.epochAt(offset) ? Witness.CHECKPOINT : Witness.MARKS;
    }

    private static Stated statedAgainst(EpochRun run, int expected) {
        if (run.epoch() == expected) {
            return Stated.EXPECTED;
        }
        return run.epoch() < expected ? Stated.LOWER : Stated.HIGHER;
    }

    private static Successor successorOf(EpochRun run, EpochRun next, int expected) {
        if (next == null || next.epoch() >= run.epoch()) {
            return Successor.FITS;
        }
        return run.batchCount() == 1 && next.epoch() >= expected ? Successor.RETURNS : Successor.FALLS;
    }

    /** Adds these batches to the history. Returns false if the damage before them hides where an epoch begins. */
    private boolean extendHistory(EpochRun run, int epoch) {
        long offset = Math.max(run.firstOffset(), start);
        if (unresolved.isPresent() && epoch != history.lastEpoch()) {
            EpochHistory claimed = epoch == 0
                    ? history.appended(0, Math.max(unresolved.get().offset(), start))
                    : file.truncatedTo(offset + 1);
            if (!claimed.continues(history) || claimed.lastEpoch() != epoch) {
                return false;
            }
            history = claimed;
        }
        unresolved = Optional.empty();
        history = history.appended(epoch, offset);
        return true;
    }

    private void rewrite(Part part, int epoch) {
        EpochRun run = part.run();
        if (run.epoch() != epoch) {
            Check.that(run.batchCount() == 1, "several batches in a row are to get another leader epoch");
            rewrites.add(new RecoveryStep.RewriteEpoch(
                    part.segment().baseOffset(), run.position(), run.firstOffset(), run.epoch(), epoch));
        }
    }

    private Decision endAtDoubt(Part part) {
        EpochRun run = part.run();
        SegmentSurvey segment = part.segment().found();
        String reason = "nothing confirms leader epoch " + run.epoch() + " for this batch";
        Optional<RecoveryStep.Refuse> refusal = unresolved.or(() -> wasDurable(part)
                ? Optional.of(new RecoveryStep.Refuse(
                        survey.pathOf(segment.baseOffset()),
                        run.position(),
                        run.firstOffset(),
                        reason,
                        Optional.empty()))
                : Optional.empty());
        RecoveryStep.Cut cut = SegmentPlanner.cutAt(survey, segment, run.position(), run.firstOffset(), reason);
        return new Decision(start, recoveryPoint, history, rewrites, Optional.of(cut), refusal);
    }

    private boolean wasDurable(Part part) {
        return survey.wasDurable(part.firstOffset(), part.segment().nextBase());
    }
}
