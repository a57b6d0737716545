package io.lograft.broker.mirror.runtime;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.mirror.MirrorFailures;
import io.lograft.broker.mirror.MirrorLocalOffsets;
import io.lograft.broker.mirror.MirrorOffsetCommitPolicy.LocalOffset;
import io.lograft.broker.mirror.SourceClusterClient;
import io.lograft.broker.mirror.SourceClusterClient.Edge;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.broker.queue.service.QueueOperations;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.CommitOffsetsRequest;
import io.lograft.proto.v1.CommittedOffset;
import io.lograft.proto.v1.CreateQueueRequest;
import io.lograft.proto.v1.DescribeQueueRequest;
import io.lograft.proto.v1.Failure;
import io.lograft.proto.v1.FetchOffsetsRequest;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.proto.v1.IsolationLevel;
import io.lograft.proto.v1.ListGroupsRequest;
import io.lograft.proto.v1.ListOffsetsRequest;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.MirrorServiceGrpc;
import io.lograft.proto.v1.OffsetAnswer;
import io.lograft.proto.v1.OffsetQuery;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.proto.v1.QueueServiceGrpc;
import io.lograft.proto.v1.ReportCopiesRequest;
import io.lograft.proto.v1.ReportCopiesResponse;
import io.lograft.proto.v1.ResetQueueRequest;
import io.lograft.proto.v1.VerifyMirrorRequest;
import io.lograft.proto.v1.VerifyMirrorResponse;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import io.lograft.wire.WireBytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Sends a mirror's requests to the brokers of this cluster over gRPC. Implements {@link MirrorTargetClusterClient}. */
public record GrpcMirrorTargetClusterClient(GroupCoordinatorService groups, QueueOperations queues, PeerCalls peers)
        implements MirrorTargetClusterClient {
    private static final long REPORT_MS = 2_000;
    private static final long GROUP_MS = 10_000;
    private static final long VERIFY_MS = 60_000;

    @Override
    public CompletableFuture<ReportCopiesResponse> report(BrokerId broker, String mirror) {
        return call(
                new LeaderLookupResult.Found(broker),
                MirrorServiceGrpc.getReportCopiesMethod(),
                ReportCopiesRequest.newBuilder().setName(mirror).build(),
                REPORT_MS);
    }

    @Override
    public CompletableFuture<VerifyMirrorResponse> verify(BrokerId leader, VerifyMirrorRequest request) {
        return call(
                new LeaderLookupResult.Found(leader), MirrorServiceGrpc.getVerifyMirrorMethod(), request, VERIFY_MS);
    }

    @Override
    public CompletableFuture<ListedGroups> groups(BrokerId broker) {
        return call(
                        new LeaderLookupResult.Found(broker),
                        GroupServiceGrpc.getListGroupsMethod(),
                        ListGroupsRequest.getDefaultInstance(),
                        GROUP_MS)
                .thenApply(response -> new ListedGroups(
                        response.getGroupsList().stream()
                                .map(group -> new MirrorLocalOffsets.Group(
                                        group.getGroupId(),
                                        group.getKind().equals("share"),
                                        group.getMemberCount() > 0))
                                .toList(),
                        response.getLeaderEpochsMap()));
    }

    @Override
    public CompletableFuture<Map<PartitionId, Long>> offsets(BrokerId leader, List<PartitionId> partitions, Edge edge) {
        ListOffsetsRequest.Builder request = ListOffsetsRequest.newBuilder();
        for (PartitionId partition : partitions) {
            OffsetQuery.Builder query = OffsetQuery.newBuilder()
                    .setTopicId(WireBytes.topicId(partition.topic()))
                    .setPartition(partition.partition())
                    .setCurrentLeaderEpoch(-1)
                    .setIsolation(IsolationLevel.ISOLATION_LEVEL_UNCOMMITTED);
            request.addQueries(edge == Edge.LOG_START ? query.setEarliest(true) : query.setLatest(true));
        }
        return call(
                        new LeaderLookupResult.Found(leader),
                        MetadataServiceGrpc.getListOffsetsMethod(),
                        request.build(),
                        GROUP_MS)
                .thenApply(response -> {
                    Map<PartitionId, Long> offsets = new HashMap<>();
                    for (OffsetAnswer answer : response.getAnswersList()) {
                        if (answer.hasFailure()) {
                            throw refusal(answer.getFailure());
                        }
                        offsets.put(
                                new PartitionId(WireBytes.topicId(answer.getTopicId()), answer.getPartition()),
                                answer.getOffset());
                    }
                    return offsets;
                });
    }

    @Override
    public CompletableFuture<Map<PartitionId, LocalOffset>> committed(String group) {
        FetchOffsetsRequest request =
                FetchOffsetsRequest.newBuilder().setGroupId(group).build();
        return callCoordinator(group, GroupServiceGrpc.getFetchOffsetsMethod(), request)
                .thenApply(response -> {
                    Map<PartitionId, LocalOffset> offsets = new HashMap<>();
                    response.getOffsetsList()
                            .forEach(offset -> offsets.put(
                                    new PartitionId(
                                            TopicId.fromBytes(
                                                    offset.getTopicId().toByteArray()),
                                            offset.getPartition()),
                                    new LocalOffset(offset.getOffset(), offset.getMirrored())));
                    return offsets;
                });
    }

    @Override
    public CompletableFuture<Void> commit(
            String group, Map<PartitionId, SourceClusterClient.Position> offsets, int leaderEpoch) {
        CommitOffsetsRequest.Builder commit =
                CommitOffsetsRequest.newBuilder().setGroupId(group).setGenerationId(-1);
        offsets.forEach((partition, position) -> commit.addOffsets(CommittedOffset.newBuilder()
                .setTopicId(WireBytes.topicId(partition.topic()))
                .setPartition(partition.partition())
                .setOffset(position.offset())
                .setLeaderEpoch(leaderEpoch)
                .setMetadata(position.metadata())));
        return callCoordinator(group, GroupServiceGrpc.getCommitOffsetsMethod(), commit.build())
                .thenAccept(response -> {
                    for (CommittedOffset result : response.getResultsList()) {
                        if (result.hasFailure()) {
                            throw refusal(result.getFailure());
                        }
                    }
                });
    }

    @Override
    public CompletableFuture<List<String>> prepareQueue(String queue) {
        DescribeQueueRequest describe =
                DescribeQueueRequest.newBuilder().setQueue(queue).build();
        CreateQueueRequest create =
                CreateQueueRequest.newBuilder().setQueue(queue).build();
        return callCoordinator(queue, QueueServiceGrpc.getDescribeQueueMethod(), describe)
                .<List<String>>thenApply(found -> {
                    if (found.getMembersCount() > 0) {
                        throw new RequestFailedException(ErrorCode.GROUP_NOT_EMPTY, "the queue has workers");
                    }
                    return found.getTopicsList();
                })
                .exceptionallyCompose(failure -> MirrorFailures.of(failure).code() == ErrorCode.UNKNOWN_GROUP
                        ? callCoordinator(queue, QueueServiceGrpc.getCreateQueueMethod(), create)
                                .thenApply(created -> List.<String>of())
                        : CompletableFuture.failedFuture(failure));
    }

    @Override
    public CompletableFuture<QueueAdminResult> queueStart(String queue, PartitionId partition) {
        return queues.command(queue, partition, new QueuePartitionAdminOperation.ListUnfinished())
                .thenApply(GrpcMirrorTargetClusterClient::succeeded);
    }

    @Override
    public CompletableFuture<List<String>> queueTopics(String queue) {
        DescribeQueueRequest describe =
                DescribeQueueRequest.newBuilder().setQueue(queue).build();
        return callCoordinator(queue, QueueServiceGrpc.getDescribeQueueMethod(), describe)
                .thenApply(found -> List.copyOf(found.getTopicsList()));
    }

    @Override
    public CompletableFuture<QueueAdminResult> queueStatus(String queue, PartitionId partition) {
        return queues.command(queue, partition, new QueuePartitionAdminOperation.Describe())
                .thenApply(GrpcMirrorTargetClusterClient::succeeded);
    }

    private static QueueAdminResult succeeded(QueueAdminResult report) {
        if (report.error() != ErrorCode.NONE) {
            throw new RequestFailedException(report.error(), report.message());
        }
        return report;
    }

    @Override
    public CompletableFuture<Void> resetQueue(String queue, Map<PartitionId, UnfinishedQueueRecords> starts) {
        ResetQueueRequest.Builder reset = ResetQueueRequest.newBuilder().setQueue(queue);
        starts.forEach((partition, unfinished) -> reset.addPositionsBuilder()
                .setOffset(unfinished.startOffset())
                .setMirrored(true)
                .setUnfinished(ByteString.copyFrom(unfinished.encode()))
                .getPartitionBuilder()
                .setTopicId(WireBytes.topicId(partition.topic()))
                .setPartition(partition.partition()));
        return callCoordinator(queue, QueueServiceGrpc.getResetQueueMethod(), reset.build())
                .thenAccept(response -> {
                    for (QueuePartitionReport report : response.getReportsList()) {
                        if (report.hasFailure()) {
                            throw refusal(report.getFailure());
                        }
                    }
                });
    }

    @Override
    public CompletableFuture<Void> dropRedrives(String queue, PartitionId partition, UnfinishedQueueRecords start) {
        return queues.command(
                        queue,
                        partition,
                        new QueuePartitionAdminOperation.Reset(
                                start, QueuePartitionAdminOperation.Reset.Cause.WAY_BACK))
                .thenAccept(GrpcMirrorTargetClusterClient::requireDone);
    }

    @Override
    public CompletableFuture<Void> removeRedrivePositions(String queue) {
        return queues.removeRedrivePositions(queue).thenAccept(GrpcMirrorTargetClusterClient::requireDone);
    }

    private static void requireDone(QueueAdminResult report) {
        if (report.error() != ErrorCode.NONE) {
            throw new RequestFailedException(report.error(), report.message());
        }
    }

    private static RequestFailedException refusal(Failure failure) {
        return new RequestFailedException(ErrorCodes.read(failure));
    }

    private <Q, R> CompletableFuture<R> callCoordinator(String group, MethodDescriptor<Q, R> method, Q request) {
        return groups.find(group).thenCompose(coordinator -> call(coordinator, method, request, GROUP_MS));
    }

    /** Fails with a {@link RequestFailedException}. */
    private <Q, R> CompletableFuture<R> call(
            LeaderLookupResult destination, MethodDescriptor<Q, R> method, Q request, long timeoutMs) {
        return peers.callAsBroker(destination, method, request, timeoutMs).exceptionally(failure -> {
            RemoteError error = GrpcErrors.of(failure);
            throw new RequestFailedException(error.failure());
        });
    }
}
