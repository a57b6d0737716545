package io.lograft.broker.balance;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Map;

/**
 * A broker's report of its disk usage and partition traffic, for the balancer.
 *
 * @param rates the traffic of the partitions that it leads
 * @param isMovingBetweenDisks it is copying a replica between its log directories
 */
public record BrokerLoadReport(List<Disk> disks, Map<PartitionId, Rates> rates, boolean isMovingBetweenDisks) {
    /** Stands for the report of a broker that has sent none. */
    public static final BrokerLoadReport NONE = new BrokerLoadReport(List.of(), Map.of(), false);

    /**
     * A log directory.
     *
     * @param totalBytes of its disk; 0 or less if that is not known
     */
    public record Disk(DirectoryId id, long totalBytes, long usableBytes, Map<PartitionId, Long> replicaBytes) {}

    /** Bytes a second that clients write to a partition and read from it. */
    public record Rates(double written, double read) {
        static final Rates NONE = new Rates(0, 0);
    }
}
