package io.lograft.metadata.placement;

import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * Replicas and preferred leaders that even out bytes, traffic and the number of replicas over brokers, with few moves.
 *
 * <p>Each measure counts as a share of the cluster's whole. A move is taken where it lowers the sum of the squared
 * shares of brokers, the heaviest partitions first, so the search ends. {@linkplain Racks Racks} come before all of that. Pure.
 */
public final class BalancePlan {
    /** A fraction of a broker's fair share. Rates wander, and a second run must not move for that. */
    private static final double TOLERANCE = 0.05;
    /** Clusters with less than these are not evened out by that measure as strongly. */
    private static final double BYTES_MIN = 10e6;

    private static final double RATE_MIN = 100e3;

    /** A partition as it is; the first replica is its preferred leader. Rates are bytes a second. */
    public record Part(
            TopicPartition name, List<Integer> replicas, long sizeBytes, double producedRate, double fetchedRate) {}

    private record Share(double bytes, double traffic, double count) {
        static final Share NONE = new Share(0, 0, 0);

        Share plus(Share other, int times) {
            return new Share(bytes + times * other.bytes, traffic + times * other.traffic, count + times * other.count);
        }

        Share of(Share whole) {
            return new Share(
                    bytes / Math.max(BYTES_MIN, whole.bytes),
                    traffic / Math.max(RATE_MIN, whole.traffic),
                    count / whole.count);
        }

        double times(Share other) {
            return bytes * other.bytes + traffic * other.traffic + count * other.count;
        }

        double sum() {
            return bytes + traffic + count;
        }
    }

    private record Step(int from, int to, int rackGain, double gain) {}

    private final List<Part> parts;
    private final Set<Integer> brokers;
    private final Racks<Integer> racks;
    private final Set<Integer> full;
    private final Map<TopicPartition, List<Integer>> planned = new TreeMap<>();
    private final Map<Integer, Share> carried = new HashMap<>();

    private BalancePlan(List<Part> parts, SortedMap<Integer, String> racks, Set<Integer> full) {
        this.parts = parts;
        this.brokers = racks.keySet();
        this.racks = Racks.of(racks);
        this.full = full;
        parts.forEach(part -> planned.put(part.name(), new ArrayList<>(part.replicas())));
    }

    /**
     * The new replicas of the partitions that change.
     *
     * @param racks of all brokers that have replicas or may get some
     * @param full brokers that only give replicas away
     */
    public static Map<TopicPartition, List<Integer>> of(
            List<Part> parts, SortedMap<Integer, String> racks, Set<Integer> full) {
        BalancePlan plan = new BalancePlan(parts, racks, full);
        plan.evenOut(
                part -> new Share((double) part.sizeBytes(), part.producedRate(), 1),
                replicas -> replicas,
                plan::moveReplica);
        plan.evenOut(
                part -> new Share(0, part.producedRate() + part.fetchedRate(), 1),
                replicas -> replicas.subList(0, 1),
                plan::moveLeader);
        parts.forEach(part -> plan.planned.remove(part.name(), part.replicas()));
        return plan.planned;
    }

    /**
     * Improves one partition after the other until none gets better; {@code carriers} are the replicas that bear the
     * weight.
     */
    private void evenOut(
            Function<Part, Share> weigh,
            UnaryOperator<List<Integer>> carriers,
            BiPredicate<List<Integer>, Share> improve) {
        Share whole = Share.NONE;
        for (Part part : parts) {
            whole = whole.plus(
                    weigh.apply(part), carriers.apply(part.replicas()).size());
        }
        brokers.forEach(broker -> carried.put(broker, Share.NONE));
        Map<TopicPartition, Share> shares = new HashMap<>();
        for (Part part : parts) {
            Share share = weigh.apply(part).of(whole);
            shares.put(part.name(), share);
            carriers.apply(planned.get(part.name())).forEach(broker -> carry(broker, share, 1));
        }
        // Among equals by number, so that a new broker gets a part of each topic and not all of one.
        List<TopicPartition> order = planned.keySet().stream()
                .sorted(Comparator.comparingDouble(
                                (TopicPartition name) -> -shares.get(name).sum())
                        .thenComparingInt(TopicPartition::partition))
                .toList();
        boolean isBetter = true;
        while (isBetter) {
            isBetter = false;
            for (TopicPartition name : order) {
                isBetter |= improve.test(planned.get(name), shares.get(name));
            }
        }
    }

    private boolean moveReplica(List<Integer> replicas, Share share) {
        List<Step> steps = new ArrayList<>();
        for (int from : replicas) {
            for (int to : brokers) {
                if (!replicas.contains(to) && !full.contains(to)) {
                    steps.add(new Step(from, to, racks.gain(replicas, from, to), gain(from, to, share)));
                }
            }
        }
        Optional<Step> taken = takeBest(steps, share);
        taken.ifPresent(step -> replicas.set(replicas.indexOf(step.from()), step.to()));
        return taken.isPresent();
    }

    private boolean moveLeader(List<Integer> replicas, Share share) {
        int leader = replicas.get(0);
        Optional<Step> taken = takeBest(
                replicas.stream()
                        .map(to -> new Step(leader, to, 0, gain(leader, to, share)))
                        .toList(),
                share);
        taken.ifPresent(step -> Collections.swap(replicas, 0, replicas.indexOf(step.to())));
        return taken.isPresent();
    }

    private double gain(int from, int to, Share share) {
        Share gap = carried.get(from).plus(carried.get(to), -1).plus(share, -1);
        return share.times(gap) - share.sum() * TOLERANCE / brokers.size();
    }

    private Optional<Step> takeBest(List<Step> steps, Share share) {
        Optional<Step> best = steps.stream()
                .max(Comparator.comparingInt(Step::rackGain).thenComparingDouble(Step::gain))
                .filter(step -> step.rackGain() > 0 || (step.rackGain() == 0 && step.gain() > 0));
        best.ifPresent(step -> {
            carry(step.from(), share, -1);
            carry(step.to(), share, 1);
        });
        return best;
    }

    private void carry(int broker, Share share, int times) {
        carried.put(broker, carried.get(broker).plus(share, times));
    }
}
