package io.lograft.broker.remote.backup;

import io.lograft.broker.remote.format.BackupKeys;
import io.lograft.broker.remote.format.SavedOffset;
import io.lograft.broker.remote.legacy.ShardBackups;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.MetadataBackup;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Writes this broker's share of the cluster's backups: the offsets that it coordinates, and the metadata if it is the
 * first live broker. Owned by: the context's loop, but for the public methods, which any thread may call.
 */
public final class Backups {
    private static final long METADATA_LOOK_MS = 2_000;
    private static final int METADATA_KEPT = 10;

    /**
     * The offsets in one partition of an internal topic, which this broker leads in that epoch.
     *
     * @param outputs the topics that groups write to in their transactions, or queues their dead letters
     */
    public record ShardOffsets(
            BackupKeys kind,
            int partition,
            int leaderEpoch,
            List<SavedOffset> offsets,
            Map<String, Set<TopicId>> outputs) {
        public ShardOffsets(BackupKeys kind, int partition, int leaderEpoch, List<SavedOffset> offsets) {
            this(kind, partition, leaderEpoch, offsets, Map.of());
        }
    }

    /**
     * How recent the backups are that this broker is in charge of. A time is 0 if it has none of that kind.
     *
     * @param overdueMs the longest time for which it has tried to save a change
     */
    public record Recency(long metadataSavedMs, long offsetsSavedMs, long overdueMs) {}

    private final BackupContext context;
    private final ShardBackups offsets;

    /** Null while another broker is in charge. */
    private BackupSeries metadata;

    private List<Object> digest = List.of();
    private long digestIndex = -1;

    /** A restore that nobody finishes would keep the cluster from writing backups, so its time counts as overdue. */
    private long restoringSinceMs = Long.MAX_VALUE;

    private volatile Recency recency = new Recency(0, 0, 0);

    public Backups(
            BackupContext context,
            Supplier<CompletableFuture<List<ShardOffsets>>> coordinators,
            ShardBackups.Ends ends) {
        this.context = context;
        this.offsets = new ShardBackups(context, coordinators, ends);
    }

    /** Runs until the loop is closed. */
    public void start(long offsetsIntervalMs) {
        context.loop().scheduleEvery(METADATA_LOOK_MS, this::lookAtMetadata);
        context.loop().scheduleEvery(METADATA_LOOK_MS, this::publishRecency);
        offsets.start(offsetsIntervalMs);
    }

    public Recency recency() {
        return recency;
    }

    private void publishRecency() {
        long nowMs = context.loop().clock().nowMs();
        boolean isRestoring = context.image().get().remote().isBeingRestored();
        restoringSinceMs = isRestoring ? Math.min(restoringSinceMs, nowMs) : Long.MAX_VALUE;
        recency = new Recency(
                metadata == null ? 0 : metadata.savedMs(),
                offsets.savedMs(),
                LongStream.concat(
                                Stream.ofNullable(metadata).mapToLong(BackupSeries::overdueMs),
                                LongStream.of(offsets.overdueMs()))
                        .reduce(isRestoring ? nowMs - restoringSinceMs : 0, Math::max));
    }

    /** Half a restore is no backup, and would only be a second cluster to choose from. */
    public static boolean isWorthSaving(ClusterImage image) {
        return image.metadataVersion() >= MetadataVersion.KAFKA_PARITY
                && !image.remote().isBeingRestored();
    }

    private void lookAtMetadata() {
        ClusterImage image = context.image().get();
        if (!isWorthSaving(image) || !image.isFirstLive(context.self())) {
            metadata = null;
            return;
        }
        if (metadata == null) {
            metadata = new BackupSeries(context, BackupKeys.METADATA.prefix(image.clusterId()), METADATA_KEPT);
        }
        if (image.index() != digestIndex) {
            digestIndex = image.index();
            digest = MetadataDigest.of(image);
        }
        metadata.offer(digest, image.index(), timeMs -> new MetadataBackup(image, timeMs).toBytes());
    }
}
