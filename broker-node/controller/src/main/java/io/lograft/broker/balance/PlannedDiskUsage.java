package io.lograft.broker.balance;

import io.lograft.metadata.command.DirectoryId;
import java.util.Map;

/**
 * A log directory in {@link PlannedClusterLayout}, the model on which the balancer plans replica moves. Its disk usage
 * is what the broker last reported, corrected for moves that the report does not show yet. Without the correction,
 * several planning rounds could fill the same free space.
 */
final class PlannedDiskUsage {
    private final DirectoryId id;
    private final long totalBytes;
    private final long replicaBytes;
    private long peakBytes;
    private long settledBytes;

    /** A directory without a report. */
    PlannedDiskUsage(DirectoryId id) {
        this(new BrokerLoadReport.Disk(id, 0, 0, Map.of()));
    }

    PlannedDiskUsage(BrokerLoadReport.Disk report) {
        id = report.id();
        totalBytes = report.totalBytes();
        replicaBytes = report.replicaBytes().values().stream()
                .mapToLong(Long::longValue)
                .sum();
        peakBytes = totalBytes - report.usableBytes();
        settledBytes = peakBytes - replicaBytes;
    }

    DirectoryId id() {
        return id;
    }

    boolean isKnown() {
        return totalBytes > 0;
    }

    long totalBytes() {
        return totalBytes;
    }

    /** The share that replicas take, as opposed to other files. */
    double replicaShare() {
        return share(replicaBytes);
    }

    /** How full it is if all arriving replicas and these bytes are there before any replica has left. */
    double peakShare(long moreBytes) {
        return share(peakBytes + moreBytes);
    }

    /** How full it is once all moves have ended. */
    double settledShare() {
        return share(settledBytes);
    }

    private double share(long bytes) {
        return isKnown() ? (double) bytes / totalBytes : 0;
    }

    /** Adds bytes that are yet to be copied here to the peak usage. */
    void expect(long bytes) {
        peakBytes += bytes;
    }

    /** Adds bytes to the usage after all moves. */
    void keep(long bytes) {
        settledBytes += bytes;
    }
}
