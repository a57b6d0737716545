package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.assertj.core.api.Assertions.fail;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.CheckpointFile;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.broker.log.journal.WriteAheadJournal;
import io.lograft.broker.log.recovery.LogCheckpoints;
import io.lograft.broker.log.recovery.LogRecovery;
import io.lograft.broker.log.recovery.RepairedLog;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.model.EpochStart;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a recovery plans for a log with three leader epochs, and what it tells of that. Each batch has one offset. */
final class RecoveryPlanTest {

    private static final String FOLDER = LogHarness.NAME.toString();
    private static final String SEGMENT = FOLDER + "/00000000000000000000.log";
    private static final int BATCH_BYTES = Batches.of(1_000, "value").remaining();
    private static final int[] EPOCHS = {0, 0, 2, 2, 2, 3};

    private final FaultyFileStore store = new FaultyFileStore();
    private final LogHarness harness;

    RecoveryPlanTest() throws IOException {
        harness = LogHarness.created(store, LogConfig.DEFAULTS);
        for (int epoch : EPOCHS) {
            harness.append(Batches.of(1_000, "value"), epoch, 1_000);
        }
    }

    private void flipEpoch(int offset, int bit) throws IOException {
        store.flipBit(SEGMENT, offset * BATCH_BYTES + BatchHeader.LEADER_EPOCH_POSITION + 3, bit);
    }

    /** Returns the plan for these checkpoints, and checks that making it has changed nothing. */
    private List<String> plan(long recoveryPoint, long highWatermark) throws IOException {
        long operations = store.operations();
        List<String> sentences = recovery(new LogCheckpoints(false, recoveryPoint, highWatermark, 0))
                .describe();
        assertThat(store.operations()).isEqualTo(operations);
        return sentences;
    }

    private LogRecovery recovery(LogCheckpoints checkpoints) throws IOException {
        return new LogRecovery(store, FOLDER, new DirectoryJournals(store), checkpoints);
    }

    private void killAndOpen() throws IOException {
        store.crash(FaultyFileStore.Loss.NONE, 0);
        harness.open(1_000);
    }

    @Test
    void aCleanStopLeavesNothingToDo() throws IOException {
        harness.closeCleanly(6);

        assertThat(recovery(new LogCheckpoints(true, 6, 6, 0)).describe()).isEmpty();
    }

    @Test
    void aCutTellsItsFileItsPositionAndTheOffsetsThatItDrops() throws IOException {
        store.flipBit(SEGMENT, 4 * BATCH_BYTES - 1, 0);

        assertThat(plan(0, 0))
                .containsExactly(
                        "Rebuild the indexes of " + SEGMENT + " from offset 0 on.",
                        "Cut 219 bytes off " + SEGMENT + " at position 219, offset 3: the checksum does not match."
                                + " This drops offsets 3 to 5.",
                        "Write leader-epoch-checkpoint again.");
    }

    @Test
    void belowTheRecoveryPointTheHistoryOverrulesAPlausibleEpoch() throws IOException {
        harness.flush();
        flipEpoch(4, 0);

        assertThat(plan(6, 6))
                .contains("Change the leader epoch of the batch at offset 4 from 3 to 2, at position 292 of " + SEGMENT
                        + ".");
    }

    @Test
    void aKillKeepsTheUnflushedBatchesOfNewEpochs() throws IOException {
        killAndOpen();

        assertThat(harness.log.epochs())
                .containsExactly(new EpochStart(0, 0), new EpochStart(2, 2), new EpochStart(3, 5));
    }

    /** The batch's epoch becomes that of its successor, of its predecessor, or one between the two. */
    @ParameterizedTest
    @ValueSource(ints = {1, 4, 5})
    void aboveTheRecoveryPointAPlausibleEpochEndsTheLog(int offset) throws IOException {
        flipEpoch(offset, 0);

        killAndOpen();

        assertThat(harness.log.logEndOffset()).isEqualTo(offset);
    }

    @Test
    void aLogOfAnOlderVersionKeepsTheEpochsThatItsBatchesState() throws IOException {
        for (String name : store.list(FOLDER)) {
            if (name.endsWith(EpochMarkFiles.SUFFIX)) {
                store.delete(FOLDER + "/" + name);
            }
        }

        killAndOpen();

        assertThat(harness.log.logEndOffset()).isEqualTo(6);
        assertThat(harness.log.lastEpoch()).isEqualTo(3);
    }

    /** Marks are deleted without an fsync, so a power cut may bring back older ones without those after them. */
    @Test
    void aMarkThatHasComeBackDoesNotConfirmTheBatchesOfALaterEpoch() throws IOException {
        harness.append(Batches.of(1_000, "value"), 4, 1_000);
        harness.flush();
        store.delete(FOLDER + "/00000000000000000005.3" + EpochMarkFiles.SUFFIX);
        flipEpoch(5, 0);

        assertThat(plan(0, 7)).anyMatch(sentence -> sentence.contains("offset 5 from 2 to 3"));
    }

