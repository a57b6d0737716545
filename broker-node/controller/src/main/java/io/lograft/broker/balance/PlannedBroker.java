package io.lograft.broker.balance;

import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.placement.ReplicaLimit;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A broker in the balancer's {@link PlannedClusterLayout}, with the load that it will have once all moves have ended.
 */
final class PlannedBroker {
    private static final int ARRIVALS_MAX = 20;
    private static final long ARRIVING_BYTES_MAX = 5_000_000_000L;

    private final BrokerImage image;
    private final String rack;
    private final BrokerLoadReport report;
    private final List<PlannedDiskUsage> disks = new ArrayList<>();
    private final boolean acceptsReplicas;
    private BrokerLoad replicas = BrokerLoad.NONE;
    private BrokerLoad leaderships = BrokerLoad.NONE;
    private int heldCount;
    private int replicaRoom;
    private int arrivalCount;
    private long arrivingBytes;
    private double capacity = 1;

    PlannedBroker(BrokerImage image, PlannerInput input) {
        this.image = image;
        this.rack = input.image().rack(image.id());
        this.replicaRoom = ReplicaLimit.room(input.image(), image.id());
        this.report = input.memory().report(image.id());
        this.acceptsReplicas = image.acceptsNewReplicas() && !input.image().isControllerOnly(image.id());
        for (DirectoryId directory : image.directories().usable()) {
            disks.add(report.disks().stream()
                    .filter(disk -> disk.id().equals(directory))
                    .findFirst()
                    .map(PlannedDiskUsage::new)
                    .orElseGet(() -> new PlannedDiskUsage(directory)));
        }
        if (disks.isEmpty()) {
            disks.add(new PlannedDiskUsage(DirectoryId.UNASSIGNED));
        }
    }

    BrokerId id() {
        return image.id();
    }

    BrokerImage image() {
        return image;
    }

    String rack() {
        return rack;
    }

    BrokerLoadReport report() {
        return report;
    }

    List<PlannedDiskUsage> disks() {
        return disks;
    }

    /** Returns true if the cluster metadata allows new replicas on this broker. */
    boolean acceptsReplicas() {
        return acceptsReplicas;
    }

    /** The disk of a replica. One that has no directory yet will probably get the emptiest. */
    PlannedDiskUsage disk(DirectoryId directory) {
        for (PlannedDiskUsage disk : disks) {
            if (disk.id().equals(directory)) {
                return disk;
            }
        }
        return directory.isAssigned()
                ? new PlannedDiskUsage(directory)
                : Collections.min(disks, Comparator.comparingDouble(disk -> disk.peakShare(0)));
    }

    /** The emptiest disk that stays within this share with so many more bytes. A disk without a report has room. */
    Optional<PlannedDiskUsage> diskFor(long bytes, double shareMax) {
        return disks.stream()
                .filter(disk -> image.isHealthy(disk.id()))
                .filter(disk -> image.directories().hasRoom(disk.id()) && disk.peakShare(bytes) <= shareMax)
                .min(Comparator.comparingDouble(disk -> disk.peakShare(bytes)));
    }

    /** The size of its replica at its last report; 0 if it had none. */
    long reportedBytes(PartitionId partition) {
        for (BrokerLoadReport.Disk disk : report.disks()) {
            Long bytes = disk.replicaBytes().get(partition);
            if (bytes != null) {
                return bytes;
            }
        }
        return 0;
    }

    /** The size of all its disks; 0 if that is not known of each. */
    long diskBytes() {
        return disks.stream().allMatch(PlannedDiskUsage::isKnown)
                ? disks.stream().mapToLong(PlannedDiskUsage::totalBytes).sum()
                : 0;
    }

    /** Its disk space as a multiple of the average broker's. */
    double capacity() {
        return capacity;
    }

    void setCapacity(double relativeCapacity) {
        capacity = relativeCapacity;
    }

    BrokerLoad replicas() {
        return replicas;
    }

    /** Returns the load of the partitions for which it is the preferred leader. */
    BrokerLoad leaderships() {
        return leaderships;
    }

    void addReplicaLoad(BrokerLoad replica, int times) {
        replicas = replicas.plus(replica, times);
    }

    void addLeaderLoad(BrokerLoad leadership, int times) {
        leaderships = leaderships.plus(leadership, times);
    }

    /** The replicas that it has now, including those that are leaving. */
    int heldCount() {
        return heldCount;
    }

    void hold() {
        heldCount++;
    }

    /** Returns true if its {@link ReplicaLimit} allows another replica, after those that this plan adds. */
    boolean isBelowReplicaLimit() {
        return replicaRoom > 0;
    }

    /** Counts a replica that this plan adds, or takes that back with -1. */
    void planReplica(int times) {
        replicaRoom -= times;
    }

    /** Counts a replica that is being copied to it, or takes that back with -1. */
    void receive(long bytes, int times) {
        arrivalCount += times;
        arrivingBytes += times * bytes;
    }

    boolean isReceiving() {
        return arrivalCount > 0;
    }

    long arrivingBytes() {
        return arrivingBytes;
    }

    /**
     * Returns true if this broker is already receiving so much that a replica of this size must wait. A broker that
     * receives nothing accepts any size.
     */
    boolean isBusyFor(long bytes) {
        return isReceiving() && (arrivalCount >= ARRIVALS_MAX || arrivingBytes + bytes > ARRIVING_BYTES_MAX);
    }
}
