package io.lograft.broker.controller;

import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.HashSet;
import java.util.Set;

/**
 * Knows how far each broker's metadata can reach, for one term of the controller. Brokers get metadata only from
 * controllers, and a new controller has every committed change. So a broker has nothing newer than the election until
 * this controller serves it. Pure.
 */
final class SentMetadataTracker {
    private final long electionIndex;
    private final Set<BrokerId> served = new HashSet<>();

    SentMetadataTracker(ClusterImage atElection) {
        electionIndex = atElection.index();
    }

    /** Returns the highest index that the broker can have, provided that no later controller exists. */
    long maxIndexOf(BrokerId broker, ClusterImage now) {
        return served.contains(broker) ? now.index() : electionIndex;
    }

    void served(BrokerId broker) {
        served.add(broker);
    }
}
