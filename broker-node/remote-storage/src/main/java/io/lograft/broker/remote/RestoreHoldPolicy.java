package io.lograft.broker.remote;

import io.lograft.broker.log.retention.LogSnapshotForUpload;
import io.lograft.broker.remote.format.HeldObjects;
import io.lograft.metadata.command.RemoteExtent;
import java.util.OptionalLong;

/**
 * Decides how a partition's deleted records stay in remote storage for a restore point. Records are uploaded before the
 * start passes them. They are then held until a point is saved that began after their deletion. Both waits together take
 * at most {@code remote.restore.hold.ms}. Owned by: its {@link RemoteLogStateMachine}.
 */
final class RestoreHoldPolicy {
    /** A manifest has about this many times of deletions at most. */
    private static final int MARKS_MAX = 60;

    /** The start that waits for an upload or for the store, or 0. */
    private long awaitedStart;

    private long awaitedSinceMs;
    private long waitedMs;

    /** Notes at each tick whether a deletion wants a start at or beyond the end of the uploads. */
    void observe(OptionalLong wantedStart, RemoteExtent extent, long nowMs) {
        if (wantedStart.isEmpty() || awaitedStart <= extent.startOffset()) {
            awaitedStart = wantedStart.orElse(0);
            awaitedSinceMs = nowMs;
        }
        waitedMs = nowMs - awaitedSinceMs;
    }

    /** Returns true if the start must not pass records that remote storage would then lack. */
    boolean delaysStart(LogSnapshotForUpload log) {
        return waitedMs < log.restoreHoldMs();
    }

    /** Returns what the manifest still has to hold. While deletions are paused, only a newer point releases records. */
    HeldObjects stillHeld(RemoteManifestBuilder manifest, RemoteLogEvent.Tick tick) {
        LogSnapshotForUpload log = tick.log();
        boolean mayExpire = !log.cleanup().isPaused();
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
