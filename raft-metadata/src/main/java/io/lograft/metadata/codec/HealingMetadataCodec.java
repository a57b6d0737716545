package io.lograft.metadata.codec;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.HealingState;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.PlannedMove;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.command.Retirement;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.StoredCommand;
import io.lograft.proto.v1.StoredHealingState;
import io.lograft.proto.v1.StoredMoveReason;
import io.lograft.proto.v1.StoredMoveReplicas;
import io.lograft.proto.v1.StoredObserveBroker;
import io.lograft.proto.v1.StoredRetireBroker;
import io.lograft.proto.v1.StoredRetirement;
import io.lograft.proto.v1.StoredSetMaintenance;
import io.lograft.proto.v1.StoredSetStandIn;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Converts the metadata commands and broker state of healing (automatic replica moves) to and from protobuf. Stateless
 * and thread-safe.
 */
final class HealingMetadataCodec {
    private static final String REASON_PREFIX = "STORED_MOVE_REASON_";

    private HealingMetadataCodec() {}

    static void write(MetadataCommand.HealingCommand command, StoredCommand.Builder stored) {
        switch (command) {
            case MetadataCommand.MoveReplicas move ->
                stored.getMoveReplicasBuilder()
                        .addAllMoves(move.moves().stream()
                                .map(HealingMetadataCodec::toProto)
                                .toList());
            case MetadataCommand.ObserveBroker seen ->
                stored.getObserveBrokerBuilder()
                        .setBrokerId(seen.broker().value())
                        .setTimeMs(seen.timeMs())
                        .setIsFilling(seen.isFilling())
                        .setObstacle(seen.obstacle());
            case MetadataCommand.SetMaintenance set ->
                stored.getSetMaintenanceBuilder()
                        .setBrokerId(set.broker().value())
                        .setUntilMs(set.untilMs());
            case MetadataCommand.SetStandIn set -> {
                StoredSetStandIn.Builder builder =
                        stored.getSetStandInBuilder().setBrokerId(set.broker().value());
                set.standsInFor().ifPresent(owner -> builder.setStandsInFor(owner.value()));
            }
            case MetadataCommand.RetireBroker retire -> {
                StoredRetireBroker.Builder builder = stored.getRetireBrokerBuilder()
                        .setBrokerId(retire.broker().value());
                retire.order().ifPresent(order -> builder.setOrder(toProto(order)));
            }
        }
    }

    static MetadataCommand fromProto(StoredMoveReplicas stored) {
        return new MetadataCommand.MoveReplicas(
                stored.getMovesList().stream().map(HealingMetadataCodec::move).toList());
    }

    static MetadataCommand fromProto(StoredObserveBroker stored) {
        return new MetadataCommand.ObserveBroker(
                new BrokerId(stored.getBrokerId()), stored.getTimeMs(), stored.getIsFilling(), stored.getObstacle());
    }

    static MetadataCommand fromProto(StoredSetMaintenance stored) {
        return new MetadataCommand.SetMaintenance(new BrokerId(stored.getBrokerId()), stored.getUntilMs());
    }

    static MetadataCommand fromProto(StoredSetStandIn stored) {
        return new MetadataCommand.SetStandIn(
                new BrokerId(stored.getBrokerId()),
                stored.hasStandsInFor() ? Optional.of(new BrokerId(stored.getStandsInFor())) : Optional.empty());
    }

    static MetadataCommand fromProto(StoredRetireBroker stored) {
        return new MetadataCommand.RetireBroker(
                new BrokerId(stored.getBrokerId()),
                stored.hasOrder() ? Optional.of(retirement(stored.getOrder())) : Optional.empty());
    }

    static HealingState fromProto(StoredHealingState stored) {
        MetadataFieldCodec.requireKnown("record BROKER", stored);
        Map<DirectoryId, Long> offline = new TreeMap<>();
        stored.getOfflineDirectoriesList()
                .forEach(one -> offline.put(MetadataFieldCodec.directoryId(one.getDirectory()), one.getSinceMs()));
        return new HealingState(
                new HealingState.Observed(
                        stored.getDownSinceMs(), offline, stored.getIsFilling(), stored.getObstacle()),
                stored.getMaintenanceUntilMs(),
                stored.hasRetirement() ? Optional.of(retirement(stored.getRetirement())) : Optional.empty(),
                HealthVerdictCodec.fromProto(stored.getVerdictsList()),
                stored.hasStandsInFor() ? Optional.of(new BrokerId(stored.getStandsInFor())) : Optional.empty());
    }

