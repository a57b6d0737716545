package io.lograft.broker.report;

import io.lograft.client.TopicDescription;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;

/** Describes a topic for a {@link HealthSnapshot} from the metadata alone, so without logs, throttles and waits. Pure. */
public final class TopicImageDescriber {
    private TopicImageDescriber() {}

    public static TopicDescription describe(TopicImage topic) {
        return new TopicDescription(
                topic.name(),
                topic.id(),
                topic.partitions().stream().map(TopicImageDescriber::describe).toList(),
                topic.ownSettings(),
                topic.internal());
    }

    private static TopicDescription.Partition describe(PartitionImage partition) {
        return new TopicDescription.Partition(
                partition.partition(),
                partition.leader(),
                partition.leaderEpoch(),
                partition.partitionEpoch(),
                numbers(partition.replicaIds()),
                numbers(partition.isr()),
                numbers(partition.eligible()),
                numbers(partition.doubtful()),
                partition.lastUncleanEpoch(),
                Optional.empty(),
                partition
                        .reassignment()
                        .map(move -> new TopicDescription.Reassignment(
                                partition.formerReplicas().stream()
                                        .map(replica -> replica.broker().value())
                                        .toList(),
                                numbers(move.target()),
                                0)),
                List.of(),
                Optional.empty(),
                numbers(partition.missingLogs()),
                false);
    }

    private static List<Integer> numbers(List<BrokerId> ids) {
        return ids.stream().map(BrokerId::value).toList();
    }
}
