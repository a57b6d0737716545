package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.ForwardingStore;
import io.lograft.broker.log.io.LogFile;
import io.lograft.broker.log.state.OffsetAndTime;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A search by time reads little of the indexes and of older batches, and what it skips cannot make it wrong. */
final class TimestampSearchCostTest {
    private static final String SEGMENT = LogHarness.NAME + "/00000000000000000000.log";

    private final FaultyFileStore disk = new FaultyFileStore();
    private int indexReads;
    private long logBytes;

    @Test
    void anIndexIsReadInBlocks() throws IOException {
        PartitionLog log = logOf(2_000, 1, "value", 0);

        for (int offset = 2; offset < 2_000; offset += 97) {
            indexReads = 0;
            assertThat(log.offsetForTime(offset, Long.MAX_VALUE)).contains(new OffsetAndTime(offset, offset));
            assertThat(indexReads).isLessThanOrEqualTo(9);
        }
    }

    @Test
    void ofOlderBatchesOnlyTheHeadersAreRead() throws IOException {
        int batchBytes = 70_000;
        PartitionLog log = logOf(20, 4, "v".repeat(batchBytes), 0);

        logBytes = 0;
        assertThat(log.offsetForTime(3, Long.MAX_VALUE)).contains(new OffsetAndTime(12, 3));
        assertThat(logBytes).isBetween((long) batchBytes, batchBytes + 10_000L);
    }

    /** With batches of 128 bytes, one wrong bit in a length can lead to another batch, or to the end of the file. */
    @Test
    void noWrongBitInAHeaderGivesAWrongAnswer() throws IOException {
        int count = 8;
        PartitionLog log = logOf(count, 1, "v".repeat(59), 100);
        assertThat(disk.sizeBytes(SEGMENT)).isEqualTo(count * 128L);
        int refusals = 0;
        for (int bit = 0; bit < count * 128 * 8; bit++) {
            if (bit / 8 % 128 >= BatchHeader.SIZE_BYTES) {
                continue;
            }
            disk.flipBit(SEGMENT, bit / 8, bit % 8);
            for (int timeMs = 4; timeMs < count; timeMs++) {
                try {
                    Optional<OffsetAndTime> found = log.offsetForTime(timeMs, Long.MAX_VALUE);
                    assertThat(found).as("bit %d", bit).contains(new OffsetAndTime(timeMs, timeMs));
                } catch (CorruptLogException told) {
                    refusals++;
                }
            }
            disk.flipBit(SEGMENT, bit / 8, bit % 8);
        }
        assertThat(refusals).isPositive();
    }

    /** Returns a reopened log, so that its indexes are in their files. Its times count from 0. */
    private PartitionLog logOf(int batchCount, int batchesPerMs, String value, int indexIntervalBytes)
            throws IOException {
        LogHarness harness =
                LogHarness.created(counting(), LogConfig.DEFAULTS.withIndexIntervalBytes(indexIntervalBytes));
        for (int i = 0; i < batchCount; i++) {
            harness.append(Batches.of(i / batchesPerMs, value), 0, 1_000);
        }
        harness.closeCleanly(batchCount);
        harness.open(1_000);
        return harness.log;
    }

    private ForwardingStore counting() {
        return new ForwardingStore(disk) {
            @Override
            public LogFile open(String path, OpenMode mode) throws IOException {
                return new ForwardingFile(super.open(path, mode)) {
                    @Override
                    public int read(ByteBuffer target, long position) throws IOException {
                        int count = super.read(target, position);
                        indexReads += path.endsWith("index") ? 1 : 0;
                        logBytes += path.equals(SEGMENT) ? count : 0;
                        return count;
                    }
                };
            }
        };
    }
}
