package io.lograft.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.Compactions.Seen;
import io.lograft.broker.log.compact.CompactionPolicy;
import io.lograft.broker.log.compact.OffsetMap;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.RestoreHoldConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.log.io.FaultyFileStore;
import io.lograft.broker.log.io.FileDeletionTask;
import io.lograft.record.TransactionMarker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What compaction writes, and what it leaves for a coordinator to load, does not grow with a log's history. */
final class CompactionGrowthTest {
    private static final int SEGMENT_BYTES = 4_096;
    private static final long TOMBSTONE_MS = 1_000;
    private static final LogConfig CONFIG = Compactions.compacted(LogHarness.SMALL, TOMBSTONE_MS)
            .withSegmentBytes(SEGMENT_BYTES)
            .withSegmentAge(Duration.ofMillis(500));

    /** The segment size with which released versions have created the internal topics. */
    private static final LogConfig OLD_INTERNAL = LogConfig.DEFAULTS.withSegmentBytes(100 << 20);

    private static final LogConfig COORDINATOR = OLD_INTERNAL.withCleanup(CleanupConfig.withoutHolds(
            false,
            true,
            RetentionConfig.DEFAULTS,
            new CompactionConfig(0.5, 0, Long.MAX_VALUE, TOMBSTONE_MS, true, RestoreHoldConfig.NONE)));

    private final FaultyFileStore store = new FaultyFileStore();
    private LogHarness harness;
    private long nowMs = 1_000_000;

    @ParameterizedTest
    @ValueSource(ints = {200, 2_000})
    void removingATombstoneWritesOnlyItsSegment(int keys) throws IOException {
        harness = LogHarness.created(store, CONFIG);
        appendKeys(0, keys / 2);
        append("gone", null);
        appendKeys(keys / 2, keys);
        roll();
        compact(Compactions.MUCH_MEMORY);
        nowMs += TOMBSTONE_MS;

        assertThat(compact(Compactions.MUCH_MEMORY)).isBetween(1L, SEGMENT_BYTES + 100L);
        assertThat(records()).hasSize(keys).noneMatch(record -> record.value() == null);
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 2_000})
    void manyFillingsOfTheMapWriteNothingIfNoKeyRepeats(int keys) throws IOException {
        harness = LogHarness.created(store, CONFIG);
        appendKeys(0, keys);
        roll();

        assertThat(compact(OffsetMap.bytesFor(100))).isZero();
        assertThat(harness.log.compactionCheckpoint().cleanedTo()).isEqualTo(keys);
    }

    @ParameterizedTest
    @ValueSource(ints = {2_000, 20_000})
    void smallSegmentsAreMergedBesideALargeOneThatStays(int keys) throws IOException {
        harness = LogHarness.created(store, CONFIG.withSegmentBytes(1 << 30));
        appendKeys(0, keys);
        roll();
        long written = 0;
        for (int i = 0; i < 8; i++) {
            appendKeys(keys + i, keys + i + 1);
            roll();
            written += compact(Compactions.MUCH_MEMORY);
        }

        assertThat(written).isLessThan(4_000);
        assertThat(harness.log.segmentCount()).isEqualTo(3);
        assertThat(records()).hasSize(keys + 8);
    }

    @Test
    void anAbortStaysHiddenIfOnlyOneOfItsSegmentsIsWritten() throws IOException {
        harness = LogHarness.created(store, CONFIG);
        appendKeys(0, 20);
        harness.append(Transactions.batch(5, 0, 0, "key 3", "aborted"), 1, nowMs);
        appendKeys(20, 140);
        harness.append(Transactions.marker(5, 0, TransactionMarker.Outcome.ABORT, 1), 1, nowMs);
        appendKeys(140, 200);
        roll();

        assertThat(compact(Compactions.MUCH_MEMORY)).isBetween(1L, (long) SEGMENT_BYTES);
        long end = harness.log.logEndOffset();
        harness.closeCleanly(end);
        harness.open(nowMs);

        assertThat(Transactions.readCommitted(harness.log, 0, end, 10_000))
                .hasSize(200)
                .noneMatch(record -> record.value().equals("aborted"));
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 1_000})
    void aCoordinatorsLogStaysNearItsLiveState(int commits) throws IOException {
        harness = LogHarness.created(store, COORDINATOR);
        long bytesMax = 0;
        for (int i = 0; i < commits; i++) {
            commit();
            bytesMax = Math.max(bytesMax, harness.log.sizeBytes());
            compact(Compactions.MUCH_MEMORY);
        }

        assertThat(bytesMax).isLessThan(600 << 10);
        assertThat(records()).hasSizeLessThan(10_000);
    }

    @Test
    void aLargeSegmentOfAnEarlierVersionIsCompactedWithoutAnAppend() throws IOException {
        harness = LogHarness.created(store, OLD_INTERNAL);
        for (int i = 0; i < 200; i++) {
            commit();
        }
        harness.closeCleanly(harness.log.logEndOffset());
        harness = new LogHarness(store, COORDINATOR);
        harness.open(nowMs);

        assertThat(harness.log.tick(nowMs)).isTrue();
        harness.flush();
        compact(Compactions.MUCH_MEMORY);

        assertThat(records()).hasSize(100);
    }

    @Test
    void aCoordinatorsSegmentsGrowWithItsLogUpToTheSetting() {
        assertThat(COORDINATOR.rollBytes(80L << 20)).isEqualTo(10 << 20);
        assertThat(COORDINATOR.rollBytes(80L << 30)).isEqualTo(100 << 20);
        assertThat(COORDINATOR.withSegmentBytes(4_096).rollBytes(0)).isEqualTo(4_096);
        assertThat(OLD_INTERNAL.rollBytes(0)).isEqualTo(100 << 20);
    }

    /** Appends 100 records of about the size of committed offsets. */
    private void commit() throws IOException {
        String[] pairs = new String[200];
        for (int i = 0; i < 100; i++) {
            pairs[2 * i] = "the offset of a group in partition " + i;
            pairs[2 * i + 1] = "an offset, an epoch, a time";
        }
        append(pairs);
        harness.flush();
    }

    private void appendKeys(int from, int end) throws IOException {
        for (int i = from; i < end; i++) {
            append("key " + i, "value");
        }
    }

    private void append(String... keysAndValues) throws IOException {
        harness.append(Compactions.batch(keysAndValues), 1, nowMs);
    }

    private void roll() throws IOException {
        nowMs += CONFIG.segmentAge().toMillis();
        harness.log.tick(nowMs);
        harness.flush();
    }

    /** Compacts as long as that is due, and returns the bytes written. */
    private long compact(long mapBytes) throws IOException {
        long written = 0;
        for (CompactionPolicy.Plan plan = plan(); plan.isDue(); plan = plan()) {
            Compaction.Result result = Compactions.runOnce(harness.log, plan, nowMs, mapBytes);
            assertThat(result.isDone()).isTrue();
            harness.log.compacted(result);
            written += result.bytesWritten();
            for (FileDeletionTask discarded : harness.log.takeDiscarded()) {
                discarded.run();
            }
        }
        return written;
    }

    private CompactionPolicy.Plan plan() {
        return harness.log.compactionPlan(harness.log.logEndOffset(), nowMs).orElseThrow();
    }

    private List<Seen> records() throws IOException {
        return Compactions.read(harness.log, 0, 100_000);
    }
}
