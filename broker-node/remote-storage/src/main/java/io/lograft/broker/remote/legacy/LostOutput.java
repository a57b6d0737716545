package io.lograft.broker.remote.legacy;

import io.lograft.broker.remote.format.BackupKeys;
import io.lograft.broker.remote.format.SavedOffset;
import io.lograft.broker.remote.store.StoreCalls;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.GroupAtRisk;
import io.lograft.proto.v1.RestoreTopicResponse;
import io.lograft.proto.v1.RewindOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the groups and queues whose output may be lost when a deleted topic is restored. They may be running, so it
 * only reports them, with the offsets from which they would write that output again. It reports every writer, because
 * no backup is sure to have the latest offsets. A sealed topic needs none of this.
 *
 * @param image from before the restore
 */
public record LostOutput(ClusterImage image, TopicId topic, String topicName) {
    private static final String UNKNOWN_WRITERS = "the backups cannot tell which groups wrote to it: ";

    /** The groups at risk and the notes of a restore's report. */
    public CompletableFuture<RestoreTopicResponse> read(StoreCalls store) {
        return SavedProgress.read(store, image.clusterId(), BackupKeys.GROUPS)
                .thenCombine(
                        SavedProgress.read(store, image.clusterId(), BackupKeys.QUEUES),
                        (groups, queues) -> RestoreTopicResponse.newBuilder()
                                .addAllGroupsAtRisk(ofGroups(groups))
                                .addAllGroupsAtRisk(ofQueues(queues))
                                .addAllNotes(Stream.concat(groups.notes().stream(), queues.notes().stream())
                                        .map(why -> UNKNOWN_WRITERS + why)
                                        .toList())
                                .build());
    }

    public static RestoreTopicResponse unknown(String why) {
        return RestoreTopicResponse.newBuilder().addNotes(UNKNOWN_WRITERS + why).build();
    }

    private List<GroupAtRisk> ofGroups(SavedProgress groups) {
        return among(
                groups,
                GroupAtRisk.newBuilder()
                        .setReason("its transactions may have written to " + topicName + " after the last upload")
                        .build());
    }

    private List<GroupAtRisk> ofQueues(SavedProgress queues) {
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
        return progress.stages().stream()
                .filter(stage -> stage.outputs().contains(topic))
                .map(SavedStage::group)
                .distinct()
                .map(name -> kind.toBuilder()
                        .setName(name)
                        .addAllRewindTo(rewound(offsets.getOrDefault(name, List.of()), progress))
                        .build())
                .toList();
    }

    /** Each offset goes back by the stage that was saved with it. Empty unless that works for all of them. */
    private List<RewindOffset> rewound(List<SavedOffset> offsets, SavedProgress progress) {
        Map<Optional<SavedStage>, List<SavedOffset>> shards = offsets.stream()
                .collect(Collectors.groupingBy(progress::stageOf, LinkedHashMap::new, Collectors.toList()));
        List<RewindOffset> rewound = new ArrayList<>();
        for (Map.Entry<Optional<SavedStage>, List<SavedOffset>> shard : shards.entrySet()) {
            Optional<List<SavedOffset>> agreed = shard.getKey().flatMap(stage -> agreed(stage, shard.getValue()));
            if (agreed.isEmpty()) {
                return List.of();
            }
            agreed.get().forEach(offset -> rewound.add(toWire(offset)));
        }
        return rewound;
    }

    private Optional<List<SavedOffset>> agreed(SavedStage stage, List<SavedOffset> offsets) {
        // A repeated call sees the uploads and the checkpoints since the restore, which prove nothing.
        if (image.topic(topic).isPresent() || !stage.outputs().contains(topic)) {
            return Optional.empty();
        }
        return stage.newestCovered(topic::equals, RemainingEnds.uploadedIn(image))
                .map(checkpoint -> stage.backTo(checkpoint, offsets, RemainingEnds.keptIn(image)));
    }

    private RewindOffset toWire(SavedOffset offset) {
        return RewindOffset.newBuilder()
                .setTopic(image.topic(offset.partition().topic()).orElseThrow().name())
                .setPartition(offset.partition().partition())
                .setOffset(offset.offset())
                .build();
    }
}
