package io.lograft.broker.balance;

import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.PlannedMove;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.placement.RackPlacementPolicy;
import io.lograft.model.BrokerId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The replica balancer's model of the cluster as it will be once all replica moves have ended. Each planning step
 * updates the model, so later steps of the same plan see the moves of earlier ones.
 */
final class PlannedClusterLayout {
    static final RackPlacementPolicy<PlannedBroker> RACKS = new RackPlacementPolicy<>(PlannedBroker::rack);

    private final PlannerInput input;
    private final MoveLimit moveLimit;
    private final Map<BrokerId, PlannedBroker> brokers = new LinkedHashMap<>();
    private final List<PlannedBroker> receivers;
    private final List<PlannedPartition> partitions = new ArrayList<>();
    private final Map<TopicId, List<PlannedPartition>> byTopic = new HashMap<>();
    private final Map<MoveBlockedReason, List<TopicPartition>> blocked = new LinkedHashMap<>();
    private final List<BalanceEffect.MoveToDisk> diskMoves = new ArrayList<>();
    private final Set<BrokerId> filling = new TreeSet<>();
    private final List<String> notes = new ArrayList<>();
    private final boolean hasRoomyDisk;

    /** How many moves a plan begins. */
    enum MoveLimit {
        /** As many as each broker may receive at a time. Later rounds begin the others. */
        LIMITED,
        ALL_AT_ONCE
    }

    PlannedClusterLayout(PlannerInput input, MoveLimit moveLimit) {
        this.input = input;
        this.moveLimit = moveLimit;
        for (BrokerImage broker : input.image().brokers().values()) {
            brokers.put(broker.id(), new PlannedBroker(broker, input));
            if (broker.healing().observed().isFilling()) {
                filling.add(broker.id());
            }
        }
        receivers =
                brokers.values().stream().filter(PlannedBroker::acceptsReplicas).toList();
        if (receivers.stream().allMatch(broker -> broker.diskBytes() > 0)) {
            double average = receivers.stream()
                    .mapToLong(PlannedBroker::diskBytes)
                    .average()
                    .orElse(1);
            receivers.forEach(broker -> broker.setCapacity(broker.diskBytes() / average));
        }
        for (TopicId id : input.image().topicIdsByName().values()) {
            add(input.image().topic(id).orElseThrow());
        }
        input.image().hostedTopics().stream().filter(TopicImage::isSealed).forEach(this::add);
        hasRoomyDisk = receivers.stream()
                .anyMatch(
                        broker -> broker.diskFor(0, settings().relievedShare()).isPresent());
    }

    private void add(TopicImage topic) {
        List<PlannedPartition> ofTopic = new ArrayList<>();
        for (PartitionImage partition : topic.partitions()) {
            if (brokers.keySet().containsAll(partition.replicaIds())) {
                ofTopic.add(new PlannedPartition(topic, partition, brokers, input.memory()));
            }
        }
        byTopic.put(topic.id(), ofTopic);
        partitions.addAll(ofTopic);
    }

    PlannerInput input() {
        return input;
    }

    BalanceSettings settings() {
        return input.settings();
    }

    Collection<PlannedBroker> brokers() {
        return brokers.values();
    }

    /** The brokers that may get replicas, by id. */
    List<PlannedBroker> receivers() {
        return receivers;
    }

    /** Returns all partitions, ordered by name. */
    List<PlannedPartition> partitions() {
        return partitions;
    }

    List<PlannedPartition> partitions(TopicId topic) {
        return byTopic.get(topic);
    }

    /**
     * The disk on which a broker would keep a new replica of the partition; empty if it should get none for this reason.
     * Only moves that cannot wait go to a broker that has just started, is in maintenance, or has not reported.
     */
    Optional<PlannedDiskUsage> room(PlannedBroker broker, PlannedPartition partition, MoveReason reason) {
        if (!broker.isBelowReplicaLimit()
                && !partition.topic().internal()
                && partition.replica(broker).isEmpty()) {
            return Optional.empty();
        }
        if (!reason.isOptional() || (reason == MoveReason.REBALANCE && !hasRoomyDisk)) {
            return broker.diskFor(partition.sizeBytes(), settings().healingShare());
        }
        Optional<PlannedDiskUsage> disk =
                broker.diskFor(partition.sizeBytes(), settings().relievedShare());
        return reason == MoveReason.REBALANCE
                ? disk
                : disk.filter(found ->
                        found.isKnown() && input.isSettled(broker.image()) && !input.isInMaintenance(broker.image()));
    }

    /** Returns true if the broker must finish copying other replicas before it gets this partition. */
    boolean isBusy(PlannedBroker broker, PlannedPartition partition) {
        return moveLimit == MoveLimit.LIMITED && broker.isBusyFor(partition.sizeBytes());
    }

    /** Notes why a partition that should move does not. */
    void markBlocked(PlannedPartition partition, MoveBlockedReason why) {
        blocked.computeIfAbsent(why, first -> new ArrayList<>()).add(partition.name());
    }

    Map<MoveBlockedReason, List<TopicPartition>> blocked() {
        return blocked;
    }

    List<BalanceEffect.MoveToDisk> diskMoves() {
        return diskMoves;
    }

    /** Returns the mutable set of new brokers that do not yet have their share. */
    Set<BrokerId> filling() {
        return filling;
    }

    /** Returns the mutable list of messages about the whole cluster. */
    List<String> notes() {
        return notes;
    }

    /** The changes of this plan. */
    List<PlannedMove> moves() {
        return partitions.stream()
                .filter(PlannedPartition::isChanged)
                .flatMap(partition -> partition.move().stream())
                .toList();
    }
}
