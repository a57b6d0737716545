package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FaultyFileStore.Fault;
import io.lograft.broker.log.io.FaultyFileStore.Loss;
import io.lograft.broker.log.io.FaultyFileStore.PowerCut;
import io.lograft.broker.log.io.FileStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.state.ZerosAhead;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import org.junit.jupiter.api.Test;

/** A log with small rounds of fsyncs has zeros behind its last batch, and nobody but the disk notices. */
class ZerosAheadTest {
    private static final String FIRST = String.format(Locale.ROOT, "%s/%020d.log", LogHarness.NAME, 0);
    private static final long NOW_MS = 1_000_000;
    private static final long ROLL_AGE_MS = LogConfig.DEFAULTS.rollAgeMs();

    private final FaultyFileStore store = new FaultyFileStore();

    private static void rounds(LogHarness harness, int count, int valueBytes, long nowMs) throws IOException {
        for (int i = 0; i < count; i++) {
            harness.append(Batches.of(nowMs, "x".repeat(valueBytes)), 1, nowMs);
            harness.flush();
        }
    }

    /** The next append is the first with zeros. */
    private LogHarness busy(LogConfig config) throws IOException {
        LogHarness harness = LogHarness.created(store, config);
        for (int tick = 0; tick < ZerosAhead.BUSY_TICKS; tick++) {
            rounds(harness, ZerosAhead.ROUNDS / ZerosAhead.BUSY_TICKS, 100, NOW_MS);
            harness.log.tick(NOW_MS);
        }
        assertThat(zeroBytes(harness)).isZero();
        return harness;
    }

    private LogHarness withZeros() throws IOException {
        LogHarness harness = busy(LogConfig.DEFAULTS);
        rounds(harness, 2, 100, NOW_MS);
        assertThat(zeroBytes(harness)).isPositive();
        return harness;
    }

    private static long zeroBytes(LogHarness harness) throws IOException {
        return harness.store.sizeBytes(FIRST)
                - harness.log.segments().getFirst().sizeBytes();
    }

    private static LogHarness recovered(FaultyFileStore store) throws IOException {
        LogHarness harness = new LogHarness(store, LogConfig.DEFAULTS);
        harness.open(NOW_MS);
        return harness;
    }

    @Test
    void fewSmallRoundsChangeTheSizeOfTheFile() throws IOException {
        LogHarness harness = withZeros();
        int changes = 0;
        for (int i = 0; i < 500; i++) {
            long before = store.sizeBytes(FIRST);
            rounds(harness, 1, 2_000, NOW_MS);
            changes += store.sizeBytes(FIRST) == before ? 0 : 1;
            assertThat(zeroBytes(harness)).isBetween(0L, (long) ZerosAhead.BYTES_MAX);
        }
        assertThat(changes).isBetween(10, 25);
    }

    @Test
    void largeRoundsWriteEachByteOnce() throws IOException {
        LogHarness harness = withZeros();
        rounds(harness, 2 * ZerosAhead.ROUNDS, 100_000, NOW_MS);
        assertThat(zeroBytes(harness)).isZero();
    }

    @Test
    void zerosEndWhereTheSegmentHasToEnd() throws IOException {
        LogHarness harness = busy(LogConfig.DEFAULTS.withSegmentBytes(7_000));
        rounds(harness, 2, 100, NOW_MS);
        assertThat(store.sizeBytes(FIRST)).isEqualTo(7_000);
    }

    @Test
    void aClosedSegmentEndsWithItsLastBatch() throws IOException {
        LogHarness harness = withZeros();
        rounds(harness, 1, 100, NOW_MS + ROLL_AGE_MS);
        assertThat(harness.log.segments()).hasSize(2);
        assertThat(zeroBytes(harness)).isZero();
    }

    @Test
    void aShortBurstGetsNoZeros() throws IOException {
        LogHarness harness = LogHarness.created(store, LogConfig.DEFAULTS);
        rounds(harness, 3 * ZerosAhead.ROUNDS, 100, NOW_MS);
        assertThat(zeroBytes(harness)).isZero();
    }

    @Test
    void theZerosGoWhenTheWritesEnd() throws IOException {
        LogHarness harness = withZeros();
        harness.log.tick(NOW_MS);
        assertThat(zeroBytes(harness)).isPositive();
        harness.log.tick(NOW_MS);
        rounds(harness, 1, 100, NOW_MS);
        assertThat(zeroBytes(harness)).isZero();
    }

