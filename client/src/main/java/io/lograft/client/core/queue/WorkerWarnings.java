package io.lograft.client.core.queue;

import io.lograft.client.core.WarningSchedule;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Decides when a worker warns that some of its queue's records do not come. Each leader is judged alone, so that the
 * records of one do not hide the failures of another. Owned by: client loop.
 */
public final class WorkerWarnings {
    private final String queue;
    private final WarningSchedule schedule = new WarningSchedule();
    private final Map<Integer, WarningSchedule> failingLeaders = new HashMap<>();
    private List<TopicPartition> leaderless = List.of();

    public WorkerWarnings(String queue) {
        this.queue = queue;
    }

    /** Sets the leaders of the queue's partitions, with -1 for none. */
    public void assign(Map<TopicPartition, Integer> leaders) {
        failingLeaders.keySet().retainAll(leaders.values());
        leaderless = leaders.keySet().stream()
                .filter(partition -> leaders.get(partition) < 0)
                .toList();
    }

    /**
     * Records a failure that the worker retries, and returns its warning if one is due. A busy worker asks no leader, so
     * only another failure shows that the first one is not over.
     */
    public List<String> failed(int leader, Failure failure, long nowMs) {
        String warning = "queue " + queue + " gives no records at broker " + leader + ", retrying: " + failure;
        return failingLeaders
                .computeIfAbsent(leader, id -> new WarningSchedule())
                .dueWarnings(Map.of(queue, warning), nowMs);
    }

    /** Records that a leader has served all of its partitions. */
    public void answered(int leader) {
        failingLeaders.remove(leader);
    }

    /** Returns the due warnings of partitions without a leader. Call it about once a second. */
    public List<String> due(long nowMs) {
        Map<String, String> problems = new TreeMap<>();
        leaderless.forEach(partition ->
                problems.put(partition.toString(), "partition " + partition + " has no leader; waiting for one"));
        return schedule.dueWarnings(problems, nowMs);
    }
}
