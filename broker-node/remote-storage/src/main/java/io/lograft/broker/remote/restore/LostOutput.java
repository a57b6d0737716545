package io.lograft.broker.remote.restore;

import io.lograft.broker.remote.format.RemainingEnds;
import io.lograft.broker.remote.format.SavedOffset;
import io.lograft.broker.remote.format.SavedStage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.GroupAtRisk;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds the groups and queues that may have written records to a deleted topic which its restore loses. They may be
 * running, so they are only named, with the offsets from which they would write those records again. No
 * writer is left out, because no backup proves that it has the last offsets. Pure.
 *
 * @param image from before the restore
 */
record LostOutput(ClusterImage image, TopicId topic, String topicName) {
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
        List<GroupAtRisk> atRisk = new ArrayList<>();
        for (SavedStage stage : progress.stages()) {
            List<SavedOffset> present = offsets.getOrDefault(stage.group(), List.of());
            if (!stage.outputs().contains(topic)) {
                continue;
            }
            Optional<List<SavedOffset>> agreed = stage.newestCovered(topic::equals, RemainingEnds.uploadedIn(image))
                    // A repeated call sees the uploads and the checkpoints since the restore, which prove nothing.
                    .filter(checkpoint -> image.topic(topic).isEmpty())
                    .map(checkpoint -> stage.backTo(checkpoint, present, RemainingEnds.keptIn(image)));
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
        return atRisk;
    }
}
