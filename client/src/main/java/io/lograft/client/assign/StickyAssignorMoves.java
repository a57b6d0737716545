package io.lograft.client.assign;

import io.lograft.model.TopicPartition;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Tracks the sticky assignor's partition moves, each from the original owner to the current one, so that two members do
 * not needlessly swap partitions of one topic. An instance serves one assignment.
 */
final class StickyAssignorMoves {
    private final Map<TopicPartition, MemberPair> moves = new HashMap<>();
    private final Map<String, Map<MemberPair, Set<Moved>>> byTopic = new HashMap<>();

    private record MemberPair(String from, String to) {}

    /**
     * A moved partition. Its hash code is fixed to match Kafka's, because hash order decides which of several
     * partitions moves back first.
     */
    private record Moved(TopicPartition partition) {
        @Override
        public int hashCode() {
            return 31 * (31 + partition.partition()) + partition.topic().hashCode();
        }
    }

    /** Returns a partition of the same topic whose opposite move can be undone instead, or else this partition. */
    TopicPartition partitionToMove(TopicPartition partition, String from, String to) {
        MemberPair created = moves.get(partition);
        String first = created == null ? from : created.from();
        Set<Moved> opposite =
                byTopic.getOrDefault(partition.topic(), Map.of()).getOrDefault(new MemberPair(to, first), Set.of());
        return opposite.isEmpty() ? partition : opposite.iterator().next().partition();
    }

    /** Notes that the partition has moved. */
    void add(TopicPartition partition, String from, String to) {
        MemberPair created = moves.remove(partition);
        if (created != null) {
            Map<MemberPair, Set<Moved>> ways = byTopic.get(partition.topic());
            ways.get(created).remove(new Moved(partition));
            ways.values().removeIf(Set::isEmpty);
        }
        String first = created == null ? from : created.from();
        if (!first.equals(to)) {
            MemberPair way = new MemberPair(first, to);
            moves.put(partition, way);
            byTopic.computeIfAbsent(partition.topic(), topic -> new HashMap<>())
                    .computeIfAbsent(way, w -> new HashSet<>())
                    .add(new Moved(partition));
        }
    }
}
