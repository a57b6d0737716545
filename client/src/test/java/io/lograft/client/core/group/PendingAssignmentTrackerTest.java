package io.lograft.client.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.ClientMetadataSnapshotFixture;
import io.lograft.client.core.fetch.LogStartOrEnd;
import io.lograft.client.core.fetch.SeekTarget;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PendingAssignmentTrackerTest {
    private static final TopicId ORDERS = new TopicId(1, 2);
    private static final PartitionId FIRST = new PartitionId(ORDERS, 0);
    private static final PartitionId SECOND = new PartitionId(ORDERS, 1);
    private static final OffsetCommitEntry AT_7 = new OffsetCommitEntry(7, 0, "", false);

    private final PendingAssignmentTracker arrivals = new PendingAssignmentTracker();
    private final LatestOffsetResetResolver beginnings = new LatestOffsetResetResolver();

    @Test
    void aPartitionGetsToTheApplicationWithItsNameAndItsStart() {
        beginnings.subscribed(TopicSubscription.toTopics(List.of("orders")), view(2));
        arrivals.add(Set.of(FIRST, SECOND));
        assertThat(arrivals.deliver(view(2), beginnings)).isEmpty();
        assertThat(arrivals.beginFetch()).isTrue();
        assertThat(arrivals.beginFetch()).as("one question at a time").isFalse();

        arrivals.fetched(Map.of(FIRST, AT_7), Map.of());

        assertThat(arrivals.deliver(view(1), beginnings)).containsOnlyKeys(new TopicPartition("orders", 0));
        assertThat(arrivals.deliver(view(2), beginnings))
                .containsOnly(Map.entry(
                        new TopicPartition("orders", 1),
                        new PendingAssignmentTracker.Start(
                                SECOND, view(2).incarnationOf("orders"), null, SeekTarget.at(LogStartOrEnd.LATEST))));
        assertThat(arrivals.beginFetch()).isFalse();
    }

    @Test
    void offsetsThatWereAskedForBeforeAPartitionWasTakenBackAreAskedForAgain() {
        arrivals.add(Set.of(FIRST));
        arrivals.beginFetch();
        assertThat(arrivals.revoke(Set.of(FIRST, SECOND))).containsExactly(FIRST);
        arrivals.add(Set.of(FIRST));

        arrivals.fetched(Map.of(FIRST, AT_7), Map.of());

        assertThat(arrivals.deliver(view(2), beginnings)).isEmpty();
        assertThat(arrivals.beginFetch()).isTrue();
    }

    @Test
    void theApplicationCommitsNothingOfALossThatItHasNotHeardOf() {
        arrivals.add(Set.of(SECOND));

        assertThat(arrivals.lose(Set.of(FIRST, SECOND))).containsExactly(FIRST);

        assertThat(arrivals.isAnyLost(Set.of(FIRST, SECOND))).isTrue();
        assertThat(arrivals.isAnyLost(Set.of(SECOND))).isFalse();
        arrivals.acknowledgeLoss(Set.of(FIRST));
        assertThat(arrivals.isAnyLost(Set.of(FIRST))).isFalse();
    }

    private static ClientMetadataSnapshot view(int partitions) {
        ClientMetadataSnapshot.Topic orders = ClientMetadataSnapshotFixture.topic(
                "orders",
                ORDERS,
                Collections.nCopies(
                        partitions, new ClientMetadataSnapshot.Partition(1, 1, List.of(), OffsetGaps.NONE)));
        return new ClientMetadataSnapshot("cluster", 1, 1, Map.of(), Map.of("orders", orders));
    }
}
