package io.lograft.broker.balance;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.Retirement;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Plans the replacement of a dead voter of the metadata quorum by a live broker (the stand-in), so that the quorum
 * survives the next failure. Once the original broker has been up for a while, it becomes the voter again, so that the
 * quorum returns to the brokers and racks that the operator chose.
 *
 * <p>The choice of the stand-in is stored first, and each swap is a single change of the voter set. So a new controller
 * can continue at any point. Not thread-safe.
 *
 * <p>The vote is only lent, because a stand-in that kept it could leave a majority of the voters in one rack.
 */
final class DeadVoterReplacementPlanner {
    /** When each broker was last offered a vote. One that cannot take it must not hold up the others. */
    private final Map<BrokerId, Long> offeredMs = new HashMap<>();

    /** No change starts before this time, because the last may still be in flight or has failed recently. */
    private long pausedUntilMs = Long.MIN_VALUE;

    /** The vote of {@code owner} is to go from one broker to another. */
    private record Offer(BrokerId owner, BrokerId from, BrokerImage to) {
        boolean isReturn() {
            return to.id().equals(owner);
        }
    }

    /** The last change of the voters has succeeded. */
    void changed() {
        pausedUntilMs = Long.MIN_VALUE;
    }

    /** Returns true from the first attempt to replace a voter until no voter needs replacing. */
    boolean isMoving() {
        return !offeredMs.isEmpty();
    }

    private static boolean isOn(PlannerInput input) {
        return input.settings().mode().heals();
    }

    List<BalanceEffect> next(PlannerInput input, List<BrokerId> voters) {
        List<BalanceEffect> inherited = inheritances(input.image());
        if (!inherited.isEmpty() || input.isInGracePeriod() || input.nowMs() < pausedUntilMs) {
            return inherited;
        }
        Optional<Offer> best =
                isOn(input) ? offers(input, voters).min(preference(input.image(), voters)) : Optional.empty();
        if (best.isPresent()) {
            return List.of(step(input, best.get()));
        }
        offeredMs.clear();
        return input.image().brokers().values().stream()
                .flatMap(broker -> release(input, broker, voters).stream())
                .limit(1)
                .toList();
    }

    /**
     * Transfers a replaced voter's claim on its lent vote to its successor. This cannot wait, because the cluster
     * forgets a replaced broker.
     */
    private static List<BalanceEffect> inheritances(ClusterImage image) {
        return image.brokers().values().stream()
                .flatMap(broker -> broker
                        .healing()
                        .standsInFor()
                        .flatMap(image::broker)
                        .flatMap(DeadVoterReplacementPlanner::successor)
                        .map(heir -> store(broker, Optional.of(heir).filter(id -> !id.equals(broker.id()))))
                        .stream())
                .toList();
    }

    /**
     * Lists the possible vote moves. A voter that an operator replaces, and its successor, are left to
     * {@link BrokerRetirementSteps}.
     */
    private static Stream<Offer> offers(PlannerInput input, List<BrokerId> voters) {
        ClusterImage image = input.image();
        List<BrokerImage> voting =
                voters.stream().flatMap(id -> image.broker(id).stream()).toList();
        List<BrokerId> successors =
                voting.stream().flatMap(voter -> successor(voter).stream()).toList();
        List<BrokerImage> free = image.brokers().values().stream()
                .filter(broker -> !voters.contains(broker.id()) && !successors.contains(broker.id()))
                .filter(broker -> isFit(input, broker))
                .toList();
        return voting.stream()
                .filter(voter -> successor(voter).isEmpty())
                .flatMap(voter -> free.stream()
                        .map(to -> new Offer(voter.healing().standsInFor().orElse(voter.id()), voter.id(), to))
                        .filter(offer -> offer.isReturn() || input.isDead(voter)));
    }

    /** The owner comes first, then the rack with the fewest other voters, then a node without replicas. */
    private Comparator<Offer> preference(ClusterImage image, List<BrokerId> voters) {
        return Comparator.<Offer>comparingLong(
                        offer -> offeredMs.getOrDefault(offer.to().id(), Long.MIN_VALUE))
                .thenComparing(offer -> !offer.isReturn())
                .thenComparingLong(offer -> voters.stream()
                        .filter(id -> !id.equals(offer.from())
                                && image.rack(id).equals(image.rack(offer.to().id())))
                        .count())
                .thenComparing(offer -> !image.isControllerOnly(offer.to().id()))
                .thenComparing(offer -> offer.to().id())
                .thenComparing(Offer::from);
    }

    private BalanceEffect step(PlannerInput input, Offer offer) {
        Optional<BrokerId> standsInFor = offer.isReturn() ? Optional.empty() : Optional.of(offer.owner());
        if (!offer.to().healing().standsInFor().equals(standsInFor)) {
            return store(offer.to(), standsInFor);
        }
        offeredMs.put(offer.to().id(), input.nowMs());
        pause(input);
        return new BalanceEffect.MoveVote(offer.from(), offer.to().id());
    }

    /** Ends the part of a stand-in whose vote has gone, or whose owner is forgotten or was made a voter by hand. */
    private Optional<BalanceEffect> release(PlannerInput input, BrokerImage broker, List<BrokerId> voters) {
        if (broker.healing().standsInFor().isEmpty()) {
            return Optional.empty();
        }
        Optional<BrokerImage> owner = broker.healing().standsInFor().flatMap(input.image()::broker);
        boolean ownerVotes = owner.filter(known -> voters.contains(known.id())).isPresent();
        if (owner.isEmpty() || !voters.contains(broker.id()) || (ownerVotes && voters.size() % 2 == 1)) {
            return Optional.of(store(broker, Optional.empty()));
        }
        if (ownerVotes && isOn(input) && isFit(input, owner.get())) {
            pause(input);
            return Optional.of(new BalanceEffect.RemoveVoter(broker.id()));
        }
        return Optional.empty();
    }

    private void pause(PlannerInput input) {
        pausedUntilMs = input.nowMs() + input.settings().gracePeriodMs();
    }

    private static boolean isFit(PlannerInput input, BrokerImage broker) {
        return broker.acceptsNewReplicas() && input.isSettled(broker) && !input.isInMaintenance(broker);
    }

    private static Optional<BrokerId> successor(BrokerImage broker) {
        return broker.healing().retirement().flatMap(Retirement::successor);
    }

    private static BalanceEffect store(BrokerImage broker, Optional<BrokerId> standsInFor) {
        return new BalanceEffect.Submit(new MetadataCommand.SetStandIn(broker.id(), standsInFor));
    }
}
