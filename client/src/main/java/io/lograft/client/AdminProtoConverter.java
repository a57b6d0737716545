package io.lograft.client;

import io.lograft.client.transport.ClientRpcSender;
import io.lograft.model.AddressText;
import io.lograft.model.ErrorCode;
import io.lograft.model.OffsetGaps;
import io.lograft.model.PartitionWaitReason;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.BrokerDescription;
import io.lograft.proto.v1.CreateTopicsRequest;
import io.lograft.proto.v1.DeleteRecordsRequest;
import io.lograft.proto.v1.DeleteRecordsResponse;
import io.lograft.proto.v1.DescribeClusterResponse;
import io.lograft.proto.v1.DescribeQuorumResponse;
import io.lograft.proto.v1.DescribeTopicsResponse;
import io.lograft.proto.v1.DrainBrokerResponse;
import io.lograft.proto.v1.ElectionResult;
import io.lograft.proto.v1.Failure;
import io.lograft.proto.v1.LogState;
import io.lograft.proto.v1.PartitionDescription;
import io.lograft.proto.v1.PartitionReassignment;
import io.lograft.proto.v1.RecordDeletion;
import io.lograft.proto.v1.RecordDeletionResult;
import io.lograft.proto.v1.ReplicaState;
import io.lograft.proto.v1.TopicResult;
import io.lograft.proto.v1.TopicSummary;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.WireBytes;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Converts between the Protobuf messages of the admin and metadata services and the SDK's public types. Pure. */
final class AdminProtoConverter {
    private AdminProtoConverter() {}

    static LograftException exception(Failure failure) {
        return new LograftException(ErrorCodes.read(failure));
    }

    static TopicListing listing(TopicSummary topic) {
        return new TopicListing(
                topic.getName(),
                WireBytes.topicId(topic.getTopicId()),
                topic.getPartitionCount(),
                topic.getReplicationFactor(),
                topic.getInternal(),
                "");
    }

    /** Converts the topics of a response, or throws the error of the first failed topic. */
    static List<TopicDescription> topics(DescribeTopicsResponse reply) {
        return reply.getTopicsList().stream().map(AdminProtoConverter::topic).toList();
    }

    private static TopicDescription topic(io.lograft.proto.v1.TopicDescription topic) {
        if (topic.hasFailure()) {
            throw exception(topic.getFailure());
        }
        return new TopicDescription(
                topic.getName(),
                WireBytes.topicId(topic.getTopicId()),
                topic.getPartitionsList().stream()
                        .map(AdminProtoConverter::partition)
                        .toList(),
                Map.copyOf(topic.getConfigsMap()),
                topic.getInternal());
    }

    private static TopicDescription.Partition partition(PartitionDescription partition) {
        return new TopicDescription.Partition(
                partition.getPartition(),
                partition.getLeader(),
                partition.getLeaderEpoch(),
                partition.getPartitionEpoch(),
                List.copyOf(partition.getReplicasList()),
                List.copyOf(partition.getIsrList()),
                List.copyOf(partition.getEligibleList()),
                List.copyOf(partition.getDoubtfulList()),
                partition.hasLastUncleanEpoch() ? partition.getLastUncleanEpoch() : -1,
                partition.hasLogState()
                        ? Optional.of(log(partition.getLogState(), new OffsetGaps(partition.getOffsetGapsList())))
                        : Optional.empty(),
                partition.hasReassignment() ? Optional.of(reassignment(partition.getReassignment())) : Optional.empty(),
                partition.getReplicaStatesList().stream()
                        .map(AdminProtoConverter::replica)
                        .toList(),
                PartitionWaitReason.named(partition.getWaitReason()),
                partition.getMissingLogsList(),
                partition.getIsUncleanEpochLossless());
    }

    private static TopicDescription.Reassignment reassignment(PartitionReassignment reassignment) {
        return new TopicDescription.Reassignment(
                List.copyOf(reassignment.getFormerReplicasList()),
                List.copyOf(reassignment.getTargetReplicasList()),
                reassignment.getThrottleBytesPerSecond());
    }

    private static TopicDescription.Replica replica(ReplicaState state) {
        return new TopicDescription.Replica(
                state.getBrokerId(), state.getLogStartOffset(), state.getLogEndOffset(), state.getSizeBytes());
    }

