package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.io.FaultyFileStore;
import java.io.IOException;
import java.util.List;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** The snapshots within a segment. Each record has a mebibyte, so offsets count those. */
class PartialSnapshotsTest {
    private static final String VALUE = "x".repeat(1 << 20);

    private final FaultyFileStore store = new FaultyFileStore();
    private final PartitionFiles files = new PartitionFiles(store, LogHarness.NAME.toString());

    @Test
    void aSlowLogHasOneEveryFourMebibytes() throws IOException {
        LogHarness harness = LogHarness.created(store, LogConfig.DEFAULTS);
        TreeSet<Long> seen = new TreeSet<>();
        for (int i = 0; i < 22; i++) {
            appendOne(harness);
            harness.checkpoint(0);
            seen.addAll(snapshots());
        }
        assertThat(seen).containsExactly(4L, 8L, 12L, 16L, 20L);
    }

    @Test
    void theirDistanceDoublesBetweenTwoCheckpoints() throws IOException {
        LogHarness harness = LogHarness.created(store, LogConfig.DEFAULTS);
        for (int i = 0; i < 38; i++) {
            appendOne(harness);
        }
        assertThat(snapshots()).containsExactly(4L, 8L, 12L, 20L, 36L);

        harness.checkpoint(0);
        harness.abandon();
        harness.open(1_000);
        assertThat(harness.log.logEndOffset()).isEqualTo(38);
    }

    private static void appendOne(LogHarness harness) throws IOException {
        harness.append(Batches.of(500, VALUE), 0, 900);
        harness.flush();
    }

    private List<Long> snapshots() throws IOException {
        return List.copyOf(files.offsets(PartitionFiles.SNAPSHOT_SUFFIX));
    }
}
