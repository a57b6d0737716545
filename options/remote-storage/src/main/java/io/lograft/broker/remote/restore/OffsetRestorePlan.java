package io.lograft.broker.remote.restore;

import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.RestorePoint;
import io.lograft.broker.remote.legacy.LegacyOffsetRestorePlan;
import io.lograft.metadata.command.MetadataRecord.TopicRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.model.Amount;
import io.lograft.model.PartitionId;
import io.lograft.model.ShellCommand;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.GroupAtRisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Computes the offsets at which groups and queues resume after a cluster restore. Pure. */
final class OffsetRestorePlan {
    private final SortedMap<PartitionId, RemoteExtent> extents;
    private final SortedMap<String, List<BackedUpGroupOffset>> groups = new TreeMap<>();
    private final SortedMap<String, List<BackedUpGroupOffset>> queues = new TreeMap<>();
    private final List<GroupAtRisk> atRisk = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /** {@code extents} has each restored partition. */
    OffsetRestorePlan(
            LoadedClusterBackup backup,
            List<ClusterRestorePlan.PlannedTopic> planned,
            SortedMap<PartitionId, RemoteExtent> extents) {
        this.extents = extents;
        List<TopicRecord> topics =
                planned.stream().map(topic -> topic.shape().topic()).toList();
        SkippedRecordReport skipped = new SkippedRecordReport(backup, topics, extents);
        backup.point()
                .content()
                .ifPresentOrElse(
                        point -> continueAt(point, topics, skipped),
                        () -> continueAt(
                                new LegacyOffsetRestorePlan(
                                        backup.image(), backup.groups(), backup.queues(), topics, extents),
                                skipped));
        nameWhatWaits(backup);
        for (String group : groups.keySet()) {
            if (queues.remove(group) != null) {
                notes.add("queue " + group + " is not restored, because a consumer group has its name");
            }
        }
        // A queue saves only the partitions that it has started on. The others were added later.
        queues.replaceAll((queue, offsets) -> withStarts(queue, offsets, id -> true));
    }

    private void continueAt(RestorePoint point, List<TopicRecord> topics, SkippedRecordReport skipped) {
        notes.addAll(skipped.ofPoint(point));
        // A consumer without an offset may begin at the end, and would skip a partition whose records are all newer.
        Predicate<PartitionId> isNewer =
                id -> extents.get(id).hasRecords() && !point.ends().containsKey(id);
        restorable(point.groups()).forEach((group, offsets) -> groups.put(group, withStarts(group, offsets, isNewer)));
        queues.putAll(restorable(point.queues()));

        List<String> cut = topics.stream()
                .filter(topic ->
                        TopicTieredStorageConfig.of(topic.configs()).mode() == TopicTieredStorageConfig.Mode.COPY)
                .filter(topic -> partitionsOf(topic.id())
                        .anyMatch(
                                id -> extents.get(id).endOffset() < point.ends().getOrDefault(id, 0L)))
                .map(TopicRecord::name)
                .toList();
        if (!cut.isEmpty()) {
            GroupAtRisk.Builder risk = GroupAtRisk.newBuilder()
                    .setReason("remote storage has lost records of the restore point in " + Amount.some(cut));
            notes.add(risk.getReason());
            groups.keySet().forEach(group -> atRisk.add(risk.setName(group).build()));
            queues.keySet()
                    .forEach(queue ->
                            atRisk.add(risk.setName(queue).setIsQueue(true).build()));
        }
    }

    private void continueAt(LegacyOffsetRestorePlan stages, SkippedRecordReport skipped) {
        List<BackedUpGroupOffset> ofGroups =
                stages.groups().values().stream().flatMap(List::stream).toList();
        List<BackedUpGroupOffset> ofQueues =
                stages.queues().values().stream().flatMap(List::stream).toList();
        notes.addAll(skipped.ofReaders(ofGroups, ofQueues));
        groups.putAll(restorable(ofGroups));
        queues.putAll(restorable(ofQueues));
        atRisk.addAll(stages.atRisk());
        notes.addAll(stages.notes());
    }

    /** An offset needs its topic. A queue comes back without it, because its name, settings and workers must. */
    private void nameWhatWaits(LoadedClusterBackup backup) {
        backup.queueOffsets().forEach(saved -> queues.putIfAbsent(saved.group(), List.of()));
        SortedMap<TopicId, SortedSet<String>> readers = new TreeMap<>();
        Stream.concat(backup.groupOffsets().stream(), backup.queueOffsets().stream())
                .filter(saved -> !extents.containsKey(saved.partition()))
                .forEach(saved -> readers.computeIfAbsent(saved.partition().topic(), first -> new TreeSet<>())
                        .add(TopicNameAndConfigValidator.abbreviate(saved.group())));
        backup.image().remote().deletedTopics().forEach((id, deleted) -> {
            if (!deleted.isPurging()) {
                SortedSet<String> names = readers.remove(id);
                notes.add("topic " + deleted.topic().name()
                        + " is deleted in the backup, and stays so. To bring it back"
                        + (names == null ? "" : " with the offsets of " + String.join(", ", names))
                        + ", run: "
                        + ShellCommand.lograft("topic restore")
                                .argument(deleted.topic().name())
                                .option("--id", id));
            }
        });
        SortedSet<String> others =
                readers.values().stream().flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));
        if (!others.isEmpty()) {
            notes.add(
                    "these groups and queues have offsets in partitions that no longer exist, which are not restored: "
                            + String.join(", ", others));
        }
    }

    private SortedMap<String, List<BackedUpGroupOffset>> restorable(List<BackedUpGroupOffset> offsets) {
        return BackedUpGroupOffset.byGroup(offsets.stream()
                .filter(offset -> extents.containsKey(offset.partition()))
                .map(this::inRange)
                .toList());
    }

    /**
     * The records at an offset may be gone, and a topic without uploads is empty. A consumer would reset such an
     * offset.
     */
    private BackedUpGroupOffset inRange(BackedUpGroupOffset saved) {
        RemoteExtent extent = extents.get(saved.partition());
        return saved.with(saved.unfinished().from(extent.startOffset()).upTo(extent.endOffset()));
    }

    /** Adds the first offsets of the other partitions of the topics that it reads. */
    private List<BackedUpGroupOffset> withStarts(
            String name, List<BackedUpGroupOffset> saved, Predicate<PartitionId> isReadWhole) {
        SortedMap<PartitionId, BackedUpGroupOffset> all = new TreeMap<>();
        saved.forEach(offset -> all.put(offset.partition(), offset));
        saved.stream()
                .filter(BackedUpGroupOffset::isStart)
                .map(offset -> offset.partition().topic())
                .distinct()
                .flatMap(this::partitionsOf)
                .filter(isReadWhole)
                .forEach(id -> all.putIfAbsent(
                        id,
                        BackedUpGroupOffset.atOffset(name, id, extents.get(id).startOffset(), "")));
        return List.copyOf(all.values());
    }

    private Stream<PartitionId> partitionsOf(TopicId topic) {
        return extents.subMap(new PartitionId(topic, 0), new PartitionId(topic, Integer.MAX_VALUE)).keySet().stream();
    }

    SortedMap<String, List<BackedUpGroupOffset>> groups() {
        return groups;
    }

    SortedMap<String, List<BackedUpGroupOffset>> queues() {
        return queues;
    }

    /** The groups and queues that may skip records whose output is lost. */
    List<GroupAtRisk> atRisk() {
        return atRisk;
    }

    List<String> notes() {
        return notes;
    }
}
