package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.TierConfig;
import io.lograft.broker.log.state.RemoteOffsetRange;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.RemoteExtent;

/**
 * A partition's remote storage settings and uploaded range, from the cluster metadata.
 *
 * @param span the range of the committed objects
 * @param isBackup the objects are a backup of a compacted log, which clients do not read
 */
public record RemoteLogSpec(TierConfig config, RemoteOffsetRange span, long sizeBytes, boolean isBackup) {
    public static final RemoteLogSpec NONE = new RemoteLogSpec(TierConfig.DEFAULTS, RemoteOffsetRange.NONE, 0, false);

    public static RemoteLogSpec of(TierConfig config, MetadataRecord.RemoteLogRecord pointer) {
        RemoteExtent extent = pointer.extent();
        RemoteOffsetRange span = new RemoteOffsetRange(
                pointer.manifestKey(),
                extent.startOffset(),
                extent.endOffset(),
                extent.maxTimestampMs(),
                extent.epochs());
        RemoteLogSpec spec = new RemoteLogSpec(config, span, extent.sizeBytes(), extent.isBackup());
        return spec.equals(NONE) ? NONE : spec;
    }

    public boolean hasManifest() {
        return !span.manifestKey().isEmpty();
    }

    public long endOffset() {
        return span.endOffset();
    }

    /** What clients may read from remote storage. */
    RemoteOffsetRange readable() {
        return isBackup ? RemoteOffsetRange.NONE : span;
    }

    /** True if only a commit in the quorum moves the partition's start. */
    boolean isTiered(CleanupConfig cleanup) {
        return !readable().manifestKey().isEmpty() || (config.mode() == TierConfig.Mode.COPY && !cleanup.compacts());
    }
}
