package io.lograft.client;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.fetch.LogStartOrEnd;
import io.lograft.client.core.fetch.SeekTarget;
import io.lograft.client.core.group.FetchedGroupOffsets;
import io.lograft.client.core.group.LatestOffsetResetResolver;
import io.lograft.client.core.group.OffsetCommitEntry;
import io.lograft.client.transport.Session;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Implements {@code Consumer.assign}: starts and stops reading the partitions that the application chooses itself.
 * Owned by: the consumer's thread.
 */
final class ConsumerManualAssignment {

    private final Session session;
    private final BlockingOffsetLookup offsetQueries;
    private final AssignedPartitions assigned;
    /** Null without a group. */
    private final ConsumerRebalanceHandler group;

    private final LatestOffsetResetResolver startPositions = new LatestOffsetResetResolver();

    /** Topics of which all partitions are read, without a group that assigns them. */
    private Map<String, TopicId> wholeTopics = Map.of();

    ConsumerManualAssignment(
            Session session,
            BlockingOffsetLookup offsetQueries,
            AssignedPartitions assigned,
            ConsumerRebalanceHandler group) {
        this.session = session;
        this.offsetQueries = offsetQueries;
        this.assigned = assigned;
        this.group = group;
    }

    void assign(Collection<TopicPartition> partitions) {
        partitions.forEach(offsetQueries::checkExists);
        wholeTopics = Map.of();
        for (TopicPartition old : List.copyOf(assigned.byName().keySet())) {
            if (!partitions.contains(old) || assigned.of(old).failure() != null) {
                assigned.end(old);
            }
        }
        Set<TopicPartition> added = new LinkedHashSet<>(partitions);
        added.removeAll(assigned.byName().keySet());
        FetchedGroupOffsets progress =
                group == null || added.isEmpty() ? FetchedGroupOffsets.NONE : group.fetchOffsets(added);
        added.forEach(partition -> begin(partition, progress));
    }

    /** Makes {@link #beginAdded} start the partitions that these topics gain, until the next {@link #assign}. */
    void follow(Collection<String> topics) {
        Map<String, TopicId> ids = new LinkedHashMap<>();
        topics.forEach(topic -> ids.put(topic, offsetQueries.awaitTopic(topic).id()));
        wholeTopics = ids;
    }

    void clear() {
        wholeTopics = Map.of();
        startPositions.unsubscribed();
    }

    /** Starts reading partitions that were added to topics that are assigned as a whole. */
    void beginAdded() {
        wholeTopics.forEach((name, id) -> {
            ClientMetadataSnapshot.Topic topic =
                    session.metadata().view().topics().get(name);
            int count = topic == null || !topic.id().equals(id)
                    ? 0
                    : topic.partitions().size();
            for (int i = count - 1; i >= 0 && !assigned.contains(new TopicPartition(name, i)); i--) {
                TopicPartition partition = new TopicPartition(name, i);
                begin(partition, FetchedGroupOffsets.NONE);
                if (assigned.of(partition).isUnpositioned()) {
                    assigned.of(partition).seek(LogStartOrEnd.EARLIEST);
                }
            }
        });
    }

    private void begin(TopicPartition partition, FetchedGroupOffsets progress) {
        ClientMetadataSnapshot.Topic topic = offsetQueries.awaitTopic(partition.topic());
        startPositions.began(topic);
        PartitionId id = new PartitionId(topic.id(), partition.partition());
        OffsetCommitEntry committed = progress.points().get(id);
        // An application may leave partitions out on purpose, so the commits count only for one that came later.
        long oldestMs = progress.oldestMs().getOrDefault(topic.id(), LatestOffsetResetResolver.NEVER);
        long sinceMs = topic.isAddedAfter(id.partition(), oldestMs) ? oldestMs : LatestOffsetResetResolver.NEVER;
        SeekTarget fromNowOn = startPositions.of(partition.topic(), id, sinceMs);
        assigned.begin(
                partition,
                topic.incarnation(),
                committed,
                fromNowOn,
                () -> group == null ? offset -> {} : group.awaitStart(id));
    }
}
