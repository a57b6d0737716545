package io.lograft.broker.log.recovery;

import io.lograft.broker.log.LogLoader;
import io.lograft.broker.log.SegmentDamage;
import io.lograft.broker.log.SegmentSurvey;
import io.lograft.broker.log.SegmentSurveyor;
import io.lograft.broker.log.io.DiskFault;
import java.util.List;
import java.util.Optional;

/**
 * What a recovery does to one log.
 *
 * @param steps in the order in which they are applied
 * @param outcome the state of the log after the steps; null if it is refused
 */
record RecoveryPlan(String folder, List<RecoveryStep> steps, long logEndOffset, LogLoader.Outcome outcome) {

    static RecoveryPlan refusing(String folder, RecoveryStep.Refuse refusal) {
        return new RecoveryPlan(folder, List.of(refusal), -1, null);
    }

    Optional<RecoveryStep.Refuse> refusal() {
        return steps.getLast() instanceof RecoveryStep.Refuse refusal ? Optional.of(refusal) : Optional.empty();
    }

    /** Describes the steps that an operator may want to know of, each in a sentence. */
    List<String> sentences() {
        return steps.stream().flatMap(step -> sentenceOf(step).stream()).toList();
    }

    Optional<String> sentenceOf(RecoveryStep step) {
        return Optional.ofNullable(
                switch (step) {
                    case RecoveryStep.Refuse refusal ->
                        "Refuse to open the log: " + DiskFault.describe(refusal.exception()) + ".";
                    case RecoveryStep.ReplayJournal(long sizeBytes) ->
                        sizeBytes == 0
                                ? null
                                : "Write " + sizeBytes + " bytes from the journal back into the segments.";
                    case RecoveryStep.FinishInterrupted() ->
                        "Finish an interrupted change of the files, and delete its leftovers.";
                    case RecoveryStep.GiveUp(long offset) ->
                        "Save the segments from offset " + offset
                                + " on, and accept that records from there on are lost.";
                    case RecoveryStep.RecreateSegment(long segment) -> "Create " + path(segment) + " as an empty file.";
                    case RecoveryStep.RebuildIndexes(SegmentSurvey found) ->
                        found.verifiedFrom() == found.intactEnd()
                                ? null
                                : "Rebuild the indexes of " + path(found.baseOffset()) + " from offset "
                                        + found.verifiedFrom() + " on.";
                    case RecoveryStep.RecordDamage(long segment, SegmentDamage damage) ->
                        "Record " + damage.range() + " as damaged, at position " + damage.position() + " of "
                                + path(segment) + ": " + damage.reason() + ".";
                    case RecoveryStep.RewriteEpoch rewrite ->
                        "Change the leader epoch of the batch at offset " + rewrite.offset() + " from "
                                + rewrite.statedEpoch() + " to " + rewrite.epoch() + ", at position "
                                + rewrite.position() + " of " + path(rewrite.segment()) + ".";
                    case RecoveryStep.Cut cut -> describe(cut);
                    case RecoveryStep.DeleteSegment(long segment) ->
                        "Delete " + path(segment) + ", which follows the cut.";
                    case RecoveryStep.StartOver(long endOffset, long startOffset) ->
                        "Empty the log, because it ends at offset " + endOffset + ", below its start at offset "
                                + startOffset + ".";
                    case RecoveryStep.WriteHistory _ -> "Write leader-epoch-checkpoint again.";
                    case RecoveryStep.OpenSegment _, RecoveryStep.Flush _ -> null;
                });
    }

    private String describe(RecoveryStep.Cut cut) {
        String loss = cut.intactEnd() > cut.offset()
                ? " This drops offsets " + cut.offset() + " to " + (cut.intactEnd() - 1) + "."
                : "";
        return "Cut " + cut.sizeBytes() + " bytes off " + path(cut.segment()) + " at position " + cut.position()
                + ", offset " + cut.offset() + ": " + cut.reason() + "." + loss;
    }

    private String path(long segment) {
        return SegmentSurveyor.pathOf(folder, segment);
    }
}
