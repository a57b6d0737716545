package io.lograft.broker.replica;

import io.lograft.metadata.command.EpochGap;

/**
 * What a replica must know of how its partition's next leader would be elected.
 *
 * @param comparesLogs the controller compares the logs of restarted replicas, and so takes epoch gaps and reports of
 *     missing records
 * @param epochGap the gap in the metadata
 */
public record ElectionState(boolean comparesLogs, EpochGap epochGap) {
    /** The state of any partition before metadata version 9. */
    public static final ElectionState LEGACY = new ElectionState(false, EpochGap.NONE);
}