    @Test
    void aCleanShutdownLeavesNoZeros() throws IOException {
        LogHarness harness = withZeros();
        harness.closeCleanly(0);
        assertThat(zeroBytes(harness)).isZero();
    }

    @Test
    void recoveryLeavesTheZerosToTheFirstTick() throws IOException {
        LogHarness before = withZeros();
        long zeroBytes = zeroBytes(before);
        store.crash(Loss.ALL, 0);

        LogHarness harness = recovered(store);
        assertThat(harness.log.logEndOffset()).isEqualTo(before.log.logEndOffset());
        assertThat(zeroBytes(harness)).isEqualTo(zeroBytes);
        harness.log.tick(NOW_MS);
        assertThat(zeroBytes(harness)).isZero();
    }

    @Test
    void zerosInThePlaceOfRecordsThatWereFlushedAreDamage() throws IOException {
        LogHarness harness = withZeros();
        long endBytes = harness.log.sizeBytes();
        rounds(harness, 1, 100, NOW_MS);
        harness.checkpoint(harness.log.logEndOffset());
        try (LogFile file = store.open(FIRST, FileStore.OpenMode.WRITE)) {
            file.write(endBytes, ByteBuffer.allocate((int) (harness.log.sizeBytes() - endBytes)));
            file.force();
        }
        store.crash(Loss.ALL, 0);
        assertThatThrownBy(() -> recovered(store)).isInstanceOf(CorruptLogException.class);
    }

    @Test
    void aDiskWithoutRoomForZerosStillTakesTheBatch() throws IOException {
        LogHarness harness = busy(LogConfig.DEFAULTS);
        store.capacityBytes(store.totalBytes() - store.usableBytes() + 1_000);
        rounds(harness, 3, 100, NOW_MS);
        assertThat(zeroBytes(harness)).isLessThan(1_000);
        assertThat(harness.log.flushedOffset()).isEqualTo(ZerosAhead.ROUNDS + 3);
        store.crash(Loss.ALL, 0);
        assertThat(recovered(store).log.logEndOffset()).isEqualTo(ZerosAhead.ROUNDS + 3);
    }

    @Test
    void aPowerCutAtAnyOperationLosesNothingThatWasFlushed() throws IOException {
        withZeros().abandon();
        int cuts = 0;
        for (boolean isOver = false; !isOver; cuts++) {
            for (int seed = 0; seed < 8; seed++) {
                isOver = isOverAfterCut(cuts + 1, seed);
            }
        }
        assertThat(cuts).isGreaterThan(20);
    }

    /** The checkpoint just before the new segment makes recovery trust the one that still has its zeros. */
    private boolean isOverAfterCut(int at, int seed) throws IOException {
        FaultyFileStore disk = store.copy();
        LogHarness harness = recovered(disk);
        byte[] flushed = harness.readFrom(0, 10_000);
        boolean isOver = true;
        disk.failAt(at, Fault.POWER_CUT);
        try {
            for (long nowMs : new long[] {NOW_MS, NOW_MS, NOW_MS + ROLL_AGE_MS, NOW_MS + ROLL_AGE_MS}) {
                rounds(harness, 1, 100, nowMs);
                flushed = harness.readFrom(0, 10_000);
                harness.checkpoint(harness.log.logEndOffset());
            }
        } catch (PowerCut cut) {
            isOver = false;
        }
        disk.crash(seed == 0 ? Loss.ALL : Loss.SOME, seed * 1_000L + at);

        LogHarness after = recovered(disk);
        assertThat(Arrays.copyOf(after.readFrom(0, 10_000), flushed.length))
                .as("power cut at operation %d, seed %d", at, seed)
                .isEqualTo(flushed);
        after.closeCleanly(0);
        assertThat(LogVerifier.verify(disk, LogHarness.NAME.toString(), 0, Long.MAX_VALUE)
                        .problems())
                .isEmpty();
        return isOver;
    }

    @Test
    void aFileSystemThatNeverOverwritesGetsNoZeros() throws IOException {
        store.copyOnWrite();
        LogHarness harness = busy(LogConfig.DEFAULTS);
        rounds(harness, 2, 100, NOW_MS);

        assertThat(zeroBytes(harness)).isZero();
    }
}
