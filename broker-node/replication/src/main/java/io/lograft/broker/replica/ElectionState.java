package io.lograft.broker.replica;

import io.lograft.metadata.command.EpochGap;
import io.lograft.model.BrokerId;
import java.util.Set;

/**
 * What a replica must know of how its partition's next leader would be elected.
 *
 * @param epochGap the gap in the metadata
 * @param absent the replicas that the controller leaves out, because their broker is fenced or their directory offline
 * @param missing the replicas whose logs would count again if they returned, until the leader's next proposal
 */
public record ElectionState(EpochGap epochGap, Set<BrokerId> absent, Set<BrokerId> missing) {
    /** The state of a partition that has no gap, and all its replicas. */
    public static final ElectionState NONE = new ElectionState(EpochGap.NONE, Set.of(), Set.of());
}
