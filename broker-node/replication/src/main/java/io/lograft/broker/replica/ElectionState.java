package io.lograft.broker.replica;

import io.lograft.metadata.command.EpochGap;
import io.lograft.model.BrokerId;
import java.util.Set;

/**
 * What a replica must know of how its partition's next leader would be elected.
 *
 * @param comparesLogs the controller compares the logs of restarted replicas, and so takes epoch gaps and reports of
 *     missing records
 * @param epochGap the gap in the metadata
 * @param absent the replicas that the controller leaves out, because their broker is fenced or their directory offline
 * @param missing the replicas whose logs would count again if they returned, until the leader's next proposal
 */
public record ElectionState(boolean comparesLogs, EpochGap epochGap, Set<BrokerId> absent, Set<BrokerId> missing) {
    /** The state of any partition before metadata version 9. */
    public static final ElectionState LEGACY = new ElectionState(false, EpochGap.NONE, Set.of());

    /** Creates the state of a partition without missing logs. */
    public ElectionState(boolean comparesLogs, EpochGap epochGap, Set<BrokerId> absent) {
        this(comparesLogs, epochGap, absent, Set.of());
    }
}
