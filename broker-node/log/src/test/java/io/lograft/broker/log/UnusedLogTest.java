package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FaultyFileStore.Loss;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Most partitions of the internal topics never get a record in a small cluster, so their shutdown must be cheap. */
final class UnusedLogTest {
    private static final String FOLDER = LogHarness.NAME.toString();

    private final FaultyFileStore store = new FaultyFileStore();
    private final LogHarness harness;

    UnusedLogTest() throws IOException {
        harness = LogHarness.created(store, LogHarness.SMALL);
    }

    @Test
    void anUnusedLogIsClosedWithoutAWriteOrAnFsync() throws IOException {
        long operations = store.operations();

        harness.log.closeCleanly();

        assertThat(store.operations()).isEqualTo(operations);
        assertThat(store.openFiles()).noneMatch(path -> path.startsWith(FOLDER));
    }

    @ParameterizedTest
    @ValueSource(strings = {".log", ".index", ".timeindex"})
    void anUnusedLogOpensAfterAPowerCutAndTheLossOfAFile(String suffix) throws IOException {
        harness.closeCleanly(0);
        store.crash(Loss.ALL, 0);
        store.delete(FOLDER + "/00000000000000000000" + suffix);

        harness.open(1_000);

        assertThat(harness.log.logEndOffset()).isZero();
        assertThat(harness.log.damage().ranges()).isEmpty();
    }

    @Test
    void aLogThatWasTruncatedToNothingIsStillFlushed() throws IOException {
        for (int i = 0; i < 3; i++) {
            harness.append(Batches.of(1_000, "value"), 0, 1_000);
        }
        harness.flush();
        harness.log.truncateTo(0, 1_000);

        assertIsClosedWithASnapshot();
    }

    @Test
    void aLogThatHasStartedOverIsStillFlushed() throws IOException {
        harness.log.startOver(0, 0, List.of());

        assertIsClosedWithASnapshot();
    }

    private void assertIsClosedWithASnapshot() throws IOException {
        long operations = store.operations();
        harness.log.closeCleanly();
        assertThat(store.operations()).isGreaterThan(operations);

        store.crash(Loss.ALL, 0);
        assertThat(store.list(FOLDER)).contains("00000000000000000000" + PartitionFiles.SNAPSHOT_SUFFIX);
    }
}
