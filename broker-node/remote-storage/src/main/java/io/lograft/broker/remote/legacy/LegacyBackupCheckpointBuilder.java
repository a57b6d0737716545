package io.lograft.broker.remote.legacy;

import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.legacy.BackedUpGroupCheckpoints.Checkpoint;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes the checkpoints ({@link BackedUpGroupCheckpoints}) for the next legacy-format backup of one
 * {@code __consumer_offsets} partition, starting from those of the previous backup. Does no I/O.
 *
 * <p>Checkpoints are for consumer groups that write their results to output topics. Each checkpoint pairs a group's
 * committed offsets with the end offsets of its output topics. A restore can then rewind the group to a point up to
 * which all its results are in remote storage.
 *
 * @param ends the high watermarks of the output topics, read after the group offsets. Partitions that did not respond
 *     are missing
 */
record LegacyBackupCheckpointBuilder(ClusterImage image, Map<PartitionId, Long> ends, long wallMs) {
    /** With the default intervals, a stage needs 16. */
    static final int COUNT_MAX = 32;

    /** Stands for the end of a deleted topic, which lacks whatever was written to it after its last upload. */
    private static final long BEYOND_ALL = Long.MAX_VALUE;

    /**
     * The time that an operator has to rewind a stage after the restore of its output. Until then its offsets stand for
     * results that are lost. The rewinding itself may fall between two backups, and so cannot be waited for.
     */
    private static final long REWINDING_MS = 3_600_000;

    /** The partitions whose ends are needed for these outputs. */
    static Stream<PartitionId> partitionsOf(ClusterImage image, Collection<TopicId> outputs) {
        return outputs.stream()
                .flatMap(id -> image.topic(id).stream())
                .flatMap(topic -> topic.partitions().stream().map(one -> new PartitionId(topic.id(), one.partition())));
    }

    /** {@code before} is empty if it is not known what the groups had before. */
    List<BackedUpGroupCheckpoints> next(
            Optional<LegacyOffsetBackup> before, List<BackedUpGroupOffset> offsets, Map<String, Set<TopicId>> outputs) {
        Optional<List<BackedUpGroupCheckpoints>> formerStages = before.flatMap(LegacyOffsetBackup::stages);
        Map<String, BackedUpGroupCheckpoints> stages = new HashMap<>();
        formerStages.orElse(List.of()).forEach(stage -> stages.put(stage.group(), stage));
        Set<String> formerGroups = BackedUpGroupOffset.byGroup(
                        before.map(LegacyOffsetBackup::offsets).orElse(List.of()))
                .keySet();
        List<BackedUpGroupCheckpoints> next = new ArrayList<>();
        BackedUpGroupOffset.byGroup(offsets).forEach((group, own) -> {
            SortedSet<TopicId> written = new TreeSet<>(outputs.getOrDefault(group, Set.of()));
            List<Checkpoint> checkpoints = new ArrayList<>();
            if (stages.containsKey(group)) {
                checkpoints.addAll(stages.get(group).checkpoints());
            } else if (before.isPresent() && !formerGroups.contains(group)) {
                // A group that had no offsets at the time of the former backup had written nothing either.
                checkpoints.add(Checkpoint.START);
            }
            written.removeIf(
                    topic -> image.topic(topic).isEmpty() && !image.remote().isRestorable(topic));
            if (!written.isEmpty()) {
                boolean isDue = checkpoints.isEmpty() || isOutdated(checkpoints.getLast(), own);
                if (isDue && written.stream().noneMatch(this::isJustRestored)) {
                    endsOf(written).ifPresent(found -> checkpoints.add(checkpoint(own, found)));
                }
                next.add(new BackedUpGroupCheckpoints(
                        group, written, needed(new BackedUpGroupCheckpoints(group, written, checkpoints))));
            }
        });
        return next;
    }

    /** After a restore, the same offsets may stand for other records. */
    private boolean isOutdated(Checkpoint last, List<BackedUpGroupOffset> offsets) {
        return !last.offsets().equals(offsets)
                || last.leaderEpochs().entrySet().stream()
                        .anyMatch(then -> image.topic(then.getKey().topic())
                                .filter(topic -> topic.restoredEpoch() > then.getValue())
                                .isPresent());
    }

    /** The clock of the broker that restored it may have been ahead. */
    private boolean isJustRestored(TopicId output) {
        return image.topic(output)
                .filter(topic -> topic.restoredMs() > 0 && Math.abs(wallMs - topic.restoredMs()) < REWINDING_MS)
                .isPresent();
    }

    private Checkpoint checkpoint(List<BackedUpGroupOffset> offsets, SortedMap<PartitionId, Long> outputEnds) {
        Stream<PartitionId> inputs = offsets.stream().map(BackedUpGroupOffset::partition);
        return new Checkpoint(offsets, outputEnds, leaderEpochs(Stream.concat(inputs, outputEnds.keySet().stream())));
    }

    /** The latest leader epoch that the present records of each partition can have. */
    SortedMap<PartitionId, Integer> leaderEpochs(Stream<PartitionId> partitions) {
        SortedMap<PartitionId, Integer> epochs = new TreeMap<>();
        partitions.forEach(id -> {
            if (image.remote().isRestorable(id.topic())) {
                // The topic is deleted. If it comes back, it continues after its uploads with a later epoch.
                var uploaded = image.remote().log(id).extent().epochs();
                epochs.put(id, uploaded.isEmpty() ? -1 : uploaded.getLast().epoch());
            } else {
                image.partition(id).ifPresent(partition -> epochs.put(id, partition.leaderEpoch()));
            }
        });
        return epochs;
    }

    private Optional<SortedMap<PartitionId, Long>> endsOf(Set<TopicId> outputs) {
        SortedMap<PartitionId, Long> found = new TreeMap<>();
        for (PartitionId partition : partitionsOf(image, outputs).toList()) {
            if (!ends.containsKey(partition)) {
                return Optional.empty();
            }
            found.put(partition, ends.get(partition));
        }
        found.values().removeIf(end -> end == 0);
        outputs.stream()
                .filter(image.remote()::isRestorable)
                .forEach(id -> found.put(new PartitionId(id, 0), BEYOND_ALL));
        return Optional.of(found);
    }

    /** A restore of the cluster needs the newest that is covered and all later ones. Each deleted output needs its own. */
    private List<Checkpoint> needed(BackedUpGroupCheckpoints stage) {
        RestoreEpochEndOffsetLookup uploaded = RestoreEpochEndOffsetLookup.uploadedIn(image);
        List<Checkpoint> all = stage.checkpoints();
        int first = stage.newestCovered(this::isUploaded, uploaded)
                .map(all::lastIndexOf)
                .orElse(0);
        Set<Checkpoint> ofDeleted = stage.outputs().stream()
                .filter(image.remote()::isRestorable)
                .flatMap(deleted -> stage.newestCovered(deleted::equals, uploaded).stream())
                .collect(Collectors.toSet());
        // Dropping every other one leaves the history denser towards its end, where the next upload will fall.
        int stride = all.size() - first > COUNT_MAX ? 2 : 1;
        return IntStream.range(0, all.size())
                .filter(i -> ofDeleted.contains(all.get(i))
                        || i == all.size() - 1
                        || (i >= first && (i - first) % stride == 0))
                .mapToObj(all::get)
                .toList();
    }

    private boolean isUploaded(TopicId id) {
        return image.topic(id)
                .filter(topic -> RemoteStorageSettingTable.REMOTE_STORAGE
                        .ofTopic(topic.configs())
                        .orElse(false))
                .isPresent();
    }
}
