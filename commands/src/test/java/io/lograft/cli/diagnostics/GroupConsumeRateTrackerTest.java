package io.lograft.cli.diagnostics;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.TopicPartition;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class GroupConsumeRateTrackerTest {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);

    private final GroupConsumeRateTracker rates = new GroupConsumeRateTracker();

    @Test
    void aRateNeedsSomeSecondsAndForgetsOldCommits() {
        assertThat(rates.add(Map.of("billing", Map.of(FIRST, 100L)), 0)).isEmpty();
        assertThat(rates.add(Map.of("billing", Map.of(FIRST, 600L)), 2_000)).isEmpty();
        assertThat(rates.add(Map.of("billing", Map.of(FIRST, 600L)), 10_000)).containsEntry("billing", 50.0);
        assertThat(rates.add(Map.of("billing", Map.of(FIRST, 600L)), 20_000)).containsEntry("billing", 0.0);
    }

    @Test
    void aResetAndAFirstCommitAreNoRecords() {
        rates.add(Map.of("billing", Map.of(FIRST, 100L)), 0);
        assertThat(rates.add(Map.of("billing", Map.of(FIRST, 0L, SECOND, 9_000L)), 10_000))
                .containsEntry("billing", 0.0);
    }
}
