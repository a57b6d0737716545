package io.lograft.broker.report;

import io.lograft.client.ClusterDescription;
import io.lograft.model.Amount;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists the steps that an operator can take for a broker that is down, or drained (running, but taken out of all
 * leaderships and ISRs). Pure.
 */
public final class UnavailableBrokerAdvice {
    private UnavailableBrokerAdvice() {}

    /** Returns the steps in order, or none for a live broker that is not drained. */
    public static List<String> nextSteps(ClusterDescription cluster, ClusterDescription.Broker broker) {
        if (!broker.isFenced()) {
            return broker.isDraining()
                    ? List.of(
                            "Stop it on its machine: lograft broker stop. It takes part again when it restarts.",
                            "Or let it take part again now: lograft broker undrain " + broker.id())
                    : List.of();
        }
        List<String> steps = new ArrayList<>();
        steps.add("Start it again on " + broker.host() + ", or read its log if it is running. It catches up by itself."
                + " Go on only if it is gone for good.");
        if (broker.replicaCount() > 0 || broker.isVoter()) {
            steps.add("One command does all of the following, with another broker in its place: lograft broker replace "
                    + broker.id() + " --with ID");
        }
        if (broker.replicaCount() > 0) {
            steps.add("Move its " + Amount.of(broker.replicaCount(), "replica")
                    + " to other brokers, and add a broker first if too few are left: lograft broker decommission "
                    + broker.id());
        }
        if (broker.isVoter()) {
            steps.add(cluster.brokers().stream()
                    .filter(other -> !other.isFenced() && !other.isVoter())
                    .findFirst()
                    .map(spare -> "Let another broker vote in its place: lograft metadata add-voter " + spare.id())
                    .orElse("Start a new broker, and let it vote in its place: lograft metadata add-voter ID"));
            steps.add("Remove its vote: lograft metadata remove-voter " + broker.id());
        }
        steps.add("Remove it from the cluster's lists: lograft broker forget " + broker.id());
        return steps;
    }
}
