package io.lograft.metadata.control;

import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Checks that it is safe to drain a broker, that is, to take it out of all leaderships and ISRs. Every partition with
 * the broker in its ISR must still have its minimum ISR size afterwards.
 */
final class DrainSafetyChecker {
    private static final int NAMED_MAX = 5;

    private DrainSafetyChecker() {}

    /** Returns a refusal, or empty if the broker may be drained or is already draining. */
    static Optional<MetadataCommandResult> check(ClusterImage image, BrokerImage broker) {
        if (broker.fenced()) {
            return Optional.of(MetadataCommandResult.refused(
                    ErrorCode.BROKER_FENCED, "broker " + broker.id() + " is fenced, so it has no leaderships to move"));
        }
        if (broker.draining()) {
            return Optional.empty();
        }
        List<String> harmed = new ArrayList<>();
        int count = 0;
        for (TopicImage topic : image.hostedTopics()) {
            for (PartitionImage partition : topic.partitions()) {
                if (!partition.isr().contains(broker.id())) {
                    continue;
                }
                int left = othersInSync(image, topic, partition, broker.id());
                if (left < topic.effectiveMinIsr(partition)) {
                    count++;
                    if (harmed.size() < NAMED_MAX) {
                        harmed.add(topic.name() + "-" + partition.partition() + " (" + left + " of at least "
                                + topic.effectiveMinIsr(partition) + ")");
                    }
                }
            }
        }
        return count == 0
                ? Optional.empty()
                : Optional.of(MetadataCommandResult.refused(
                        ErrorCode.UNSAFE_CHANGE,
                        "without broker " + broker.id() + " too few members would be left in the ISR of "
                                + Amount.of(count, "partition") + ", which could not commit then: "
                                + String.join(", ", harmed)
                                + (count > harmed.size() ? ", ..." : "")));
    }

    private static int othersInSync(ClusterImage image, TopicImage topic, PartitionImage partition, BrokerId broker) {
        return new LeaderAndIsrSelector(image)
                .successors(new PartitionChangeBuilder(topic, partition), partition.isr(), broker)
                .size();
    }
}
