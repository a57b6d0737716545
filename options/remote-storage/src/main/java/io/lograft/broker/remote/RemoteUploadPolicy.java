package io.lograft.broker.remote;

import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.log.retention.LogSnapshotForUpload;
import io.lograft.broker.log.retention.RetentionPolicy;
import io.lograft.broker.log.retention.SegmentRetentionInfo;
import io.lograft.broker.remote.format.RemoteObject;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.model.Deletion;
import io.lograft.model.DeletionGate;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * Decides from a snapshot of a partition's state what tiered storage should do: whether to upload new records or
 * rewrite all remote objects, and how far retention advances the remote start offset.
 *
 * @param overdueBelow the records below have expired, even if their object has not
 * @param deletedBelow a former cluster has deleted the objects below
 */
record RemoteUploadPolicy(RemoteLogEvent.Tick tick, RemoteLogLimits limits, long overdueBelow, long deletedBelow) {
    private LogSnapshotForUpload log() {
        return tick.log();
    }

    private RemoteExtent extent() {
        return tick.pointer().extent();
    }

    boolean copies() {
        return log().tier().mode() == TopicTieredStorageConfig.Mode.COPY;
    }

    /**
     * Returns true if the remote copy should be the backup of a compacted log rather than a tier. A tier with records
     * that the brokers lack stays one, even if the default changes to compaction.
     */
    boolean wantsBackup() {
        boolean isOnlyCopy =
                !extent().isBackup() && extent().hasRecords() && extent().startOffset() < log().startOffset();
        return log().cleanup().compacts() && !isOnlyCopy;
    }

    /**
     * Returns true if the partition should drop its manifest, the list of its objects in remote storage. That waits
     * until the local log start has caught up with the remote start offset.
     */
    boolean shouldDropManifest() {
        boolean isSpent = !extent().hasRecords() && (!copies() || extent().isBackup() != wantsBackup());
        return (tick.pointer().hasManifest() || extent().endOffset() > 0)
                && (isSpent || log().tier().mode() == TopicTieredStorageConfig.Mode.DISCARD)
                && log().startOffset() >= Math.min(extent().startOffset(), log().highWatermark());
    }

    /**
     * Returns true if committed records should be uploaded now, because they have waited long enough or would fill an
     * object.
     */
    boolean isUploadDue() {
        long from = Math.max(extent().endOffset(), log().startOffset());
        return copies()
                && log().stableOffset() > from
                && (tick.isTailPending() || isIntervalOver() || log().stableBytesFrom(from) >= limits.objectBytes());
    }

    /** An upload time in the future comes from a wrong clock, and must not stop uploads. */
    boolean isIntervalOver() {
        long ageMs = tick.wallMs() - extent().uploadedMs();
        return ageMs < 0 || ageMs >= log().tier().uploadIntervalMs() || extent().uploadedMs() == 0;
    }

    /**
     * Returns true if the whole log should be uploaded again, replacing its current remote objects. That keeps the
     * backup of a compacted log within twice the log's size, and removes values whose tombstones were never uploaded. A
     * backup restored from another cluster is also replaced, because that cluster may delete the objects at any time.
     * A rewrite would lose the records that are held for a restore point, so it waits for that point if it can.
     */
    boolean isRewriteDue(RemoteManifestBuilder present, boolean wouldAppend, String ownPrefix) {
        boolean isPossible = copies()
                && extent().hasRecords()
                && log().stableOffset() >= extent().endOffset()
                && log().stableOffset() > log().startOffset();
        boolean isBloated = extent().isBackup() && extent().sizeBytes() > 2 * log().sizeBytes() && isIntervalOver();
        boolean isBorrowed = extent().isBackup()
                && present.entries().stream().anyMatch(entry -> !entry.key().startsWith(ownPrefix));
        return isPossible
                && (extent().isBackup() != wantsBackup()
                        || ((isBloated || isBorrowed) && present.held().isEmpty())
                        || (wouldAppend && present.mayMissTombstone(extent().endOffset(), log())));
    }

    /** Where the partition is to start. A backup follows its local log, which has its own retention. */
    long startOffset(RemoteManifestBuilder builder) {
        if (builder.isBackup()) {
            return Math.max(
                    log().startOffset(), Math.min(overdueBelow, log().gate().heldFrom(Deletion.BY_AGE)));
        }
        // Records that the local log has are readable without their objects.
        return Math.max(
                Math.max(log().wantedStartOffset(), Math.min(deletedBelow, log().startOffset())),
                retainedFrom(objects(builder.entries()), builder.endOffset(), log().gate()));
    }

    boolean isHeldTier() {
        return log().heldFrom() < Long.MAX_VALUE
                && !wantsBackup()
                && !extent().isBackup()
                && (copies() || tick.pointer().hasManifest());
    }

