package io.lograft.broker.remote.legacy;

import io.lograft.broker.queue.redrive.RedrivePositions;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.legacy.BackedUpGroupCheckpoints.Checkpoint;
import io.lograft.metadata.command.MetadataRecord.TopicRecord;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.model.Amount;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.GroupAtRisk;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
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

/**
 * Chooses the offsets at which consumer groups and queues resume when a cluster is restored from legacy offset backups.
 * These backups are used if there is no restore point (an offset backup that is consistent with the records in remote
 * storage).
 *
 * <p>Legacy backups save offsets far more often than records are uploaded. So if a group writes its results to other
 * topics, its saved offset may be past records whose results were never uploaded, and are lost. Such an offset is
 * rewound, so that the records are processed again. If that is impossible, the group is reported as at risk. Does no
 * I/O.
 */
public final class LegacyOffsetRestorePlan {
    private final ClusterImage saved;
    private final SortedMap<PartitionId, RemoteExtent> extents;
    private final Map<TopicId, TopicRecord> topics = new HashMap<>();
    private final SortedMap<String, List<BackedUpGroupOffset>> groups = new TreeMap<>();
    private final SortedMap<String, List<BackedUpGroupOffset>> queues = new TreeMap<>();

    /** They only hold how far a queue's dead letters are redriven. Rewinding one would repeat finished work. */
    private final Set<String> redriveGroups = new HashSet<>();

    private final List<GroupAtRisk> atRisk = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();

    /** {@code extents} has each restored partition. */
    public LegacyOffsetRestorePlan(
            ClusterImage saved,
            LegacyOffsetBackupSet savedGroups,
            LegacyOffsetBackupSet savedQueues,
            List<TopicRecord> planned,
            SortedMap<PartitionId, RemoteExtent> extents) {
        this.saved = saved;
        this.extents = extents;
        planned.forEach(topic -> topics.put(topic.id(), topic));
        savedQueues.offsets().forEach(offset -> redriveGroups.add(offset.group() + ".redrive"));
        Map<String, BackedUpGroupCheckpoints> groupStages = byName(savedGroups.stages());
        restorable(savedGroups)
                .forEach((group, offsets) -> groups.put(group, ofGroup(group, offsets, groupStages.get(group))));
        restorable(savedQueues).forEach((queue, offsets) -> queues.put(queue, ofQueue(queue, offsets, savedQueues)));
        groups.replaceAll((group, offsets) ->
                offsets.stream().map(this::notAheadOfItsQueue).toList());
    }

    /**
     * The copy of a redrive's position is saved apart from the queue, and may be newer. The queue would then have
     * neither the records that the redrive has opened, nor their letters.
     */
    private BackedUpGroupOffset notAheadOfItsQueue(BackedUpGroupOffset offset) {
        if (!offset.metadata().equals(RedrivePositions.GroupOffset.COPY_TEXT)) {
            return offset;
        }
        return offset.upTo(queues.getOrDefault(offset.group().replaceFirst("\\.redrive$", ""), List.of()).stream()
                .filter(position -> !position.isStart() && position.partition().equals(offset.partition()))
                .mapToLong(BackedUpGroupOffset::offset)
                .findFirst()
                .orElse(0));
    }

    private static Map<String, BackedUpGroupCheckpoints> byName(List<BackedUpGroupCheckpoints> stages) {
        return stages.stream()
                .collect(Collectors.toMap(BackedUpGroupCheckpoints::group, stage -> stage, (one, other) -> other));
    }

    /** An offset beyond the restored end would skip the records that are written next. */
    private SortedMap<String, List<BackedUpGroupOffset>> restorable(LegacyOffsetBackupSet progress) {
        return BackedUpGroupOffset.byGroup(progress.offsets().stream()
                .filter(offset -> extents.containsKey(offset.partition()))
                .map(offset -> offset.upTo(readableEnd(progress, offset)))
                .toList());
    }

    /** Records of later epochs cannot have been read. They are below an offset only if the topic was restored since. */
    private long readableEnd(LegacyOffsetBackupSet progress, BackedUpGroupOffset offset) {
        return endOf(offset.partition(), progress.leaderEpochs().getOrDefault(offset, Integer.MAX_VALUE));
    }

    private long endOf(PartitionId partition, int leaderEpoch) {
        return extents.getOrDefault(partition, RemoteExtent.NONE).endOfEpoch(leaderEpoch);
    }

    /** {@code stage} is null for a group that is not known to have committed in a transaction. */
    private List<BackedUpGroupOffset> ofGroup(
            String group, List<BackedUpGroupOffset> offsets, BackedUpGroupCheckpoints stage) {
        if (stage != null) {
            return consistentOffsets(GroupAtRisk.newBuilder().setName(group), Map.of(stage, offsets));
        }
        if (redriveGroups.contains(group)) {
            return offsets;
        }
        long inputCount = offsets.stream()
                .map(offset -> offset.partition().topic())
                .distinct()
                .count();
        if (topics.size() > inputCount) {
            risk(
                    GroupAtRisk.newBuilder().setName(group),
                    offsets,
                    "the backup does not show whether it writes to other topics");
        }
        return offsets;
    }

