package io.lograft.broker.mirror;

import io.lograft.broker.mirror.MirrorLocalOffsets.Offset;
import io.lograft.broker.mirror.MirrorOffsetBarrier.Snapshot;
import io.lograft.broker.mirror.SourceClusterClient.GroupState;
import io.lograft.metadata.command.Mirror;
import io.lograft.metadata.command.MirrorChange;
import io.lograft.metadata.command.MirrorHold;
import io.lograft.metadata.command.TopicLink;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Decides how far the {@link MirrorHold}s of a mirror's partitions move. While a topic is mirrored, they follow the offsets
 * that have been copied. After a failover, they follow the groups here. Does no I/O. Not thread-safe.
 *
 * <p>The copy follows the log start that the source had before the copied offsets were read. Holding at the lowest
 * offset instead would miss a group that has not committed yet. The holds are in the metadata, because each replica
 * compacts by itself, and because they outlast a failover.
 *
 * <p>A hold has at most eight gaps. It is stored after a deletion, and otherwise at most every five minutes by default.
 */
public final class MirrorHoldPlanner {
    /** Offsets move all the time. To spare the metadata log, the holds follow them only this often within the delay. */
    private static final int MOVES_PER_DELAY = 12;

    private long nextMoveMs = Long.MIN_VALUE;

    /** Returns the log start that a copy must have by its hold, or 0 if it does not follow its source's deletions. */
    public static long releasedStart(ClusterImage image, PartitionId partition) {
        return image.mirrors()
                .readOnlyLink(partition.topic())
                .filter(link -> !keepsRecords(image, link) || isCompacted(image, link))
                .map(link -> Math.max(0, link.hold(partition.partition()).sourceStartOffset()))
                .orElse(0L);
    }

    private static boolean keepsRecords(ClusterImage image, TopicLink link) {
        return image.mirrors().named(link.mirror()).filter(Mirror::keepsRecords).isPresent();
    }

    private static boolean isCompacted(ClusterImage image, TopicLink link) {
        return MirroredTopicConfig.isCompacted(
                image.topic(link.topic()).orElseThrow().configs());
    }

    /**
     * Returns the moves that are due. The offsets of {@code copied} must have been committed here.
     *
     * @param waiting newer offsets. A group that only these have would be rewound to the log start by a failover
     */
    public List<MirrorChange.MoveHolds> afterCopy(
            ClusterImage image, Snapshot copied, Optional<Snapshot> waiting, long delayMs, long nowMs) {
        boolean isRegularMove = nowMs >= nextMoveMs;
        nextMoveMs = isRegularMove ? nowMs + delayMs / MOVES_PER_DELAY : nextMoveMs;
        Map<TopicPartition, Long> needed = neededFrom(copied, waiting);
        SortedMap<TopicId, SortedMap<Integer, MirrorHold>> moves = new TreeMap<>();
        needed.forEach((partition, neededFrom) -> linkOf(image, copied, partition)
                .ifPresent(link -> {
                    boolean cleansUp = keepsRecords(image, link) || isCompacted(image, link);
                    boolean follows = !keepsRecords(image, link) || isCompacted(image, link);
                    long start = copied.start(partition);
                    MirrorHold stored = link.hold(partition.partition());
                    MirrorHold wanted = new MirrorHold(start, cleansUp ? neededFrom : start, List.of());
                    boolean isUrgent = stored.sourceStartOffset() < 0
                            || (follows && start > stored.sourceStartOffset())
                            || wanted.neededFromOffset() < stored.neededFromOffset();
                    if ((isUrgent || isRegularMove) && !stored.movedTo(wanted).equals(stored)) {
                        moves.computeIfAbsent(link.topic(), first -> new TreeMap<>())
                                .put(partition.partition(), wanted);
                    }
                }));
        return changes(moves);
    }

    /** An offset below the source's log start holds nothing, because its group has lost those records there too. */
    private static Map<TopicPartition, Long> neededFrom(Snapshot copied, Optional<Snapshot> waiting) {
        Map<TopicPartition, Long> needed = new TreeMap<>(copied.ends());
        waiting.ifPresent(newer -> newer.groups()
                .forEach((name, group) -> group.offsets().keySet().stream()
                        .filter(partition -> !copied.groups().containsKey(name)
                                || !copied.groups().get(name).offsets().containsKey(partition))
                        .forEach(partition -> needed.replace(partition, copied.start(partition)))));
        copied.groups()
                .values()
                .forEach(group -> group.offsets().forEach((partition, position) -> {
                    boolean isUnknown = position.offset() < 0 && group.kind() == GroupState.Kind.QUEUE;
                    long offset = isUnknown ? copied.start(partition) : position.offset();
                    if (offset >= copied.start(partition)) {
                        needed.computeIfPresent(partition, (same, lowest) -> Math.min(lowest, offset));
                    }
                }));
        return needed;
    }