    private static TopicDescription.Log log(LogState state, OffsetGaps gaps) {
        return new TopicDescription.Log(
                state.getLogStartOffset(),
                state.getHighWatermark(),
                state.getLogEndOffset(),
                state.getSizeBytes(),
                state.hasLastStableOffset() ? state.getLastStableOffset() : state.getHighWatermark(),
                state.hasRemoteEndOffset()
                        ? Optional.of(new TopicDescription.Remote(
                                state.getLocalStartOffset(), state.getRemoteEndOffset(), state.getRemoteBytes()))
                        : Optional.empty(),
                gaps,
                state.getHoldsList().stream()
                        .map(hold -> new TopicDescription.Hold(
                                hold.getReason(),
                                hold.getFromOffset(),
                                Optional.of(hold.getUntilMs())
                                        .filter(ms -> ms > 0)
                                        .map(Instant::ofEpochMilli),
                                hold.getDescription()))
                        .toList(),
                Optional.of(state.getCompaction())
                        .filter(done -> state.hasCompaction())
                        .map(done -> new TopicDescription.Compaction(
                                done.getCleanedTo(),
                                done.getTombstonesGoneBelow(),
                                Duration.ofMillis(done.getDeleteRetentionMs()))));
    }

    static ClusterDescription cluster(DescribeClusterResponse cluster) {
        return new ClusterDescription(
                cluster.getClusterId(),
                cluster.getAnsweredBy(),
                cluster.getControllerId(),
                cluster.getBrokersList().stream()
                        .map(AdminProtoConverter::broker)
                        .toList(),
                cluster.getMetadataVersion(),
                cluster.getMetadataIndex(),
                List.copyOf(cluster.getVotersList()),
                cluster.getTopicCount(),
                cluster.getPartitionCount(),
                cluster.getUnderReplicatedPartitions(),
                cluster.getOfflinePartitions(),
                cluster.getBelowMinimumPartitions(),
                new ClusterDescription.Examples(
                        List.copyOf(cluster.getUnderReplicatedExamplesList()),
                        List.copyOf(cluster.getOfflineExamplesList()),
                        List.copyOf(cluster.getBelowMinimumExamplesList())),
                new ClusterDescription.Gaps(
                        cluster.getWantedVoterCount(),
                        List.copyOf(cluster.getMissingVotersList()),
                        List.copyOf(cluster.getUnreachableLeadersList()),
                        cluster.getAwaitsResume(),
                        cluster.getDeletionsPaused()));
    }

    private static ClusterDescription.Broker broker(BrokerDescription broker) {
        return new ClusterDescription.Broker(
                broker.getEndpoint().getBrokerId(),
                broker.getEndpoint().getHost(),
                broker.getEndpoint().getPort(),
                broker.getFenced(),
                broker.getBrokerEpoch(),
                broker.getIsVoter(),
                broker.getIsController(),
                broker.getReplicaCount(),
                broker.getLeaderCount(),
                broker.getDraining(),
                broker.getOfflineDirectories(),
                broker.getFullDirectories(),
                broker.getRack(),
                broker.getControllerOnly(),
                broker.getSicknessesList().stream()
                        .map(one -> new ClusterDescription.Sickness(
                                one.getKind(),
                                one.getStage(),
                                one.getDirectoryId(),
                                one.getDescription(),
                                Instant.ofEpochMilli(one.getSinceMs())))
                        .toList());
    }

    static LeaderElection election(ElectionResult result) {
        return new LeaderElection(
                result.getPartition(),
                result.getLeader(),
                result.getLeaderEpoch(),
                result.hasFailure() ? Optional.of(exception(result.getFailure())) : Optional.empty(),
                result.getIsClean());
    }

    static BrokerDrain drain(int brokerId, DrainBrokerResponse drain) {
        return new BrokerDrain(
                brokerId,
                drain.getBrokerEpoch(),
                drain.getPartitionsChanged(),
                drain.getLeadershipsLeft(),
                drain.getInSyncLeft());
    }

