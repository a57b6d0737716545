package io.lograft.metadata.command;

import io.lograft.model.EpochStart;
import java.util.List;

/**
 * Summarizes the records that a partition has in remote storage: their offset range, size and times. The partition's
 * manifest lists the individual objects.
 *
 * @param isBackup true for the copy of a compacted log, which clients do not read, as the replicas keep all records
 * @param startOffset where the partition starts; the first object may begin below
 * @param endOffset the offset after the last uploaded record
 * @param sizeBytes the size of the batches in all objects
 * @param maxTimestampMs the greatest timestamp in all objects, -1 if there is none
 * @param uploadedMs when the last object was uploaded; 0 if there has been none
 * @param epochs the newest leader epochs of these records, ascending, at most {@link #EPOCHS_MAX}
 */
public record RemoteExtent(
        boolean isBackup,
        long startOffset,
        long endOffset,
        long sizeBytes,
        long maxTimestampMs,
        long uploadedMs,
        List<EpochStart> epochs) {
    /** Every broker holds the extents of all partitions in memory, so the history must not grow with their age. */
    public static final int EPOCHS_MAX = 32;

    public static final RemoteExtent NONE = new RemoteExtent(false, 0, 0, 0, -1, 0, List.of());

    public RemoteExtent {
        epochs = List.copyOf(epochs);
    }

    /**
     * Returns the extent of a tiered partition that starts at this offset, and whose uploaded records have all expired.
     */
    public static RemoteExtent emptyAt(long offset) {
        return new RemoteExtent(false, offset, offset, 0, -1, 0, List.of());
    }

    /** Where the records of the leader epochs after this one begin, or the end if none of them is uploaded. */
    public long endOfEpoch(int epoch) {
        return epochs.stream()
                .filter(later -> later.epoch() > epoch)
                .mapToLong(EpochStart::startOffset)
                .findFirst()
                .orElse(endOffset);
    }

    /** Returns true if clients read records from these objects, which the replicas may have deleted. */
    public boolean isTier() {
        return hasRecords() && !isBackup;
    }

    public boolean hasRecords() {
        return startOffset < endOffset;
    }
}
