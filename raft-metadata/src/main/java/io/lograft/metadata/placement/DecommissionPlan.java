package io.lograft.metadata.placement;

import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Places the replicas of a broker that leaves: at each place the broker that has the fewest replicas, of those that are
 * not in the partition and share a rack with the fewest of its other replicas. Running moves to suitable brokers are
 * kept. Pure.
 *
 * @param targets replicas in assignment order of the partitions that another broker is found for
 * @param unplaced partitions that no broker can take
 */
public record DecommissionPlan(SortedMap<TopicPartition, List<Integer>> targets, List<TopicPartition> unplaced) {

    /**
     * A partition, which may be moving.
     *
     * @param replicas all that it has now
     * @param settled those that it has once its move has ended
     * @param joining those that its move adds
     */
    public record Part(TopicPartition name, List<Integer> replicas, List<Integer> settled, List<Integer> joining) {}

    /**
     * Plans.
     *
     * @param parts all of the cluster
     * @param takers live brokers that can take replicas; whether the leaving one is among them does not matter
     * @param racks of brokers
     */
    public static DecommissionPlan of(
            List<Part> parts, int leaving, SortedSet<Integer> takers, Map<Integer, String> racks) {
        DecommissionPlan plan = new DecommissionPlan(new TreeMap<>(), new ArrayList<>());
        ReplicaCounts counts = new ReplicaCounts();
        parts.forEach(
                part -> part.settled().forEach(broker -> counts.add(part.name().topic(), broker, 1)));
        for (Part part : parts) {
            List<Integer> leavers = leavers(part, leaving, takers);
            if (!leavers.isEmpty()) {
                plan.replace(part, leavers, takers, Racks.of(racks), counts);
            }
        }
        return plan;
    }

    /** The leaving broker; and of a partition that it is in, those that join and cannot, as they are down, say. */
    private static List<Integer> leavers(Part part, int leaving, SortedSet<Integer> takers) {
        if (!part.replicas().contains(leaving) && !part.settled().contains(leaving)) {
            return List.of();
        }
        return part.settled().stream()
                .filter(broker -> broker == leaving || (part.joining().contains(broker) && !takers.contains(broker)))
                .toList();
    }

    private void replace(
            Part part, List<Integer> leavers, SortedSet<Integer> takers, Racks<Integer> racks, ReplicaCounts counts) {
        String topic = part.name().topic();
        List<Integer> replicas = new ArrayList<>(part.settled());
        for (Integer leaver : leavers) {
            List<Integer> staying = replicas.stream()
                    .filter(broker -> !leavers.contains(broker))
                    .toList();
            Integer taker = takers.stream()
                    .filter(broker -> !leavers.contains(broker) && !replicas.contains(broker))
                    .min(racks.byNeighbours(staying)
                            .thenComparingInt(counts::total)
                            .thenComparingInt(broker -> counts.of(topic, broker))
                            .thenComparing(Comparator.naturalOrder()))
                    .orElse(null);
            if (taker == null) {
                unplaced.add(part.name());
                return;
            }
            replicas.set(replicas.indexOf(leaver), taker);
            counts.add(topic, taker, 1);
            counts.add(topic, leaver, -1);
        }
        targets.put(part.name(), List.copyOf(replicas));
    }
}
