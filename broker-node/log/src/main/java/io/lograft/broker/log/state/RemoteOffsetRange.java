package io.lograft.broker.log.state;

import io.lograft.model.EpochStart;
import java.util.List;

/**
 * The range of a partition's offsets that clients may read from remote storage, as committed in the cluster metadata.
 * The range may overlap the local log.
 *
 * @param manifestKey the object key of the partition's manifest (its list of objects in remote storage); empty for
 *     {@link #NONE}
 * @param epochs the newest leader epochs in the range, each with its start offset, in ascending order
 */
public record RemoteOffsetRange(
        String manifestKey, long startOffset, long endOffset, long maxTimestampMs, List<EpochStart> epochs) {
    public static final RemoteOffsetRange NONE = new RemoteOffsetRange("", 0, 0, -1, List.of());

    /** Where the partition starts for its readers. */
    public long firstOffset(long localStartOffset) {
        return hasRecords() ? startOffset : Math.max(startOffset, localStartOffset);
    }

    public boolean hasRecords() {
        return startOffset < endOffset;
    }

    /** The epoch of the record at an offset below the local start; -1 if it is not known. */
    public int epochAt(long offset) {
        for (EpochStart epoch : epochs.reversed()) {
            if (epoch.startOffset() <= offset) {
                return epoch.epoch();
            }
        }
        return -1;
    }
}