    /** A queue has no stage if it has no dead letters, and in a backup from before metadata version 6. */
    private List<BackedUpGroupOffset> ofQueue(
            String queue, List<BackedUpGroupOffset> offsets, LegacyOffsetBackupSet progress) {
        GroupAtRisk.Builder who = GroupAtRisk.newBuilder().setName(queue).setIsQueue(true);
        SortedSet<TopicId> letters = new TreeSet<>();
        QueueSettingTable.SHARE_DEAD_LETTER_TOPIC
                .ofGroup(saved.settings(SettingsOwner.group(queue)))
                .flatMap(saved::topic)
                .ifPresent(topic -> letters.add(topic.id()));
        if (letters.isEmpty()
                && offsets.stream().allMatch(offset -> progress.stageOf(offset).isEmpty())) {
            return offsets;
        }
        BackedUpGroupCheckpoints unknown = new BackedUpGroupCheckpoints(queue, letters, List.of());
        Map<BackedUpGroupCheckpoints, List<BackedUpGroupOffset>> shards = offsets.stream()
                .collect(Collectors.groupingBy(
                        offset -> progress.stageOf(offset).orElse(unknown), LinkedHashMap::new, Collectors.toList()));
        List<BackedUpGroupOffset> agreed = consistentOffsets(who, shards);
        if (shards.size() == 1 || agreed.stream().allMatch(BackedUpGroupOffset::isStart)) {
            return agreed;
        }
        // The position of redrives may be newer than the records that they have opened in another backup.
        notes.add("the next redrive of queue " + queue
                + " begins at its first dead letter, so it may offer records that are finished");
        return agreed.stream().filter(BackedUpGroupOffset::isStart).toList();
    }

    /** {@code shards} has each stage with the offsets that were saved together with it. */
    private List<BackedUpGroupOffset> consistentOffsets(
            GroupAtRisk.Builder who, Map<BackedUpGroupCheckpoints, List<BackedUpGroupOffset>> shards) {
        List<BackedUpGroupOffset> offsets = new ArrayList<>();
        List<BackedUpGroupOffset> agreed = new ArrayList<>();
        Set<TopicId> outputs = new HashSet<>();
        shards.forEach((stage, own) -> {
            offsets.addAll(own);
            outputs.addAll(stage.outputs());
            agreed.addAll(covered(stage)
                    .map(checkpoint -> stage.rewindTo(checkpoint, own, this::endOf))
                    .orElse(own));
        });
        long againCount = passedCount(offsets) - passedCount(agreed);
        if (againCount > 0) {
            notes.add((who.getIsQueue() ? "queue " : "group ") + who.getName() + " goes back by "
                    + Amount.of(againCount, "offset") + ", because what it wrote to "
                    + names(outputs, id -> true)
                    + " after that may not be restored; it may write some of that twice");
        }
        if (shards.keySet().stream().anyMatch(this::wroteToEmptied)) {
            risk(
                    who,
                    agreed,
                    "it writes to " + names(outputs, this::isEmptied) + ", which does not use remote storage");
        } else if (shards.keySet().stream().anyMatch(stage -> covered(stage).isEmpty())) {
            risk(
                    who,
                    agreed,
                    "no saved offset is known to agree with what is restored of " + names(outputs, id -> true));
        }
        return agreed;
    }

    private Optional<Checkpoint> covered(BackedUpGroupCheckpoints stage) {
        return stage.newestCovered(this::isUploaded, this::endOf);
    }

    private boolean wroteToEmptied(BackedUpGroupCheckpoints stage) {
        return stage.outputs().stream().anyMatch(this::isEmptied)
                && (stage.checkpoints().isEmpty()
                        || stage.checkpoints().stream()
                                .anyMatch(checkpoint -> !checkpoint.isCovered(this::isEmptied, this::endOf)));
    }

    private boolean isUploaded(TopicId id) {
        return topics.containsKey(id)
                && RemoteStorageSettingTable.REMOTE_STORAGE
                        .ofTopic(topics.get(id).configs())
                        .orElse(false);
    }

    /** Returns true if the topic is restored without its records. */
    private boolean isEmptied(TopicId id) {
        return topics.containsKey(id) && !isUploaded(id);
    }

    private String names(Set<TopicId> ids, Predicate<TopicId> filter) {
        return Amount.some(ids.stream()
                .filter(filter.and(topics::containsKey))
                .map(id -> topics.get(id).name())
                .sorted()
                .toList());
    }

    /** Returns how many restored offsets a group skips if it resumes at these. */
    private long passedCount(List<BackedUpGroupOffset> offsets) {
        return offsets.stream()
                .filter(BackedUpGroupOffset::isStart)
                .mapToLong(offset -> Math.max(
                        0, offset.offset() - extents.get(offset.partition()).startOffset()))
                .sum();
    }

    private void risk(GroupAtRisk.Builder who, List<BackedUpGroupOffset> offsets, String reason) {
        if (passedCount(offsets) > 0) {
            atRisk.add(who.setReason(reason).build());
        }
    }

    public SortedMap<String, List<BackedUpGroupOffset>> groups() {
        return groups;
    }

    public SortedMap<String, List<BackedUpGroupOffset>> queues() {
        return queues;
    }

    /** The groups and queues that may skip records whose output is lost. */
    public List<GroupAtRisk> atRisk() {
        return atRisk;
    }

    public List<String> notes() {
        return notes;
    }
}
