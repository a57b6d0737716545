package io.lograft.broker.mirror;

import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.OffsetGaps;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Where the groups and queues of this cluster stand in some of a mirror's topics. Pure.
 *
 * @param starts the log start of each partition of those topics
 */
public record MirrorLocalOffsets(List<Offset> offsets, SortedMap<TopicPartition, Long> starts) {
    public static final MirrorLocalOffsets NONE = new MirrorLocalOffsets(List.of(), Collections.emptySortedMap());

    /** A sentence has to stay readable. */
    private static final int NAMES_MAX = 100;

    /** A consumer group or a queue of this cluster. */
    public record Group(String name, boolean isQueue, boolean hasMembers) {}

    /**
     * A group's committed offset, or the offset of a queue's oldest unfinished record.
     *
     * @param expiredCount the unfinished records that a queue has passed because they were deleted
     * @param isOwn true if a consumer, a worker or an operator of this cluster has set it, and not a mirror
     */
    public record Offset(Group group, TopicPartition partition, long offset, long expiredCount, boolean isOwn) {}

    /**
     * What a group or queue skips because it was deleted.
     *
     * @param recordCount counts offsets, so it includes markers and aborted records
     * @param belowStart the partitions in which a group's offset is out of range
     */
    public record Loss(long recordCount, SortedSet<String> topics, SortedSet<TopicPartition> belowStart) {}

    /**
     * Returns where each of the mirror's groups at risk must start again in these failed-over topics. A partition is left out
     * if the group is there already or has committed in this cluster, and a group if the starts of its topics are unknown.
     */
    public SortedMap<String, SortedMap<TopicPartition, Long>> rewinds(
            ClusterImage image, String mirror, Set<String> failedOverTopics) {
        Set<Map.Entry<String, TopicPartition>> safe = offsets.stream()
                .filter(offset -> offset.isOwn() || offset.offset() <= starts.getOrDefault(offset.partition(), -1L))
                .map(offset -> Map.entry(offset.group().name(), offset.partition()))
                .collect(Collectors.toSet());
        SortedMap<String, SortedMap<TopicPartition, Long>> rewinds = new TreeMap<>();
        image.mirrors().progress(mirror).groupsAtRisk().forEach((group, entries) -> {
            List<TopicPartition> partitions = entries.stream()
                    .flatMap(entry -> FailoverGroupsAtRisk.partitionsOf(entry, image).stream())
                    .filter(partition -> failedOverTopics.contains(partition.topic()))
                    .toList();
            if (starts.keySet().containsAll(partitions)) {
                SortedMap<TopicPartition, Long> targets = new TreeMap<>();
                partitions.stream()
                        .filter(partition -> !safe.contains(Map.entry(group, partition)))
                        .forEach(partition -> targets.put(partition, starts.get(partition)));
                rewinds.put(group, targets);
            }
        });
        return rewinds;
    }

    /**
     * Returns the mirror's groups at risk that have committed here beyond the first record of one of their partitions at
     * risk. Such a commit does not show whether the group was rewound before it.
     */
    SortedSet<String> movedGroupsAtRisk(ClusterImage image, String mirror, Set<String> failedOverTopics) {
        Set<Map.Entry<String, TopicPartition>> moved = offsets.stream()
                .filter(offset -> failedOverTopics.contains(offset.partition().topic()))
                .filter(offset -> offset.isOwn() && offset.offset() > starts.getOrDefault(offset.partition(), -1L))
                .map(offset -> Map.entry(offset.group().name(), offset.partition()))
                .collect(Collectors.toSet());
        SortedSet<String> groups = new TreeSet<>();
        image.mirrors().progress(mirror).groupsAtRisk().forEach((group, entries) -> {
            if (entries.stream()
                    .flatMap(entry -> FailoverGroupsAtRisk.partitionsOf(entry, image).stream())
                    .anyMatch(partition -> moved.contains(Map.entry(group, partition)))) {
                groups.add(group);
            }
        });
        return groups;
    }

    /**
     * Returns the offsets. A group at risk that has not committed here needs all records, also once it is rewound, so it
     * stands at the first record that any copied offset may need. If no offsets were ever copied, that is offset 0. The log
     * start here would hide what was deleted while the offsets waited.
     */
    private List<Offset> withGroupsAtRisk(ClusterImage image, String mirror, Predicate<String> isFailedOver) {
        List<Offset> all = new ArrayList<>(offsets);
        Set<Map.Entry<String, TopicPartition>> present = offsets.stream()
                .filter(offset -> offset.isOwn() || offset.offset() < firstNeeded(image, offset.partition()))
                .map(offset -> Map.entry(offset.group().name(), offset.partition()))
                .collect(Collectors.toSet());
        image.mirrors()
                .progress(mirror)
                .groupsAtRisk()
                .forEach((group, entries) -> entries.stream()
                        .flatMap(entry -> FailoverGroupsAtRisk.partitionsOf(entry, image).stream())
                        .filter(partition -> isFailedOver.test(partition.topic()))
                        .filter(partition ->
                                starts.containsKey(partition) && !present.contains(Map.entry(group, partition)))
                        .forEach(partition -> {
                            all.removeIf(offset -> offset.group().name().equals(group)
                                    && offset.partition().equals(partition));
                            all.add(new Offset(
                                    new Group(group, false, false),
                                    partition,
                                    firstNeeded(image, partition),
                                    0,
                                    false));
                        }));
        return all;
    }

