package io.lograft.metadata.control;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommand.ReassignPartitions;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.PlannedMove;
import io.lograft.metadata.command.Reassignment;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.placement.ReplicaLimit;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Handles the metadata commands that start, redirect and cancel partition reassignments.
 *
 * <pre>
 * original ──────start───────▶ original and added replicas ──all of the target in sync──▶ the target alone
 *     ▲                          │        ▲ another target │
 *     └──────────cancel──────────┘        └────────────────┘
 * </pre>
 *
 * <p>Added replicas start outside the ISR and the set of eligible leader replicas, and join the ISR when their leader
 * proposes it. Whichever command brings the last one in sync also completes the reassignment
 * ({@link LeaderAndIsrSelector#reconcile}).
 *
 * <p>Cancelling drops the added replicas, and redirecting drops those of them that are not in the new target. That must
 * leave at least one replica in sync. The replicas that count in elections must not fall below the minimum ISR, or below
 * their current number if that is lower.
 */
final class ReassignmentCommandHandler {
    private final ClusterImage image;
    private final LeaderAndIsrSelector choice;
    private final PartitionChangeBatch changes;
    private final PartitionChangeBuilder.Factory drafts;

    /** The replicas that this command has given each broker so far. */
    private final Map<BrokerId, Integer> addedCounts = new HashMap<>();

    private ReassignmentCommandHandler(ClusterImage image, PartitionChangeBuilder.Factory drafts) {
        this.image = image;
        this.choice = new LeaderAndIsrSelector(image);
        this.changes = new PartitionChangeBatch(image);
        this.drafts = drafts;
    }

    /** An operator's reassignments. */
    static MetadataCommandResult decide(
            ClusterImage image, ReassignPartitions command, PartitionChangeBuilder.Factory drafts) {
        return decide(image, command, MoveReason.OPERATOR, drafts);
    }

    static MetadataCommandResult decide(
            ClusterImage image, ReassignPartitions command, MoveReason reason, PartitionChangeBuilder.Factory drafts) {
        if (command.throttleBytesPerSecond() < 0) {
            return MetadataCommandResult.refused(
                    ErrorCode.INVALID_REQUEST,
                    "a throttle of " + command.throttleBytesPerSecond() + " bytes per second, must not be negative");
        }
        ReassignmentCommandHandler handler = new ReassignmentCommandHandler(image, drafts);
        MetadataCommandResult decision = handler.changes.decideAll(command.targets(), target -> {
            Request request = new Request(target.replicas(), List.of(), reason, command.throttleBytesPerSecond());
            return handler.withPartition(
                    target.partition(), (topic, partition) -> handler.decide(request, topic, partition));
        });
        return command.validateOnly() ? new MetadataCommandResult(List.of(), decision.reply()) : decision;
    }

    /** The controller's reassignments. */
    static MetadataCommandResult decide(
            ClusterImage image, MetadataCommand.MoveReplicas command, PartitionChangeBuilder.Factory drafts) {
        ReassignmentCommandHandler handler = new ReassignmentCommandHandler(image, drafts);
        return handler.changes.decideAll(command.moves(), move -> {
            Request request =
                    new Request(move.targetIds(), move.target(), move.reason(), move.throttleBytesPerSecond());
            return handler.withPartition(
                    move.partition(),
                    (topic, partition) -> partition.partitionEpoch() == move.partitionEpoch()
                            ? handler.decide(request, topic, partition)
                            : MetadataCommandReply.refused(
                                    ErrorCode.BUSY,
                                    image.nameOf(move.partition()) + " has changed since its move was planned"));
        });
    }

    /**
     * Gives running moves the changed rate of Kafka's throttle. Its removal leaves a move's own throttle alone. The moves
     * of healing follow their own setting.
     */
    static List<MetadataRecord> rethrottle(
            ClusterImage image, long formerRate, long rate, PartitionChangeBuilder.Factory drafts) {
        List<PlannedMove> moves = new ArrayList<>();
        for (TopicImage topic : image.hostedTopics()) {
            for (PartitionImage partition : topic.partitions()) {
                partition
                        .reassignment()
                        .filter(move ->
                                move.reason() == MoveReason.OPERATOR || move.reason() == MoveReason.MISSING_REPLICA)
                        .filter(move -> move.throttleBytesPerSecond() != rate
                                && (rate > 0 || move.throttleBytesPerSecond() == formerRate))
                        .ifPresent(move -> moves.add(new PlannedMove(
                                new PartitionId(topic.id(), partition.partition()),
                                partition.partitionEpoch(),
                                move.target().stream()
                                        .flatMap(id -> partition.replica(id).stream())
                                        .toList(),
                                move.reason(),
                                rate)));
            }
        }
        return decide(image, new MetadataCommand.MoveReplicas(moves), drafts).records();
    }

    /** Returns why the broker cannot take a new replica, as a phrase such as "is fenced", or empty if it can. */
    static Optional<String> newReplicaBlockedReason(BrokerImage broker) {
        if (broker.acceptsNewReplicas()) {
            return Optional.empty();
        }
        if (!broker.isAvailable()) {
            return Optional.of(broker.fenced() ? "is fenced" : "is draining");
        }
        if (!broker.isHealthy(DirectoryId.UNASSIGNED)) {
            return Optional.of("is sick or on probation");
        }
        return Optional.of(broker.isRetiring() ? "is being decommissioned" : "has no log directory with room");
    }

    /**
     * The requested reassignment of one partition.
     *
     * @param replicas the target replicas; empty to cancel
     * @param locations the directories that were chosen for new replicas
     */
    private record Request(
            List<BrokerId> replicas,
            List<ReplicaAssignment> locations,
            MoveReason reason,
            long throttleBytesPerSecond) {}

    private MetadataCommandReply withPartition(PartitionId id, PartitionChangeBatch.PartitionHandler part) {
        return changes.decide(
                id, (code, why) -> MetadataCommandReply.refused(code, image.nameOf(id) + ": " + why), part);
    }

    private MetadataCommandReply decide(Request target, TopicImage topic, PartitionImage partition) {
        String name = topic.name() + "-" + partition.partition();
        boolean isCancelled = target.replicas().isEmpty();
        if (isCancelled && partition.reassignment().isEmpty()) {
            return MetadataCommandReply.refused(
                    ErrorCode.NO_REASSIGNMENT, name + ": its replicas " + partition.replicaIds() + " stay as they are");
        }
        Optional<MetadataCommandReply> refusal = checkReplicas(name, partition, target.replicas());
        if (refusal.isPresent()) {
            return refusal.get();
        }
        if (partition.reassignment().isEmpty() && partition.replicaIds().equals(target.replicas())) {
            return MetadataCommandReply.OK;
        }
        List<ReplicaAssignment> next = new ArrayList<>(partition.formerReplicas());
        List<BrokerId> former = next.stream().map(ReplicaAssignment::broker).toList();
        List<BrokerId> added = target.replicas().stream()
                .filter(broker -> !former.contains(broker))
                .toList();
        added.forEach(broker -> next.add(partition.replica(broker).orElseGet(() -> newReplica(broker, target))));
        if (next.size() > TopicNameAndConfigValidator.REPLICAS_MAX) {
            return MetadataCommandReply.refused(
                    ErrorCode.INVALID_REPLICATION_FACTOR,
                    name + " would have " + next.size()
                            + " replicas until the new ones are in sync, but the limit is "
                            + TopicNameAndConfigValidator.REPLICAS_MAX);
        }
        Optional<Reassignment> towards = isCancelled
                ? Optional.empty()
                : Optional.of(
                        new Reassignment(target.replicas(), added, target.throttleBytesPerSecond(), target.reason()));
        List<BrokerId> receivers =
                added.stream().filter(broker -> !partition.isReplica(broker)).toList();
        MetadataCommandReply reply = receivers.stream()
                .filter(_ -> !topic.internal())
                .flatMap(broker ->
                        ReplicaLimit.refusal(image, name, broker, addedCounts.getOrDefault(broker, 0) + 1).stream())
                .findFirst()
                .orElseGet(() -> assign(name, new Change(topic, partition, next, towards), target.reason()));
        if (reply.isOk()) {
            receivers.forEach(broker -> addedCounts.merge(broker, 1, Integer::sum));
        }
        return reply;
    }

    private Optional<MetadataCommandReply> checkReplicas(
            String name, PartitionImage partition, List<BrokerId> replicas) {
        if (new HashSet<>(replicas).size() < replicas.size()) {
            return Optional.of(MetadataCommandReply.refused(
                    ErrorCode.INVALID_REQUEST, name + ": a broker is named twice in " + replicas));
        }
        for (BrokerId id : replicas) {
            BrokerImage broker = image.broker(id).orElse(null);
            if (broker == null) {
                return Optional.of(MetadataCommandReply.refused(
                        ErrorCode.UNKNOWN_BROKER, name + ": no broker has registered as " + id));
            }
            if (!partition.isReplica(id) && image.isControllerOnly(id)) {
                return Optional.of(MetadataCommandReply.refused(
                        ErrorCode.INELIGIBLE_REPLICA,
                        name + ": broker " + id + " has process.roles=controller, and holds no replicas"));
            }
            Optional<String> why = newReplicaBlockedReason(broker);
            if (!partition.isReplica(id) && why.isPresent()) {
                return Optional.of(MetadataCommandReply.refused(
                        ErrorCode.INELIGIBLE_REPLICA,
                        name + ": broker " + id + " " + why.get() + ", so no replica can be created there"));
            }
        }
        return Optional.empty();
    }

    private ReplicaAssignment newReplica(BrokerId id, Request request) {
        BrokerImage broker = image.broker(id).orElseThrow();
        return request.locations().stream()
                .filter(place -> place.broker().equals(id) && place.directory().isAssigned())
                .filter(place -> broker.isAvailable(place.directory()))
                .findFirst()
                .orElseGet(() -> new ReplicaAssignment(id, BrokerFencingHandler.directoryFor(broker)));
    }

    /**
     * A proposed change to a partition's replicas.
     *
     * @param next the replicas after the change
     */
    private record Change(
            TopicImage topic, PartitionImage partition, List<ReplicaAssignment> next, Optional<Reassignment> towards) {
        PartitionId id() {
            return new PartitionId(topic.id(), partition.partition());
        }

        boolean isKept(BrokerId broker) {
            return next.stream().anyMatch(replica -> replica.broker().equals(broker));
        }

        /** Returns true if the change keeps all of the partition's in-sync, eligible and lost replicas. */
        boolean isHarmless() {
            return partition.isr().stream().allMatch(this::isKept)
                    && partition.eligible().stream().allMatch(this::isKept)
                    && partition.reports().stream().allMatch(member -> isKept(member.broker()));
        }
    }

    private MetadataCommandReply assign(String name, Change change, MoveReason reason) {
        PartitionImage partition = change.partition();
        PartitionChangeBuilder draft = drafts.begin(change.topic(), partition);
        boolean dropsReplica = partition.replicaIds().stream().anyMatch(broker -> !change.isKept(broker));
        List<BrokerId> inSync = change.next().stream()
                .filter(replica -> partition.isr().contains(replica.broker()) && choice.isLive(replica))
                .map(ReplicaAssignment::broker)
                .toList();
        List<BrokerId> holders = new ArrayList<>(partition.isr());
        holders.addAll(draft.formerMembers());
        List<BrokerId> left = new ArrayList<>(inSync);
        draft.formerMembers().stream().filter(change::isKept).forEach(left::add);
        int needed = Math.min(change.topic().effectiveMinIsr(partition), holders.size());
        if (!change.isHarmless() && (inSync.isEmpty() || left.size() < needed)) {
            return MetadataCommandReply.refused(
                    ErrorCode.UNSAFE_CHANGE,
                    name + ": of " + holders + ", which have all committed records, only " + left
                            + " would be left, of them in sync " + inSync + ", but " + Math.max(1, needed)
                            + " are needed");
        }
        Optional<BrokerId> leader = Optional.empty();
        if (dropsReplica && partition.hasLeader()) {
            BrokerId present = new BrokerId(partition.leader());
            leader = Optional.of(change.isKept(present) ? present : inSync.getFirst());
        }
        draft.assign(change.next(), change.towards(), leader);
        draft.updatePinning(reason);
        choice.reconcile(draft);
        return changes.put(change.id(), draft.build());
    }
}