    static BrokerFencing fencing(io.lograft.proto.v1.BrokerFencing broker) {
        return new BrokerFencing(
                broker.getEndpoint().getBrokerId(),
                AddressText.of(
                        broker.getEndpoint().getHost(), broker.getEndpoint().getPort()),
                broker.getBrokerEpoch(),
                broker.getFenced(),
                broker.getDraining(),
                broker.getReason(),
                broker.getSinceMs() < 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(broker.getSinceMs())),
                broker.getLeaderCount(),
                broker.getInSyncCount());
    }

    static QuorumDescription quorum(DescribeQuorumResponse quorum) {
        return new QuorumDescription(
                quorum.getLeaderId(),
                quorum.getTerm(),
                quorum.getCommitIndex(),
                quorum.getAppliedIndex(),
                quorum.getSnapshotIndex(),
                quorum.getVotersList().stream()
                        .map(voter -> new QuorumDescription.Voter(
                                voter.getBrokerId(),
                                voter.getAddress(),
                                voter.getMatchIndex(),
                                voter.getLag(),
                                voter.getSilentMs(),
                                voter.getStalled(),
                                voter.getDirectoryId(),
                                voter.getHasNewDirectory()))
                        .toList(),
                quorum.getWrongClocksList().stream()
                        .map(clock ->
                                new QuorumDescription.Clock(clock.getBrokerId(), Duration.ofMillis(clock.getAheadMs())))
                        .toList(),
                new QuorumDescription.Conflicts(
                        List.copyOf(quorum.getDifferingVotersList()),
                        List.copyOf(quorum.getBrokersWithNewerMetadataList()),
                        List.copyOf(quorum.getBrokersWithUnknownLogsList())));
    }

    static TopicListing listing(TopicResult result) {
        return new TopicListing(
                result.getName(),
                WireBytes.topicId(result.getTopicId()),
                result.getPartitionCount(),
                result.getReplicationFactor(),
                false,
                result.getWarning());
    }

    /** Returns the error of the first topic, or null if it succeeded. */
    static io.lograft.model.Failure firstFailure(List<TopicResult> results) {
        if (results.isEmpty()) {
            return new io.lograft.model.Failure(ErrorCode.INTERNAL, "the broker sent an empty response");
        }
        return results.getFirst().hasFailure()
                ? ErrorCodes.read(results.getFirst().getFailure())
                : null;
    }

    static CreateTopicsRequest creation(NewTopic topic) {
        return CreateTopicsRequest.newBuilder()
                .addTopics(io.lograft.proto.v1.NewTopic.newBuilder()
                        .setName(topic.name())
                        .setPartitionCount(topic.partitionCount())
                        .setReplicationFactor(topic.replicationFactor())
                        .putAllConfigs(topic.configs()))
                .build();
    }

    static DeleteRecordsRequest deletion(Map<TopicPartition, Long> beforeOffsets, int timeoutMs) {
        DeleteRecordsRequest.Builder request = DeleteRecordsRequest.newBuilder().setTimeoutMs(timeoutMs);
        beforeOffsets.forEach((partition, offset) -> request.addDeletions(RecordDeletion.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setBeforeOffset(offset)));
        return request.build();
    }

    /** Returns the error of the first failed partition, or null if all succeeded. */
    static io.lograft.model.Failure firstFailure(DeleteRecordsResponse reply) {
        for (RecordDeletionResult result : reply.getResultsList()) {
            if (result.hasFailure()) {
                return ErrorCodes.read(result.getFailure());
            }
        }
        return null;
    }

    static Map<TopicPartition, Long> logStarts(DeleteRecordsResponse reply) {
        Map<TopicPartition, Long> starts = new HashMap<>();
        for (RecordDeletionResult result : reply.getResultsList()) {
            starts.put(new TopicPartition(result.getTopic(), result.getPartition()), result.getLogStartOffset());
        }
        return starts;
    }

    /** Completes the future with the decoded response, or fails it with the reply's error. */
    static <R, T> void finish(CompletableFuture<T> done, ClientRpcSender.Reply<R> reply, Function<R, T> decode) {
        if (reply.failure() != null) {
            done.completeExceptionally(new LograftException(reply.failure()));
            return;
        }
        try {
            done.complete(decode.apply(reply.response()));
        } catch (LograftException e) {
            done.completeExceptionally(e);
        } catch (IndexOutOfBoundsException | IllegalArgumentException e) {
            done.completeExceptionally(new LograftException(ErrorCode.INTERNAL, "the broker's response is invalid", e));
        }
    }
}
