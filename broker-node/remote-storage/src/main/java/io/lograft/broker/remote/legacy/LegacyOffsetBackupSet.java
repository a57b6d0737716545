package io.lograft.broker.remote.legacy;

import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.BackupObjectKeys;
import io.lograft.broker.remote.format.NewestBackup;
import io.lograft.broker.remote.store.AsyncObjectStore;
import io.lograft.model.PartitionId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The backed-up offsets of all groups or of all queues, in the format before metadata version 7. It merges the newest
 * backup of each coordinator partition.
 *
 * @param stages the checkpoints of groups or queues that write their results to other topics, separately for each
 *     coordinator partition. A queue is spread over several such partitions
 * @param stagesOfOffsets the checkpoints that were saved together with an offset, by its group and partition
 * @param leaderEpochs the leader epoch of each offset's partition when it was saved, where that is known
 * @param timeMs when the newest backup was written; 0 if there is none
 * @param notes sentences about backups that could not be read
 */
public record LegacyOffsetBackupSet(
        List<BackedUpGroupOffset> offsets,
        List<BackedUpGroupCheckpoints> stages,
        Map<Map.Entry<String, PartitionId>, BackedUpGroupCheckpoints> stagesOfOffsets,
        Map<BackedUpGroupOffset, Integer> leaderEpochs,
        long timeMs,
        List<String> notes) {
    public static final LegacyOffsetBackupSet NONE = joined(List.of());

    public static CompletableFuture<LegacyOffsetBackupSet> read(
            AsyncObjectStore store, String clusterId, BackupObjectKeys kind) {
        return store.listAll(kind.prefix(clusterId)).thenCompose(keys -> {
            var shards = BackupObjectKeys.versions(keys).stream()
                    .collect(Collectors.groupingBy(
                            BackupObjectKeys.Version::directory, TreeMap::new, Collectors.toList()));
            var reads = shards.values().stream()
                    .map(versions -> NewestBackup.among(store, versions, LegacyOffsetBackup::decode))
                    .toList();
            return CompletableFuture.allOf(reads.toArray(CompletableFuture[]::new))
                    .thenApply(all ->
                            joined(reads.stream().map(CompletableFuture::join).toList()));
        });
    }

    Optional<BackedUpGroupCheckpoints> stageOf(BackedUpGroupOffset offset) {
        return Optional.ofNullable(stagesOfOffsets.get(Map.entry(offset.group(), offset.partition())));
    }

    private static LegacyOffsetBackupSet joined(List<NewestBackup<LegacyOffsetBackup>> shards) {
        List<LegacyOffsetBackup> backups =
                shards.stream().flatMap(shard -> shard.content().stream()).toList();
        Map<BackedUpGroupOffset, Integer> leaderEpochs = new HashMap<>();
        backups.forEach(backup -> backup.offsets().stream()
                .filter(offset -> backup.leaderEpochs().containsKey(offset.partition()))
                .forEach(
                        offset -> leaderEpochs.put(offset, backup.leaderEpochs().get(offset.partition()))));
        Map<Map.Entry<String, PartitionId>, BackedUpGroupCheckpoints> stagesOfOffsets = new HashMap<>();
        for (LegacyOffsetBackup backup : backups) {
            Map<String, List<BackedUpGroupOffset>> offsets = BackedUpGroupOffset.byGroup(backup.offsets());
            for (BackedUpGroupCheckpoints stage : backup.stages().orElse(List.of())) {
                offsets.getOrDefault(stage.group(), List.of())
                        .forEach(offset -> stagesOfOffsets.put(Map.entry(stage.group(), offset.partition()), stage));
            }
        }
        return new LegacyOffsetBackupSet(
                backups.stream().flatMap(backup -> backup.offsets().stream()).toList(),
                backups.stream()
                        .flatMap(backup -> backup.stages().orElse(List.of()).stream())
                        .toList(),
                stagesOfOffsets,
                leaderEpochs,
                shards.stream().mapToLong(NewestBackup::timeMs).max().orElse(0),
                shards.stream().flatMap(shard -> shard.notes().stream()).toList());
    }
}
