package io.lograft.broker.group.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class KnownLogStartsTest {
    private static final PartitionId ORDERS = new PartitionId(new TopicId(1, 1), 0);

    private final KnownLogStarts starts = new KnownLogStarts();

    @Test
    void aRecordCountsAsDeletedOnlyWhileItsLeaderSaysSo() {
        assertThat(starts.isDeleted(ORDERS, 4)).isFalse();

        starts.refresh(_ -> Map.of(ORDERS, 5L));
        assertThat(starts.isDeleted(ORDERS, 4)).isTrue();
        assertThat(starts.isDeleted(ORDERS, 5)).isFalse();

        starts.refresh(_ -> Map.of());
        assertThat(starts.isDeleted(ORDERS, 4)).isFalse();
    }

    @Test
    void aPartitionIsForgottenSoonAfterTheLastQuestion() {
        assertThat(starts.isDeleted(ORDERS, 4)).isFalse();
        List<Set<PartitionId>> asked = new ArrayList<>();

        for (int round = 0; round < 10; round++) {
            starts.refresh(partitions -> {
                asked.add(partitions);
                return Map.of();
            });
        }

        assertThat(asked).hasSize(4).containsOnly(Set.of(ORDERS));
    }
}
