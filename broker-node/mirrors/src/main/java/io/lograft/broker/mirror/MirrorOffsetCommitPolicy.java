package io.lograft.broker.mirror;

import io.lograft.broker.mirror.SourceClusterClient.Position;
import io.lograft.model.TopicPartition;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides which consumer group offsets a mirror copies from its source cluster and commits in this cluster.
 *
 * <ul>
 *   <li>An offset is capped at the end of the records copied so far. Otherwise a consumer that fails over to this
 *       cluster would be out of range, and reset its position.
 *   <li>Once a group's consumers have moved to this cluster, the group's old offsets at the source do not overwrite its
 *       progress here, even while the group has no members.
 * </ul>
 *
 * <p>To recognize such progress, the policy keeps the last source offset that it handled for each group and partition.
 * Until it has one, it only moves the local offset forward. Does no I/O. Not thread-safe.
 */
public final class MirrorOffsetCommitPolicy {
    /** An offset that does not change is committed again after this time, or it would expire here. */
    static final long RENEWAL_MS = 3_600_000;

    private record Handled(Position position, long atMs) {}

    private final Map<String, Map<TopicPartition, Handled>> handled = new HashMap<>();

    /**
     * Returns the source offsets that must be compared with the local group's; {@code ends} has the partitions that are
     * being mirrored. Forgets the partitions for which the source has no offset any more, such as those of deleted topics.
     */
    public Map<TopicPartition, Position> due(
            String group, Map<TopicPartition, Position> source, Map<TopicPartition, Long> ends, long nowMs) {
        if (handled.containsKey(group)) {
            handled.get(group).keySet().retainAll(source.keySet());
        }
        Map<TopicPartition, Position> due = new TreeMap<>();
        source.forEach((partition, position) -> {
            if (position.offset() >= 0 && ends.containsKey(partition)) {
                Position clamped = new Position(Math.min(position.offset(), ends.get(partition)), position.metadata());
                Handled last = last(group, partition);
                if (last == null || !last.position().equals(clamped) || nowMs - last.atMs() >= RENEWAL_MS) {
                    due.put(partition, clamped);
                }
            }
        });
        return due;
    }

    /** Those of the due offsets that are to be committed, given the group's offsets here. */
    public Map<TopicPartition, Position> commits(
            String group, Map<TopicPartition, Position> due, Map<TopicPartition, Long> here) {
        Map<TopicPartition, Position> commits = new TreeMap<>(due);
        commits.entrySet()
                .removeIf(entry -> !replaces(entry.getValue(), last(group, entry.getKey()), here.get(entry.getKey())));
        return commits;
    }

    private static boolean replaces(Position wanted, Handled last, Long here) {
        if (here == null || (last != null && last.position().offset() == here)) {
            return true;
        }
        boolean isRenewal = last != null && last.position().equals(wanted);
        return !isRenewal && here <= wanted.offset();
    }

    /** The commits that followed from these due offsets have succeeded. */
    public void done(String group, Map<TopicPartition, Position> due, long nowMs) {
        Map<TopicPartition, Handled> ofGroup = handled.computeIfAbsent(group, first -> new HashMap<>());
        due.forEach((partition, position) -> ofGroup.put(partition, new Handled(position, nowMs)));
    }

    /**
     * Returns true if a source offset for this group and partition has been copied, or skipped in favour of a later one
     * in this cluster.
     */
    public boolean hasHandled(String group, TopicPartition partition) {
        return last(group, partition) != null;
    }

    /** Forgets the groups that the source no longer has. */
    public void retain(Set<String> groups) {
        handled.keySet().retainAll(groups);
    }

    /** Returns the last handled offset, or null. */
    private Handled last(String group, TopicPartition partition) {
        return handled.getOrDefault(group, Map.of()).get(partition);
    }
}