    /**
     * Where retention would have a tier start if no queue held it. Without {@code entries}, all objects count as one.
     */
    long expiredBelow(List<RemoteObject> entries) {
        return retainedFrom(
                entries.isEmpty() ? allAsOne() : objects(entries), extent().endOffset(), log().immediateHolds());
    }

    private List<SegmentRetentionInfo> allAsOne() {
        RemoteExtent all = extent();
        return all.hasRecords()
                ? List.of(new SegmentRetentionInfo(
                        all.startOffset(), all.endOffset(), all.sizeBytes(), all.maxTimestampMs(), all.uploadedMs()))
                : List.of();
    }

    private static List<SegmentRetentionInfo> objects(List<RemoteObject> entries) {
        return entries.stream()
                .map(entry -> new SegmentRetentionInfo(
                        entry.baseOffset(),
                        entry.nextOffset(),
                        entry.sizeBytes(),
                        entry.maxTimestampMs(),
                        entry.uploadedMs()))
                .toList();
    }

    /** A later start, if retention takes all that is uploaded. The pointer tells that without the manifest. */
    OptionalLong startBeyondAllObjects() {
        return ifBeyondAllObjects(retainedFrom(allAsOne(), extent().endOffset(), log().gate()));
    }

    /** The same for {@code retention.bytes} alone, whatever the readers of a restored topic have not read. */
    OptionalLong startBeyondAllObjectsBySize() {
        return ifBeyondAllObjects(surplusBelow(allAsOne(), extent().endOffset(), log().gate()));
    }

    private OptionalLong ifBeyondAllObjects(long start) {
        RemoteExtent all = extent();
        if (all.isBackup() || wantsBackup()) {
            return OptionalLong.empty();
        }
        boolean isBeyond =
                all.hasRecords() ? start >= all.endOffset() : start > Math.max(all.endOffset(), log().startOffset());
        return isBeyond ? OptionalLong.of(start) : OptionalLong.empty();
    }

    /** Returns the start that a deletion wants, if it takes all that is uploaded and a restore point may need that. */
    OptionalLong startAwaitingStore() {
        if (log().restoreHoldMs() == 0) {
            return OptionalLong.empty();
        }
        OptionalLong expired = startBeyondAllObjects();
        return log().wantedStartOffset() > Math.max(extent().endOffset(), log().startOffset())
                ? OptionalLong.of(Math.max(log().wantedStartOffset(), expired.orElse(0)))
                : expired;
    }

    private long retainedFrom(List<SegmentRetentionInfo> objects, long end, DeletionGate gate) {
        if (!log().cleanup().expiresRecords()) {
            return 0;
        }
        OptionalLong wallMs = log().isClockSound() ? OptionalLong.of(tick.wallMs()) : OptionalLong.empty();
        long limit = Math.min(log().highWatermark(), gate.heldFrom(Deletion.BY_AGE));
        long start = Math.max(
                RetentionPolicy.logStart(wholeLog(objects, end), log().cleanup().retention(), limit, wallMs),
                Math.min(overdueBelow, limit));
        // Without uploads, nothing else limits the local log, so its size ranks above unread records.
        long surplus = copies() ? 0 : surplusBelow(objects, end, gate);
        return surplus > end ? Math.max(start, surplus) : start;
    }

    private long surplusBelow(List<SegmentRetentionInfo> objects, long end, DeletionGate gate) {
        return log().cleanup().expiresRecords()
                ? RetentionPolicy.logStart(
                        wholeLog(objects, end),
                        log().cleanup().retention(),
                        Math.min(log().highWatermark(), gate.heldFrom(Deletion.BY_SIZE)),
                        OptionalLong.empty())
                : 0;
    }

    /**
     * The objects, and then the local segments beyond them. The segment that the last object ends in counts no bytes.
     * So no byte counts twice, and nothing within {@code retention.bytes} is deleted.
     */
    private List<SegmentRetentionInfo> wholeLog(List<SegmentRetentionInfo> objects, long end) {
        List<SegmentRetentionInfo> whole = new ArrayList<>(objects);
        for (SegmentRetentionInfo local : log().segments()) {
            if (local.baseOffset() >= end || (local.nextOffset() > end && whole.isEmpty())) {
                whole.add(local);
            } else if (local.nextOffset() > end) {
                whole.add(new SegmentRetentionInfo(
                        end, local.nextOffset(), 0, local.maxTimestampMs(), local.lastAppendMs()));
            }
        }
        // The policy spares the last segment, as the one that is written to.
        if (log().segments().getLast().nextOffset() <= end) {
            whole.add(new SegmentRetentionInfo(end, end, 0, -1, tick.wallMs()));
        }
        return whole;
    }
}
