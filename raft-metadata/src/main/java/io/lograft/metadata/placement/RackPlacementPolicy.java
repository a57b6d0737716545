package io.lograft.metadata.placement;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The rack-awareness rule of replica placement: a replica goes to a rack that has the fewest other replicas of its
 * partition. Brokers without a rack count as one rack.
 *
 * @param <B> the id of a broker
 */
public record RackPlacementPolicy<B>(Function<B, String> rackOf) {

    static RackPlacementPolicy<Integer> of(Map<Integer, String> racks) {
        return new RackPlacementPolicy<>(broker -> racks.getOrDefault(broker, ""));
    }

    /** Orders brokers by how many of these replicas are in their rack, the fewest first. */
    Comparator<B> byNeighbours(List<B> replicas) {
        return Comparator.comparingInt(broker -> count(replicas, broker));
    }

    /**
     * Returns how many fewer replicas would share a rack with the moved one. The rule requires the move if this is
     * positive, and forbids it if negative.
     */
    public int gain(List<B> replicas, B from, B to) {
        return rackOf.apply(from).equals(rackOf.apply(to)) ? 0 : count(replicas, from) - 1 - count(replicas, to);
    }

    /** Adds candidates until there are {@code count} replicas: each time the first one that the rule allows. */
    public List<B> fill(List<B> present, List<B> candidates, int count) {
        List<B> replicas = new ArrayList<>(present);
        List<B> left = new ArrayList<>(candidates);
        while (replicas.size() < count && !left.isEmpty()) {
            List<Integer> neighbours =
                    left.stream().map(broker -> count(replicas, broker)).toList();
            replicas.add(left.remove(neighbours.indexOf(Collections.min(neighbours))));
        }
        return replicas;
    }

    /** The first broker of each rack, then the second of each, and so on. */
    List<B> alternating(List<B> brokers) {
        Map<String, Integer> counts = new HashMap<>();
        Map<B, Integer> places = new HashMap<>();
        brokers.forEach(broker -> places.put(broker, counts.merge(rackOf.apply(broker), 1, Integer::sum)));
        return brokers.stream()
                .sorted(Comparator.<B>comparingInt(places::get).thenComparing(rackOf))
                .toList();
    }

    /** How many of these replicas are in the broker's rack. */
    public int count(List<B> replicas, B broker) {
        String rack = rackOf.apply(broker);
        int count = 0;
        for (B replica : replicas) {
            count += rackOf.apply(replica).equals(rack) ? 1 : 0;
        }
        return count;
    }
}
