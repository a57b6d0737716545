package io.lograft.broker.remote.backup;

import io.lograft.broker.remote.format.BackupKeys;
import io.lograft.broker.remote.format.SavedOffset;
import io.lograft.broker.remote.legacy.ShardBackups;
import io.lograft.broker.remote.point.PointDraft.PendingTransaction;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;

/**
 * This broker's share of the cluster's backups: the metadata and the restore points, if it is the first live broker.
 * Owned by: the context's loop, but for the public methods, which any thread may call.
 */
public final class Backups {
    private static final long LOOK_MS = 2_000;

    /**
     * The offsets in one partition of an internal topic, which this broker leads in that epoch.
     *
     * @param outputs the topics that groups write to in their transactions, or queues their dead letters. Only
     *     {@link ShardBackups} needs them
     * @param pending the transactions whose offsets are not among {@code offsets} yet
     */
    public record ShardOffsets(
            BackupKeys kind,
            int partition,
            int leaderEpoch,
            List<SavedOffset> offsets,
            Map<String, Set<TopicId>> outputs,
            Set<PendingTransaction> pending) {
        public ShardOffsets(BackupKeys kind, int partition, int leaderEpoch, List<SavedOffset> offsets) {
            this(kind, partition, leaderEpoch, offsets, Map.of(), Set.of());
        }
    }

    /**
     * How recent the backups are that this broker is in charge of. A time is 0 if it has none of that kind.
     *
     * @param overdueMs the longest time for which it has tried to save a change
     */
    public record Recency(long metadataSavedMs, long offsetsSavedMs, long overdueMs) {}

    private final BackupContext context;
    private final ShardBackups legacy;

    private final MetadataSeries metadata;
    private final RestorePoints points;
    private final long intervalMs;

    /** A restore that nobody finishes would keep the cluster from writing backups, so its time counts as overdue. */
    private long restoringSinceMs = Long.MAX_VALUE;

    private volatile Recency recency = new Recency(0, 0, 0);

    public Backups(BackupContext context, RestorePoints.PointSources sources, ShardBackups legacy, long intervalMs) {
        this.context = context;
        this.legacy = legacy;
        this.metadata = new MetadataSeries(context);
        this.points = new RestorePoints(context, sources, metadata, intervalMs);
        this.intervalMs = intervalMs;
    }

    /** Runs until the loop is closed. */
    public void start() {
        metadata.start();
        points.start();
        legacy.start(intervalMs);
        context.loop().scheduleEvery(LOOK_MS, this::publishRecency);
    }

    public RestorePoints points() {
        return points;
    }

    public Recency recency() {
        Recency others = recency;
        RestorePoints.PointStatus point = points.status();
        return new Recency(
                others.metadataSavedMs(),
                Math.max(others.offsetsSavedMs(), point.timeMs()),
                Math.max(others.overdueMs(), point.delayMs()));
    }

    private void publishRecency() {
        long nowMs = context.loop().clock().nowMs();
        boolean isRestoring = context.image().get().remote().isBeingRestored();
        restoringSinceMs = isRestoring ? Math.min(restoringSinceMs, nowMs) : Long.MAX_VALUE;
        recency = new Recency(
                metadata.savedMs(),
                legacy.savedMs(),
                LongStream.of(metadata.overdueMs(), legacy.overdueMs())
                        .reduce(isRestoring ? nowMs - restoringSinceMs : 0, Math::max));
    }

    /** Half a restore is no backup, and would only be a second cluster to choose from. */
    public static boolean isWorthSaving(ClusterImage image) {
        return image.supports(Feature.REMOTE_STORAGE) && !image.remote().isBeingRestored();
    }
}