    /** Returns the groups and queues that need records which this cluster lacks, by name. */
    public SortedMap<String, Loss> losses(ClusterImage image, String mirror, Set<String> failedOverTopics) {
        Set<Map.Entry<String, TopicPartition>> outOfRange = offsets.stream()
                .filter(offset -> !offset.group().isQueue() && offset.offset() < starts.get(offset.partition()))
                .map(offset -> Map.entry(offset.group().name(), offset.partition()))
                .collect(Collectors.toSet());
        SortedMap<String, Loss> losses = new TreeMap<>();
        for (Offset offset : withGroupsAtRisk(image, mirror, failedOverTopics::contains)) {
            long count = expiredCount(image, offset) + missingCount(image, offset);
            if (count > 0) {
                Loss before = losses.getOrDefault(offset.group().name(), new Loss(0, new TreeSet<>(), new TreeSet<>()));
                before.topics().add(offset.partition().topic());
                if (outOfRange.contains(Map.entry(offset.group().name(), offset.partition()))) {
                    before.belowStart().add(offset.partition());
                }
                losses.put(
                        offset.group().name(),
                        new Loss(before.recordCount() + count, before.topics(), before.belowStart()));
            }
        }
        return losses;
    }

    /** A queue's count may be weeks old. It can have lost only what was deleted since the offsets were copied. */
    private long expiredCount(ClusterImage image, Offset offset) {
        long sourceStart = linkOf(image, offset.partition())
                .map(link -> link.hold(offset.partition().partition()).sourceStartOffset())
                .orElse(-1L);
        return sourceStart < 0
                ? offset.expiredCount()
                : Math.clamp(starts.get(offset.partition()) - sourceStart, 0L, offset.expiredCount());
    }

    /** Returns the source's log start from before the copied offsets were read, or 0 if none is stored. */
    private static long firstNeeded(ClusterImage image, TopicPartition partition) {
        return linkOf(image, partition)
                .map(link -> Math.max(0, link.hold(partition.partition()).sourceStartOffset()))
                .orElse(0L);
    }

    /** Counts the offsets between a group's offset and the log start, and those in the gaps ahead of it. */
    private long missingCount(ClusterImage image, Offset offset) {
        int partition = offset.partition().partition();
        long from = Math.max(offset.offset(), starts.get(offset.partition()));
        OffsetGaps jumps = image.topic(offset.partition().topic())
                .map(topic -> topic.growth().gapsOf(partition))
                .orElse(OffsetGaps.NONE);
        List<TopicLink.Gap> gaps = linkOf(image, offset.partition())
                .map(link -> Optional.ofNullable(link.findings().gaps().get(partition))
                        .map(link.hold(partition)::with)
                        .orElse(link.hold(partition))
                        .gaps())
                .orElse(List.of());
        return jumps.countBetween(offset.offset(), from)
                + gaps.stream()
                        .mapToLong(gap -> jumps.countBetween(Math.max(from, gap.fromOffset()), gap.toOffset()))
                        .sum();
    }

    private static Optional<TopicLink> linkOf(ClusterImage image, TopicPartition partition) {
        return image.topic(partition.topic()).flatMap(topic -> image.mirrors().link(topic.id()));
    }

    /** Returns sentences that say which readers of these promoted topics have the source's offsets, and which do not. */
    List<String> notesAfterPromotion(Set<String> topics, Collection<String> copiedGroups) {
        List<Offset> others = offsets.stream()
                .filter(offset -> topics.contains(offset.partition().topic()))
                .filter(offset -> !copiedGroups.contains(offset.group().name()))
                .toList();
        Set<String> moved = others.stream()
                .filter(offset -> offset.isOwn() || offset.group().hasMembers())
                .map(offset -> offset.group().name())
                .collect(Collectors.toSet());
        List<String> outdated = others.stream()
                .map(offset -> offset.group().name())
                .filter(name -> !moved.contains(name))
                .toList();
        return Stream.of(
                        noteOn(copiedGroups, "these groups continue at the source's offsets"),
                        noteOn(moved, "these groups have committed here, and continue where they are"),
                        noteOn(outdated, "these groups continue at offsets that are not the source's"))
                .flatMap(Optional::stream)
                .toList();
    }

    /** Returns a sentence that ends with the names of these groups, or nothing if there are none. */
    public static Optional<String> noteOn(Collection<String> groups, String sentence) {
        SortedSet<String> names = new TreeSet<>(groups);
        String listed = names.stream()
                .limit(NAMES_MAX)
                .map(TopicNameAndConfigValidator::abbreviate)
                .collect(Collectors.joining(", "));
        String more = names.size() > NAMES_MAX ? " and " + (names.size() - NAMES_MAX) + " more" : "";
        return names.isEmpty() ? Optional.empty() : Optional.of(sentence + ": " + listed + more);
    }
}