    @Test
    void aTruncationDoesNotLeaveAMarkThatHasComeBackAsTheNewest() throws IOException {
        harness.append(Batches.of(1_000, "value"), 4, 1_000);
        harness.flush();
        harness.checkpoint(0);
        store.delete(FOLDER + "/00000000000000000005.3" + EpochMarkFiles.SUFFIX);
        killAndOpen();
        harness.log.truncateTo(6, 1_000);
        flipEpoch(5, 0);

        assertThat(plan(0, 6)).anyMatch(sentence -> sentence.contains("offset 5 from 2 to 3"));
    }

    @Test
    void anOutdatedHistoryOverrulesNoBatch() throws IOException {
        harness.flush();
        CheckpointFile.replace(store, FOLDER + "/leader-epoch-checkpoint", List.of("0 0", "2 2"));

        assertThat(plan(6, 6)).last().isEqualTo("Write leader-epoch-checkpoint again.");
        assertThat(plan(6, 6)).noneMatch(sentence -> sentence.startsWith("Change"));
    }

    @Test
    void aRepairGivesACommittedBatchWithADoubtfulEpochThatOfItsPredecessor() throws IOException {
        harness.append(Batches.of(1_000, "value"), 3, 1_000);
        harness.flush();
        flipEpoch(6, 6);
        LogRecovery recovery = recovery(new LogCheckpoints(false, 0, 7, 0));
        CorruptLogException refusal = catchThrowableOfType(
                CorruptLogException.class, () -> recovery.open(LogHarness.NAME, LogConfig.DEFAULTS, 1_000));

        RepairedLog repaired = recovery.repair(refusal, offset -> fail("nothing has to be given up"), 1_000);

        assertThat(repaired.damage()).contains("nothing confirms leader epoch 67");
        assertThat(repaired.steps()).anyMatch(sentence -> sentence.contains("offset 6 from 67 to 3"));
        assertThat(recovery.open(LogHarness.NAME, LogConfig.DEFAULTS, 1_000).epochAt(6))
                .isEqualTo(3);
    }

    @Test
    void aFailedAppendLeavesNoMarkThatContradictsTheNextBatch() throws IOException {
        store.failAt(2, FaultyFileStore.Fault.DISK_FULL);
        assertThatThrownBy(() -> harness.append(Batches.of(1_000, "value"), 5, 1_000))
                .isInstanceOf(DiskFullException.class);
        harness.append(Batches.of(1_000, "value"), 3, 1_000);

        killAndOpen();

        assertThat(harness.log.epochAt(6)).isEqualTo(3);
    }

    @Test
    void theMarksOfOldEpochsAreDeleted() throws IOException {
        for (int epoch = 4; epoch < 20; epoch++) {
            harness.append(Batches.of(1_000, "value"), epoch, 1_000);
            harness.flush();
            harness.checkpoint(0);
        }

        assertThat(EpochMarkFiles.among(store.list(FOLDER)))
                .containsExactly(new EpochStart(18, 20), new EpochStart(19, 21));
    }

    @Test
    void anEpochThatHasPassedThroughTheJournalSurvivesAPowerCut() throws IOException {
        WriteAheadJournal journal = harness.directory
                .journals()
                .begin(WriteAheadJournal.SIZE_BYTES_MIN)
                .orElseThrow();
        JournalFlushes.flush(Optional.of(journal), List.of(harness.log));
        harness.append(Batches.of(1_000, "value"), 4, 1_000);
        assertThat(JournalFlushes.flush(Optional.of(journal), List.of(harness.log)))
                .isOne();
        for (int i = 0; i < 3; i++) {
            journal.age();
            JournalFlushes.release(journal);
        }

        store.crash(FaultyFileStore.Loss.ALL, 0);
        harness.open(1_000);

        assertThat(harness.log.epochAt(6)).isEqualTo(4);
    }

    @Test
    void indexesThatAreTooLargeForMemoryAreRebuiltAllTheSame() throws IOException {
        LogConfig dense = LogConfig.DEFAULTS.withIndexIntervalBytes(1);
        SegmentSurveyor surveyor = new SegmentSurveyor(store, FOLDER, (base, file) -> file, dense, 1_000, 0);
        SegmentSurvey found = surveyor.verify(0, Long.MAX_VALUE, -1, 0, new TreeSet<>());

        try (LogLoader loader = new LogLoader(surveyor, dense, 1_000)) {
            loader.loadSegment(found);
            PartitionLog log = loader.open(LogHarness.NAME, new LogLoader.Outcome(0, 0, 0, 0, EpochHistory.EMPTY));
            log.closeCleanly();
        }

        assertThat(store.sizeBytes(SEGMENT.replace(".log", ".index"))).isEqualTo(5 * IndexFile.OFFSET_ENTRY_BYTES);
    }
}
