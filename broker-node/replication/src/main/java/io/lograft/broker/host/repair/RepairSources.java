package io.lograft.broker.host.repair;

import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The other copies of a partition, according to the newest metadata.
 *
 * @param reachable the sources to ask, in this order
 * @param down the sources that cannot be asked now
 * @param standIns the live in-sync replicas, if writes could continue on them without this replica; otherwise none
 */
public record RepairSources(List<RepairSource> reachable, List<RepairSource> down, List<BrokerId> standIns) {
    /**
     * Returns the sources of a broker's replica, or empty if its partition is deleted. Any broker may have a kept copy, because the
     * metadata does not tell where replicas were before.
     */
    public static Optional<RepairSources> of(ClusterImage image, BrokerId self, PartitionId id) {
        return image.hostedPartition(id).map(partition -> {
            List<RepairSource> reachable = new ArrayList<>();
            List<RepairSource> down = new ArrayList<>();
            List<BrokerId> peers = partition.replicaIds().stream()
                    .filter(peer -> !peer.equals(self))
                    .toList();
            peers.forEach(peer -> (isLive(image, peer) ? reachable : down).add(new RepairSource.Replica(peer)));
            if (image.remote().log(id).extent().hasRecords()) {
                reachable.add(new RepairSource.Bucket());
            }
            for (BrokerImage broker : image.brokers().values()) {
                if (broker.isLive() || broker.id().equals(self)) {
                    reachable.add(new RepairSource.KeptCopies(broker.id()));
                } else if (!peers.contains(broker.id())) {
                    down.add(new RepairSource.KeptCopies(broker.id()));
                }
            }
            List<BrokerId> inSync = peers.stream()
                    .filter(peer -> isLive(image, peer) && partition.isr().contains(peer))
                    .toList();
            int minimum = image.hostedTopic(id.topic()).orElseThrow().effectiveMinIsr(partition);
            return new RepairSources(
                    List.copyOf(reachable), List.copyOf(down), inSync.size() >= minimum ? inSync : List.of());
        });
    }

    private static boolean isLive(ClusterImage image, BrokerId broker) {
        return image.broker(broker).filter(BrokerImage::isLive).isPresent();
    }
}
