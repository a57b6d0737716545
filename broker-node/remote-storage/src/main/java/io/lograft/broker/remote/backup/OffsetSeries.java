package io.lograft.broker.remote.backup;

import io.lograft.broker.remote.format.BackupKeys;
import io.lograft.broker.remote.format.NewestBackup;
import io.lograft.broker.remote.format.OffsetsBackup;
import io.lograft.broker.remote.format.SavedOffset;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.PartitionId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The backups of one coordinator's partition during one leader epoch. It begins with the checkpoints that the former
 * coordinator has saved. Owned by: the context's loop.
 */
final class OffsetSeries {
    private static final int KEPT = 2;

    private static final Comparator<SavedOffset> ORDER =
            Comparator.comparing(SavedOffset::group).thenComparing(SavedOffset::partition);

    private final BackupContext context;
    private final String directory;
    private final BackupSeries series;

    /** Empty if the former backups are damaged, or are those of another cluster. */
    private Optional<OffsetsBackup> last = Optional.empty();

    private boolean isLoaded;
    private boolean isLoading;
    private long loadingSinceMs = Long.MAX_VALUE;

    OffsetSeries(BackupContext context, String directory) {
        this.context = context;
        this.directory = directory;
        this.series = new BackupSeries(context, directory, KEPT);
    }

    long savedMs() {
        return series.savedMs();
    }

    long overdueMs() {
        return !isLoaded && loadingSinceMs != Long.MAX_VALUE
                ? context.loop().clock().nowMs() - loadingSinceMs
                : series.overdueMs();
    }

    /** The caller repeats this, and so retries what has failed. */
    void offer(Backups.ShardOffsets shard, Checkpoints checkpoints) {
        if (!isLoaded) {
            load(() -> offer(shard, checkpoints));
            return;
        }
        List<SavedOffset> offsets = shard.offsets().stream().sorted(ORDER).toList();
        ClusterImage image = checkpoints.image();
        OffsetsBackup next = image.metadataVersion() < MetadataVersion.STORED_PROCEDURES
                ? new OffsetsBackup(offsets, Optional.empty())
                : new OffsetsBackup(
                        offsets,
                        Optional.of(checkpoints.next(last, offsets, shard.outputs())),
                        // An election alone calls for no new backup.
                        last.filter(former -> former.offsets().equals(offsets))
                                .map(OffsetsBackup::leaderEpochs)
                                .orElseGet(() -> leaderEpochs(image, offsets)));
        last = Optional.of(next);
        series.offer(offsets.isEmpty() ? List.of() : List.of(next), shard.leaderEpoch(), timeMs -> next.encode());
    }

    private static SortedMap<PartitionId, Integer> leaderEpochs(ClusterImage image, List<SavedOffset> offsets) {
        SortedMap<PartitionId, Integer> epochs = new TreeMap<>();
        for (SavedOffset offset : offsets) {
            PartitionId id = offset.partition();
            if (image.remote().isRestorable(id.topic())) {
                // The topic is deleted. If it comes back, it continues after its uploads with a later epoch.
                var uploaded = image.remote().log(id).extent().epochs();
                epochs.put(id, uploaded.isEmpty() ? -1 : uploaded.getLast().epoch());
            } else {
                image.partition(id).ifPresent(partition -> epochs.put(id, partition.leaderEpoch()));
            }
        }
        return epochs;
    }

    private void load(Runnable then) {
        if (isLoading) {
            return;
        }
        isLoading = true;
        loadingSinceMs = Math.min(loadingSinceMs, context.loop().clock().nowMs());
        var unused = context.store()
                .listAll(directory)
                .thenCompose(
                        keys -> NewestBackup.among(context.store(), BackupKeys.versions(keys), OffsetsBackup::decode))
                .whenCompleteAsync(
                        (newest, failure) -> {
                            isLoading = false;
                            if (failure != null) {
                                series.warn("cannot read the last backup", failure);
                                return;
                            }
                            // The groups of a restored cluster are older than its first backup.
                            last = newest.notes().isEmpty()
                                            && context.image()
                                                    .get()
                                                    .remote()
                                                    .origin()
                                                    .isEmpty()
                                    ? newest.content()
                                            .or(() -> Optional.of(new OffsetsBackup(List.of(), Optional.empty())))
                                    : newest.content();
                            isLoaded = true;
                            then.run();
                        },
                        context.loop());
    }
}
