package io.lograft.broker.remote.restore;

import io.lograft.broker.remote.format.RemainingEnds;
import io.lograft.broker.remote.format.SavedOffset;
import io.lograft.broker.remote.format.SavedStage;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.GroupAtRisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the groups and queues that wrote records to a deleted topic which its restore does not bring back. They may be
 * running, so they are only named, with the offsets from which they would write those records again. Pure.
 *
 * @param image from before the restore
 */
record LostOutput(ClusterImage image, TopicId topic, String topicName, long wallMs) {
    /** For so long after a deletion, the backups may lack the last offsets that were committed before it. */
    private static final long BACKUP_LAG_MS = 60_000;

    List<GroupAtRisk> ofGroups(SavedProgress groups) {
        return among(
                groups,
                GroupAtRisk.newBuilder()
                        .setReason("its transactions may have written to " + topicName + " after the last upload")
                        .build());
    }

    List<GroupAtRisk> ofQueues(SavedProgress queues) {
        return among(
                queues,
                GroupAtRisk.newBuilder()
                        .setIsQueue(true)
                        .setReason("it may have written dead letters to " + topicName + " after the last upload")
                        .build());
    }

    private List<GroupAtRisk> among(SavedProgress progress, GroupAtRisk kind) {
        Map<String, List<SavedOffset>> offsets = SavedOffset.byGroup(progress.offsets().stream()
                .filter(SavedOffset::isStart)
                .filter(offset -> image.partition(offset.partition()).isPresent())
                .toList());
        boolean isCurrent = progress.notes().isEmpty() && isLongAfterDeletion();
        List<GroupAtRisk> atRisk = new ArrayList<>();
        for (SavedStage stage : progress.stages()) {
            List<SavedOffset> present = offsets.getOrDefault(stage.group(), List.of());
            if (!stage.outputs().contains(topic) || (present.isEmpty() && isCurrent)) {
                continue;
            }
            Optional<List<SavedOffset>> agreed = stage.newestCovered(topic::equals, RemainingEnds.uploadedIn(image))
                    // A repeated call sees the uploads and the checkpoints since the restore, which prove nothing.
                    .filter(checkpoint -> image.topic(topic).isEmpty())
                    .map(checkpoint -> stage.backTo(checkpoint, present, RemainingEnds.keptIn(image)));
            if (!agreed.equals(Optional.of(present)) || !isCurrent) {
                GroupAtRisk.Builder group = kind.toBuilder().setName(stage.group());
                agreed.orElse(List.of())
                        .forEach(offset -> group.addRewindToBuilder()
                                .setTopic(image.topic(offset.partition().topic())
                                        .orElseThrow()
                                        .name())
                                .setPartition(offset.partition().partition())
                                .setOffset(offset.offset()));
                atRisk.add(group.build());
            }
        }
        return atRisk;
    }

    private boolean isLongAfterDeletion() {
        DeletedTopicRecord deleted = image.remote().deletedTopics().get(topic);
        return deleted != null && deleted.deletedMs() > 0 && wallMs - deleted.deletedMs() >= BACKUP_LAG_MS;
    }
}
