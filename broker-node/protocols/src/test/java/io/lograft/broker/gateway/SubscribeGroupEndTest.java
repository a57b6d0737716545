package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.TopicPartition;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SubscribeGroupEndTest {
    private static final TopicPartition OTHER = new TopicPartition("t", 0);
    private static final Map<TopicPartition, Long> ENDS = Map.of(OTHER, 10L);

    private final SubscribeGroupEnd end = new SubscribeGroupEnd(0);

    @Test
    void aStableGroupIsNotEnoughWhileTheOwnerMayBeDead() {
        assertThat(end.isReached(ENDS, Map.of(OTHER, 9L), 2, 0)).isFalse();
        assertThat(end.isReached(ENDS, Map.of(OTHER, 9L), 2, 59_999)).isFalse();
        assertThat(end.isReached(ENDS, Map.of(OTHER, 10L), 2, 59_999)).isTrue();
    }

    @Test
    void aRebalanceMayStillBringPartitionsThatAreCommitted() {
        assertThat(end.isReached(ENDS, ENDS, SubscribeGroupEnd.NOT_STABLE, 0)).isFalse();
    }

    @Test
    void liveMembersThatNeverCommitTheirEndsDoNotWaitForEachOtherForEver() {
        assertThat(end.isReached(ENDS, Map.of(), 2, 0)).isFalse();
        assertThat(end.isReached(ENDS, Map.of(), 3, 60_000)).isFalse();
        assertThat(end.isReached(ENDS, Map.of(), 3, 120_000)).isTrue();
    }
}
