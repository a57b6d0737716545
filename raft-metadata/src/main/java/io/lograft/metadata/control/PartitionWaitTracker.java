package io.lograft.metadata.control;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import io.lograft.model.PartitionWaitReason;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Names what the election or the ISR of a partition waits for, and finds the waits that have begun since its last look. It
 * asks the rules that decide, so the names cannot differ from them. Pure; not thread-safe.
 */
public final class PartitionWaitTracker {
    private Map<PartitionId, PartitionWaitReason> known = Map.of();
    private long observedIndex = -1;

    /** Returns what the partition waits for. It is empty if a leader can take each follower that has caught up. */
    public static Optional<PartitionWaitReason> reasonOf(
            ClusterImage image, TopicImage topic, PartitionImage partition) {
        if (partition.hasLeader()) {
            boolean needsSeveral = !partition.reports().isEmpty()
                    && partition.isr().size() + 1 < topic.effectiveMinIsr(partition)
                    && new PartitionChangeBuilder(topic, partition)
                            .unconfirmedWinner()
                            .isPresent();
            return needsSeveral ? Optional.of(PartitionWaitReason.WAITING_FOR_MIN_ISR) : Optional.empty();
        }
        LogElection.Result election =
                new LeaderAndIsrSelector(image).compareLogs(new PartitionChangeBuilder(topic, partition), false);
        return switch (election.outcome()) {
            case CLEAN, UNCLEAN -> Optional.empty();
            case WAITING_FOR_MEMBER -> Optional.of(PartitionWaitReason.WAITING_FOR_MEMBER);
            case WAITING_FOR_SPARE_REPORT -> Optional.of(PartitionWaitReason.WAITING_FOR_SPARE_REPORT);
            case WAITING_FOR_OPERATOR ->
                Optional.of(
                        partition.missingLogs().isEmpty()
                                ? PartitionWaitReason.WAITING_FOR_OPERATOR
                                : PartitionWaitReason.WAITING_FOR_MISSING_LOG);
        };
    }

    /** Returns the partitions that did not wait for their present reason at the last call. */
    public Map<PartitionWaitReason, List<PartitionId>> newWaits(ClusterImage image) {
        Map<PartitionWaitReason, List<PartitionId>> begun = new EnumMap<>(PartitionWaitReason.class);
        if (image.index() == observedIndex) {
            return begun;
        }
        Map<PartitionId, PartitionWaitReason> waits = new HashMap<>();
        for (TopicImage topic : image.hostedTopics()) {
            for (PartitionImage partition : topic.partitions()) {
                reasonOf(image, topic, partition).ifPresent(reason -> {
                    PartitionId id = new PartitionId(topic.id(), partition.partition());
                    waits.put(id, reason);
                    if (known.get(id) != reason) {
                        begun.computeIfAbsent(reason, first -> new ArrayList<>())
                                .add(id);
                    }
                });
            }
        }
        known = waits;
        observedIndex = image.index();
        return begun;
    }

    /** Forgets all waits, because this voter is not the controller. */
    public void reset() {
        known = Map.of();
        observedIndex = -1;
    }
}
