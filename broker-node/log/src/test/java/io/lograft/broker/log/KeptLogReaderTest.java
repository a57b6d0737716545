package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.log.damage.RepairBatches;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.record.BatchHeader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A closed log with one offset in each batch is damaged, and then found and read as a kept copy. */
final class KeptLogReaderTest {
    private static final int END = 40;
    private static final String FOLDER = LogHarness.NAME.toString();
    private static final String FIRST = FOLDER + "/00000000000000000000.log";

    private final FaultyFileStore store = new FaultyFileStore();
    private final KeptLogReader reader = new KeptLogReader(store);
    private final int batchBytes;

    KeptLogReaderTest() throws IOException {
        LogHarness harness = LogHarness.created(store, LogHarness.SMALL);
        for (int i = 0; i < END; i++) {
            harness.append(Transactions.batch(1, 0, i, "key", "value"), 1, 1_000);
        }
        batchBytes = (int) (harness.log.sizeBytes() / END);
        harness.closeCleanly(END);
    }

    private List<Long> missingOffsets() throws IOException {
        List<Long> missing = new ArrayList<>();
        for (long offset = 0; offset < END; offset++) {
            RepairBatches read = reader.read(FOLDER, offset, 200);
            if (read.isEmpty()) {
                missing.add(offset);
            } else {
                assertThat(BatchHeader.read(read.batches(), 0).baseOffset()).isEqualTo(offset);
            }
        }
        return missing;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDamagedByteHidesOnlyItsBatch(boolean hasOnlySegments) throws IOException {
        for (String file : store.list(FOLDER)) {
            if (hasOnlySegments && !file.endsWith(".log")) {
                store.delete(FOLDER + "/" + file);
            }
        }
        List<String> before = store.list(FOLDER);

        for (int at = 2 * batchBytes; at < 3 * batchBytes; at++) {
            store.flipBit(FIRST, at, 2);
            // The log that takes a batch judges its leader epoch.
            assertThat(missingOffsets())
                    .as("byte %d", at)
                    .isEqualTo(Batches.isEpochByte(at - 2 * batchBytes) ? List.of() : List.of(2L));
            store.flipBit(FIRST, at, 2);
        }

        assertThat(reader.read(FOLDER, END, 200)).isEqualTo(RepairBatches.noneBefore(Long.MAX_VALUE));
        assertThat(store.list(FOLDER)).isEqualTo(before);
        assertThat(store.openFiles()).isEmpty();
    }

    @Test
    void aDamagedIndexHidesNothing() throws IOException {
        String index = FIRST.replace(".log", ".index");
        assertThat(store.sizeBytes(index)).isPositive();
        for (int at = 0; at < store.sizeBytes(index); at++) {
            store.flipBit(index, at, 7);
            assertThat(missingOffsets()).isEmpty();
            store.flipBit(index, at, 7);
        }
    }

    @Test
    void aCompactedSegmentIsReadBeforeItHasItsName() throws IOException {
        PartitionFiles files = new PartitionFiles(store, FOLDER);
        store.rename(
                FIRST,
                new SegmentSwaps(files)
                        .swapPath(0, files.offsets(PartitionFiles.LOG_SUFFIX).get(1)));
        assertThat(missingOffsets()).isEmpty();
    }

    @Test
    void aReadErrorDoesNotProveThatARangeIsMissing() throws IOException {
        store.flipBit(FIRST, 30, 0);
        assertThat(reader.hasAnyOf(FOLDER, List.of(new DamagedRange(0, 1), new DamagedRange(END, END + 5))))
                .isFalse();
        assertThat(reader.hasAnyOf(FOLDER, List.of(new DamagedRange(0, 2)))).isTrue();

        store.failReads(FIRST);
        assertThatThrownBy(() -> reader.hasAnyOf(FOLDER, List.of(new DamagedRange(0, 2))))
                .isInstanceOf(IOException.class);
    }
}
