package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.log.buffer.WriteBufferConfig;
import io.lograft.broker.log.buffer.WriteBufferPool;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.FileSystemKind;
import io.lograft.broker.log.journal.WriteAheadJournal;
import io.lograft.model.FlushMode;
import io.lograft.model.TopicPartition;
import io.lograft.record.RecordBatch;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Which logs have a write buffer, what it costs, and what is left of it after a kill. */
final class LogWriteBufferTest {
    private static final int MIB = 1 << 20;
    private static final long NOW_MS = 1_000;
    private static final String SEGMENT = LogHarness.NAME + "/00000000000000000000.log";
    private static final String VALUE = "x".repeat(15_000);

    private final FaultyFileStore disk = new FaultyFileStore();
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private LogHarness harness;
    private WriteBufferPool pool;
    private Optional<WriteAheadJournal> journal;

    private void create(FileStore store, LogConfig config) throws IOException {
        harness = LogHarness.created(store, config);
        pool = harness.directory.writeBuffers();
        pool.configure(WriteBufferConfig.of(4 * MIB));
        journal = harness.directory.journals().begin(16 * MIB);
    }

    private void createBusy() throws IOException {
        create(disk, LogConfig.DEFAULTS);
        follow(20);
        assertThat(disk.sizeBytes(SEGMENT)).isLessThan(harness.log.sizeBytes());
    }

    /** Appends as a follower without consumers, with a flush after each batch. */
    private void follow(int batches) throws IOException {
        for (int i = 0; i < batches; i++) {
            written.writeBytes(append(harness.log, VALUE));
            flush(harness.log);
        }
    }

    private static byte[] append(PartitionLog log, String value) throws IOException {
        ByteBuffer batch = Batches.of(NOW_MS, log.logEndOffset() + value);
        RecordBatch.at(batch, 0).assign(log.logEndOffset(), 1);
        assertThat(log.appendAsFollower(batch.duplicate(), NOW_MS)).isInstanceOf(AppendResult.Appended.class);
        return Batches.bytes(batch);
    }

    private void flush(PartitionLog log) throws IOException {
        JournalFlushes.flush(journal, List.of(log));
        JournalFlushes.writeBack(log, pool);
    }

