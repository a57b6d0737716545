package io.lograft.broker.host;

import io.lograft.broker.cluster.LogDirectoryControllerLink;
import io.lograft.broker.host.scrub.ScrubReplicaView;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Gives the scrub (the background check of stored data for damage) the replicas of one log directory, and the live
 * brokers that hold other copies according to the newest metadata.
 */
record DirectoryScrubView(LogDirectoryControllerLink controller, LogDirectoryRegistry.Host host)
        implements ScrubReplicaView {
    @Override
    public Stream<PartitionId> replicas() {
        return host.replicas().replicas().stream().map(ReplicaRuntime::id);
    }

    @Override
    public long startOffset(PartitionId id) {
        return host.replicas()
                .replica(id)
                .map(replica -> replica.log().logStartOffset())
                .orElse(0L);
    }

    @Override
    public Optional<Peers> others(PartitionId id) {
        ClusterImage image = controller.image();
        BrokerId self = controller.registration().id();
        return image.hostedPartition(id)
                .filter(partition -> partition
                        .replica(self)
                        .filter(own -> own.directory().equals(host.id()))
                        .isPresent())
                .map(partition -> {
                    List<BrokerId> live = partition.replicaIds().stream()
                            .filter(peer -> !peer.equals(self)
                                    && image.broker(peer)
                                            .filter(BrokerImage::isLive)
                                            .isPresent())
                            .toList();
                    return new Peers(
                            live,
                            live.stream().filter(partition.isr()::contains).toList(),
                            image.hostedTopic(id.topic()).orElseThrow().effectiveMinIsr(partition));
                });
    }
}
