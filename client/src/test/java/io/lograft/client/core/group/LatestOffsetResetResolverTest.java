package io.lograft.client.core.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.ClientMetadataSnapshotFixture;
import io.lograft.client.core.ClientTopicIncarnation;
import io.lograft.client.core.fetch.LogStartOrEnd;
import io.lograft.client.core.fetch.SeekTarget;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LatestOffsetResetResolverTest {
    private static final SeekTarget START = SeekTarget.at(LogStartOrEnd.EARLIEST);
    private static final SeekTarget END = SeekTarget.at(LogStartOrEnd.LATEST);
    private static final TopicId ORDERS = new TopicId(1, 1);
    private static final TopicSubscription TO_ORDERS = TopicSubscription.toTopics(List.of("orders"));

    private final LatestOffsetResetResolver beginnings = new LatestOffsetResetResolver();

    @Test
    void existingPartitionsStartAtTheirEndAndLaterOnesAtTheirStart() {
        beginnings.subscribed(TO_ORDERS, view(Map.of("orders", 2)));

        assertThat(place("orders", ORDERS, 1)).isEqualTo(END);
        assertThat(place("orders", ORDERS, 2)).isEqualTo(START);
        assertThat(place("orders", new TopicId(9, 9), 0))
                .as("another topic of that name")
                .isEqualTo(START);
    }

    @Test
    void theFirstViewAfterTheSubscriptionTellsWhatWasThere() {
        beginnings.subscribed(TO_ORDERS, ClientMetadataSnapshot.EMPTY);
        assertThat(place("orders", ORDERS, 0)).isEqualTo(END);

        beginnings.onMetadata(view(Map.of("orders", 1)));
        beginnings.onMetadata(view(Map.of("orders", 3)));

        assertThat(place("orders", ORDERS, 0)).isEqualTo(END);
        assertThat(place("orders", ORDERS, 1)).isEqualTo(START);
    }

    @Test
    void aTopicThatIsCreatedLaterIsReadFromItsStart() {
        beginnings.subscribed(TopicSubscription.toPattern("ord.*"), view(Map.of("other", 1)));

        assertThat(place("orders", ORDERS, 0)).isEqualTo(START);
    }

    @Test
    void anotherSubscriptionBeginsNowOnlyWithTopicsThatItAdds() {
        beginnings.subscribed(TO_ORDERS, view(Map.of("orders", 1, "bills", 1)));

        beginnings.subscribed(
                TopicSubscription.toTopics(List.of("orders", "bills")), view(Map.of("orders", 2, "bills", 2)));

        assertThat(place("orders", ORDERS, 1)).isEqualTo(START);
        assertThat(place("bills", ORDERS, 1)).isEqualTo(END);
        assertThat(place("bills", ORDERS, 2)).isEqualTo(START);
    }

    @Test
    void whereTheGroupHasCommittedInTheTopicItBeganThen() {
        beginnings.subscribed(TO_ORDERS, view(Map.of("orders", 2)));

        assertThat(beginnings.of("orders", new PartitionId(ORDERS, 1), 5_000))
                .isEqualTo(SeekTarget.writtenSince(5_000));
        assertThat(beginnings.of("orders", new PartitionId(ORDERS, 2), 5_000)).isEqualTo(START);
    }

    private SeekTarget place(String topic, TopicId id, int partition) {
        return beginnings.of(topic, new PartitionId(id, partition), LatestOffsetResetResolver.NEVER);
    }

    private static ClientMetadataSnapshot view(Map<String, Integer> partitionCounts) {
        Map<String, ClientMetadataSnapshot.Topic> topics = new HashMap<>();
        partitionCounts.forEach((name, count) -> topics.put(
                name,
                ClientMetadataSnapshotFixture.topic(
                        name,
                        ORDERS,
                        Collections.nCopies(
                                count, new ClientMetadataSnapshot.Partition(1, 1, List.of(), OffsetGaps.NONE)))));
        return new ClientMetadataSnapshot("cluster", 1, 1, Map.of(), topics);
    }

    @Test
    void aPartitionThatCameBetweenTwoRunsIsReadFromItsStart() {
        List<ClientMetadataSnapshot.Partition> four =
                Collections.nCopies(4, new ClientMetadataSnapshot.Partition(1, 0, List.of(), OffsetGaps.NONE));
        beginnings.began(new ClientMetadataSnapshot.Topic(
                "orders", new ClientTopicIncarnation(ORDERS, 0, 0), four, Map.of(1, 100L, 2, 300L)));

        assertThat(beginnings.of("orders", new PartitionId(ORDERS, 1), 200)).isEqualTo(SeekTarget.writtenSince(200));
        assertThat(beginnings.of("orders", new PartitionId(ORDERS, 2), 200)).isEqualTo(START);
        assertThat(beginnings.of("orders", new PartitionId(ORDERS, 3), 200)).isEqualTo(START);
        assertThat(place("orders", ORDERS, 3)).as("for a new group").isEqualTo(END);
    }
}
