package io.lograft.broker.remote;

import io.lograft.broker.log.config.RestoreHoldConfig;
import io.lograft.broker.log.retention.LogSnapshotForUpload;
import io.lograft.broker.remote.format.HeldObjects;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.model.Deletion;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * Decides how a partition's deleted records stay in remote storage for a restore point. Records are uploaded before the
 * start passes them. They are then held until a point is saved that began after their deletion. Both waits together take
 * {@code remote.restore.hold.ms}, counted from the deletion that began to wait. {@code retention.bytes} stops waiting
 * much sooner if the store fails. Owned by: its {@link RemoteLogCore}.
 *
 * <p>Trimming an object waits until its records are released. So does a new upload of a whole compacted log, unless the
 * backup lacks a tombstone or the cleanup policy has changed. That case, a rebuilt manifest, and a start that passes
 * records which were never uploaded all end the hold early.
 *
 * <p>For a day after a restore, no record expires until the writer of restore points has told the leader the first
 * offset that the readers of a newer point have not read.
 *
 * <p>A point keeps all records from the partition's start, and not only those from its groups' offsets. An application
 * that has not committed in a partition yet has no offset there, and needs those records too.
 */
final class RestoreHoldPolicy {
    /** A manifest has about this many times of deletions at most. */
    private static final int MARKS_MAX = 60;

    /** The start that waits for an upload or for the store, or 0. */
    private long awaitedStart;

    private long awaitedSinceMs;
    private long waitedMs;
    private long failingSinceMs = Long.MAX_VALUE;

    /**
     * Notes at each tick whether a deletion wants a start at or beyond the end of the uploads. The wait of a request
     * that has timed out goes on until its records are uploaded, so that a repeated request reaches the bound.
     */
    void observe(OptionalLong wantedStart, RemoteLogEvent.Tick tick, long nowMs) {
        RemoteExtent extent = tick.pointer().extent();
        long reached = wantedStart.isEmpty() ? extent.endOffset() : extent.startOffset();
        if (awaitedStart <= reached || tick.log().restoreHoldMs() == 0) {
            awaitedStart = wantedStart.orElse(0);
            awaitedSinceMs = nowMs;
        }
        waitedMs = wantedStart.isEmpty() ? 0 : nowMs - awaitedSinceMs;
    }

    void storeFailed(long nowMs) {
        failingSinceMs = Math.min(failingSinceMs, nowMs);
    }

    void storeSucceeded() {
        failingSinceMs = Long.MAX_VALUE;
    }

    /** Returns the start to commit without the store after a failed step, if retention takes all that is uploaded. */
    OptionalLong startWithoutStore(RemoteUploadPolicy policy, long nowMs) {
        OptionalLong expired = delaysStart(policy.tick().log()) ? OptionalLong.empty() : policy.startBeyondAllObjects();
        OptionalLong surplus = failingSinceMs <= nowMs - RestoreHoldConfig.SIZE_WAIT_MS
                ? policy.startBeyondAllObjectsBySize()
                : OptionalLong.empty();
        return LongStream.concat(expired.stream(), surplus.stream()).max();
    }

    /** Returns true if the start must not pass records that remote storage would then lack. */
    boolean delaysStart(LogSnapshotForUpload log) {
        return waitedMs < log.restoreHoldMs();
    }

    /** Returns what the manifest still has to hold. While deletions are paused, only a newer point releases records. */
    HeldObjects stillHeld(RemoteManifestBuilder manifest, RemoteLogEvent.Tick tick) {
        LogSnapshotForUpload log = tick.log();
        boolean mayExpire = log.cleanup().allows(Deletion.OBJECTS);
        if ((mayExpire && log.restoreHoldMs() == 0) || manifest.held().isEmpty()) {
            return HeldObjects.NONE;
        }
        long overdueMs = mayExpire && log.isClockSound() ? tick.wallMs() - log.restoreHoldMs() : Long.MIN_VALUE;
        return manifest.held().released(log.restorePoint().startOffset(), overdueMs, manifest.startOffset());
    }

    /** Raises the manifest's start as far towards {@code wanted} as it may go, and holds the records that it passes. */
    void advanceStart(RemoteManifestBuilder manifest, long wanted, RemoteLogEvent.Tick tick) {
        LogSnapshotForUpload log = tick.log();
        long start = allowedStart(manifest, wanted, log);
        HeldObjects held = stillHeld(manifest, tick);
        if (delaysStart(log) && start > manifest.startOffset()) {
            held = held.withMark(
                    new HeldObjects.Mark(manifest.startOffset(), tick.wallMs() - waitedMs),
                    log.restoreHoldMs() / MARKS_MAX);
        }
        manifest.hold(held);
        manifest.startAt(start);
    }

    /** Records that the local log no longer has cannot be uploaded, so the start does not wait for them. */
    long allowedStart(RemoteManifestBuilder manifest, long wanted, LogSnapshotForUpload log) {
        return delaysStart(log) && log.startOffset() <= manifest.endOffset()
                ? Math.min(wanted, manifest.endOffset())
                : wanted;
    }
}
