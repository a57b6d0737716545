package io.lograft.broker.kafka.connection;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.TopicId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Makes the producer on one connection refresh its metadata when a restore gives a topic's name to another topic. A producer that
 * writes by name cannot notice that, and would go on choosing the partitions of its keys by the other topic's partition count.
 *
 * <p>Clients need one of two signals. librdkafka chooses a partition for good before it sends a record, but refreshes its metadata
 * when it is disconnected from one of several brokers. So a connection that has written to the replaced topic is closed. KafkaJS reconnects without a refresh,
 * but chooses again after an error. So for a while, each connection's first write to the restored topic gets a retriable error,
 * unless the topic was described on that connection.
 *
 * <p>It remembers only the few topics that this concerns. Does no I/O. Owned by: the connection's network loop.
 */
public final class CachedTopicTracker {
    /** Clients keep their metadata for five or ten minutes by default. */
    static final long CACHE_MS_MAX = 15 * 60_000;

    /** The topics that the client has written to under the name of a deleted topic, by that name. */
    private final Map<String, TopicId> replaceable = new HashMap<>();

    /** The incarnations of restored topics that the client knows, or has been told to look up. */
    private final Map<TopicId, Integer> refreshed = new HashMap<>();

    /** Notes that the client gets this topic's metadata. */
    public void described(TopicImage topic, long wallMs) {
        if (hasTakenNameLately(topic, wallMs)) {
            refreshed.put(topic.id(), topic.incarnation());
        }
    }

    /** Notes a write by name to a topic that may lose its name, because a deleted topic of that name can be restored. */
    public void wroteToReplaceable(TopicImage topic) {
        replaceable.putIfAbsent(topic.name(), topic.id());
    }

    /** Returns true if this write by name must be refused, so that the client refreshes its metadata. */
    public boolean refusesWrite(TopicImage topic, long wallMs) {
        if (!hasTakenNameLately(topic, wallMs)) {
            refreshed.remove(topic.id());
            return false;
        }
        Integer known = refreshed.put(topic.id(), topic.incarnation());
        return known == null || known != topic.incarnation();
    }

    private static boolean hasTakenNameLately(TopicImage topic, long wallMs) {
        return !topic.growth().renamedEpochs().isEmpty()
                && Math.abs(wallMs - topic.growth().resumedMs()) < CACHE_MS_MAX;
    }

    /** Returns true while {@link #hasOutdatedTopic} must be called regularly. */
    boolean isWatching() {
        return !replaceable.isEmpty();
    }

    /** Returns true if a name that the client has written to belongs to another topic now, and the client has not been told. */
    boolean hasOutdatedTopic(ClusterImage image) {
        boolean isOutdated = false;
        for (Map.Entry<String, TopicId> written : Map.copyOf(replaceable).entrySet()) {
            Optional<TopicId> present = image.topic(written.getKey()).map(TopicImage::id);
            if (present.filter(id -> !id.equals(written.getValue()) && !refreshed.containsKey(id))
                    .isPresent()) {
                isOutdated = true;
            } else if (!image.remote().hasRestorable(written.getKey())) {
                replaceable.remove(written.getKey());
            }
        }
        return isOutdated;
    }
}