    /** Returns the moves for offsets that no longer agree with the copied records, so that a failover rewinds all groups. */
    public static List<MirrorChange.MoveHolds> afterOvertaking(ClusterImage image, Snapshot overtaken) {
        SortedMap<TopicId, SortedMap<Integer, MirrorHold>> moves = new TreeMap<>();
        overtaken
                .ends()
                .keySet()
                .forEach(partition -> linkOf(image, overtaken, partition).ifPresent(link -> {
                    MirrorHold stored = link.hold(partition.partition());
                    if (stored.neededFromOffset() > earliest(stored)) {
                        moves.computeIfAbsent(link.topic(), first -> new TreeMap<>())
                                .put(partition.partition(), neededFrom(earliest(stored)));
                    }
                }));
        return changes(moves);
    }

    /** A partition of another topic of the same name must not get the snapshot's log start. */
    private static Optional<TopicLink> linkOf(ClusterImage image, Snapshot snapshot, TopicPartition partition) {
        return image.topic(partition.topic())
                .filter(topic -> topic.partition(partition.partition()).isPresent())
                .flatMap(topic -> image.mirrors().readOnlyLink(topic.id()))
                .filter(link -> SourceClusterMetadata.mayBeSame(
                        link.origin().topicId(), snapshot.topicIds().get(partition.topic())));
    }

    /**
     * Returns the moves of one mirror's topics after a failover. A hold ends once all groups have read the copied records.
     * It stays where a group is at risk, because that group may not be rewound yet.
     */
    public static List<MirrorChange.MoveHolds> afterFailover(
            ClusterImage image, String mirror, Collection<TopicLink> links, MirrorLocalOffsets here) {
        Map<TopicPartition, List<Offset>> byPartition =
                here.offsets().stream().collect(Collectors.groupingBy(Offset::partition));
        Set<TopicPartition> atRisk = image.mirrors().progress(mirror).groupsAtRisk().values().stream()
                .flatMap(List::stream)
                .flatMap(entry -> FailoverGroupsAtRisk.partitionsOf(entry, image).stream())
                .collect(Collectors.toSet());
        SortedMap<TopicId, SortedMap<Integer, MirrorHold>> moves = new TreeMap<>();
        for (TopicLink link : links) {
            String topic = image.topic(link.topic()).orElseThrow().name();
            link.holds().forEach((partition, stored) -> {
                TopicPartition named = new TopicPartition(topic, partition);
                LongStream offsets = atRisk.contains(named)
                        ? LongStream.of(earliest(stored))
                        : byPartition.getOrDefault(named, List.of()).stream().mapToLong(Offset::offset);
                long neededFrom = offsets.filter(offset -> offset >= earliest(stored)
                                && offset < link.endOffsets().get(partition))
                        .min()
                        .orElse(Long.MAX_VALUE);
                if (!stored.isReleased() && neededFrom != stored.neededFromOffset()) {
                    moves.computeIfAbsent(link.topic(), first -> new TreeMap<>())
                            .put(partition, neededFrom(neededFrom));
                }
            });
        }
        return changes(moves);
    }

    /** Returns the move that releases all holds of a topic. */
    public static MirrorChange.MoveHolds release(TopicLink link) {
        SortedMap<Integer, MirrorHold> moves = new TreeMap<>(link.holds());
        moves.replaceAll((partition, stored) -> MirrorHold.RELEASED);
        return new MirrorChange.MoveHolds(link.topic(), moves);
    }

    private static long earliest(MirrorHold hold) {
        return Math.max(0, hold.sourceStartOffset());
    }

    private static MirrorHold neededFrom(long offset) {
        return new MirrorHold(-1, offset, List.of());
    }

    private static List<MirrorChange.MoveHolds> changes(SortedMap<TopicId, SortedMap<Integer, MirrorHold>> moves) {
        return moves.keySet().stream()
                .map(topic -> new MirrorChange.MoveHolds(topic, moves.get(topic)))
                .toList();
    }
}
