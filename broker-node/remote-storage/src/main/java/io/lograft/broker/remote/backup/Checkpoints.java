package io.lograft.broker.remote.backup;

import io.lograft.broker.remote.format.OffsetsBackup;
import io.lograft.broker.remote.format.SavedOffset;
import io.lograft.broker.remote.format.SavedStage;
import io.lograft.broker.remote.format.SavedStage.Checkpoint;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.RemoteSettingTable;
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
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Carries the {@link SavedStage}s of a coordinator's partition from one backup to the next. Pure.
 *
 * @param ends the high watermarks of the outputs, asked after the offsets were read. Those without an answer are missing
 */
record Checkpoints(ClusterImage image, Map<PartitionId, Long> ends) {
    /** With the default intervals, a stage needs 16. */
    static final int COUNT_MAX = 32;

    /** Stands for the end of a deleted topic, which lacks whatever was written to it after its last upload. */
    private static final long BEYOND_ALL = Long.MAX_VALUE;

    /** The partitions whose ends are needed for these outputs. */
    static Stream<PartitionId> partitionsOf(ClusterImage image, Collection<TopicId> outputs) {
        return outputs.stream()
                .flatMap(id -> image.topic(id).stream())
                .flatMap(topic -> topic.partitions().stream().map(one -> new PartitionId(topic.id(), one.partition())));
    }

    /** {@code before} is empty if it is not known what the groups had before. */
    List<SavedStage> next(
            Optional<OffsetsBackup> before, List<SavedOffset> offsets, Map<String, Set<TopicId>> outputs) {
        Optional<List<SavedStage>> formerStages = before.flatMap(OffsetsBackup::stages);
        Map<String, SavedStage> stages = new HashMap<>();
        formerStages.orElse(List.of()).forEach(stage -> stages.put(stage.group(), stage));
        Set<String> formerGroups = SavedOffset.byGroup(
                        before.map(OffsetsBackup::offsets).orElse(List.of()))
                .keySet();
        List<SavedStage> next = new ArrayList<>();
        SavedOffset.byGroup(offsets).forEach((group, own) -> {
            SortedSet<TopicId> written = new TreeSet<>(outputs.getOrDefault(group, Set.of()));
            List<Checkpoint> checkpoints = new ArrayList<>();
            if (stages.containsKey(group)) {
                checkpoints.addAll(stages.get(group).checkpoints());
            } else if (before.isPresent() && !formerGroups.contains(group)) {
                // A group that had no offsets at the time of the former backup had written nothing either.
                checkpoints.add(new Checkpoint(List.of(), new TreeMap<>()));
            }
            written.removeIf(
                    topic -> image.topic(topic).isEmpty() && !image.remote().isRestorable(topic));
            if (!written.isEmpty()) {
                if (checkpoints.isEmpty() || !checkpoints.getLast().offsets().equals(own)) {
                    endsOf(written).ifPresent(found -> checkpoints.add(new Checkpoint(own, found)));
                }
                next.add(new SavedStage(group, written, needed(new SavedStage(group, written, checkpoints))));
            }
        });
        return next;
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
    private List<Checkpoint> needed(SavedStage stage) {
        ToLongFunction<PartitionId> uploaded =
                id -> image.remote().log(id).extent().endOffset();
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
                .filter(topic -> RemoteSettingTable.REMOTE_STORAGE
                        .ofTopic(topic.configs())
                        .orElse(false))
                .isPresent();
    }
}
