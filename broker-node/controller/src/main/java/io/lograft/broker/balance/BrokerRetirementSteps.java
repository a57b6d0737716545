package io.lograft.broker.balance;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.Retirement;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;

/**
 * Decides the next step in decommissioning or replacing a broker. The operator's request is stored, and each step is
 * derived only from the metadata and the quorum's voter set. So any step may be lost or repeated, and any controller
 * can continue.
 *
 * <p>If the old broker is a voter and has a successor, the successor becomes a voter, and then the old broker stops
 * being one. Meanwhile the balancer moves the old broker's replicas away. When both are done, the broker is drained
 * (taken out of all leaderships and ISRs). Finally an operator stops the broker. It is then unregistered, if the
 * request asks for that and it is not a voter.
 *
 * <pre>
 * add successor as voter ──▶ remove old voter ──┐
 *                                               ├──▶ drain ──operator stops broker──▶ unregister
 * move replicas away ───────────────────────────┘
 * </pre>
 */
public final class BrokerRetirementSteps {
    private BrokerRetirementSteps() {}

    /**
     * Why an order is refused because of the votes; empty if it is not. If both brokers vote, the quorum loses a voter,
     * which is right only in the middle of a replacement.
     */
    public static Optional<String> refusal(BrokerImage old, Retirement order, List<BrokerId> voters) {
        boolean isRepeated = order.successor().equals(old.healing().retirement().flatMap(Retirement::successor));
        return order.successor()
                .filter(successor -> !isRepeated && !successor.equals(old.id()))
                .filter(successor -> voters.containsAll(List.of(old.id(), successor)) && voters.size() % 2 == 1)
                .map(successor -> "broker " + successor + " votes already, so the quorum would shrink to "
                        + Amount.of(voters.size() - 1, "voter") + "; name a broker that does not vote");
    }

    /**
     * The next step; empty while the broker waits for moves, for its successor or for an operator.
     *
     * @param replicaCount the replicas that the broker still has
     */
    static Optional<BalanceEffect> next(
            ClusterImage image, BrokerImage broker, int replicaCount, List<BrokerId> voters) {
        Retirement order = broker.healing().retirement().orElse(null);
        if (order == null) {
            return Optional.empty();
        }
        boolean votes = voters.contains(broker.id());
        if (votes && order.successor().isPresent()) {
            return image.broker(order.successor().get())
                    .filter(BrokerImage::isLive)
                    .map(successor -> voters.contains(successor.id())
                            ? new BalanceEffect.RemoveVoter(broker.id())
                            : new BalanceEffect.AddVoter(successor.id()));
        }
        if (replicaCount > 0) {
            return Optional.empty();
        }
        if (broker.isAvailable()) {
            return Optional.of(new BalanceEffect.Submit(new MetadataCommand.DrainBroker(broker.ref(), true)));
        }
        return order.forgets() && broker.fenced() && !votes
                ? Optional.of(new BalanceEffect.Submit(new MetadataCommand.ForgetBroker(broker.ref())))
                : Optional.empty();
    }
}
