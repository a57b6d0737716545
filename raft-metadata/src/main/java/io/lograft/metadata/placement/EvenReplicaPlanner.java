package io.lograft.metadata.placement;

import io.lograft.model.Amount;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.ToIntFunction;

/**
 * Plans a reassignment that spreads replicas evenly over brokers, for {@code partition reassign plan}.
 * {@linkplain RackPlacementPolicy Rack awareness} has priority. Within a rack, the brokers' replica counts end up at
 * most one apart, per topic and in total. A replica moves to another rack if that evens out the brokers and the rack
 * rule allows it. All other replicas keep their broker and their position in the replica list.
 *
 * <p>A rack can always be evened out. If broker A has two more replicas of a topic than broker B, then A has a
 * partition that B lacks, and that replica can move. If every topic is even but A has two more in total, then A has one
 * more in some topic, and that replica can move.
 */
public final class EvenReplicaPlanner {
    private static final int NO_BROKER = -1;

    private final SortedMap<TopicPartition, List<Integer>> current;
    private final SortedSet<Integer> brokers;
    private final SortedMap<TopicPartition, List<Integer>> spread = new TreeMap<>();
    private final SortedMap<String, List<TopicPartition>> partitions = new TreeMap<>();
    private final BrokerReplicaCounts counts = new BrokerReplicaCounts();
    private final RackPlacementPolicy<Integer> racks;

    private EvenReplicaPlanner(SortedMap<TopicPartition, List<Integer>> current, SortedMap<Integer, String> racks) {
        this.current = current;
        this.brokers = new TreeSet<>(racks.keySet());
        this.racks = RackPlacementPolicy.of(racks);
        current.keySet()
                .forEach(partition -> partitions
                        .computeIfAbsent(partition.topic(), topic -> new ArrayList<>())
                        .add(partition));
    }

    /**
     * The new replicas of each partition, in an order that {@linkplain ReassignmentPlanLeaderBalancer spreads the
     * leaders}, too.
     *
     * @param racks of the brokers that may have replicas
     * @param replication how many each has; null for as many as now, of which there must not be more than brokers
     */
    public static SortedMap<TopicPartition, List<Integer>> of(
            SortedMap<TopicPartition, List<Integer>> current, SortedMap<Integer, String> racks, Integer replication) {
        return new EvenReplicaPlanner(current, racks).spread(replication);
    }

    private SortedMap<TopicPartition, List<Integer>> spread(Integer replication) {
        current.forEach((partition, now) -> keep(partition, now, replication == null ? now.size() : replication));
        current.forEach((partition, now) -> shrink(partition, replication == null ? now.size() : replication));
        spread.keySet().forEach(this::fill);
        spread.keySet().forEach(this::separate);
        // A move changes what the racks allow, so a topic that was as even as it could be may get another chance.
        boolean hasMoved = true;
        while (hasMoved) {
            hasMoved = false;
            for (String topic : partitions.keySet()) {
                hasMoved |=
                        evenOut(byLoad(topic), broker -> counts.of(topic, broker), (from, to) -> move(topic, from, to));
            }
            hasMoved |= evenOut(Comparator.comparingInt(counts::total), counts::total, this::moveOfAnyTopic);
        }
        new ReassignmentPlanLeaderBalancer(spread, brokers).evenOut();
        return spread;
    }

    /** Keeps the replicas whose brokers are allowed, and leaves empty slots until there are {@code count}. */
    private void keep(TopicPartition partition, List<Integer> now, int count) {
        List<Integer> slots = new ArrayList<>();
        now.forEach(broker -> slots.add(brokers.contains(broker) ? broker : NO_BROKER));
        while (slots.size() > count && slots.contains(NO_BROKER)) {
            slots.remove(/* index */ slots.lastIndexOf(NO_BROKER));
        }
        slots.addAll(Collections.nCopies(Math.max(0, count - slots.size()), NO_BROKER));
        spread.put(partition, slots);
        slots.stream()
                .filter(broker -> broker != NO_BROKER)
                .forEach(broker -> counts.add(partition.topic(), broker, 1));
    }

    /** Drops surplus replicas from the most loaded racks and brokers. It never drops the preferred leader. */
    private void shrink(TopicPartition partition, int count) {
        List<Integer> slots = spread.get(partition);
        while (slots.size() > count) {
            Integer dropped = slots.stream()
                    .skip(1)
                    .max(racks.byNeighbours(slots).thenComparing(byLoad(partition.topic())))
                    .orElseThrow();
            slots.remove(/* element */ dropped);
            counts.add(partition.topic(), dropped, -1);
        }
    }

