package io.lograft.broker.mirror;

import io.lograft.broker.mirror.SourceClusterClient.Position;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides which consumer group offsets a mirror copies from its source cluster and commits in this cluster.
 *
 * <ul>
 *   <li>An offset is capped at the end of the records copied so far. Otherwise a consumer that fails over to this
 *       cluster would be out of range, and reset its position.
 *   <li>A mirror replaces only the offsets that a mirror has committed. Once a consumer or an operator has committed one
 *       here, the group has moved, and the source no longer changes that offset.
 * </ul>
 *
 * <p>A mirrored offset also follows a source that has gone back, as after a reset or an unclean election. Does no I/O. Not thread-safe.
 */
public final class MirrorOffsetCommitPolicy {
    private static final long RENEWAL_MS_MAX = 3_600_000;
    private static final int RENEWALS_PER_RETENTION = 8;

    private record Handled(Position position, long atMs) {}

    /** A group's offset in this cluster, and whether a mirror has committed it. */
    public record LocalOffset(long offset, boolean isMirrored) {}

    private record Seen(long offset, long atMs) {}

    /** An offset that does not change is committed again after this time, or it would expire here. */
    private final long renewalMs;

    private final Map<String, Map<TopicPartition, Handled>> handled = new HashMap<>();

    /** The mirrored offsets here that are above the source's, and wait for a later read of the source. */
    private final Map<String, Map<TopicPartition, Seen>> ahead = new HashMap<>();

    private Map<String, TopicId> topicIds = Map.of();

    /** The partitions in which a group has an offset of its own. They are compared in each round, as it may be deleted. */
    private final Map<String, Set<TopicPartition>> own = new HashMap<>();

    /** Takes this cluster's {@code offsets.retention.minutes}. */
    public MirrorOffsetCommitPolicy(Duration offsetsRetention) {
        renewalMs = Math.min(RENEWAL_MS_MAX, offsetsRetention.toMillis() / RENEWALS_PER_RETENTION);
    }

    /** Takes the ids of the topics here. A topic that was recreated has lost its offsets, so they are due again. */
    public void useTopics(Map<String, TopicId> ids) {
        if (!ids.equals(topicIds)) {
            handled.values()
                    .forEach(ofGroup -> ofGroup.keySet()
                            .removeIf(partition ->
                                    !Objects.equals(ids.get(partition.topic()), topicIds.get(partition.topic()))));
            topicIds = ids;
        }
    }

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
                Position clamped =
                        Position.atOffset(Math.min(position.offset(), ends.get(partition)), position.metadata());
                Handled last = last(group, partition);
                if (last == null || !last.position().equals(clamped) || nowMs - last.atMs() >= renewalMs) {
                    due.put(partition, clamped);
                }
            }
        });
        return due;
    }

    /**
     * Returns those of the due offsets that are to be committed, given the group's offsets here.
     *
     * @param readAtMs when the due offsets were read. They lower a mirrored offset only if that was here before, because
     *     another broker may have copied it from a later read
     */
    public Map<TopicPartition, Position> commits(
            String group,
            Map<TopicPartition, Position> due,
            Map<TopicPartition, LocalOffset> here,
            long readAtMs,
            long nowMs) {
        Map<TopicPartition, Seen> before = ahead.getOrDefault(group, Map.of());
        Map<TopicPartition, Seen> waiting = new HashMap<>();
        Map<TopicPartition, Position> commits = new TreeMap<>();
        Set<TopicPartition> kept = new HashSet<>();
        due.forEach((partition, wanted) -> {
            LocalOffset local = here.get(partition);
            if (local != null && !local.isMirrored()) {
                kept.add(partition);
            } else if (replaces(wanted, last(group, partition), local)) {
                commits.put(partition, wanted);
            } else {
                Seen known = before.get(partition);
                Seen seen = known != null && known.offset() == local.offset() ? known : new Seen(local.offset(), nowMs);
                if (seen.atMs() < readAtMs) {
                    commits.put(partition, wanted);
                } else {
                    waiting.put(partition, seen);
                }
            }
        });
        ahead.put(group, waiting);
        own.put(group, kept);
        return commits;
    }

    private static boolean replaces(Position wanted, Handled last, LocalOffset here) {
        if (here == null || (last != null && last.position().offset() == here.offset())) {
            return true;
        }
        boolean isRenewal = last != null && last.position().equals(wanted);
        return !isRenewal && here.offset() <= wanted.offset();
    }

    /** The commits that followed from these due offsets have succeeded. */
    public void done(String group, Map<TopicPartition, Position> due, long nowMs) {
        Map<TopicPartition, Handled> ofGroup = handled.computeIfAbsent(group, first -> new HashMap<>());
        due.forEach((partition, position) -> {
            if (own.getOrDefault(group, Set.of()).contains(partition)) {
                ofGroup.remove(partition);
            } else if (!ahead.getOrDefault(group, Map.of()).containsKey(partition)) {
                ofGroup.put(partition, new Handled(position, nowMs));
            }
        });
    }

    /**
     * Returns true if a source offset for this group and partition has been copied.
     */
    public boolean hasHandled(String group, TopicPartition partition) {
        return last(group, partition) != null;
    }

    /** Returns true if the last comparison has found an offset that the group has committed here. */
    public boolean hasMoved(String group) {
        return !own.getOrDefault(group, Set.of()).isEmpty();
    }

    /** Forgets the groups that the source no longer has. */
    public void retain(Set<String> groups) {
        handled.keySet().retainAll(groups);
        ahead.keySet().retainAll(groups);
        own.keySet().retainAll(groups);
    }

    /** Returns the last handled offset, or null. */
    private Handled last(String group, TopicPartition partition) {
        return handled.getOrDefault(group, Map.of()).get(partition);
    }
}
