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

    /** Returns true if the broker can stop without a pause of writes that a short wait would prevent. */
    static boolean isDone(ClusterImage image, BrokerId self) {
        return image.hostedTopics().stream()
                .allMatch(topic -> topic.partitions().stream()
                        .noneMatch(partition -> partition.isLedBy(self)
                                ? partition.isr().stream().anyMatch(member -> isAvailable(image, member))
                                : awaitsConfirmation(image, topic, partition, self)));
    }

    /**
     * Returns true if the leader is about to confirm its ISR without this broker. It commits nothing until then, and this
     * broker may be the controller that it needs for that.
     */
    private static boolean awaitsConfirmation(
            ClusterImage image, TopicImage topic, PartitionImage partition, BrokerId self) {
        return partition.eligible().contains(self)
                && partition.hasLeader()
                && !topic.isBelowMinimum(partition)
                && isAvailable(image, new BrokerId(partition.leader()));
    }

    private static boolean isAvailable(ClusterImage image, BrokerId broker) {
        return image.broker(broker).filter(BrokerImage::isAvailable).isPresent();
    }

    /**
     * Returns true if an available replica is outside the ISR. Ignores replicas added by a reassignment, which may take
     * hours.
     */
    private static boolean hasCatchingUpReplica(ClusterImage image, PartitionImage partition) {
        return partition.formerReplicas().stream()
                .filter(replica -> !partition.isr().contains(replica.broker()))
                .anyMatch(replica -> isAvailable(image, replica.broker()));
    }
}
