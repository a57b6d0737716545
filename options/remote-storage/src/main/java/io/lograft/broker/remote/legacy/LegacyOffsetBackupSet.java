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
 * The backed-up offsets of all consumer groups or of all queues, in the format before metadata version 7. It merges the
 * newest backup of each partition of the coordinator's internal topic.
 *
 * <p>A group or queue that writes to other topics is called a stage. Its backup includes a history of its offsets, so
 * that a restore can rewind to offsets whose output has reached remote storage.
 *
 * @param stages the stages' offset histories. A queue is spread over several partitions of the internal topic, and has
 *     a history for each
 * @param stagesOfOffsets the history that was saved together with each offset, by group and consumed partition
 * @param leaderEpochs for each offset, the consumed partition's leader epoch at the time of the backup, if known
 * @param timeMs when the newest backup was written; 0 if there is none
 * @param notes messages about backups that could not be read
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
