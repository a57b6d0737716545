package io.lograft.broker.host.scrub;

import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A read-only view of a log directory's replicas and of their peers on other brokers. {@link ScrubCore} uses it in the
 * background scan that finds and repairs corrupt batches.
 */
public interface ScrubReplicaView {
    /** The replicas that run in the directory. */
    Stream<PartitionId> replicas();

    /** The first offset of the replica's files; 0 if it does not run. */
    long startOffset(PartitionId id);

    /** Returns the partition's other replicas, or empty if it is deleted or has no replica in this directory. */
    Optional<Peers> others(PartitionId id);

    /**
     * The other replicas of a partition.
     *
     * @param live their brokers, as far as they are live
     * @param inSync the members of the ISR among those
     * @param minimum the size of the ISR that writes need
     */
    record Peers(List<BrokerId> live, List<BrokerId> inSync, int minimum) {
        /** The replicas that could stand in for this one. There are none if writes would stop without it. */
        List<BrokerId> standIns() {
            return inSync.size() >= minimum ? inSync : List.of();
        }
    }
}
