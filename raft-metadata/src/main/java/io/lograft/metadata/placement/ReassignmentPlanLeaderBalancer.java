package io.lograft.metadata.placement;

import io.lograft.model.TopicPartition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Spreads preferred leaders evenly over the brokers of a reassignment plan. It only reorders replica lists, so no data
 * moves. It balances each topic first, and then the brokers' totals while keeping each topic balanced. The brokers'
 * leader counts end up at most one apart, if the replicas are spread evenly enough. Does no I/O; an instance balances
 * one plan.
 *
 * <p>An overloaded broker may share no partition with an underloaded one. Leaderships therefore move along the shortest
 * chain of brokers between the two, like an augmenting path in a network flow.
 */
final class ReassignmentPlanLeaderBalancer {
    private final SortedMap<TopicPartition, List<Integer>> plan;
    private final SortedSet<Integer> brokers;
    private final Map<Node, SortedSet<TopicPartition>> led = new HashMap<>();
    private final SortedSet<String> topics = new TreeSet<>();
    private final SortedMap<String, Range> ranges = new TreeMap<>();

    /** A node of the flow graph: a broker within one topic, or across all topics if the topic is null. */
    private record Node(String topic, int broker) {
        static Node overall(int broker) {
            return new Node(null, broker);
        }
    }

    /** An edge to another node, with the partition whose leadership moves along it, or null. */
    private record Step(Node to, TopicPartition transferred) {}

    /** The fewest and the most partitions of a topic that a broker leads. */
    private record Range(int least, int most) {}

    /**
     * Creates a balancer that reorders the plan's replica lists in place.
     *
     * @param plan must have mutable lists
     */
    ReassignmentPlanLeaderBalancer(SortedMap<TopicPartition, List<Integer>> plan, SortedSet<Integer> brokers) {
        this.plan = plan;
        this.brokers = brokers;
        plan.forEach((partition, replicas) -> {
            topics.add(partition.topic());
            count(partition, replicas.get(0));
        });
    }

    void evenOut() {
        for (String topic : topics) {
            evenOut(broker -> new Node(topic, broker), this::transfersFrom);
            ranges.put(
                    topic,
                    new Range(
                            brokers.stream()
                                    .mapToInt(b -> load(new Node(topic, b)))
                                    .min()
                                    .orElse(0),
                            brokers.stream()
                                    .mapToInt(b -> load(new Node(topic, b)))
                                    .max()
                                    .orElse(0)));
        }
        evenOut(Node::overall, this::stepsAcross);
    }

    private void evenOut(Function<Integer, Node> place, Function<Node, List<Step>> steps) {
        boolean hasMoved = true;
        while (hasMoved) {
            hasMoved = brokers.stream()
                    .map(place)
                    .sorted(Comparator.comparingInt((Node from) -> -load(from)))
                    .anyMatch(from -> shift(from, steps));
        }
    }

    /** Moves one leadership to a node that has at least two fewer. Returns false if no such node is reachable. */
    private boolean shift(Node from, Function<Node, List<Step>> steps) {
        Predicate<Node> isGoal =
                node -> (node.topic() == null) == (from.topic() == null) && load(node) <= load(from) - 2;
        Map<Node, Node> cameFrom = new HashMap<>();
        Map<Node, Step> cameBy = new HashMap<>();
        Deque<Node> next = new ArrayDeque<>(List.of(from));
        while (!next.isEmpty()) {
            Node node = next.remove();
            for (Step step : steps.apply(node)) {
                if (step.to().equals(from) || cameBy.putIfAbsent(step.to(), step) != null) {
                    continue;
                }
                cameFrom.put(step.to(), node);
                if (isGoal.test(step.to())) {
                    transferAlongPath(step.to(), from, cameFrom, cameBy);
                    return true;
                }
                next.add(step.to());
            }
        }
        return false;
    }

    private void transferAlongPath(Node goal, Node from, Map<Node, Node> cameFrom, Map<Node, Step> cameBy) {
        for (Node node = goal; !node.equals(from); node = cameFrom.get(node)) {
            TopicPartition partition = cameBy.get(node).transferred();
            if (partition != null) {
                lead(partition, node.broker());
            }
        }
    }

    /** Returns the possible transfers of this node's leaderships to other replicas. */
    private List<Step> transfersFrom(Node node) {
        List<Step> steps = new ArrayList<>();
        for (TopicPartition partition : led.getOrDefault(node, new TreeSet<>())) {
            plan.get(partition).stream()
                    .skip(1)
                    .forEach(broker -> steps.add(new Step(new Node(partition.topic(), broker), partition)));
        }
        return steps;
    }

    /**
     * Returns the edges for balancing across topics. They keep each broker's leader count within each topic's range.
     */
    private List<Step> stepsAcross(Node node) {
        if (node.topic() == null) {
            return topics.stream()
                    .map(topic -> new Node(topic, node.broker()))
                    .filter(within -> load(within) > ranges.get(within.topic()).least())
                    .map(within -> new Step(within, null))
                    .toList();
        }
        List<Step> steps = transfersFrom(node);
        if (load(node) < ranges.get(node.topic()).most()) {
            steps.add(new Step(Node.overall(node.broker()), null));
        }
        return steps;
    }

    private void lead(TopicPartition partition, Integer broker) {
        List<Integer> replicas = plan.get(partition);
        led.get(new Node(partition.topic(), replicas.get(0))).remove(partition);
        led.get(Node.overall(replicas.get(0))).remove(partition);
        replicas.remove(/* element */ broker);
        replicas.add(0, broker);
        count(partition, broker);
    }

    private void count(TopicPartition partition, int broker) {
        led.computeIfAbsent(new Node(partition.topic(), broker), node -> new TreeSet<>())
                .add(partition);
        led.computeIfAbsent(Node.overall(broker), node -> new TreeSet<>()).add(partition);
    }

    private int load(Node node) {
        SortedSet<TopicPartition> partitions = led.get(node);
        return partitions == null ? 0 : partitions.size();
    }
}
