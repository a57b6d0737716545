package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.lograft.broker.log.buffer.WriteBufferConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.directory.ReplicaCheckpoint;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.DiskFullException;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FaultyFileStore.Fault;
import io.lograft.broker.log.io.FaultyFileStore.Loss;
import io.lograft.broker.log.journal.DirectoryJournals;
import io.lograft.broker.log.journal.JournalId;
import io.lograft.broker.log.journal.WriteAheadJournal;
import io.lograft.broker.log.recovery.RepairedLog;
import io.lograft.model.EpochStart;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the journal saves, what it declines, and what its damage means. */
final class LogJournalTest {
    private static final int PAGE_BYTES = 4_096;
    private static final int LOGS = 50;

    private final FaultyFileStore store = new FaultyFileStore();
    private final List<PartitionLog> logs = new ArrayList<>();
    private LogDirectory directory;
    private WriteAheadJournal journal;
    private long forcesBefore;

    @BeforeEach
    void markAllLogs() throws IOException {
        directory = LogDirectory.open(store, LogHarness.BOOT);
        directory.beginWriting();
        journal = directory.journals().begin(1 << 20).orElseThrow();
        for (int i = 0; i < LOGS; i++) {
            logs.add(directory.folders().createPartition(name(i), LogHarness.ID, FlushMode.COMMIT, LogConfig.DEFAULTS));
            directory.folders().requireListed(name(i));
        }
        assertThat(write(logs, "first")).isZero();
        forcesBefore = store.forces();
    }

    @Test
    void allLogsShareOneFsync() throws IOException {
        assertThat(write(logs, "second")).isEqualTo(LOGS);

        assertThat(store.forces() - forcesBefore).isOne();
        assertThat(logs).allMatch(log -> log.flushedOffset() == 2);
    }

    @Test
    void theRecoveryPointWaitsUntilANewLeaderEpochIsInItsFile() throws IOException {
        for (PartitionLog log : logs) {
            log.appendAsLeader(Batches.of(1_000, "second"), 4, 1_000);
        }
        assertThat(JournalFlushes.flush(Optional.of(journal), logs)).isEqualTo(LOGS);
        assertThat(store.forces() - forcesBefore).isOne();
        JournalFlushes.flush(Optional.empty(), logs.subList(1, 2));

        assertThat(logs.get(0).recoveryPoint().offset()).isOne();
        assertThat(logs.get(1).recoveryPoint().offset()).isEqualTo(2);
        directory
                .checkpoints()
                .write(Map.of(
                        name(0), new ReplicaCheckpoint(logs.get(0).recoveryPoint(), 2, 0),
                        name(1), new ReplicaCheckpoint(logs.get(1).recoveryPoint(), 2, 0)));
        for (int partition = 0; partition < 2; partition++) {
            assertThat(recover(partition).epochs()).containsExactly(new EpochStart(1, 0), new EpochStart(4, 1));
        }
    }

    @Test
    void theJournalReadsNoSegmentOfALeaderOrOfAFollower() throws IOException {
        PartitionLog leader = logs.get(0);
        PartitionLog follower = logs.get(1);
        append(List.of(leader), "second");
        append(List.of(leader), "third");
        for (ByteBuffer batch : leader.readFromMemory(1, 1 << 20).orElseThrow().slices()) {
            byte[] message = Batches.bytes(batch);
            follower.appendAsFollower(ByteBuffer.wrap(message), 1_000);
            Arrays.fill(message, (byte) 0);
        }
        store.failReads(name(0) + "/00000000000000000000.log");
        store.failReads(name(1) + "/00000000000000000000.log");

        assertThat(JournalFlushes.flush(Optional.of(journal), List.of(leader, follower)))
                .isEqualTo(2);

        assertThat(journalText().split("second|third", -1)).hasSize(5);
        assertThat(follower.readFromMemory(2, 1 << 20))
                .as("kept by a follower without consumers")
                .isEmpty();
    }

    @Test
    void theJournalReadsBackWhatIsNotInMemory() throws IOException {
        List<PartitionLog> uncached = List.of(directory
                .folders()
                .createPartition(name(LOGS), LogHarness.ID, FlushMode.COMMIT, LogConfig.DEFAULTS.withTailBytesMax(0)));
        directory.folders().requireListed(name(LOGS));
        write(uncached, "first");

        assertThat(write(uncached, "second")).isOne();

        assertThat(recover(LOGS).logEndOffset()).isEqualTo(2);
    }

