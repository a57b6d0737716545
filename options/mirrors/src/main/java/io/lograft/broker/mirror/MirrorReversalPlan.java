package io.lograft.broker.mirror;

import io.lograft.broker.mirror.MirrorLocalOffsets.Group;
import io.lograft.broker.mirror.MirrorLocalOffsets.Offset;
import io.lograft.broker.mirror.SourceClusterClient.GroupState;
import io.lograft.broker.mirror.SourceClusterClient.Position;
import io.lograft.broker.queue.DeadLetterRedriveProgress;
import io.lograft.model.OffsetGaps;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Decides what the way back gives up in the old cluster. Its offsets of groups and queues, and the deletions that followed
 * from them, belong to the same history as its records. So they go together with records that the source lacks.
 *
 * <p>The plan stores no progress, because it can be made again after any of its steps. The caller saves and deletes topics,
 * then moves the offsets, and only then lets the mirror take over or recreate a topic. A topic that is missing here therefore
 * shows that records were given up, unless the caller knows better, for as long as an offset can be left to move. Pure.
 *
 * <p>The old offsets are rewound once, before the mirror exists. A rule that the source of a reversed mirror always
 * wins would instead hold for all the years in which that mirror is a standby.
 *
 * <p>A topic with records that the other cluster lacks is saved, deleted and copied again. Cutting its log would break
 * R4 and R5 for its readers and followers.
 *
 * @param purgedTopics must be copied again, because this cluster has deleted records that groups will read again
 * @param replaced the offsets that are lost, with their topic or by a move
 * @param restarts for those of them in deleted topics that the source has no offset for, where the group is to continue
 * @param skippedCounts for those of them that go forward because the records were deleted, by how many offsets
 * @param moves by group, the new offsets in the topics that stay. The mirror brings them forward to the source's
 * @param replacedQueues lose their stored positions of redrives, because the jobs that those have offered again go too
 * @param runningGroups have members here, which must stop before anything is changed
 */
