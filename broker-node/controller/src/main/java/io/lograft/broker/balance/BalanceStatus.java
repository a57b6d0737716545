package io.lograft.broker.balance;

import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Shows operators what the controller's replica balancer found and decided in one of its periodic rounds.
 *
 * @param notes messages about the whole cluster
 * @param brokers the brokers that are not in their normal state
 * @param blocked the partitions that should move but cannot, by reason
 */
public record BalanceStatus(
        BalanceSettings settings,
        List<String> notes,
        List<BrokerHealingStatus> brokers,
        List<Move> moves,
        Map<MoveBlockedReason, List<TopicPartition>> blocked) {

    /**
     * A move that is in progress, or that the controller advises.
     *
     * @param secondsLeft the estimate at the full rate, shared with the other copies to the same broker
     * @param waitsFor a target broker that is down or drained
     */
    public record Move(
            TopicPartition partition,
            List<BrokerId> from,
            List<BrokerId> to,
            MoveReason reason,
            boolean isAdvice,
            long bytesLeft,
            long secondsLeft,
            Optional<BrokerId> waitsFor) {

        private static Move of(PlannedPartition partition, BalanceSettings settings, boolean isAdvice) {
            long rate = partition.throttleBytesPerSecond() > 0
                    ? partition.throttleBytesPerSecond()
                    : settings.copyBytesPerSecond();
            List<PlannedPartition.Replica> arriving = partition.replicas().stream()
                    .filter(replica ->
                            replica.isArriving() && partition.target().contains(replica.broker()))
                    .toList();
            return new Move(
                    partition.name(),
                    partition.image().formerReplicas().stream()
                            .map(ReplicaAssignment::broker)
                            .toList(),
                    partition.target().stream().map(PlannedBroker::id).toList(),
                    partition.reason(),
                    isAdvice,
                    arriving.stream().mapToLong(partition::lackingBytes).sum(),
                    Math.ceilDiv(
                            arriving.stream()
                                    .mapToLong(replica -> replica.broker().arrivingBytes())
                                    .max()
                                    .orElse(0),
                            rate),
                    partition.target().stream()
                            .filter(broker -> !broker.image().isAvailable())
                            .map(PlannedBroker::id)
                            .findFirst());
        }
    }

    /** The status of a round. {@code advice} is what the mode heal would make of the same cluster. */
    static BalanceStatus of(
            PlannedClusterLayout layout,
            Optional<PlannedClusterLayout> advice,
            List<BrokerId> voters,
            Optional<String> voterFailure) {
        BalanceSettings settings = layout.settings();
        Map<PartitionId, Move> moves = new LinkedHashMap<>();
        layout.partitions().stream()
                .filter(partition -> partition.isMoving()
                        ? !partition.isCancelled()
                        : partition.move().isPresent())
                .forEach(partition -> moves.put(partition.id(), Move.of(partition, settings, false)));
        advice.ifPresent(advised -> advised.partitions().stream()
                .filter(partition -> !partition.isMoving() && partition.move().isPresent())
                .forEach(partition -> moves.putIfAbsent(partition.id(), Move.of(partition, settings, true))));
        List<String> notes = new ArrayList<>(layout.notes());
        fullDisksNote(layout).ifPresent(notes::add);
        voterFailure.ifPresent(failure -> notes.add("a vote cannot be handed over yet: " + failure));
        return new BalanceStatus(
                settings,
                notes,
                layout.brokers().stream()
                        .flatMap(broker -> BrokerHealingStatus.of(layout, broker, voters).stream())
                        .toList(),
                List.copyOf(moves.values()),
                layout.blocked());
    }

    /**
     * Returns a note about brokers whose disks are too full to receive replicas. Other files count too, so this can
     * affect a small cluster on a shared machine.
     */
    private static Optional<String> fullDisksNote(PlannedClusterLayout layout) {
        double shareMax = layout.settings().healingShare();
        List<String> full = layout.receivers().stream()
                .filter(broker -> broker.disks().stream().allMatch(disk -> disk.peakShare(0) > shareMax))
                .map(broker -> broker.id().toString())
                .toList();
        return full.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "no replica moves to " + (full.size() == 1 ? "broker " : "brokers ") + String.join(", ", full)
                                + ", whose disks are over " + Math.round(100 * shareMax)
                                + " % full; free some space, or raise balance.disk.max.percent");
    }

    /** Returns the moves in progress, without those that are only advised. */
    public Stream<Move> inProgress() {
        return moves.stream().filter(move -> !move.isAdvice());
    }

    /** Returns the number of partitions that cannot be healed or decommissioned without an operator. */
    public long blockedCount() {
        return blocked.entrySet().stream()
                .filter(held -> held.getKey().isBlocking())
                .flatMap(held -> held.getValue().stream())
                .distinct()
                .count();
    }
}
