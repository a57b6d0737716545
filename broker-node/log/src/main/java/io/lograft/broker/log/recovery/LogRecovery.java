package io.lograft.broker.log.recovery;

import io.lograft.broker.log.CorruptLogException;
import io.lograft.broker.log.LogLoader;
import io.lograft.broker.log.PartitionLog;
import io.lograft.broker.log.SegmentDamage;
import io.lograft.broker.log.SegmentSurvey;
import io.lograft.broker.log.SegmentSurveyor;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens or repairs the log in one folder of a log directory: it surveys the files, has a plan made, and applies that. Any
 * thread.
 *
 * <p>Damage to flushed or committed records becomes a damaged range of the opened log. Other damage ends the log. A log
 * does not open if damage hides where it ends, or where a leader epoch begins. Its files then stay as they are, and its
 * replica counts as lost, and must not lead (P6).
 *
 * <p>After a clean stop it reads no records. After a crash it reads those since the last snapshot below the recovery
 * point. A snapshot follows every 4 to 64 MiB, or more with very many producers.
 */
public final class LogRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    /** Saves the records that a repair is about to cut off. */
    public interface Archive {
        /** Saves the segments from the one that holds this offset on, durably, and returns where they are. */
        String keepFrom(long offset) throws IOException;
    }

    private final FileStore store;
    private final String folder;
    private final DirectoryJournals journals;
    private final LogCheckpoints checkpoints;

    /** Prepares the recovery of the log in this folder. Nothing is read yet. */
    public LogRecovery(FileStore store, String folder, DirectoryJournals journals, LogCheckpoints checkpoints) {
        this.store = store;
        this.folder = folder;
        this.journals = journals;
        this.checkpoints = checkpoints;
    }

    /** Opens the log in a folder that was just made, with its metadata and an empty segment at offset 0. */
    public static PartitionLog openCreated(FileStore store, String folder, TopicPartition name, LogConfig config)
            throws IOException {
        return LogLoader.openCreated(store, folder, name, config);
    }

    /**
     * Opens the log, and recovers it if the last stop was not clean or its files are damaged.
     *
     * @throws CorruptLogException if the replica is lost
     */
    public PartitionLog open(TopicPartition name, LogConfig config, long nowMs) throws IOException {
        JournalReplay replay = new JournalReplay(store, folder, journals);
        SegmentSurveyor segments = new SegmentSurveyor(store, folder, replay, config, nowMs);
        RecoveryPlan plan = planStart(segments, replay.survey());

        PartitionLog log;
        try (LogLoader loader = new LogLoader(segments, config, nowMs)) {
            plan.steps().stream()
                    .filter(LogRecovery::isWorthWarning)
                    .flatMap(step -> plan.sentenceOf(step).stream())
                    .forEach(sentence -> LOG.warn("{}: recovering the log in {}: {}", name, store, sentence));
            apply(plan, loader, replay, offset -> {
                throw new IllegalStateException("a start is about to give up the records from offset " + offset);
            });
            log = loader.open(name, plan.outcome());
        }
        try {
            replay.finish();
        } catch (IOException failed) {
            log.abandon();
            throw failed;
        }
        return log;
    }

    /** A refusal and a damaged range are logged by those who deal with them. */
    private static boolean isWorthWarning(RecoveryStep step) {
        return step instanceof RecoveryStep.Cut
                || step instanceof RecoveryStep.DeleteSegment
                || step instanceof RecoveryStep.RewriteEpoch
                || step instanceof RecoveryStep.StartOver;
    }

    /**
     * Describes what {@link #open} would do to the files, each step in a sentence. The list is empty if it would change
     * nothing. This only reads, so a broker may be using the log.
     */
    public List<String> describe() throws IOException {
        JournalReplay replay = new JournalReplay(store, folder, journals);
        return planStart(new SegmentSurveyor(store, folder, replay, LogConfig.DEFAULTS, 0), replay.survey())
                .sentences();
    }

    private RecoveryPlan planStart(SegmentSurveyor segments, JournalSurvey journal) throws IOException {
        RecoveryBounds bounds = RecoveryBounds.of(checkpoints, segments.sideFiles(), journal);
        return RecoveryPlanner.plan(LogSurveyor.survey(folder, segments, journal, bounds));
    }

    /**
     * Makes a log that {@link #open} has refused for this damage open again. A batch with a doubtful leader epoch gets
     * that of its predecessor, and a doubtful end is saved and cut off. An interrupted repair can be repeated.
     */
    public RepairedLog repair(CorruptLogException damage, Archive archive, long nowMs) throws IOException {
        JournalReplay replay = new JournalReplay(store, folder, journals);
        SegmentSurveyor segments = new SegmentSurveyor(store, folder, replay, LogConfig.DEFAULTS, nowMs);
        RecoveryPlan plan = planRepair(segments, replay.survey());

        try (LogLoader loader = new LogLoader(segments, LogConfig.DEFAULTS, nowMs)) {
            List<String> keptIn = apply(plan, loader, replay, archive);
            List<DamagedRange> ranges =
                    loader.settle(plan.outcome()).from(plan.outcome().logStartOffset());
            replay.finish();
            return new RepairedLog(damage.getMessage(), plan.logEndOffset(), keptIn, ranges, plan.sentences());
        }
    }

    /** Gives up more and more of the log's end. Each lower end makes the survey read more, so it may find earlier damage. */
    private RecoveryPlan planRepair(SegmentSurveyor segments, JournalSurvey journal) throws IOException {
        long givenUpFrom = Long.MAX_VALUE;
        while (true) {
            RecoveryBounds bounds = RecoveryBounds.ofRepair(checkpoints, segments.sideFiles(), journal, givenUpFrom);
            RecoveryPlan plan =
                    RecoveryPlanner.planRepair(LogSurveyor.survey(folder, segments, journal, bounds), givenUpFrom);
            long refusedAt = plan.refusal()
                    .filter(refusal -> refusal.readFailure().isEmpty())
                    .map(RecoveryStep.Refuse::offset)
                    .orElse(Long.MAX_VALUE);
            if (refusedAt >= givenUpFrom) {
                return plan;
            }
            givenUpFrom = refusedAt;
        }
    }

    /** Applies the steps of a plan. Returns where records were archived. */
    private static List<String> apply(RecoveryPlan plan, LogLoader loader, JournalReplay replay, Archive archive)
            throws IOException {
        List<String> keptIn = new ArrayList<>();
        for (RecoveryStep step : plan.steps()) {
            switch (step) {
                case RecoveryStep.Refuse refusal -> throw refusal.exception();
                case RecoveryStep.ReplayJournal _ -> replay.run();
                case RecoveryStep.FinishInterrupted _ -> loader.finishInterrupted();
                case RecoveryStep.GiveUp(long offset) -> {
                    keptIn.add(archive.keepFrom(offset));
                    loader.lowerCheckpoints(offset);
                }
                case RecoveryStep.RecreateSegment(long segment) -> loader.createSegment(segment);
                case RecoveryStep.OpenSegment(SegmentSurvey found) -> loader.loadSegment(found);
                case RecoveryStep.RebuildIndexes(SegmentSurvey found) -> loader.loadSegment(found);
                case RecoveryStep.RecordDamage(long segment, SegmentDamage damage) ->
                    loader.recordDamage(segment, damage);
                case RecoveryStep.RewriteEpoch rewrite ->
                    loader.rewriteEpoch(rewrite.segment(), rewrite.position(), rewrite.epoch());
                case RecoveryStep.Cut cut ->
                    loader.cutSegment(
                            cut.segment(),
                            cut.position(),
                            cut.offset(),
                            plan.outcome().epochs());
                case RecoveryStep.DeleteSegment(long segment) -> loader.deleteSegment(segment);
                case RecoveryStep.Flush(long recoveryPoint) -> loader.flush(recoveryPoint);
                case RecoveryStep.StartOver startOver -> loader.startOver(startOver.startOffset());
                case RecoveryStep.WriteHistory(EpochHistory epochs) -> loader.writeHistory(epochs);
            }
        }
        return keptIn;
    }
}
