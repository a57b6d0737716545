package io.lograft.metadata.control;

import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the replicas of a partition in different racks. Brokers without a rack count as one rack, and keep their order.
 */
final class Racks {
    private Racks() {}

    /** The first broker of each rack, then the second of each, and so on. */
    static List<BrokerImage> alternating(ClusterImage image, List<BrokerImage> brokers) {
        Map<String, Integer> counts = new HashMap<>();
        Map<BrokerId, Integer> places = new HashMap<>();
        brokers.forEach(broker -> places.put(broker.id(), counts.merge(image.rack(broker.id()), 1, Integer::sum)));
        return brokers.stream()
                .sorted(Comparator.comparing((BrokerImage broker) -> places.get(broker.id()))
                        .thenComparing(broker -> image.rack(broker.id())))
                .toList();
    }

    /**
     * Adds candidates until there are {@code count} replicas: each time the first of those whose rack has the fewest.
     */
    static List<BrokerId> fill(ClusterImage image, List<BrokerId> present, List<BrokerId> candidates, int count) {
        List<BrokerId> replicas = new ArrayList<>(present);
        List<BrokerId> left = new ArrayList<>(candidates);
        while (replicas.size() < count && !left.isEmpty()) {
            List<String> racks = replicas.stream().map(image::rack).toList();
            List<Integer> neighbours = left.stream()
                    .map(broker -> Collections.frequency(racks, image.rack(broker)))
                    .toList();
            replicas.add(left.remove(neighbours.indexOf(Collections.min(neighbours))));
        }
        return replicas;
    }
}
