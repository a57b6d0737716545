package io.lograft.broker.remote.legacy;

import io.lograft.broker.remote.backup.BackupContext;
import io.lograft.broker.remote.backup.GroupOffsetsForBackup;
import io.lograft.broker.remote.backup.RotatingBackupWriter;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.format.NewestBackup;
import io.lograft.metadata.command.Feature;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Backs up the committed offsets of one coordinator partition to remote storage, in the format used before metadata
 * version 7. An instance serves one leader epoch, and continues from the previous coordinator's last backup. Owned by:
 * the event loop of its {@code BackupContext}.
 */
final class LegacyOffsetBackupWriter {
    private static final int KEPT = 2;

    private static final Comparator<BackedUpGroupOffset> ORDER =
            Comparator.comparing(BackedUpGroupOffset::group).thenComparing(BackedUpGroupOffset::partition);

    private final BackupContext context;
    private final String directory;
    private final RotatingBackupWriter writer;

    /** Empty if the former backups are damaged, or are those of another cluster. */
    private Optional<LegacyOffsetBackup> last = Optional.empty();

    private boolean isLoaded;
    private boolean isLoading;
    private long loadingSinceMs = Long.MAX_VALUE;

    LegacyOffsetBackupWriter(BackupContext context, String directory) {
        this.context = context;
        this.directory = directory;
        this.writer = new RotatingBackupWriter(context, directory, KEPT);
    }

    long savedMs() {
        return writer.savedMs();
    }

    long overdueMs() {
        return !isLoaded && loadingSinceMs != Long.MAX_VALUE
                ? context.loop().clock().nowMs() - loadingSinceMs
                : writer.overdueMs();
    }

    /** Saves the offsets if they have changed. The caller repeats this, which retries failures. */
    void offer(GroupOffsetsForBackup shard, LegacyBackupCheckpointBuilder checkpoints) {
        if (!isLoaded) {
            load(() -> offer(shard, checkpoints));
            return;
        }
        List<BackedUpGroupOffset> offsets =
                shard.offsets().stream().sorted(ORDER).toList();
        LegacyOffsetBackup next = !checkpoints.image().supports(Feature.OUTPUT_TOPICS)
                ? new LegacyOffsetBackup(offsets, Optional.empty())
                : new LegacyOffsetBackup(
                        offsets,
                        Optional.of(checkpoints.next(last, offsets, shard.outputs())),
                        // An election alone calls for no new backup.
                        last.filter(former -> former.offsets().equals(offsets))
                                .map(LegacyOffsetBackup::leaderEpochs)
                                .orElseGet(() -> checkpoints.leaderEpochs(
                                        offsets.stream().map(BackedUpGroupOffset::partition))));
        last = Optional.of(next);
        var unused = writer.offer(
                offsets.isEmpty() ? List.of() : List.of(next), shard.leaderEpoch(), timeMs -> next.encode());
    }

    private void load(Runnable then) {
        if (isLoading) {
            return;
        }
        isLoading = true;
        loadingSinceMs = Math.min(loadingSinceMs, context.loop().clock().nowMs());
        NewestBackup.in(context.store(), directory, LegacyOffsetBackup::decode)
                .whenCompleteAsync(
                        (newest, failure) -> {
                            isLoading = false;
                            if (failure != null) {
                                writer.warn("cannot read the last backup", failure);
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
                                            .or(() -> Optional.of(new LegacyOffsetBackup(List.of(), Optional.empty())))
                                    : newest.content();
                            isLoaded = true;
                            then.run();
                        },
                        context.loop());
    }
}
