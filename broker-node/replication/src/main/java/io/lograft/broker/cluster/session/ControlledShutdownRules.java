package io.lograft.broker.cluster.session;

import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;

/**
 * Makes two decisions for a broker's controlled shutdown: whether the broker may start to give up its leaderships and
 * ISR memberships, and whether the transfer of its leaderships is complete. Does no I/O.
 */
final class ControlledShutdownRules {
    private ControlledShutdownRules() {}

    /**
     * Returns true if a partition would have too few in-sync replicas without this broker, while a live replica is
     * still catching up, for example after a restart. Writes would fail until it has caught up.
     */
    static boolean isTooSoon(ClusterImage image, BrokerId self) {
        for (TopicImage topic : image.hostedTopics()) {
            for (PartitionImage partition : topic.partitions()) {
                if (partition.isr().contains(self)
                        && partition.isr().size() == topic.effectiveMinIsr(partition)
                        && hasCatchingUpReplica(image, partition)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns true if no partition that this broker leads could be led by another broker instead. */
    static boolean isDone(ClusterImage image, BrokerId self) {
        return image.hostedTopics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .filter(partition -> partition.isLedBy(self))
                .noneMatch(partition -> partition.isr().stream()
                        .anyMatch(member -> image.broker(member)
                                .filter(BrokerImage::isAvailable)
                                .isPresent()));
    }

    /**
     * Returns true if an available replica is outside the ISR. Ignores replicas added by a reassignment, which may take
     * hours.
     */
    private static boolean hasCatchingUpReplica(ClusterImage image, PartitionImage partition) {
        return partition.formerReplicas().stream()
                .filter(replica -> !partition.isr().contains(replica.broker()))
                .anyMatch(replica -> image.broker(replica.broker())
                        .filter(BrokerImage::isAvailable)
                        .isPresent());
    }
}
