package io.lograft.broker.service;

import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.Optional;

/** The leaders of partitions, as this broker knows them. Safe for use by several threads. */
public interface Leaderships {

    /**
     * Why a call about this partition cannot be served by a broker that has no replica of it, or leads it no more, with
     * the current leader and its epoch.
     */
    Absence absence(PartitionId partition);

    /** The newest leader epoch of that partition; -1 where there is no such partition. */
    default int leaderEpoch(PartitionId partition) {
        return absence(partition).leaderEpoch();
    }

    /** The rack of a broker; empty for none. */
    default String rack(BrokerId broker) {
        return "";
    }

    /**
     * A partition that this broker has no replica of.
     *
     * @param code UNKNOWN_TOPIC, UNKNOWN_PARTITION or NOT_LEADER
     */
    record Absence(ErrorCode code, String message, Optional<BrokerId> leader, int leaderEpoch) {}
}
