package io.lograft.broker.controller;

import io.lograft.metadata.command.BrokerRef;
import java.util.List;

/**
 * An action that the controller's failure detector, {@link BrokerLivenessTracker}, requests: to probe or to fence a
 * broker that may be down.
 */
public sealed interface BrokerLivenessEffect {

    /** Submit FenceBrokers for these, as one command. Comes again after a while, if the image does not show it done. */
    record Fence(List<BrokerRef> brokers) implements BrokerLivenessEffect {
        public Fence {
            brokers = List.copyOf(brokers);
        }
    }

    /**
     * Probe the broker's port for its broker epoch. Report a response to {@link BrokerLivenessTracker#probeSucceeded},
     * and a closed port to {@link BrokerLivenessTracker#probeRefused}.
     */
    record Probe(BrokerRef broker) implements BrokerLivenessEffect {}
}