public record MirrorReversalPlan(
        SortedSet<String> purgedTopics,
        List<Offset> replaced,
        Map<Offset, Long> restarts,
        Map<Offset, Long> skippedCounts,
        Map<Group, SortedMap<TopicPartition, Long>> moves,
        SortedSet<String> replacedQueues,
        SortedSet<String> runningGroups,
        List<String> notes) {
    public static final MirrorReversalPlan NONE = new MirrorReversalPlan(
            Collections.emptySortedSet(),
            List.of(),
            Map.of(),
            Map.of(),
            Map.of(),
            Collections.emptySortedSet(),
            Collections.emptySortedSet(),
            List.of());

    /**
     * The new cluster, which is the source of the reversed mirror.
     *
     * @param groups those that the mirror selects
     * @param starts its log starts
     * @param gaps the offsets that it has never used, by topic and partition
     */
    public record Source(
            SortedMap<String, GroupState> groups,
            Map<TopicPartition, Long> starts,
            Map<String, List<OffsetGaps>> gaps) {
        private OptionalLong offsetFor(Offset here) {
            GroupState group = groups.get(here.group().name());
            Position position = group == null
                            || (group.kind() == GroupState.Kind.QUEUE)
                                    != here.group().isQueue()
                    ? null
                    : group.offsets().get(here.partition());
            return position == null || position.offset() < 0
                    ? OptionalLong.empty()
                    : OptionalLong.of(position.offset());
        }

        private long start(TopicPartition partition) {
            return starts.getOrDefault(partition, Long.MAX_VALUE);
        }

        private long countUpTo(Offset from, long to) {
            List<OffsetGaps> ofTopic = gaps.getOrDefault(from.partition().topic(), List.of());
            int partition = from.partition().partition();
            return (partition < ofTopic.size() ? ofTopic.get(partition) : OffsetGaps.NONE)
                    .countBetween(from.offset(), to);
        }
    }

    /**
     * The old cluster.
     *
     * @param offsets in the topics that the source has mirrored from here
     * @param deletedTopics those of them that have been deleted for the way back, or have to be
     * @param givesUpRecords true if one of those has or may have had records that the source lacks
     */
    public record Here(MirrorLocalOffsets offsets, Set<String> deletedTopics, boolean givesUpRecords) {}

    public static MirrorReversalPlan of(Here here, Source source) {
        SortedSet<String> purged = purgedTopics(here.offsets(), source);
        // Any result may be among the records that are given up, so a group that the source lacks starts again.
        for (Offset offset : here.offsets().offsets()) {
            long start = here.offsets().starts().get(offset.partition());
            if (here.givesUpRecords()
                    && source.start(offset.partition()) < start
                    && source.offsetFor(offset).orElse(0) < start) {
                purged.add(offset.partition().topic());
            }
        }
        purged.removeAll(here.deletedTopics());
        return here.givesUpRecords()
                ? withAbandonedHistory(here, source, purged)
                : withSharedHistory(here, source, purged);
    }

    /** Returns the topics in which a group of the source stands at records that only the source still has. */
    private static SortedSet<String> purgedTopics(MirrorLocalOffsets here, Source source) {
        SortedSet<String> purged = new TreeSet<>();
        source.groups()
                .values()
                .forEach(group -> group.offsets().forEach((partition, position) -> {
                    if (position.offset() >= source.start(partition)
                            && position.offset() < here.starts().getOrDefault(partition, 0L)) {
                        purged.add(partition.topic());
                    }
                }));
        return purged;
    }

    /** Offsets go to the log start, and not to the source's, because the results before those are not copied yet. */
    private static MirrorReversalPlan withAbandonedHistory(Here here, Source source, SortedSet<String> purged) {
        MirrorReversalPlan plan = empty(purged, replacedQueues(here, source));
        List<String> onlyHere = new ArrayList<>();
        for (Offset offset : here.offsets().offsets()) {
            String topic = offset.partition().topic();
            if (here.deletedTopics().contains(topic) || purged.contains(topic)) {
                plan.restart(offset, 0, source);
            } else {
                long start = here.offsets().starts().get(offset.partition());
                plan.move(offset, start);
                plan.countSkipped(offset, start, source);
            }
            if (offset.group().hasMembers()) {
                plan.runningGroups.add(offset.group().name());
            }
            if (source.offsetFor(offset).isEmpty()) {
                onlyHere.add(offset.group().name());
            }
        }
        MirrorLocalOffsets.noteOn(
                        onlyHere,
                        "these groups get no offsets from the source and may lose results, so they start again at the first record")
                .ifPresent(plan.notes::add);
        return plan;
    }

    /**
     * The source has all that the groups here have written, so an offset that stays skips nothing. If a topic is copied
     * again, the source's groups still wait at the log start until their results are back.
     */
    private static MirrorReversalPlan withSharedHistory(Here here, Source source, SortedSet<String> purged) {
        MirrorReversalPlan plan = empty(purged, replacedQueues(here, source));
        boolean copiesAgain = !here.deletedTopics().isEmpty() || !purged.isEmpty();
        // A redrive writes no record, so it is given up with its queue's state although the clusters share all records.
        Set<String> redrives = plan.replacedQueues.stream()
                .map(DeadLetterRedriveProgress::groupOf)
                .collect(Collectors.toSet());
        List<String> kept = new ArrayList<>();
        for (Offset offset : here.offsets().offsets()) {
            String topic = offset.partition().topic();
            long start = here.offsets().starts().get(offset.partition());
            boolean startsAgain = source.offsetFor(offset).isEmpty()
                    && redrives.contains(offset.group().name());
            OptionalLong wanted = startsAgain ? OptionalLong.of(start) : source.offsetFor(offset);
            if (here.deletedTopics().contains(topic) || purged.contains(topic)) {
                plan.restart(offset, startsAgain ? 0 : offset.offset(), source);
                if (offset.group().hasMembers()) {
                    plan.runningGroups.add(offset.group().name());
                }
            } else if (wanted.isEmpty() || offset.group().hasMembers()) {
                kept.add(offset.group().name());
            } else {
                long to = Math.min(wanted.getAsLong(), copiesAgain ? start : Long.MAX_VALUE);
                plan.move(offset, Math.min(to, offset.offset()));
            }
        }
        MirrorLocalOffsets.noteOn(
                        kept,
                        "no record is given up, so these groups, which run here or get no offsets from the source, keep theirs")
                .ifPresent(plan.notes::add);
        return plan;
    }

    /** Returns the queues that get the source's state, and all others too if records are given up. */
    private static SortedSet<String> replacedQueues(Here here, Source source) {
        SortedSet<String> queues = new TreeSet<>();
        source.groups().forEach((name, group) -> {
            if (group.kind() == GroupState.Kind.QUEUE
                    && group.offsets().keySet().stream()
                            .anyMatch(partition -> here.offsets().starts().containsKey(partition)
                                    || here.deletedTopics().contains(partition.topic()))) {
                queues.add(name);
            }
        });
        for (Offset offset : here.offsets().offsets()) {
            if (offset.group().isQueue() && here.givesUpRecords()) {
                queues.add(offset.group().name());
            } else if (offset.group().hasMembers()) {
                queues.remove(offset.group().name());
            }
        }
        return queues;
    }

    private static MirrorReversalPlan empty(SortedSet<String> purged, SortedSet<String> replacedQueues) {
        return new MirrorReversalPlan(
                purged,
                new ArrayList<>(),
                new HashMap<>(),
                new HashMap<>(),
                new LinkedHashMap<>(),
                replacedQueues,
                new TreeSet<>(),
                new ArrayList<>());
    }

    /** The offset goes with its topic. If the source has none, the group continues at the first record from {@code from} on. */
    private void restart(Offset lost, long from, Source source) {
        replaced.add(lost);
        if (source.offsetFor(lost).isEmpty()) {
            long start = Math.max(from, source.starts().getOrDefault(lost.partition(), 0L));
            restarts.put(lost, start);
            countSkipped(lost, start, source);
        }
    }

    /** What a group of the source skips is counted when the mirror is promoted. */
    private void countSkipped(Offset from, long to, Source source) {
        long count = source.countUpTo(from, to);
        if (count > 0 && source.offsetFor(from).isEmpty()) {
            skippedCounts.put(from, count);
        }
    }

    /** An offset that stays is set too. That hands it over to the mirror, and a queue has finished records above it. */
    private void move(Offset from, long to) {
        if (from.offset() != to) {
            replaced.add(from);
        }
        moves.computeIfAbsent(from.group(), first -> new TreeMap<>()).put(from.partition(), to);
    }
}
