package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.TopicPartition;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SubscribeOffsetGapsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final SubscribeOffsetGaps gaps = new SubscribeOffsetGaps();

    @BeforeEach
    void beginAtFive() {
        gaps.assigned(at(5));
    }

    @Test
    void aGapIsSkippedOnceAllRecordsBeforeItAreCommitted() {
        gaps.read(ORDERS, 9);
        gaps.committed(ORDERS, 9);
        assertThat(gaps.takeSkippable(at(11))).isEmpty();
        assertThat(gaps.awaitingCommit(at(11))).containsExactly(ORDERS);

        gaps.committed(ORDERS, 10);

        assertThat(gaps.awaitingCommit(at(11))).isEmpty();
        assertThat(gaps.takeSkippable(at(11))).isEqualTo(at(11));
        assertThat(gaps.takeSkippable(at(11))).isEmpty();
        assertThat(gaps.takeSkippable(at(20))).isEqualTo(at(20));
    }

    @Test
    void aGapAtTheStartNeedsNoCommitOfTheClient() {
        assertThat(gaps.takeSkippable(at(5))).isEmpty();
        assertThat(gaps.takeSkippable(at(6))).isEqualTo(at(6));
    }

    @Test
    void anUnknownStartAndARemovedPartitionHaveNoGap() {
        gaps.removed(Set.of(ORDERS));
        assertThat(gaps.takeSkippable(at(6))).isEmpty();

        gaps.assigned(at(SubscribeStreamReader.UNKNOWN_OFFSET));
        assertThat(gaps.takeSkippable(at(6))).isEmpty();
    }

    @Test
    void aSeekPastRecordsCommitsNothing() {
        gaps.continuesAt(ORDERS, 100);

        assertThat(gaps.takeSkippable(at(101))).isEmpty();
    }

    @Test
    void aCommitBeyondThePositionIsNotMovedBack() {
        gaps.committed(ORDERS, 50);

        assertThat(gaps.takeSkippable(at(6))).isEmpty();
    }

    @Test
    void aCommitConfirmsNoRecordThatIsReadAfterIt() {
        gaps.read(ORDERS, 4);

        assertThat(gaps.takeSkippable(at(6))).isEmpty();
        assertThat(gaps.awaitingCommit(at(6))).containsExactly(ORDERS);
    }

    @Test
    void aGapIsSkippedAgainAfterAFailureOrARepeatedCommit() {
        gaps.takeSkippable(at(6));
        gaps.skipFailed();
        assertThat(gaps.takeSkippable(at(6))).isEqualTo(at(6));

        gaps.committed(ORDERS, 5);
        assertThat(gaps.takeSkippable(at(6))).isEqualTo(at(6));
    }

    @Test
    void theClientsOwnCommitIsKnownAfterASkip() {
        gaps.takeSkippable(at(6));

        assertThat(gaps.withoutSkip(ORDERS, 6)).isEqualTo(5);
        assertThat(gaps.withoutSkip(ORDERS, 9)).isEqualTo(9);
    }

    @Test
    void aPartitionIsIdleAfterARoundWithoutRecords() {
        gaps.read(ORDERS, 5);

        assertThat(gaps.takeIdle()).isEmpty();
        assertThat(gaps.takeIdle()).containsExactly(ORDERS);
    }

    private static Map<TopicPartition, Long> at(long offset) {
        return Map.of(ORDERS, offset);
    }
}