    static MoveReason fromProto(StoredMoveReason stored) {
        return switch (stored) {
            case STORED_MOVE_REASON_UNSPECIFIED -> MoveReason.OPERATOR;
            case UNRECOGNIZED -> throw new IllegalArgumentException("an unknown reason for a move");
            default -> MoveReason.valueOf(stored.name().substring(REASON_PREFIX.length()));
        };
    }

    static StoredMoveReason toProto(MoveReason reason) {
        return reason == MoveReason.OPERATOR
                ? StoredMoveReason.STORED_MOVE_REASON_UNSPECIFIED
                : StoredMoveReason.valueOf(REASON_PREFIX + reason.name());
    }

    static StoredHealingState toProto(HealingState state) {
        HealingState.Observed observed = state.observed();
        StoredHealingState.Builder stored = StoredHealingState.newBuilder()
                .setDownSinceMs(observed.downSinceMs())
                .setIsFilling(observed.isFilling())
                .setObstacle(observed.obstacle())
                .setMaintenanceUntilMs(state.maintenanceUntilMs())
                .addAllVerdicts(HealthVerdictCodec.toProto(state.verdicts()));
        observed.offlineSinceMs()
                .forEach((directory, sinceMs) -> stored.addOfflineDirectoriesBuilder()
                        .setDirectory(MetadataFieldCodec.bytes(directory))
                        .setSinceMs(sinceMs));
        state.standsInFor().ifPresent(owner -> stored.setStandsInFor(owner.value()));
        state.retirement().ifPresent(order -> stored.setRetirement(toProto(order)));
        return stored.build();
    }

    private static StoredMoveReplicas.Move toProto(PlannedMove move) {
        StoredMoveReplicas.Move.Builder stored = StoredMoveReplicas.Move.newBuilder()
                .setTopicId(MetadataFieldCodec.bytes(move.partition().topic()))
                .setPartition(move.partition().partition())
                .setPartitionEpoch(move.partitionEpoch())
                .setReason(toProto(move.reason()))
                .setThrottleBytesPerSecond(move.throttleBytesPerSecond());
        move.target()
                .forEach(place -> stored.addTargetBuilder()
                        .setBrokerId(place.broker().value())
                        .setDirectory(MetadataFieldCodec.bytes(place.directory())));
        return stored.build();
    }

    private static StoredRetirement toProto(Retirement order) {
        StoredRetirement.Builder stored = StoredRetirement.newBuilder()
                .setForgets(order.forgets())
                .setThrottleBytesPerSecond(order.throttleBytesPerSecond());
        order.successor().ifPresent(successor -> stored.setSuccessor(successor.value()));
        return stored.build();
    }

    private static PlannedMove move(StoredMoveReplicas.Move stored) {
        MetadataFieldCodec.requireKnown("command MOVE_REPLICAS", stored);
        return new PlannedMove(
                new PartitionId(MetadataFieldCodec.topicId(stored.getTopicId()), stored.getPartition()),
                stored.getPartitionEpoch(),
                stored.getTargetList().stream()
                        .map(place -> new ReplicaAssignment(
                                new BrokerId(place.getBrokerId()),
                                MetadataFieldCodec.directoryId(place.getDirectory())))
                        .toList(),
                fromProto(stored.getReason()),
                stored.getThrottleBytesPerSecond());
    }

    private static Retirement retirement(StoredRetirement stored) {
        MetadataFieldCodec.requireKnown("a broker's retirement", stored);
        return new Retirement(
                stored.hasSuccessor() ? Optional.of(new BrokerId(stored.getSuccessor())) : Optional.empty(),
                stored.getForgets(),
                stored.getThrottleBytesPerSecond());
    }
}
