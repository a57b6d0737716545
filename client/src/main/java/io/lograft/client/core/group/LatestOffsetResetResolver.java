package io.lograft.client.core.group;

import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.client.core.fetch.LogStartOrEnd;
import io.lograft.client.core.fetch.SeekTarget;
import io.lograft.model.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Chooses where a consumer with the offset reset policy "latest" starts in a partition without a committed offset.
 * "Latest" refers to the time when the consumer began reading the topic, not to when the partition was assigned.
 *
 * <p>A partition is read from its start if it was added after that time, or after the group's oldest commit in the
 * topic, because no member can have read it. Otherwise, if the group has commits in the topic, the partition is read
 * from the time of the oldest commit.
 *
 * <p>Owned by: client loop, or the consumer's thread.
 */
public final class LatestOffsetResetResolver {
    /** Stands for the time of a commit in a topic that has none. */
    public static final long NEVER = -1;

    /** Each topic as it was when its reading began. */
    private final Map<String, ClientMetadataSnapshot.Topic> found = new HashMap<>();

    private TopicSubscription subscription;
    /** True if the consumer subscribed before it had any metadata. */
    private boolean awaitsMetadata;

    /** Records a new subscription. Topics that were already subscribed keep their state. */
    public void subscribed(TopicSubscription wanted, ClientMetadataSnapshot view) {
        TopicSubscription before = awaitsMetadata ? null : subscription;
        subscription = wanted;
        awaitsMetadata = view.isEmpty();
        found.keySet().removeIf(topic -> !wanted.covers(topic));
        for (ClientMetadataSnapshot.Topic topic : view.topics().values()) {
            if (wanted.covers(topic.name()) && (before == null || !before.covers(topic.name()))) {
                began(topic);
            }
        }
    }

    /** Clears the subscription. */
    public void unsubscribed() {
        subscription = null;
        awaitsMetadata = false;
        found.clear();
    }

    /** Handles new metadata. The first view defines which partitions existed at an earlier subscription. */
    public void onMetadata(ClientMetadataSnapshot view) {
        if (awaitsMetadata && !view.isEmpty()) {
            subscribed(subscription, view);
        }
    }

    /** Records the topic's current partitions, unless it is already being read. */
    public void began(ClientMetadataSnapshot.Topic topic) {
        found.putIfAbsent(topic.name(), topic);
    }

    /**
     * Returns where to start reading a partition.
     *
     * @param committedMs the time of the group's oldest commit in the topic, or {@link #NEVER}
     */
    public SeekTarget of(String topic, PartitionId partition, long committedMs) {
        ClientMetadataSnapshot.Topic then = found.get(topic);
        boolean isLater = !awaitsMetadata
                && (then == null
                        || !Objects.equals(then.id(), partition.topic())
                        || partition.partition() >= then.partitions().size()
                        || (committedMs != NEVER && then.isAddedAfter(partition.partition(), committedMs)));
        if (isLater) {
            return SeekTarget.at(LogStartOrEnd.EARLIEST);
        }
        return committedMs == NEVER ? SeekTarget.at(LogStartOrEnd.LATEST) : SeekTarget.writtenSince(committedMs);
    }
}
