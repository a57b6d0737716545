package io.lograft.broker.monitoring;

import io.lograft.metadata.command.HealingState;
import io.lograft.model.BrokerId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Describes changes in a broker's status for automatic replica moves (healing), such as maintenance or retirement, as
 * text for the cluster's event log. Pure.
 */
final class HealingChangeDescriber {
    private HealingChangeDescriber() {}

    static List<String> between(BrokerId id, HealingState before, HealingState now) {
        String broker = "broker " + id;
        List<String> texts = new ArrayList<>();
        if (now.maintenanceUntilMs() != before.maintenanceUntilMs()) {
            texts.add(
                    now.maintenanceUntilMs() == 0
                            ? "the maintenance of " + broker + " was ended"
                            : broker + " is in maintenance until "
                                    + Instant.ofEpochSecond(now.maintenanceUntilMs() / 1_000));
        }
        if (!retirement(now).equals(retirement(before))) {
            texts.add(broker + " " + retirement(now));
        }
        if (!now.standsInFor().equals(before.standsInFor())) {
            texts.add(broker
                    + now.standsInFor()
                            .map(owner -> " is to vote in place of broker " + owner)
                            .orElse(" no longer stands in for another voter"));
        }
        if (now.observed().isFilling() != before.observed().isFilling()) {
            texts.add(broker
                    + (now.observed().isFilling()
                            ? " is getting its share of the replicas"
                            : " is no longer being filled"));
        }
        if (!now.observed().obstacle().equals(before.observed().obstacle())) {
            texts.add(
                    now.observed().obstacle().isEmpty()
                            ? "nothing holds up the replicas of " + broker + " any more"
                            : "healing cannot proceed: " + now.observed().obstacle());
        }
        return texts;
    }

    private static String retirement(HealingState state) {
        return state.retirement()
                .map(order -> order.successor()
                        .map(successor -> "is being replaced by broker " + successor)
                        .orElse("is being decommissioned"))
                .orElse("is no longer being taken out of the cluster");
    }
}
