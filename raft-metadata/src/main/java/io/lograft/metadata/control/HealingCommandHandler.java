package io.lograft.metadata.control;

import io.lograft.metadata.command.HealingState;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.Retirement;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Handles the metadata commands with which the controller replaces lost replicas and balances brokers (healing). The
 * commands move replicas, record a broker's observed state, set maintenance windows, mark a quorum voter as the
 * substitute for another, and decommission brokers.
 */
final class HealingCommandHandler {
    private HealingCommandHandler() {}

    static MetadataCommandResult decide(
            ClusterImage image, MetadataCommand.HealingCommand command, PartitionChangeBuilder.Factory drafts) {
        return switch (command) {
            case MetadataCommand.MoveReplicas move -> ReassignmentCommandHandler.decide(image, move, drafts);
            case MetadataCommand.ObserveBroker seen ->
                withBroker(
                        image,
                        seen.broker(),
                        broker -> change(broker, broker.observed(seen.timeMs(), seen.isFilling(), seen.obstacle())));
            case MetadataCommand.SetMaintenance set ->
                withBroker(
                        image,
                        set.broker(),
                        broker -> change(
                                broker, broker.withHealing(broker.healing().withMaintenanceUntil(set.untilMs()))));
            case MetadataCommand.SetStandIn set ->
                withBroker(
                        image,
                        set.broker(),
                        broker -> change(
                                broker, broker.withHealing(broker.healing().standingInFor(set.standsInFor()))));
            case MetadataCommand.RetireBroker retire ->
                withBroker(image, retire.broker(), broker -> retire(image, broker, retire.order()));
        };
    }

    /**
     * Returns a broker's healing state after a restart. An empty, decommissioned broker becomes an ordinary one, unless
     * it is to be unregistered. The first start after a clean shutdown ends the longer waiting time, and restarts the
     * usual one.
     */
    static HealingState afterRestart(ClusterImage image, BrokerImage former) {
        boolean isOver =
                former.healing().retirement().filter(order -> !order.forgets()).isPresent()
                        && BrokerRemovalHandler.replicasOf(image, former.id()).isEmpty();
        HealingState state = former.isCleanlyStopped() && former.epoch() == former.lastUnfencedEpoch()
                ? former.healing().afterBrokerReturned(former.directories().offlineIds())
                : former.healing();
        return isOver ? state.withRetirement(Optional.empty()) : state;
    }

    private static MetadataCommandResult retire(ClusterImage image, BrokerImage broker, Optional<Retirement> order) {
        Optional<BrokerId> successor = order.flatMap(Retirement::successor);
        boolean isRepeated = successor.equals(broker.healing().retirement().flatMap(Retirement::successor));
        return successor
                .filter(id -> !isRepeated)
                .flatMap(id -> checkSuccessor(image, broker, id))
                .orElseGet(
                        () -> change(broker, broker.withHealing(broker.healing().withRetirement(order))));
    }

    private static Optional<MetadataCommandResult> checkSuccessor(ClusterImage image, BrokerImage old, BrokerId id) {
        BrokerImage successor = image.broker(id).orElse(null);
        if (successor == null) {
            return Optional.of(MetadataCommandResult.refused(
                    ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + id + "; start it first"));
        }
        if (id.equals(old.id())) {
            return Optional.of(MetadataCommandResult.refused(
                    ErrorCode.INVALID_REQUEST, "broker " + id + " cannot replace itself"));
        }
        for (BrokerImage other : image.brokers().values()) {
            if (other.healing().retirement().flatMap(Retirement::successor).equals(Optional.of(id))) {
                return Optional.of(MetadataCommandResult.refused(
                        ErrorCode.UNSAFE_CHANGE, "broker " + id + " is still replacing broker " + other.id()));
            }
        }
        Optional<String> unfit = image.isControllerOnly(id) && !image.isControllerOnly(old.id())
                ? Optional.of("has process.roles=controller")
                : ReassignmentCommandHandler.newReplicaBlockedReason(successor);
        return unfit.map(why -> MetadataCommandResult.refused(
                ErrorCode.INELIGIBLE_REPLICA,
                "broker " + id + " " + why + ", so it cannot replace broker " + old.id()));
    }

    private static MetadataCommandResult withBroker(
            ClusterImage image, BrokerId id, Function<BrokerImage, MetadataCommandResult> decide) {
        return image.broker(id)
                .map(decide)
                .orElseGet(() ->
                        MetadataCommandResult.refused(ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + id));
    }

    private static MetadataCommandResult change(BrokerImage before, BrokerImage after) {
        return new MetadataCommandResult(
                after.equals(before) ? List.of() : List.of(after.toRecord()), MetadataCommandReply.OK);
    }
}