    private void fill(TopicPartition partition) {
        List<Integer> slots = spread.get(partition);
        while (slots.contains(NO_BROKER)) {
            List<Integer> placed =
                    slots.stream().filter(broker -> broker != NO_BROKER).toList();
            Integer added = brokers.stream()
                    .filter(broker -> !slots.contains(broker))
                    .min(racks.byNeighbours(placed).thenComparing(byLoad(partition.topic())))
                    .orElseThrow(() -> new IllegalArgumentException(
                            partition + " gets " + Amount.of(slots.size(), "replica") + " on brokers " + brokers));
            slots.set(slots.indexOf(NO_BROKER), added);
            counts.add(partition.topic(), added, 1);
        }
    }

    /** Moves replicas out of racks that have too many of the partition, followers before the leader. */
    private void separate(TopicPartition partition) {
        List<Integer> slots = spread.get(partition);
        Comparator<Integer> byRack = racks.byNeighbours(slots);
        while (slots.size() < brokers.size()) {
            Integer from = Collections.max(
                    slots,
                    byRack.thenComparing(broker -> slots.indexOf(broker) > 0).thenComparing(byLoad(partition.topic())));
            Integer to = brokers.stream()
                    .filter(broker -> !slots.contains(broker))
                    .min(byRack.thenComparing(byLoad(partition.topic())))
                    .orElseThrow();
            if (racks.gain(slots, from, to) <= 0) {
                return;
            }
            replace(partition, from, to);
        }
    }

    /** Moves replicas from the fullest brokers to the emptiest until none can move; true if any did. */
    private boolean evenOut(
            Comparator<Integer> order, ToIntFunction<Integer> load, BiPredicate<Integer, Integer> move) {
        // A broker that is alone in its rack stays the fullest, and each try searches all partitions.
        Set<List<Integer>> barred = new HashSet<>();
        boolean hasMoved = false;
        while (moveOne(brokers.stream().sorted(order).toList(), load, move, barred)) {
            hasMoved = true;
        }
        return hasMoved;
    }

    private static boolean moveOne(
            List<Integer> emptiestFirst,
            ToIntFunction<Integer> load,
            BiPredicate<Integer, Integer> move,
            Set<List<Integer>> barred) {
        for (Integer from : emptiestFirst.reversed()) {
            for (Integer to : emptiestFirst) {
                if (load.applyAsInt(from) - load.applyAsInt(to) >= 2 && !barred.contains(List.of(from, to))) {
                    if (move.test(from, to)) {
                        return true;
                    }
                    barred.add(List.of(from, to));
                }
            }
        }
        return false;
    }

    private boolean moveOfAnyTopic(Integer from, Integer to) {
        for (String topic : partitions.keySet()) {
            if (counts.of(topic, from) > counts.of(topic, to) && move(topic, from, to)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Moves one replica of the topic if the rack rule allows it. It prefers a replica that moves anyway, then one that
     * returns to its current broker, then a follower.
     */
    private boolean move(String topic, Integer from, Integer to) {
        Optional<TopicPartition> chosen = partitions.get(topic).stream()
                .filter(partition -> {
                    List<Integer> slots = spread.get(partition);
                    return slots.contains(from) && !slots.contains(to) && racks.gain(slots, from, to) >= 0;
                })
                .min(Comparator.<TopicPartition, Boolean>comparing(
                                partition -> current.get(partition).contains(from))
                        .thenComparing(partition -> !current.get(partition).contains(to))
                        .thenComparing(partition -> spread.get(partition).get(0).equals(from))
                        .thenComparingInt(TopicPartition::partition));
        chosen.ifPresent(partition -> replace(partition, from, to));
        return chosen.isPresent();
    }

    private void replace(TopicPartition partition, Integer from, Integer to) {
        List<Integer> slots = spread.get(partition);
        slots.set(slots.indexOf(from), to);
        counts.add(partition.topic(), from, -1);
        counts.add(partition.topic(), to, 1);
    }

    private Comparator<Integer> byLoad(String topic) {
        return Comparator.comparingInt((Integer broker) -> counts.of(topic, broker))
                .thenComparingInt(counts::total)
                .thenComparing(Comparator.naturalOrder());
    }
}
