package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.PartitionElectionKind;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Measures for how long each partition has lacked only the spare report of its {@link LogElection}, and ends that wait.
 * Otherwise one dead machine could keep its partitions offline for ever. The times are not stored, so a new controller
 * waits anew: without a controller, no broker could report. Pure; not thread-safe.
 */
public final class ElectionWaitTracker {
    /** A command for this many partitions fits into an entry of the metadata log. */
    private static final int PARTITIONS_MAX = 8_000;

    private final long waitMs;
    private Map<PartitionId, Long> waitingSinceMs = Map.of();
    private long observedIndex = -1;

    /** Creates a tracker for this value of {@code leader.election.wait.ms}. */
    public ElectionWaitTracker(long waitMs) {
        this.waitMs = waitMs;
    }

    /** Takes the controller's image, and returns the command for the partitions that have waited long enough. */
    public Optional<MetadataCommand.ElectLeaders> dueElections(ClusterImage image, long nowMs) {
        if (image.index() != observedIndex) {
            observe(image, nowMs);
        }
        List<PartitionId> due = waitingSinceMs.entrySet().stream()
                .filter(waiting -> nowMs - waiting.getValue() >= waitMs)
                .map(Map.Entry::getKey)
                .limit(PARTITIONS_MAX)
                .toList();
        return due.isEmpty()
                ? Optional.empty()
                : Optional.of(new MetadataCommand.ElectLeaders(due, PartitionElectionKind.AFTER_WAIT));
    }

    /** Forgets all waits, because this voter is not the controller. */
    public void reset() {
        waitingSinceMs = Map.of();
        observedIndex = -1;
    }

    private void observe(ClusterImage image, long nowMs) {
        LeaderAndIsrSelector selector = new LeaderAndIsrSelector(image);
        Map<PartitionId, Long> waiting = new LinkedHashMap<>();
        for (TopicImage topic : image.hostedTopics()) {
            for (PartitionImage partition : topic.partitions()) {
                if (!partition.hasLeader()
                        && selector.electLongestLog(new PartitionChangeBuilder(topic, partition), true)) {
                    PartitionId id = new PartitionId(topic.id(), partition.partition());
                    waiting.put(id, waitingSinceMs.getOrDefault(id, nowMs));
                }
            }
        }
        waitingSinceMs = waiting;
        observedIndex = image.index();
    }
}
