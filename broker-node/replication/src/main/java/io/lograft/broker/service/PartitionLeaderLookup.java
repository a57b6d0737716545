package io.lograft.broker.service;

import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.Optional;

/** Looks up partitions' leaders and leader epochs in this broker's metadata. Thread-safe. */
public interface PartitionLeaderLookup {

    /**
     * Returns the error for a request to a partition that this broker does not host or lead, with the current leader
     * and epoch.
     */
    NotLeaderError notLeaderError(PartitionId partition);

    /** The newest leader epoch of that partition; -1 where there is no such partition. */
    default int leaderEpoch(PartitionId partition) {
        return notLeaderError(partition).leaderEpoch();
    }

    /** Returns true if the partition is known to have another leader than this broker. It is asked for each batch. */
    default boolean isLedByOther(PartitionId partition, BrokerId broker) {
        return false;
    }

    /** The rack of a broker; empty for none. */
    default String rack(BrokerId broker) {
        return "";
    }

    /**
     * The error for a partition that this broker cannot serve, with a leader hint.
     *
     * @param code UNKNOWN_TOPIC, UNKNOWN_PARTITION or NOT_LEADER
     */
    record NotLeaderError(ErrorCode code, String message, Optional<BrokerId> leader, int leaderEpoch) {}
}
