package io.lograft.broker.balance;

import io.lograft.metadata.command.HealingState;
import io.lograft.metadata.command.Retirement;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Shows operators what the controller's automatic replica moves (healing) mean for one broker. It exists for a broker
 * that is down, in maintenance, retiring, being filled with replicas, or replacing a voter of the metadata quorum.
 *
 * @param downSinceMs 0 for a live broker
 * @param deadAtMs the time from which the broker counts as dead; 0 for a live broker
 * @param text what will happen to the broker and when, as a sentence without its subject
 */
public record BrokerHealingStatus(BrokerId broker, long downSinceMs, long deadAtMs, HealingState state, String text) {

    static Optional<BrokerHealingStatus> of(PlannedClusterLayout layout, PlannedBroker broker, List<BrokerId> voters) {
        PlannerInput input = layout.input();
        BrokerImage image = broker.image();
        List<String> clauses = new ArrayList<>();
        if (image.fenced()) {
            clauses.add("has been down since " + MoveBlockedReason.time(input.downSinceMs(image)));
        }
        if (input.isInMaintenance(image)) {
            clauses.add("is in maintenance until "
                    + MoveBlockedReason.time(image.healing().maintenanceUntilMs()));
        }
        image.healing()
                .retirement()
                .ifPresent(order -> clauses.add(order.successor()
                        .map(id -> "is being replaced by broker " + id)
                        .orElse("is being decommissioned")));
        if (layout.filling().contains(broker.id())) {
            clauses.add("is getting its share of the replicas");
        }
        image.healing()
                .standsInFor()
                .filter(owner -> voters.contains(broker.id()))
                .ifPresent(owner -> clauses.add("votes in place of broker " + owner));
        if (clauses.isEmpty()) {
            return Optional.empty();
        }
        String text = String.join(" and ", clauses)
                + future(layout, broker, voters.contains(broker.id()))
                        .map(words -> ". " + words)
                        .orElse("");
        return Optional.of(new BrokerHealingStatus(
                broker.id(),
                image.fenced() ? input.downSinceMs(image) : 0,
                image.fenced() ? input.deadAtMs(image) : 0,
                input.isInMaintenance(image) ? image.healing() : image.healing().withMaintenanceUntil(0),
                text));
    }

    private static Optional<String> future(PlannedClusterLayout layout, PlannedBroker broker, boolean votes) {
        BrokerImage image = broker.image();
        if (image.isLive() && !image.isRetiring()) {
            return Optional.empty();
        }
        if (broker.heldCount() == 0) {
            return Optional.of("It has no replicas. " + lastStep(image, votes));
        }
        String replicas = "Its " + Amount.of(broker.heldCount(), "replica");
        if (!image.isRetiring() && !layout.settings().mode().heals()) {
            return Optional.of(replicas + " will stay, because balance.mode is "
                    + layout.settings().mode().word());
        }
        if (!image.isRetiring() && !layout.input().isDead(image)) {
            long deadAtMs = layout.input().deadAtMs(image);
            return Optional.of(replicas + " will be replaced if it is not back by " + MoveBlockedReason.time(deadAtMs)
                    + ", in "
                    + Amount.ofSeconds(Math.ceilDiv(deadAtMs - layout.input().nowMs(), 1_000)));
        }
        return Optional.of(Amount.present(broker.heldCount(), "replica") + " still to be moved to other brokers");
    }

    private static String lastStep(BrokerImage broker, boolean votes) {
        Optional<Retirement> order = broker.healing().retirement();
        if (votes) {
            return order.flatMap(Retirement::successor)
                    .map(successor -> "Its vote goes to broker " + successor + ", which must be live")
                    .orElse("To give its vote to another broker, run lograft broker replace " + broker.id()
                            + " --with ID");
        }
        if (order.filter(Retirement::forgets).isPresent()) {
            return "The cluster forgets it once it is stopped";
        }
        return (broker.isLive() ? "Stop it, and" : "If it is gone for good,") + " run lograft broker forget "
                + broker.id();
    }
}
