package io.lograft.broker.group.assign;

import io.lograft.broker.group.assign.UniformAssignorState.Load;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Evens out the assignment of the {@link UniformAssignor} by moving partitions from members with many to members with
 * few. A partition can move to any subscriber of its topic, so a surplus may travel along a chain of members that each
 * give one and get one. Every chain lowers the sum of the squares of the members' partition counts, so the algorithm
 * terminates.
 */
final class UniformAssignmentBalancer {
    private final UniformAssignorState loads;
    private int searches;

    UniformAssignmentBalancer(UniformAssignorState loads) {
        this.loads = loads;
    }

    void run() {
        while (hasMovedFromAny()) {
            // The moves may have opened chains for members that had none.
        }
    }

    /** Always takes one from the member with the most: a member that gives too many gets some back later. */
    private boolean hasMovedFromAny() {
        boolean hasMoved = false;
        Set<Load> without = new HashSet<>();
        for (Optional<Load> from = mostLoaded(without); from.isPresent(); from = mostLoaded(without)) {
            Optional<Load> to = nearestWithFewer(from.get());
            if (to.isPresent()) {
                passAlong(to.get(), from.get());
                hasMoved = true;
            } else {
                without.add(from.get());
            }
        }
        return hasMoved;
    }

    /** The member with the most, if another has at least two fewer. */
    private Optional<Load> mostLoaded(Set<Load> without) {
        int fewest = Integer.MAX_VALUE;
        Load most = null;
        for (Load load : loads.all()) {
            fewest = Math.min(fewest, load.size());
            if (!without.contains(load) && (most == null || load.size() > most.size())) {
                most = load;
            }
        }
        return most != null && most.size() - fewest >= 2 ? Optional.of(most) : Optional.empty();
    }

    /** Searches in breadth: the first level with members that have at least two fewer has the shortest chains. */
    private Optional<Load> nearestWithFewer(Load from) {
        searches++;
        from.visitedInSearch = searches;
        Set<TopicId> seen = new HashSet<>();
        List<Load> level = List.of(from);
        while (!level.isEmpty()) {
            List<Load> next = new ArrayList<>();
            for (Load passer : level) {
                for (TopicId topic : passer.topics()) {
                    if (seen.add(topic)) {
                        visitSubscribers(topic, passer, next);
                    }
                }
            }
            Optional<Load> best = next.stream()
                    .filter(load -> load.size() <= from.size() - 2)
                    .min(Comparator.comparingInt(Load::size));
            if (best.isPresent()) {
                return best;
            }
            level = next;
        }
        return Optional.empty();
    }

    private void visitSubscribers(TopicId topic, Load passer, List<Load> met) {
        for (Load reader : loads.readers(topic)) {
            if (reader.visitedInSearch != searches) {
                reader.visitedInSearch = searches;
                reader.predecessor = passer;
                reader.viaTopic = topic;
                met.add(reader);
            }
        }
    }

    private static void passAlong(Load to, Load from) {
        for (Load receiver = to; receiver != from; receiver = receiver.predecessor) {
            receiver.predecessor.giveOne(receiver.viaTopic, receiver);
        }
    }
}
