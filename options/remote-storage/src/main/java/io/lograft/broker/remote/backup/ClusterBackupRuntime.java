package io.lograft.broker.remote.backup;

/**
 * Runs the backups of the cluster metadata and of the group and queue offsets (restore points). They are written only
 * while this broker is the one that does the cluster-wide tasks. Owned by: the loop of {@code BackupContext}, except
 * for the public methods, which any thread may call.
 */
public final class ClusterBackupRuntime {
    private static final long TICK_MS = 2_000;

    /**
     * How recent the backups are that this broker is in charge of. A time is 0 if it has none of that kind.
     *
     * @param overdueMs the longest time for which it has tried to save a change
     */
    public record Recency(long metadataSavedMs, long offsetsSavedMs, long overdueMs) {}

    private final BackupContext context;

    private final MetadataBackupWriter metadata;
    private final RestorePointWriter points;

    /** An unfinished restore blocks all backups, so its duration counts as overdue. */
    private long restoringSinceMs = Long.MAX_VALUE;

    private volatile Recency recency = new Recency(0, 0, 0);

    /** Creates the backups, which run from {@link #start} on. */
    public ClusterBackupRuntime(BackupContext context, RestorePointWriter.PointSources sources, long intervalMs) {
        this.context = context;
        this.metadata = new MetadataBackupWriter(context);
        this.points = new RestorePointWriter(context, sources, metadata, intervalMs);
    }

    /** Runs until the loop is closed. */
    public void start() {
        metadata.start();
        context.tasks().start(points);
        context.loop().scheduleEvery(TICK_MS, this::publishRecency);
    }

    public RestorePointWriter points() {
        return points;
    }

    public Recency recency() {
        Recency others = recency;
        RestorePointWriter.PointStatus point = points.status();
        return new Recency(others.metadataSavedMs(), point.timeMs(), Math.max(others.overdueMs(), point.delayMs()));
    }

    private void publishRecency() {
        long nowMs = context.loop().clock().nowMs();
        boolean isRestoring = context.image().get().remote().isBeingRestored();
        restoringSinceMs = isRestoring ? Math.min(restoringSinceMs, nowMs) : Long.MAX_VALUE;
        recency = new Recency(
                metadata.savedMs(), 0, Math.max(metadata.overdueMs(), isRestoring ? nowMs - restoringSinceMs : 0));
    }
}
