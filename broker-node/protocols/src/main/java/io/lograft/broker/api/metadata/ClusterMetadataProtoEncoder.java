package io.lograft.broker.api.metadata;

import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.broker.service.ClusterState;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.ReplicaAssignment;
import io.lograft.metadata.control.PartitionWaitTracker;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.OffsetGaps;
import io.lograft.proto.v1.BrokerDescription;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.PartitionDescription;
import io.lograft.proto.v1.TopicDescription;
import io.lograft.proto.v1.TopicSummary;
import io.lograft.wire.WireBytes;
import java.util.List;
import java.util.Locale;

/** Converts the brokers, topics and partitions of the metadata image to gRPC messages for clients. */
public final class ClusterMetadataProtoEncoder {
    private ClusterMetadataProtoEncoder() {}

    /** Returns a broker's description, without its replica and leader counts. */
    static BrokerDescription.Builder broker(BrokerImage broker, ClusterState state) {
        BrokerDescription.Builder description = BrokerDescription.newBuilder();
        state.externalAddress(broker.id())
                .ifPresent(address -> description.setExternalEndpoint(endpoint(broker.id(), address)));
        broker.verdicts()
                .forEach(verdict -> description
                        .addSicknessesBuilder()
                        .setKind(word(verdict.kind()))
                        .setStage(word(verdict.stage()))
                        .setDirectoryId(
                                verdict.directory().isAssigned()
                                        ? verdict.directory().toString()
                                        : "")
                        .setDescription(verdict.describe(broker.id()))
                        .setSinceMs(verdict.sinceMs()));
        return description
                .setEndpoint(endpoint(broker.id(), broker.address()))
                .setFenced(broker.fenced())
                .setBrokerEpoch(broker.epoch())
                .setIsVoter(state.voters().contains(broker.id()))
                .setIsController(state.controller().filter(broker.id()::equals).isPresent())
                .setDraining(broker.draining())
                .setControllerOnly(state.image().isControllerOnly(broker.id()))
                .setRack(state.image().rack(broker.id()))
                .setOfflineDirectories(broker.directories().offlineIds().size())
                .setFullDirectories(broker.directories().full().size());
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static BrokerEndpoint.Builder endpoint(BrokerId broker, BrokerAddress address) {
        return BrokerEndpoint.newBuilder()
                .setBrokerId(broker.value())
                .setHost(address.host())
                .setPort(address.port());
    }

    static TopicSummary summary(TopicImage topic) {
        return TopicSummary.newBuilder()
                .setName(topic.name())
                .setTopicId(WireBytes.topicId(topic.id()))
                .setPartitionCount(topic.partitions().size())
                .setReplicationFactor(topic.replicationFactor())
                .setInternal(topic.internal())
                .build();
    }

    public static TopicDescription.Builder topic(TopicImage topic) {
        TopicDescription.Builder description = TopicDescription.newBuilder()
                .setName(topic.name())
                .setTopicId(WireBytes.topicId(topic.id()))
                .setInternal(topic.internal())
                .setIncarnation(topic.incarnation())
                .putAllPartitionsAddedMs(topic.growth().partitionsAddedMs())
                .putAllConfigs(topic.ownSettings());
        for (PartitionImage partition : topic.partitions()) {
            description.addPartitions(partition(partition, topic.growth().gapsOf(partition.partition())));
        }
        return description;
    }

    /**
     * Adds what the partitions wait for, and which unclean epochs lost nothing. That depends on the brokers and the
     * uploads too, so a watch of the topic would miss changes.
     */
    static TopicDescription topicWithWaits(ClusterImage image, TopicImage topic) {
        TopicDescription.Builder description = topic(topic);
        for (PartitionImage partition : topic.partitions()) {
            PartitionWaitTracker.reasonOf(image, topic, partition)
                    .ifPresent(reason -> description
                            .getPartitionsBuilder(partition.partition())
                            .setWaitReason(reason.name()));
            description
                    .getPartitionsBuilder(partition.partition())
                    .setIsUncleanEpochLossless(topic.growth().isLossless(partition.lastUncleanEpoch()));
        }
        return description.build();
    }

    static TopicDescription unknownTopic(String name) {
        return TopicDescription.newBuilder()
                .setName(name)
                .setFailure(GrpcItemFailureBuilder.of(
                        ErrorCode.UNKNOWN_TOPIC,
                        "no topic has the name '" + TopicNameAndConfigValidator.abbreviate(name) + "'"))
                .build();
    }

    private static PartitionDescription partition(PartitionImage partition, OffsetGaps gaps) {
        PartitionDescription.Builder description = PartitionDescription.newBuilder()
                .setPartition(partition.partition())
                .setLeader(partition.leader())
                .setLeaderEpoch(partition.leaderEpoch())
                .setPartitionEpoch(partition.partitionEpoch())
                .addAllReplicas(numbers(partition.replicaIds()))
                .addAllIsr(numbers(partition.isr()))
                .addAllEligible(numbers(partition.eligible()))
                .addAllDoubtful(numbers(partition.doubtful()))
                .addAllMissingLogs(numbers(partition.missingLogs()))
                .addAllOffsetGaps(gaps.bounds())
                .setLastUncleanEpoch(partition.lastUncleanEpoch());
        partition
                .reassignment()
                .ifPresent(change -> description
                        .getReassignmentBuilder()
                        .addAllFormerReplicas(numbers(partition.formerReplicas().stream()
                                .map(ReplicaAssignment::broker)
                                .toList()))
                        .addAllTargetReplicas(numbers(change.target()))
                        .setThrottleBytesPerSecond(change.throttleBytesPerSecond()));
        return description.build();
    }

    static List<Integer> numbers(List<BrokerId> ids) {
        return ids.stream().map(BrokerId::value).toList();
    }
}
