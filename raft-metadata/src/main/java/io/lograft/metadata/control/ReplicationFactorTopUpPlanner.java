package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MoveReason;
import io.lograft.metadata.command.PartitionTarget;
import io.lograft.metadata.command.TopicGrowth;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.placement.TopicPlacement;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Plans the reassignments that bring a topic up to the default replication factor, if it was created with fewer
 * replicas because brokers were down.
 */
public final class ReplicationFactorTopUpPlanner {
    /** The limit for one command; the next one continues. */
    private static final int PARTITIONS_MAX = 1_000;

    private ReplicationFactorTopUpPlanner() {}

    /**
     * Returns a {@code TopicGrowth} with the replication factor that a new topic has yet to reach, if any. A factor
     * that the client specified is never raised.
     */
    static TopicGrowth of(ClusterImage image, MetadataCommand.CreateTopic command, int replicaCount) {
        int usual = Math.min(
                command.defaults().replicationFactor(), image.replicaBrokers().size());
        boolean isShort = command.replicationFactor() == 0 && replicaCount < usual;
        return isShort ? TopicGrowth.NONE.withWantedReplicas(usual) : TopicGrowth.NONE;
    }

    /** Returns true if {@link MetadataCommand.AddMissingReplicas} would change the metadata. */
    public static boolean isDue(ClusterImage image) {
        return !decide(image, PartitionChangeBuilder::new).records().isEmpty();
    }

    static MetadataCommandResult decide(ClusterImage image, PartitionChangeBuilder.Factory drafts) {
        List<MetadataRecord> records = new ArrayList<>();
        List<PartitionTarget> targets = new ArrayList<>();
        for (TopicImage topic : image.hostedTopics()) {
            int wanted = topic.growth().wantedReplicaCount();
            if (wanted == 0) {
                continue;
            }
            if (topic.partitions().stream().allMatch(partition -> partition.wantedReplicaCount() >= wanted)) {
                records.add(
                        topic.withGrowth(topic.growth().withWantedReplicas(0)).toRecord());
            }
            topic.partitions().stream()
                    .filter(partition ->
                            partition.hasLeader() && partition.reassignment().isEmpty())
                    .flatMap(partition -> target(image, topic, partition).stream())
                    .limit(PARTITIONS_MAX - targets.size())
                    .forEach(targets::add);
        }
        if (!targets.isEmpty()) {
            long throttle = DynamicSettings.joiningBytesPerSecond(image);
            records.addAll(ReassignmentCommandHandler.decide(
                            image,
                            new MetadataCommand.ReassignPartitions(targets, throttle, false),
                            MoveReason.MISSING_REPLICA,
                            drafts)
                    .records());
        }
        return new MetadataCommandResult(records, MetadataCommandReply.OK);
    }

    /** Stops adding replicas to a topic if an operator's reassignment reduces the replicas of one of its partitions. */
    static MetadataCommandResult cancelIfReplicasReduced(ClusterImage image, MetadataCommandResult reassigned) {
        Set<MetadataRecord> topics = new LinkedHashSet<>();
        for (MetadataRecord record : reassigned.records()) {
            if (record instanceof MetadataRecord.PartitionRecord partition) {
                TopicImage topic = image.hostedTopic(partition.id().topic()).orElseThrow();
                int count = partition
                        .reassignment()
                        .map(move -> move.target().size())
                        .orElse(partition.replicas().size());
                if (topic.growth().wantedReplicaCount() > 0
                        && count
                                < image.hostedPartition(partition.id())
                                        .orElseThrow()
                                        .wantedReplicaCount()) {
                    topics.add(topic.withGrowth(topic.growth().withWantedReplicas(0))
                            .toRecord());
                }
            }
        }
        return new MetadataCommandResult(
                Stream.concat(reassigned.records().stream(), topics.stream()).toList(), reassigned.reply());
    }

    private static Optional<PartitionTarget> target(ClusterImage image, TopicImage topic, PartitionImage partition) {
        List<BrokerId> replicas = TopicPlacement.complete(image, topic, partition);
        return replicas.size() > partition.replicas().size()
                ? Optional.of(new PartitionTarget(new PartitionId(topic.id(), partition.partition()), replicas))
                : Optional.empty();
    }
}
