package io.lograft.client.core.group;

import io.lograft.client.core.ClusterView;
import io.lograft.client.core.fetch.LogEdge;
import io.lograft.client.core.fetch.LogPlace;
import io.lograft.model.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Where a reader that wants only records written from now on begins in a partition in which nothing is committed. "Now"
 * is when the reading of the topic began, not when the partition came to this reader: a partition that was added since
 * is read from its start, as no member can have read it before. So is one that was added after the group's oldest
 * commit in the topic. Any other partition of a topic with commits is read from the time of the oldest one.
 *
 * <p>Owned by: client loop, or the consumer's thread.
 */
public final class StartPositions {
    /** Stands for the time of a commit in a topic that has none. */
    public static final long NEVER = -1;

    /** Each topic as it was when its reading began. */
    private final Map<String, ClusterView.Topic> found = new HashMap<>();

    private TopicSelection subscription;
    /** Nothing was known of the cluster yet when it subscribed. */
    private boolean isBlind;

    /** From now on these topics are read; those that were read before keep their beginnings. */
    public void subscribed(TopicSelection wanted, ClusterView view) {
        TopicSelection before = isBlind ? null : subscription;
        subscription = wanted;
        isBlind = view.isEmpty();
        found.keySet().removeIf(topic -> !wanted.covers(topic));
        for (ClusterView.Topic topic : view.topics().values()) {
            if (wanted.covers(topic.name()) && (before == null || !before.covers(topic.name()))) {
                began(topic);
            }
        }
    }

    /** Nothing is read any more. */
    public void unsubscribed() {
        subscription = null;
        isBlind = false;
        found.clear();
    }

    /** The first view of the cluster tells which partitions existed at an earlier subscription. */
    public void see(ClusterView view) {
        if (isBlind && !view.isEmpty()) {
            subscribed(subscription, view);
        }
    }

    /** The reading of this topic begins now, unless it has begun. */
    public void began(ClusterView.Topic topic) {
        found.putIfAbsent(topic.name(), topic);
    }

    /**
     * Where to begin.
     *
     * @param committedMs when the oldest of the offsets that the group has in the topic was committed; {@link #NEVER}
     */
    public LogPlace of(String topic, PartitionId partition, long committedMs) {
        ClusterView.Topic then = found.get(topic);
        boolean isLater = !isBlind
                && (then == null
                        || !Objects.equals(then.id(), partition.topic())
                        || partition.partition() >= then.partitions().size()
                        || (committedMs != NEVER && then.isAddedAfter(partition.partition(), committedMs)));
        if (isLater) {
            return LogPlace.at(LogEdge.EARLIEST);
        }
        return committedMs == NEVER ? LogPlace.at(LogEdge.LATEST) : LogPlace.writtenSince(committedMs);
    }
}
