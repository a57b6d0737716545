package io.lograft.broker.monitoring;

import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.List;

/**
 * Finds the partition leaders that Kafka clients cannot reach because their broker has no Kafka address of its own. If
 * two brokers advertise the same address, clients reach only one of them. The check applies only to clusters that serve
 * Kafka's protocol. Pure.
 */
public final class KafkaUnreachableLeaderFinder {
    private KafkaUnreachableLeaderFinder() {}

    /** The brokers that lead partitions and have no Kafka address of their own, ascending. */
    public static List<BrokerId> of(ClusterImage image) {
        List<BrokerImage> live =
                image.brokers().values().stream().filter(BrokerImage::isLive).toList();
        if (live.stream().allMatch(broker -> broker.kafkaAddresses().isEmpty())) {
            return List.of();
        }
        return live.stream()
                .filter(broker -> !hasOwnAddress(broker, live))
                .map(BrokerImage::id)
                .filter(id -> isLeader(id, image))
                .toList();
    }

    private static boolean hasOwnAddress(BrokerImage broker, List<BrokerImage> live) {
        return broker.kafkaAddresses().stream()
                .anyMatch(address -> live.stream()
                        .filter(other -> !other.id().equals(broker.id()))
                        .noneMatch(other -> other.kafkaAddresses().contains(address)));
    }

    private static boolean isLeader(BrokerId broker, ClusterImage image) {
        return image.topics().stream()
                .filter(topic -> !topic.isProbe())
                .flatMap(topic -> topic.partitions().stream())
                .anyMatch(partition -> partition.isLedBy(broker));
    }
}
