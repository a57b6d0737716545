package io.lograft.client.core.queue;

import io.lograft.client.core.ClientWarningRateLimiter;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Decides when the SDK's consumer of a queue warns that some records cannot be delivered. Each partition leader is
 * tracked separately, so that records from one do not hide failures of another. Owned by: client loop.
 */
public final class QueueWorkerWarnings {
    private final String queue;
    private final ClientWarningRateLimiter schedule = new ClientWarningRateLimiter();
    private final Map<Integer, ClientWarningRateLimiter> failingLeaders = new HashMap<>();
    private final Map<Integer, String> lastFailures = new TreeMap<>();

    /** The warning of each missing topic and of each partition without a leader, by its name. */
    private final Map<String, String> unavailable = new TreeMap<>();

    public QueueWorkerWarnings(String queue) {
        this.queue = queue;
    }

    /** Sets the leaders of the queue's partitions, with -1 for none, and the worker's topics that do not exist. */
    public void assign(Map<TopicPartition, Integer> leaders, List<String> missingTopics) {
        failingLeaders.keySet().retainAll(leaders.values());
        lastFailures.keySet().retainAll(leaders.values());
        unavailable.clear();
        for (String topic : missingTopics) {
            unavailable.put(
                    "topic " + topic,
                    "there is no topic '" + topic + "' for queue " + queue
                            + "; waiting until it is created, or until an ACL allows access to it");
        }
        leaders.forEach((partition, leader) -> {
            if (leader < 0) {
                unavailable.put(partition.toString(), "partition " + partition + " has no leader; waiting for one");
            }
        });
    }

    /**
     * Records a retried failure, and returns its warning if one is due. A busy worker sends no requests, so only
     * another failure shows that the problem persists.
     */
    public List<String> failed(int leader, Failure failure, long nowMs) {
        String warning = "queue " + queue + " gives no records at broker " + leader + ", retrying: " + failure;
        lastFailures.put(leader, warning);
        return failingLeaders
                .computeIfAbsent(leader, id -> new ClientWarningRateLimiter())
                .dueWarnings(Map.of(queue, warning), nowMs);
    }

    /** Records that a leader has served all of its partitions. */
    public void answered(int leader) {
        failingLeaders.remove(leader);
        lastFailures.remove(leader);
    }

    /** Returns the due warnings of missing topics and partitions without a leader. Call it about once a second. */
    public List<String> due(long nowMs) {
        return schedule.dueWarnings(unavailable, nowMs);
    }

    /** Returns all present problems, also those that have not lasted long enough for a warning. */
    public List<String> current() {
        return Stream.concat(unavailable.values().stream(), lastFailures.values().stream())
                .toList();
    }
}
