package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.RestoreHoldConfig;
import io.lograft.broker.log.config.TopicTieredStorageConfig;
import io.lograft.broker.log.state.RemoteOffsetRange;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.RemoteExtent;

/**
 * A partition's remote storage settings and uploaded range, from the cluster metadata.
 *
 * @param span the offset range of the uploads that are committed in the metadata
 * @param isBackup whether the uploaded objects are a backup of a compacted log, which clients do not read
 */
public record RemoteLogConfigAndRange(
        TopicTieredStorageConfig config,
        RemoteOffsetRange span,
        long sizeBytes,
        boolean isBackup,
        RestoreHoldConfig restoreHold) {
    public static final RemoteLogConfigAndRange NONE = new RemoteLogConfigAndRange(
            TopicTieredStorageConfig.DEFAULTS, RemoteOffsetRange.NONE, 0, false, RestoreHoldConfig.NONE);

    public static RemoteLogConfigAndRange of(
            TopicTieredStorageConfig config, MetadataRecord.RemoteLogRecord pointer, RestoreHoldConfig restoreHold) {
        RemoteExtent extent = pointer.extent();
        RemoteOffsetRange span = new RemoteOffsetRange(
                pointer.manifestKey(),
                extent.startOffset(),
                extent.endOffset(),
                extent.maxTimestampMs(),
                extent.epochs());
        RemoteLogConfigAndRange spec =
                new RemoteLogConfigAndRange(config, span, extent.sizeBytes(), extent.isBackup(), restoreHold);
        return spec.equals(NONE) ? NONE : spec;
    }

    public boolean hasManifest() {
        return !span.manifestKey().isEmpty();
    }

    public long endOffset() {
        return span.endOffset();
    }

    /** Returns the offset range that clients may read from remote storage. */
    RemoteOffsetRange readable() {
        return isBackup ? RemoteOffsetRange.NONE : span;
    }

    /**
     * Returns true if the partition is tiered, so that its start offset moves only by a commit in the metadata quorum.
     */
    boolean isTiered(CleanupConfig cleanup) {
        return !readable().manifestKey().isEmpty()
                || (config.mode() == TopicTieredStorageConfig.Mode.COPY && !cleanup.compacts());
    }
}
