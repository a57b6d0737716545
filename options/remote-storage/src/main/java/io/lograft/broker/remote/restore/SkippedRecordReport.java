package io.lograft.broker.remote.restore;

import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.RestorePoint;
import io.lograft.metadata.command.MetadataRecord.TopicRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Tells the operator which groups and queues lack records that they had not read when their offsets were saved. Pure.
 */
final class SkippedRecordReport {
    private final ClusterImage saved;
    private final Map<PartitionId, RemoteExtent> extents;
    private final Map<PartitionId, Long> ends;
    private final Map<TopicId, TopicRecord> topics = new HashMap<>();

    /** {@code extents} has each partition of the {@code restored} topics. */
    SkippedRecordReport(
            LoadedClusterBackup backup, List<TopicRecord> restored, Map<PartitionId, RemoteExtent> extents) {
        this.saved = backup.image();
        this.extents = extents;
        this.ends = backup.point().content().map(RestorePoint::ends).orElseGet(TreeMap::new);
        saved.remote().deletedTopics().forEach((id, deleted) -> topics.put(id, deleted.topic()));
        restored.forEach(topic -> topics.put(topic.id(), topic));
    }

    /** Also names the topics that have lost their oldest records, because a reader may have no offset there yet. */
    List<String> ofPoint(RestorePoint point) {
        List<String> notes = ofReaders(point.groups(), point.queues());
        SortedMap<TopicId, Long> counts = new TreeMap<>();
        point.starts().forEach((id, start) -> {
            long lostBelow = Math.min(ends.getOrDefault(id, 0L), extentOf(id).startOffset());
            counts.merge(id.topic(), gapsOf(id).countBetween(start, lostBelow), Long::sum);
        });
        counts.values().removeIf(count -> count == 0);
        counts.forEach((topic, count) -> notes.add(nameOf(topic) + " lacks the first " + Amount.of(count, "record")
                + " that it had at the restore point"));
        return notes;
    }

    /** Returns a sentence for each reader and topic. */
    List<String> ofReaders(List<BackedUpGroupOffset> groups, List<BackedUpGroupOffset> queues) {
        List<String> notes = new ArrayList<>();
        describe("group ", groups, notes);
        describe("queue ", queues.stream().filter(BackedUpGroupOffset::isStart).toList(), notes);
        describe(
                "the redrive of queue ",
                queues.stream().filter(offset -> !offset.isStart()).toList(),
                notes);
        return notes;
    }

    private void describe(String kind, List<BackedUpGroupOffset> offsets, List<String> notes) {
        BackedUpGroupOffset.byGroup(offsets).forEach((name, own) -> {
            SortedMap<TopicId, Long> counts = new TreeMap<>();
            own.forEach(offset -> counts.merge(offset.partition().topic(), skippedCount(offset), Long::sum));
            counts.values().removeIf(count -> count == 0);
            counts.forEach((topic, count) -> notes.add(kind + TopicNameAndConfigValidator.abbreviate(name) + " skips "
                    + Amount.of(count, "record") + " of " + nameOf(topic)
                    + (saved.remote().isRestorable(topic)
                            ? ", which was deleted after the restore point; to read them, restore it"
                            : ", which remote storage no longer has")));
        });
    }

    /** Counts the unread records below the restored start, and those of the point beyond the restored end. */
    private long skippedCount(BackedUpGroupOffset position) {
        PartitionId id = position.partition();
        UnfinishedQueueRecords unread = position.unfinished();
        RemoteExtent extent = extentOf(id);
        return unread.countBelow(extent.startOffset(), gapsOf(id))
                + unread.from(extent.endOffset()).countBelow(ends.getOrDefault(id, 0L), gapsOf(id));
    }

    private RemoteExtent extentOf(PartitionId id) {
        return extents.getOrDefault(id, RemoteExtent.NONE);
    }

    private OffsetGaps gapsOf(PartitionId id) {
        return Optional.ofNullable(topics.get(id.topic()))
                .map(topic -> topic.growth().gapsOf(id.partition()))
                .orElse(OffsetGaps.NONE);
    }

    private String nameOf(TopicId id) {
        return topics.containsKey(id) ? "topic " + topics.get(id).name() : "the purged topic " + id;
    }
}