    private void passSeconds(PartitionLog log, int seconds) throws IOException {
        for (int i = 0; i < seconds; i++) {
            log.tick(NOW_MS);
            JournalFlushes.writeBack(log, pool);
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void aFollowerThatGetsAReaderOrBecomesLeaderServesWhatItWroteDirectly(FileSystemKind kind, @TempDir Path root)
            throws IOException {
        create(kind.storeAt(root), LogConfig.DEFAULTS.withSegmentBytes(2 * MIB));

        follow(200);
        assertThat(pool.usedBytes() > 0).isEqualTo(kind.reservesAt(root));
        harness.log.cacheAsFollower(true);
        assertThat(harness.readFrom(0, 100_000)).isEqualTo(written.toByteArray());
        follow(40);
        for (int i = 0; i < 60; i++) {
            ByteBuffer batch = Batches.of(NOW_MS, VALUE);
            harness.append(batch, 2, NOW_MS);
            written.writeBytes(Batches.bytes(batch));
            flush(harness.log);
        }

        assertThat(harness.readFrom(0, 100_000)).isEqualTo(written.toByteArray());
        harness.closeCleanly(0);
        assertThat(harness.store.exists(WriteBufferPool.MARKER)).isFalse();
        harness.open(NOW_MS);
        assertThat(harness.readFrom(0, 100_000)).isEqualTo(written.toByteArray());
        harness.abandon();
    }

    @Test
    void aBusyFollowerWritesItsSegmentOnceIn512KiBAndTheJournalNeverReadsIt() throws IOException {
        createBusy();
        disk.failReads(SEGMENT);
        long operations = disk.operations();
        long forces = disk.forces();

        follow(350);

        assertThat(disk.forces() - forces)
                .as("one block of the journal for each round")
                .isEqualTo(350);
        // Each block is a write and an fsync, and the journal's file grows now and then.
        assertThat(disk.operations() - operations - 2 * 350).isBetween(10L, 40L);
    }

    @Test
    void aLogThatTurnsIdleGivesBackItsMemoryAndItsDiskSpace() throws IOException {
        createBusy();
        assertThat(disk.reservedBeyondEnds()).isBetween(MIB / 2L, 2L * MIB);

        passSeconds(harness.log, 2);

        assertThat(pool.usedBytes()).isZero();
        assertThat(disk.reservedBeyondEnds()).isZero();
        assertThat(disk.exists(WriteBufferPool.MARKER)).isFalse();
        assertThat(AtomicFileIo.read(disk, SEGMENT)).isEqualTo(written.toByteArray());
    }

    @Test
    void aSlowLogNeverGetsABuffer() throws IOException {
        create(disk, LogConfig.DEFAULTS);
        for (int second = 0; second < 20; second++) {
            follow(10);
            assertThat(disk.sizeBytes(SEGMENT)).isEqualTo(harness.log.sizeBytes());
            passSeconds(harness.log, 1);
        }
        assertThat(disk.reservedBeyondEnds()).isZero();
    }

    @Test
    void busyLogsBeyondThePoolWriteAtOnceAndGetABufferWhenAnotherIsIdle() throws IOException {
        create(disk, LogConfig.DEFAULTS);
        List<PartitionLog> logs = new ArrayList<>();
        for (int i = 1; i <= 12; i++) {
            logs.add(harness.directory
                    .folders()
                    .createPartition(
                            new TopicPartition("orders", i), LogHarness.ID, FlushMode.COMMIT, LogConfig.DEFAULTS));
        }
        assertThat(bufferedAfterBurst(logs)).isEqualTo(logs.subList(0, 8));
        assertThat(pool.bufferCount()).isEqualTo(8);
        assertThat(pool.refusalCount()).isEqualTo(4);

        for (PartitionLog log : logs) {
            passSeconds(log, 2);
        }

        assertThat(bufferedAfterBurst(logs.reversed()))
                .isEqualTo(logs.reversed().subList(0, 8));
    }

    private List<PartitionLog> bufferedAfterBurst(List<PartitionLog> logs) throws IOException {
        List<PartitionLog> buffered = new ArrayList<>();
        for (PartitionLog log : logs) {
            append(log, VALUE.repeat(20));
            flush(log);
            append(log, VALUE);
            if (disk.sizeBytes(log.name() + "/00000000000000000000.log") < log.sizeBytes()) {
                buffered.add(log);
            }
        }
        return buffered;
    }

    @Test
    void aClosedSegmentKeepsNoReservation() throws IOException {
        createBusy();
        harness.log.reconfigure(LogConfig.DEFAULTS.withSegmentBytes(310_000));

        follow(5);

        assertThat(harness.log.segmentCount()).isEqualTo(2);
        assertThat(disk.reservedBeyondEnds()).isLessThanOrEqualTo(310_000);
    }

    @Test
    void aLogWithFlushModeOsHasEveryBatchInItsFile() throws IOException {
        createBusy();

        harness.log.recordFlushMode(FlushMode.OS);
        assertThat(disk.sizeBytes(SEGMENT)).isEqualTo(harness.log.sizeBytes());
        for (int i = 0; i < 100; i++) {
            follow(1);
            assertThat(disk.sizeBytes(SEGMENT)).isEqualTo(harness.log.sizeBytes());
        }
        assertThat(disk.exists(WriteBufferPool.MARKER)).isFalse();
    }

    @Test
    void aKillTakesOnlyUnflushedBatchesAndTheStartNeedsNoRoom() throws IOException {
        createBusy();
        append(harness.log, "not flushed");
        disk.crash(FaultyFileStore.Loss.NONE, 0);
        // The start has room for its small files only.
        disk.capacityBytes(Long.MAX_VALUE - disk.usableBytes() + 2_000);

        harness.open(NOW_MS);

        assertThat(harness.directory.writeBuffers().wasInUseAtStart()).isTrue();
        assertThat(harness.readFrom(0, MIB)).isEqualTo(written.toByteArray());
        assertThat(disk.reservedBeyondEnds()).isZero();
    }

    @Test
    void aLogThatThisProcessOpensAgainHasItsUnflushedBatches() throws IOException {
        createBusy();
        written.writeBytes(append(harness.log, "not flushed"));

        harness.log.abandon();
        harness.log = harness.directory.opener().openAbandoned(LogHarness.NAME, LogConfig.DEFAULTS, NOW_MS);

        assertThat(harness.readFrom(0, MIB)).isEqualTo(written.toByteArray());
    }

    @Test
    void aLogWhoseBufferCouldNotBeWrittenIsClosedAndNotOpenedAgain() throws IOException {
        createBusy();

        disk.failAt(1, FaultyFileStore.Fault.IO_ERROR);
        harness.log.abandon();

        assertThat(disk.openFiles()).noneMatch(path -> path.startsWith(LogHarness.NAME.toString()));
        assertThatThrownBy(() -> harness.directory.opener().openAbandoned(LogHarness.NAME, LogConfig.DEFAULTS, NOW_MS))
                .hasMessageContaining("buffered records could not be written");
    }

    @Test
    void aBusyLogOnANearlyFullDiskGivesBackItsBufferAndItsSpace() throws IOException {
        createBusy();
        disk.capacityBytes((Long.MAX_VALUE - disk.usableBytes()) * 5 / 4);

        for (int second = 0; second < 3; second++) {
            follow(15);
            passSeconds(harness.log, 1);
        }

        assertThat(disk.exists(WriteBufferPool.MARKER)).isFalse();
        assertThat(disk.reservedBeyondEnds()).isZero();
    }

    @Test
    void recordsThatAreKeptBeforeATruncationIncludeTheBufferedOnes() throws IOException {
        createBusy();

        String folder = harness.log.archiveFrom(0);

        assertThat(AtomicFileIo.read(disk, folder + "/00000000000000000000.log"))
                .isEqualTo(written.toByteArray());
    }
}
