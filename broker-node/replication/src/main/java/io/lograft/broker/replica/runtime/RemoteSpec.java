package io.lograft.broker.replica.runtime;

import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.TierConfig;
import io.lograft.broker.log.state.RemoteSpan;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.RemoteExtent;

/**
 * A partition's remote storage settings and uploaded range, from the cluster metadata.
 *
 * @param span the range of the committed objects
 * @param isBackup the objects are a backup of a compacted log, which clients do not read
 */
public record RemoteSpec(TierConfig config, RemoteSpan span, long sizeBytes, boolean isBackup) {
    public static final RemoteSpec NONE = new RemoteSpec(TierConfig.DEFAULTS, RemoteSpan.NONE, 0, false);

    public static RemoteSpec of(TierConfig config, MetadataRecord.RemoteLogRecord pointer) {
        RemoteExtent extent = pointer.extent();
        RemoteSpan span = new RemoteSpan(
                pointer.manifestKey(),
                extent.startOffset(),
                extent.endOffset(),
                extent.maxTimestampMs(),
                extent.epochs());
        RemoteSpec spec = new RemoteSpec(config, span, extent.sizeBytes(), extent.isBackup());
        return spec.equals(NONE) ? NONE : spec;
    }

    public boolean hasManifest() {
        return !span.manifestKey().isEmpty();
    }

    public long endOffset() {
        return span.endOffset();
    }

    /** What clients may read from remote storage. */
    RemoteSpan readable() {
        return isBackup ? RemoteSpan.NONE : span;
    }

    /** True if only a commit in the quorum moves the partition's start. */
    boolean isTiered(CleanupConfig cleanup) {
        return !readable().manifestKey().isEmpty() || (config.mode() == TierConfig.Mode.COPY && !cleanup.compacts());
    }
}
