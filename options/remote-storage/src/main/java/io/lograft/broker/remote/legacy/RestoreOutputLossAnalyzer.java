package io.lograft.broker.remote.legacy;

import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.store.AsyncObjectStore;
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
 * Reports which applications may have lost output when a deleted topic is restored from remote storage, which may lack
 * the topic's last records. It finds two kinds of writers: consumer groups that wrote to the topic in transactions, and
 * queues that used it as their dead-letter topic.
 *
 * <p>The writers may still be running, so their offsets are not reset. If possible, the report gives the input offsets
 * from which each writer would produce the missing output again. The offset backups may be out of date and cannot prove
 * that a writer lost nothing, so every writer found in them is reported.
 *
 * <p>The analysis is unnecessary if the topic was sealed, meaning that its replicas were kept after the deletion until
 * all records were uploaded.
 *
 * @param image the cluster metadata before the restore
 */
public record RestoreOutputLossAnalyzer(ClusterImage image, TopicId topic, String topicName) {
    private static final String UNKNOWN_WRITERS = "the backups cannot tell which groups wrote to it: ";

    /** The groups at risk and the notes of a restore's report. */
    public CompletableFuture<RestoreTopicResponse> read(AsyncObjectStore store) {
        return LegacyOffsetBackupSet.read(store, image.clusterId(), BackupObjectKeys.GROUPS)
                .thenCombine(
                        LegacyOffsetBackupSet.read(store, image.clusterId(), BackupObjectKeys.QUEUES),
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

    private List<GroupAtRisk> ofGroups(LegacyOffsetBackupSet groups) {
        return among(
                groups,
                GroupAtRisk.newBuilder()
                        .setReason("its transactions may have written to " + topicName + " after the last upload")
                        .build());
    }

    private List<GroupAtRisk> ofQueues(LegacyOffsetBackupSet queues) {
        return among(
                queues,
                GroupAtRisk.newBuilder()
                        .setIsQueue(true)
                        .setReason("it may have written dead letters to " + topicName + " after the last upload")
                        .build());
    }

    private List<GroupAtRisk> among(LegacyOffsetBackupSet progress, GroupAtRisk kind) {
        Map<String, List<BackedUpGroupOffset>> offsets = BackedUpGroupOffset.byGroup(progress.offsets().stream()
                .filter(BackedUpGroupOffset::isStart)
                .filter(offset -> image.partition(offset.partition()).isPresent())
                .toList());
        return progress.stages().stream()
                .filter(stage -> stage.outputs().contains(topic))
                .map(BackedUpGroupCheckpoints::group)
                .distinct()
                .map(name -> kind.toBuilder()
                        .setName(name)
                        .addAllRewindTo(rewound(offsets.getOrDefault(name, List.of()), progress))
                        .build())
                .toList();
    }

    /** Each offset goes back by the stage that was saved with it. Empty unless that works for all of them. */
    private List<RewindOffset> rewound(List<BackedUpGroupOffset> offsets, LegacyOffsetBackupSet progress) {
        Map<Optional<BackedUpGroupCheckpoints>, List<BackedUpGroupOffset>> shards = offsets.stream()
                .collect(Collectors.groupingBy(progress::stageOf, LinkedHashMap::new, Collectors.toList()));
        List<RewindOffset> rewound = new ArrayList<>();
        for (Map.Entry<Optional<BackedUpGroupCheckpoints>, List<BackedUpGroupOffset>> shard : shards.entrySet()) {
            Optional<List<BackedUpGroupOffset>> agreed =
                    shard.getKey().flatMap(stage -> consistentOffsets(stage, shard.getValue()));
            if (agreed.isEmpty()) {
                return List.of();
            }
            agreed.get().forEach(offset -> rewound.add(toWire(offset)));
        }
        return rewound;
    }

    private Optional<List<BackedUpGroupOffset>> consistentOffsets(
            BackedUpGroupCheckpoints stage, List<BackedUpGroupOffset> offsets) {
        // A repeated call sees the uploads and the checkpoints since the restore, which prove nothing.
        if (image.topic(topic).isPresent() || !stage.outputs().contains(topic)) {
            return Optional.empty();
        }
        return stage.newestCovered(topic::equals, RestoreEpochEndOffsetLookup.uploadedIn(image))
                .map(checkpoint -> stage.rewindTo(checkpoint, offsets, RestoreEpochEndOffsetLookup.keptIn(image)));
    }

    private RewindOffset toWire(BackedUpGroupOffset offset) {
        return RewindOffset.newBuilder()
                .setTopic(image.topic(offset.partition().topic()).orElseThrow().name())
                .setPartition(offset.partition().partition())
                .setOffset(offset.offset())
                .build();
    }
}