    @Test
    void aLargeRoundBypassesTheJournal() throws IOException {
        assertThat(write(logs.subList(0, 1), "x".repeat(PartitionJournalLink.ROUND_BYTES_MAX)))
                .isZero();

        assertThat(store.forces() - forcesBefore).isOne();
        assertThat(journalText()).doesNotContain("xxx");
    }

    @Test
    void aFullDiskMakesTheLogsForceTheirSegments() throws IOException {
        append(logs, "second");
        store.failAt(1, Fault.DISK_FULL);

        assertThat(JournalFlushes.flush(Optional.of(journal), logs)).isZero();
        assertThat(write(logs, "third")).isEqualTo(LOGS);

        assertThat(recover(0).logEndOffset()).isEqualTo(3);
    }

    @Test
    void afterAFailedFsyncNoLaterOneCounts() throws IOException {
        append(logs, "second");
        store.failAt(2, Fault.IO_ERROR);

        assertThatThrownBy(() -> JournalFlushes.flush(Optional.of(journal), logs.subList(0, 1)))
                .hasMessageContaining("the journal has failed");
        assertThatThrownBy(() -> JournalFlushes.flush(Optional.of(journal), logs.subList(1, 2)))
                .hasMessageContaining("the journal has failed");
        assertThat(logs).allMatch(log -> log.flushedOffset() == 1);
    }

    @Test
    void aReplayDoesNotTrustThePageCache() throws IOException {
        write(logs, "second");
        store.failWriteBack("orders-0/00000000000000000000.log");

        assertThat(recover(0, Loss.NONE).logEndOffset()).isEqualTo(2);
        assertThat(recover(0).logEndOffset()).isEqualTo(2);
    }

    @Test
    void aReplayNeedsRoomOnlyForWhatASegmentLacks() throws IOException {
        write(logs, "second");
        store.capacityBytes(store.totalBytes() - store.usableBytes() + 50);

        assertThat(recover(0, Loss.NONE).logEndOffset()).isEqualTo(2);

        store.crash(Loss.ALL, 0);
        store.capacityBytes(0);
        assertThatThrownBy(() -> directory.opener().openPartition(name(1), LogConfig.DEFAULTS, 2_000))
                .isInstanceOf(DiskFullException.class);
    }

    @Test
    void aChangedBitInAnyButTheLastBlockCostsOnlyItsBatches() throws IOException {

        write(logs.subList(0, 1), "second");
        write(logs.subList(0, 1), "third");
        int blockBytes = 36 + 44 + Batches.of(1_000, "second").remaining();
        store.crash(Loss.ALL, 0);

        for (int position = PAGE_BYTES; position < PAGE_BYTES + blockBytes; position++) {
            FaultyFileStore damaged = store.copy();
            damaged.flipBit(journalName(), position, position % 8);
            try (LogDirectory opened = LogDirectory.open(damaged, "boot-2")) {
                assertThat(opened.opener()
                                .openPartition(name(0), LogConfig.DEFAULTS, 0)
                                .damage()
                                .ranges())
                        .containsExactly(new DamagedRange(1, 2));
                assertThat(opened.opener()
                                .openPartition(name(1), LogConfig.DEFAULTS, 0)
                                .logEndOffset())
                        .isOne();
            }
        }
    }

    @Test
    void aDamagedLastBlockIsNoticedOnceACheckpointCoversIt() throws IOException {
        write(logs, "second");
        directory
                .checkpoints()
                .write(Map.of(name(0), new ReplicaCheckpoint(logs.getFirst().recoveryPoint(), 2, 0)));
        store.flipBit(journalName(), PAGE_BYTES + 100, 0);

        assertThatThrownBy(() -> recover(0))
                .isInstanceOf(CorruptLogException.class)
                .hasMessageContaining("all below 2");
    }

    @Test
    void aMissingOrEmptiedJournalLosesTheLogsThatRelyOnIt() throws IOException {
        write(logs, "second");

        store.cut(journalName(), 0);
        assertThatThrownBy(() -> recover(0))
                .isInstanceOf(CorruptLogException.class)
                .hasMessageContaining("no whole block");

        store.delete(journalName());
        store.syncDirectory("");
        assertThatThrownBy(() -> recover(0))
                .isInstanceOf(CorruptLogException.class)
                .hasMessageContaining("is missing");
    }

