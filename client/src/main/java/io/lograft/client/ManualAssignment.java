package io.lograft.client;

import io.lograft.client.core.ClusterView;
import io.lograft.client.core.fetch.LogEdge;
import io.lograft.client.core.fetch.LogPlace;
import io.lograft.client.core.group.CommitPoint;
import io.lograft.client.core.group.GroupOffsets;
import io.lograft.client.core.group.StartPositions;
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
final class ManualAssignment {

    private final Session session;
    private final OffsetQuestions questions;
    private final AssignedPartitions assigned;
    /** Null without a group. */
    private final GroupParticipant group;

    private final StartPositions startPositions = new StartPositions();

    /** Topics of which all partitions are read, without a group that assigns them. */
    private Map<String, TopicId> whole = Map.of();

    ManualAssignment(Session session, OffsetQuestions questions, AssignedPartitions assigned, GroupParticipant group) {
        this.session = session;
        this.questions = questions;
        this.assigned = assigned;
        this.group = group;
    }

    void assign(Collection<TopicPartition> partitions) {
        partitions.forEach(questions::checkExists);
        whole = Map.of();
        for (TopicPartition old : List.copyOf(assigned.byName().keySet())) {
            if (!partitions.contains(old) || assigned.of(old).failure() != null) {
                assigned.end(old);
            }
        }
        Set<TopicPartition> added = new LinkedHashSet<>(partitions);
        added.removeAll(assigned.byName().keySet());
        GroupOffsets progress = group == null || added.isEmpty() ? GroupOffsets.NONE : group.progress(added);
        added.forEach(partition -> begin(partition, progress));
    }

    /** Makes {@link #beginAdded} start the partitions that these topics gain, until the next {@link #assign}. */
    void follow(Collection<String> topics) {
        Map<String, TopicId> ids = new LinkedHashMap<>();
        topics.forEach(topic -> ids.put(topic, questions.awaitTopic(topic).id()));
        whole = ids;
    }

    void clear() {
        whole = Map.of();
        startPositions.unsubscribed();
    }

    /** Starts reading partitions that were added to topics that are assigned as a whole. */
    void beginAdded() {
        whole.forEach((name, id) -> {
            ClusterView.Topic topic = session.metadata().view().topics().get(name);
            int count = topic == null || !topic.id().equals(id)
                    ? 0
                    : topic.partitions().size();
            for (int i = count - 1; i >= 0 && !assigned.contains(new TopicPartition(name, i)); i--) {
                TopicPartition partition = new TopicPartition(name, i);
                begin(partition, GroupOffsets.NONE);
                if (assigned.of(partition).isUnpositioned()) {
                    assigned.of(partition).seek(LogEdge.EARLIEST);
                }
            }
        });
    }

    private void begin(TopicPartition partition, GroupOffsets progress) {
        ClusterView.Topic topic = questions.awaitTopic(partition.topic());
        startPositions.began(topic);
        PartitionId id = new PartitionId(topic.id(), partition.partition());
        CommitPoint committed = progress.points().get(id);
        // An application may leave partitions out on purpose, so the commits count only for one that came later.
        long oldestMs = progress.oldestMs().getOrDefault(topic.id(), StartPositions.NEVER);
        long sinceMs = topic.isAddedAfter(id.partition(), oldestMs) ? oldestMs : StartPositions.NEVER;
        LogPlace fromNowOn = startPositions.of(partition.topic(), id, sinceMs);
        assigned.begin(partition, committed, fromNowOn, () -> group == null ? offset -> {} : group.awaitStart(id));
    }
}
