package io.lograft.broker.health;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Broken or slow links between brokers, and the choice of the end that is blamed for each. */
final class BadLinkSet {
    private final Map<BrokerId, Set<BrokerId>> peers = new TreeMap<>();

    void add(BrokerId one, BrokerId other) {
        peers.computeIfAbsent(one, first -> new TreeSet<>()).add(other);
        peers.computeIfAbsent(other, first -> new TreeSet<>()).add(one);
    }

    /**
     * Picks few brokers without which no bad link is left, and returns them with the other ends of their links. It takes
     * the one with the most bad links first. Of equals it takes one that has a verdict already, so that the choice is
     * stable, and else spares the controller. The set is empty afterwards.
     */
    Map<BrokerId, Set<BrokerId>> blame(ClusterImage image, BrokerId controller) {
        Comparator<BrokerId> guilt = Comparator.<BrokerId>comparingInt(
                        broker -> peers.get(broker).size())
                .thenComparing(broker -> image.brokers().get(broker).fitness(DirectoryId.UNASSIGNED))
                .thenComparing(broker -> !broker.equals(controller))
                .thenComparing(Comparator.naturalOrder());
        Map<BrokerId, Set<BrokerId>> blamed = new TreeMap<>();
        while (!peers.isEmpty()) {
            BrokerId worst = Collections.max(peers.keySet(), guilt);
            blamed.put(worst, peers.remove(worst));
            peers.values().forEach(others -> others.remove(worst));
            peers.values().removeIf(Set::isEmpty);
        }
        return blamed;
    }
}