    @Test
    void aRepairKeepsWhatASegmentHoldsWithoutItsJournal() throws IOException {
        write(logs, "second");
        directory
                .checkpoints()
                .write(Map.of(name(0), new ReplicaCheckpoint(logs.getFirst().recoveryPoint(), 2, 0)));
        String segment = "orders-0/00000000000000000000.log";
        store.cut(segment, (int) store.sizeBytes(segment) - 1);
        store.delete(journalName());
        assertThatThrownBy(() -> recover(0, Loss.NONE)).hasMessageContaining("relies on this journal");

        long sizeBytes = store.sizeBytes(segment);
        RepairedLog repaired = directory.repairs().repair(name(0), 2_000).orElseThrow();

        assertThat(store.sizeBytes(repaired.keptIn().getFirst() + "/00000000000000000000.log"))
                .isEqualTo(sizeBytes);
        assertThat(directory.repairs().repair(name(0), 2_000)).isEmpty();
        assertThat(recover(0).logEndOffset()).isEqualTo(repaired.logEndOffset()).isOne();
        assertThat(directory.repairs().wasRepaired(name(0))).isTrue();
        directory.lossesReported();
        recover(0);
        assertThat(directory.repairs().wasRepaired(name(0))).isFalse();
    }

    @Test
    void aRepairThatLosesPowerAtAnyStepCanBeRepeatedAndNeverHidesTheLoss() throws IOException {
        for (String value : List.of("second", "third", "fourth")) {
            write(logs.subList(0, 1), value);
        }
        write(logs.subList(0, 1), "fifth");
        directory
                .checkpoints()
                .write(Map.of(name(0), new ReplicaCheckpoint(logs.getFirst().recoveryPoint(), 5, 0)));
        store.crash(Loss.ALL, 0);
        store.flipBit(journalName(), 2 * PAGE_BYTES, 0);
        store.flipBit(journalName(), 4 * PAGE_BYTES, 0);

        boolean isCut = true;
        for (int step = 1; isCut; step++) {
            FaultyFileStore disk = store.copy();
            LogDirectory first = LogDirectory.open(disk, "");
            disk.failAt(step, Fault.POWER_CUT);
            isCut = catchThrowable(() -> first.repairs().repair(name(0), 0)) != null;
            assertThat(isCut).isEqualTo(disk.isPowerless());
            disk.crash(Loss.SOME, step);
            disk.clearFault();

            LogDirectory second = LogDirectory.open(disk, "");
            second.repairs().repair(name(0), 0);
            assertThat(second.repairs().wasRepaired(name(0))).isTrue();
            assertThat(second.opener()
                            .openPartition(name(0), LogConfig.DEFAULTS, 0)
                            .logEndOffset())
                    .isEqualTo(2);
            assertThat(AtomicFileIo.readText(
                            disk,
                            LogFolder.list(disk, LogFolder.State.KEPT::equals)
                                            .getFirst()
                                            .name() + "/00000000000000000000.log"))
                    .contains("fourth");
        }
    }

    @Test
    void aDamagedBlockCostsNothingIfTheSegmentsHaveItsBatches() throws IOException {
        write(logs.subList(0, 2), "second");
        write(logs.subList(2, 3), "second");
        store.flipBit(journalName(), PAGE_BYTES, 0);

        assertThat(recover(0, Loss.NONE).logEndOffset()).isEqualTo(2);
        assertThatThrownBy(() -> recover(1)).hasMessageContaining("all below 2");
        assertThat(recover(0).logEndOffset()).isEqualTo(2);
        assertThat(recover(2).logEndOffset()).isEqualTo(2);
        assertThat(recover(3).logEndOffset()).isOne();
    }

    @Test
    void behindTwoDamagedBlocksOnlyALaterEntryShowsWhereALogEnds() throws IOException {
        for (int i = 0; i < 3; i++) {
            write(logs.subList(i, i + 1), "second");
        }
        store.flipBit(journalName(), PAGE_BYTES, 0);
        store.flipBit(journalName(), 2 * PAGE_BYTES, 0);

        assertThat(recover(1, Loss.NONE).logEndOffset()).isEqualTo(2);
        assertThat(recover(2).logEndOffset()).isEqualTo(2);
        assertThatThrownBy(() -> recover(0))
                .hasMessageContainingAll(journalName(), "block 1 is missing", "orders-0 relies on");
    }

    @Test
    void aSegmentThatLacksWhatPrecedesItsEntriesHasADamagedRange() throws IOException {
        write(logs, "second");
        store.cut("orders-0/00000000000000000000.log", 0);

        assertThat(recover(0).damage().ranges()).containsExactly(new DamagedRange(0, 1));
    }

    @Test
    void aJournalIsKeptForALogThatWasNotOpened() throws IOException {
        write(logs, "second");
        recover(0);
        directory.deleteFormerJournals();
        directory.lossesReported();
        directory.closeCleanly();

        assertThat(recover(1).logEndOffset()).isEqualTo(2);
    }

