package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.retention.OverdueRecordSearch;
import io.lograft.broker.log.retention.RetentionPolicy;
import io.lograft.broker.log.retention.SegmentRetentionInfo;
import io.lograft.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Retention within a segment that got a hundred days of records at once, as from a mirror or an import. */
final class OverdueRecordsTest {
    private static final long DAY_MS = 86_400_000;
    private static final String FIRST = LogHarness.NAME + "/00000000000000000000.log";

    private final FaultyFileStore store = new FaultyFileStore();
    private LogHarness harness;

    @BeforeEach
    void fill() throws IOException {
        harness = LogHarness.created(store, LogConfig.DEFAULTS);
        for (int day = 0; day < 100; day++) {
            append(Batches.of(day * DAY_MS, "<day " + day + ">"));
        }
        harness.log.updateAppendTimes(100 * DAY_MS);
    }

    @Test
    void recordsExpireByTheirTimestampsOnceTheFirstIsOverdue() throws IOException {
        assertThat(overdueOn(102, 0)).as("a day of grace, and two of delay").isZero();
        assertThat(overdueOn(103, 0)).isEqualTo(54);
        assertThat(overdueOn(105, 54)).isZero();
        assertThat(overdueOn(106, 54)).isEqualTo(57);
    }

    @Test
    void theSearchEndsAtDamage() throws IOException {
        store.cut(FIRST, (int) store.sizeBytes(FIRST) / 4);
        assertThat(overdueOn(103, 0)).isBetween(24L, 26L);
        store.cut(FIRST, 0);
        assertThat(overdueOn(103, 0)).isZero();
    }

    @Test
    void aSegmentWithOffsetsAndNoBytesExpires() {
        var segments = List.of(new SegmentRetentionInfo(0, 10, 0, -1, 0), new SegmentRetentionInfo(10, 10, 0, -1, -1));
        assertThat(RetentionPolicy.logStart(segments, new RetentionConfig(DAY_MS, -1), 10, OptionalLong.of(DAY_MS)))
                .isEqualTo(10);
    }

    @Test
    void anErasureKeepsWhatCommittedReadersSee() throws IOException {
        append(Transactions.batch(1, 0, 0, "k", "erased"));
        append(Transactions.batch(2, 0, 0, "k", "aborted"));
        append(Transactions.batch(1, 0, 1, "k", "superseded", "k", null));
        append(Transactions.marker(1, 0, TransactionMarker.Outcome.COMMIT, 1));
        append(Transactions.marker(2, 0, TransactionMarker.Outcome.ABORT, 1));
        append(Compactions.batch("k", "newest"));
        long end = harness.log.logEndOffset();
        List<Compactions.Seen> before = Transactions.readCommitted(harness.log, 101, end, 1_000);

        harness.log.advanceLogStart(101);
        harness.log.requestErasure();
        harness.log.tick(103 * DAY_MS);
        harness.flush();
        assertThat(harness.log.compactionPlan(end, 0))
                .as("before the log start is durable")
                .isEmpty();
        harness.checkpoint(end);
        harness.log.compacted(Compactions.begin(harness.log, end, 103 * DAY_MS).run());
        assertThat(harness.log.compactionPlan(end, 0)).isEmpty();
        harness.abandon();
        harness.open(103 * DAY_MS);

        assertThat(new String(AtomicFileIo.read(store, FIRST), StandardCharsets.ISO_8859_1))
                .doesNotContain("<day", "erased");
        assertThat(Transactions.readCommitted(harness.log, 101, end, 1_000))
                .hasSize(3)
                .isEqualTo(before);
        assertThat(harness.log.compactionCheckpoint()).isEqualTo(CompactionCheckpoint.NOTHING);
        assertThat(harness.log.lastStableOffset(end)).isEqualTo(end);
    }

    private void append(ByteBuffer batch) throws IOException {
        harness.append(batch, 0, 100 * DAY_MS);
    }

    private long overdueOn(int day, long fromOffset) throws IOException {
        return harness.log.findOverdue(
                new OverdueRecordSearch.Rules(50 * DAY_MS, 2 * DAY_MS, harness.log.appendTimes(), day * DAY_MS),
                fromOffset,
                100);
    }
}
