package io.lograft.broker.remote.point;

import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.RestorePoint;
import io.lograft.broker.remote.point.RestorePointBuilder.Announcement;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.model.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the records that a saved restore point needs of each partition. Pure. */
final class RestorePointNeedsFinder {
    private final RestorePoint point;
    private final ClusterImage begunIn;
    private final Map<PartitionId, Long> unreadFrom = new HashMap<>();

    /** {@code begunIn} has the metadata from before the point's positions were read. */
    RestorePointNeedsFinder(RestorePoint point, GroupOffsetTotals groups, ClusterImage begunIn) {
        this.point = point;
        this.begunIn = begunIn;
        read(groups::lowestPosition, groups.topics().flatMap(id -> begunIn.topic(id).stream()));
        BackedUpGroupOffset.byGroup(point.queues()).forEach(this::readQueue);
    }

    /** Returns empty if the point changes nothing for the partition's leader. */
    Optional<Announcement> of(PartitionId id, TopicImage topic) {
        long resumedMs = topic.growth().resumedMs();
        // A point from before a topic's restore may lack readers that it had by then.
        boolean knowsReaders = resumedMs > 0
                && begunIn.topic(id.topic())
                        .filter(then -> then.growth().resumedMs() == resumedMs)
                        .isPresent();
        return Optional.of(new Announcement(
                        point.starts().getOrDefault(id, 0L),
                        knowsReaders ? unreadFrom.getOrDefault(id, Long.MAX_VALUE) : 0))
                .filter(needs -> needs.startOffset() > 0 || resumedMs > 0);
    }

    /** A redrive opens the records that its letters name, and those may be anywhere in the queue's topics. */
    private void readQueue(String queue, List<BackedUpGroupOffset> offsets) {
        Map<Boolean, List<BackedUpGroupOffset>> isStart =
                offsets.stream().collect(Collectors.partitioningBy(BackedUpGroupOffset::isStart));
        Optional<TopicImage> letters = QueueSettingTable.SHARE_DEAD_LETTER_TOPIC
                .ofGroup(begunIn.settings(SettingsOwner.group(queue)))
                .flatMap(begunIn::topic);
        boolean awaitsRedrive = read(positionsOf(isStart.get(false)), letters.stream());
        read(positionsOf(awaitsRedrive ? List.of() : isStart.get(true)), topicsOf(isStart.get(true)));
    }

    private Stream<TopicImage> topicsOf(List<BackedUpGroupOffset> offsets) {
        return offsets.stream()
                .map(offset -> offset.partition().topic())
                .distinct()
                .flatMap(id -> begunIn.topic(id).stream());
    }

    /** A reader begins at the start where it has no offset. */
    private static ToLongFunction<PartitionId> positionsOf(List<BackedUpGroupOffset> offsets) {
        Map<PartitionId, Long> positions = new HashMap<>();
        offsets.forEach(offset -> positions.put(offset.partition(), offset.offset()));
        return id -> positions.getOrDefault(id, 0L);
    }

    /** Notes one reader of these topics, and returns true if it lags. */
    private boolean read(ToLongFunction<PartitionId> positions, Stream<TopicImage> topics) {
        boolean lags = false;
        for (TopicImage topic : topics.toList()) {
            for (int partition = 0; partition < topic.partitions().size(); partition++) {
                PartitionId id = new PartitionId(topic.id(), partition);
                long from = Math.max(positions.applyAsLong(id), point.starts().getOrDefault(id, 0L));
                long end = point.ends()
                        .getOrDefault(id, begunIn.remote().log(id).extent().endOffset());
                if (topic.growth().gapsOf(partition).countBetween(from, end) > 0) {
                    unreadFrom.merge(id, from, Math::min);
                    lags = true;
                }
            }
        }
        return lags;
    }
}