    @Test
    void aJournalIsKeptForALogThatIsSetAside() throws IOException {
        write(logs, "second");
        recover(0);
        directory.setAsideLogs().add(LogFolder.inUse(name(1)), LogHarness.ID, LogFolder.State.DAMAGED, 0);
        for (int i = 2; i < LOGS; i++) {
            directory.folders().deletePartition(name(i), LogHarness.ID);
        }
        recover(0);

        directory.deleteFormerJournals();

        store.rename("orders-1." + LogHarness.ID + "-damaged", "orders-1");
        assertThat(directory
                        .opener()
                        .openPartition(name(1), LogConfig.DEFAULTS, 2_000)
                        .logEndOffset())
                .isEqualTo(2);
    }

    @Test
    void crashesThatLeaveTheirJournalsCannotFillTheDisk() throws IOException {
        for (int crash = 1; crash <= DirectoryJournals.FILES_MAX + 2; crash++) {
            List<PartitionLog> one = List.of(recover(0));
            Optional<WriteAheadJournal> next = directory.journals().begin(1 << 20);
            for (String value : List.of("marks the segment", "goes into the journal")) {
                append(one, value);
                JournalFlushes.flush(next, one);
            }
        }

        assertThat(recover(0).logEndOffset()).isEqualTo(1 + 2 * (DirectoryJournals.FILES_MAX + 2));
        assertThat(store.list("").stream().flatMap(name -> JournalId.ofFile(name).stream()))
                .hasSize(DirectoryJournals.FILES_MAX);
    }

    @Test
    void aCleanShutdownLeavesNeitherJournalNorMarks() throws IOException {
        write(logs, "second");
        for (PartitionLog log : logs) {
            log.closeCleanly();
        }
        directory.closeCleanly();

        assertThat(recover(0).logEndOffset()).isEqualTo(2);
        assertThat(store.list("")).noneMatch(name -> name.contains("journal"));
        assertThat(store.list("orders-1")).noneMatch(name -> name.contains("journal"));
    }

    @Test
    void aQuietJournalErasesItsRecordsAndThenRests() throws IOException {
        write(logs, "padding");
        write(logs, "secret");
        assertThat(journalText()).contains("secret");

        for (int i = 0; i < 3; i++) {
            journal.age();
            JournalFlushes.release(journal);
        }
        long operations = store.operations();
        journal.age();

        assertThat(store.operations()).isEqualTo(operations);
        assertThat(journalText()).doesNotContain("secret");
        assertThat(recover(0).logEndOffset()).isEqualTo(3);
    }

    private static TopicPartition name(int partition) {
        return new TopicPartition("orders", partition);
    }

    private int write(List<PartitionLog> some, String value) throws IOException {
        append(some, value);
        return JournalFlushes.flush(Optional.of(journal), some);
    }

    private static void append(List<PartitionLog> some, String value) throws IOException {
        for (PartitionLog log : some) {
            log.appendAsLeader(Batches.of(1_000, value), 1, 1_000);
        }
    }

    private PartitionLog recover(int partition) throws IOException {
        return recover(partition, Loss.ALL);
    }

    private PartitionLog recover(int partition, Loss loss) throws IOException {
        store.crash(loss, 0);
        directory = LogDirectory.open(store, "boot-2");
        directory.beginWriting();
        return directory.opener().openPartition(name(partition), LogConfig.DEFAULTS, 2_000);
    }

    private String journalName() throws IOException {
        return store.list("").stream()
                .filter(name -> name.endsWith(".journal"))
                .findFirst()
                .orElseThrow();
    }

    private String journalText() throws IOException {
        return new String(AtomicFileIo.read(store, journalName()), StandardCharsets.ISO_8859_1);
    }

    @Test
    void kafkasDefaultBatchesUseTheJournalAndTheirSegmentsAreForcedInTurnsInTheBackground() throws IOException {
        List<PartitionLog> busy = logs.subList(0, 8);
        String value = "x".repeat(16_000);
        int roundsPerInterval = Math.ceilDiv(WriteBufferConfig.NONE.writeBackBytes(), value.length());
        List<Integer> forcedCounts = new ArrayList<>();
        for (int round = 0; round < 3 * roundsPerInterval; round++) {
            assertThat(write(busy, value)).isEqualTo(busy.size());
            long before = store.forces();
            for (PartitionLog log : busy) {
                JournalFlushes.writeBack(log, directory.writeBuffers());
            }
            forcedCounts.add((int) (store.forces() - before));
            JournalFlushes.release(journal);
        }

        assertThat(forcedCounts).allMatch(count -> count <= 2);
        assertThat(forcedCounts.stream().mapToInt(count -> count).sum()).isBetween(24, 25);
    }
}
