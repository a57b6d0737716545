package io.lograft.broker.log.compact;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.log.compact.CompactionPolicy.Plan;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.config.MirrorHoldConfig;
import io.lograft.broker.log.retention.SegmentRetentionInfo;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What is due, what may become one segment, how fast it may go, and what is remembered. */
final class CompactionPolicyTest {
    private static final long NOW = 100_000;
    private static final CompactionConfig RULES = CompactionConfig.ofUserTopic(0.5, 0, Long.MAX_VALUE, 0);

    /** Segments of ten offsets and a hundred bytes, the first begun a second before the next. */
    private static final List<CompactionSegmentInfo> SEGMENTS = List.of(
            new CompactionSegmentInfo(0, 10, 100, 91_000, 90_000),
            new CompactionSegmentInfo(10, 20, 100, 92_000, 91_000),
            new CompactionSegmentInfo(20, 30, 100, 93_000, 92_000));

    private static Plan plan(long stableEnd, long cleanedTo, CompactionConfig rules) {
        return CompactionPolicy.plan(SEGMENTS, stableEnd, cleanedTo, rules, NOW);
    }

    @Test
    void segmentsAboveTheStableOffsetAreNotCompacted() {
        assertThat(plan(30, 0, RULES)).isEqualTo(new Plan(0, 30, 0, 300, 10_000, true, 0));
        assertThat(plan(29, 0, RULES)).isEqualTo(new Plan(0, 20, 0, 200, 10_000, true, 0));
        assertThat(plan(9, 0, RULES)).isEqualTo(new Plan(0, 0, 0, 0, 0, false, 0));
        assertThat(CompactionPolicy.plan(List.of(), 30, 7, RULES, NOW).isDue()).isFalse();
    }

    @Test
    void aHoldDelaysOnlyTheSegmentsThatAreNeededAndNotCompactedYet() {
        List<SegmentRetentionInfo> segments = SEGMENTS.stream()
                .map(one -> new SegmentRetentionInfo(one.baseOffset(), one.nextOffset(), 100, 0, one.maxTimestampMs()))
                .toList();
        CleanupConfig held = CleanupConfig.DEFAULTS.with(new MirrorHoldConfig(15, 10_000));

        assertThat(CompactionPolicy.heldFrom(segments, 0, held, NOW)).isEqualTo(10);
        assertThat(CompactionPolicy.heldFrom(segments, 20, held, NOW)).isEqualTo(20);
        assertThat(CompactionPolicy.heldFrom(segments, 0, held, 102_000)).isEqualTo(20);
        assertThat(CompactionPolicy.heldFrom(segments, 0, held, 103_000)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void compactionIsDueAboveTheDirtyRatio() {
        assertThat(plan(30, 10, RULES).dirtyRatio()).isEqualTo(2.0 / 3);
        assertThat(plan(30, 10, RULES).isDue()).isTrue();
        assertThat(plan(30, 20, RULES).isDue()).isFalse();
        // Within a segment bytes are shared out.
        assertThat(plan(30, 15, RULES)).isEqualTo(new Plan(15, 30, 150, 150, 9_000, false, 0));
        assertThat(plan(30, 14, RULES).isDue()).isTrue();
        assertThat(plan(30, 30, CompactionConfig.ofUserTopic(0, 0, 1, 0)).isDue())
                .isFalse();
    }

    @Test
    void segmentsYoungerThanTheMinimumLagAreNotCompacted() {
        assertThat(plan(30, 0, CompactionConfig.ofUserTopic(0.5, 8_000, Long.MAX_VALUE, 0))
                        .end())
                .isEqualTo(20);
        assertThat(plan(30, 0, CompactionConfig.ofUserTopic(0.5, 10_000, Long.MAX_VALUE, 0))
                        .end())
                .isZero();
        // What was compacted before does not become young again, when the setting changes or a clock is wrong.
        assertThat(plan(30, 20, CompactionConfig.ofUserTopic(0.5, 10_000, Long.MAX_VALUE, 0))
                        .cleanBytes())
                .isEqualTo(200);
        List<CompactionSegmentInfo> future = List.of(new CompactionSegmentInfo(0, 10, 100, NOW * 2, NOW * 2));
        assertThat(CompactionPolicy.plan(future, 10, 0, RULES, NOW).isDue()).isTrue();
    }

    @Test
    void compactionIsDueAfterTheMaximumLagRegardlessOfTheRatio() {
        assertThat(plan(30, 20, CompactionConfig.ofUserTopic(0.5, 0, 8_000, 0)).isDue())
                .isFalse();
        assertThat(plan(30, 20, CompactionConfig.ofUserTopic(0.5, 0, 7_999, 0)).isDue())
                .isTrue();
    }

    @Test
    void neighboursThatFitBecomeOne() {
        assertThat(CompactionSegmentGrouper.of(SEGMENTS, 200))
                .containsExactly(SEGMENTS.subList(0, 2), SEGMENTS.subList(2, 3));
        assertThat(CompactionSegmentGrouper.of(SEGMENTS, 99)).hasSize(3);
        CompactionSegmentInfo far = new CompactionSegmentInfo(30, 1L + Integer.MAX_VALUE, 100, 0, 0);
        CompactionSegmentInfo tooFar = new CompactionSegmentInfo(30, 2L + Integer.MAX_VALUE, 100, 0, 0);
        assertThat(CompactionSegmentGrouper.of(List.of(SEGMENTS.getFirst(), far), 200))
                .hasSize(1);
        assertThat(CompactionSegmentGrouper.of(List.of(SEGMENTS.getFirst(), tooFar), 200))
                .hasSize(2);
        assertThat(CompactionSegmentGrouper.of(List.of(), 200)).isEmpty();
    }

    @Test
    void aLargeSegmentIsMergedOnceItsNeighboursHaveHalfOfItsSize() {
        CompactionSegmentInfo large = new CompactionSegmentInfo(0, 10, 1_000_000, 0, 0);
        CompactionSegmentInfo second = new CompactionSegmentInfo(10, 20, 250_000, 0, 0);
        CompactionSegmentInfo smaller = new CompactionSegmentInfo(20, 30, 249_999, 0, 0);
        CompactionSegmentInfo enough = new CompactionSegmentInfo(20, 30, 250_000, 0, 0);
        assertThat(CompactionSegmentGrouper.of(List.of(large, second, smaller), 1 << 30))
                .containsExactly(List.of(large), List.of(second, smaller));
        assertThat(CompactionSegmentGrouper.of(List.of(large, second, enough), 1 << 30))
                .hasSize(1);
    }

    @Test
    void aCheckpointIsKnownToBeDamaged() {
        CompactionCheckpoint checkpoint = new CompactionCheckpoint(123, 77);
        byte[] content = checkpoint.encode();
        assertThat(CompactionCheckpoint.decode(content)).hasValue(checkpoint);
        for (int i = 0; i < content.length; i++) {
            byte[] flipped = content.clone();
            flipped[i] ^= 1;
            assertThat(CompactionCheckpoint.decode(flipped)).isEmpty();
            assertThat(CompactionCheckpoint.decode(java.util.Arrays.copyOf(content, i)))
                    .isEmpty();
        }
        assertThat(checkpoint.withTombstonesGoneBelow(5)).isEqualTo(checkpoint);
        assertThat(checkpoint.truncatedTo(100)).isEqualTo(new CompactionCheckpoint(100, 77));
    }
}
