package io.lograft.broker.api.group;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.api.BrokerClusterView;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.runtime.GroupCoordinatorRuntime;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.CommitOffsetsRequest;
import io.lograft.proto.v1.CommitOffsetsResponse;
import io.lograft.proto.v1.ConsumerHeartbeatRequest;
import io.lograft.proto.v1.ConsumerHeartbeatResponse;
import io.lograft.proto.v1.DeleteGroupsRequest;
import io.lograft.proto.v1.DeleteGroupsResponse;
import io.lograft.proto.v1.DeleteOffsetsRequest;
import io.lograft.proto.v1.DeleteOffsetsResponse;
import io.lograft.proto.v1.DescribeGroupsRequest;
import io.lograft.proto.v1.DescribeGroupsResponse;
import io.lograft.proto.v1.FetchOffsetsRequest;
import io.lograft.proto.v1.FetchOffsetsResponse;
import io.lograft.proto.v1.FindCoordinatorRequest;
import io.lograft.proto.v1.FindCoordinatorResponse;
import io.lograft.proto.v1.GroupDescription;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.proto.v1.GroupSummary;
import io.lograft.proto.v1.HeartbeatRequest;
import io.lograft.proto.v1.HeartbeatResponse;
import io.lograft.proto.v1.JoinGroupRequest;
import io.lograft.proto.v1.JoinGroupResponse;
import io.lograft.proto.v1.LeaveGroupRequest;
import io.lograft.proto.v1.LeaveGroupResponse;
import io.lograft.proto.v1.ListGroupsRequest;
import io.lograft.proto.v1.ListGroupsResponse;
import io.lograft.proto.v1.SyncGroupRequest;
import io.lograft.proto.v1.SyncGroupResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves the gRPC {@code GroupService}: consumer group membership, offsets and administration. Thread-safe. */
public final class GroupServiceApi extends GroupServiceGrpc.GroupServiceImplBase {
    private static final int GROUPS_MAX = 1_000;

    private final GroupCoordinatorRuntime coordinators;
    private final GroupCoordinatorService coordination;
    private final ClusterState state;
    private final BrokerClusterView cluster;
    private final OutOfCreditMemberTracker credit = new OutOfCreditMemberTracker();

    /**
     * Creates a service that serves the groups coordinated by this broker, and finds the coordinators of the others.
     */
    public GroupServiceApi(
            GroupCoordinatorRuntime coordinators,
            GroupCoordinatorService coordination,
            ClusterState state,
            BrokerClusterView cluster) {
        this.coordinators = coordinators;
        this.coordination = coordination;
        this.state = state;
        this.cluster = cluster;
    }

    private static String clientHost() {
        return GrpcCallerContext.current()
                .map(caller -> caller.identity().host())
                .orElse("");
    }

    @Override
    public void findCoordinator(FindCoordinatorRequest request, StreamObserver<FindCoordinatorResponse> client) {
        GrpcUnaryResponder.respondLater(
                client,
                coordination
                        .find(request.getGroupId())
                        .thenApply(coordinator -> FindCoordinatorResponse.newBuilder()
                                .setCoordinator(cluster.coordinatorAt(coordinator))
                                .build()));
    }

    @Override
    public void consumerHeartbeat(ConsumerHeartbeatRequest request, StreamObserver<ConsumerHeartbeatResponse> client) {
        String host = clientHost();
        serve(
                client,
                () -> {
                    GroupRequest.ConsumerHeartbeat checked = GroupRequestDecoder.of(request, host);
                    credit.update(request);
                    return checked;
                },
                (decoded, reply) -> GroupResponseEncoder.heartbeat(reply));
    }

    @Override
    public void joinGroup(JoinGroupRequest request, StreamObserver<JoinGroupResponse> client) {
        String host = clientHost();
        serve(
                client,
                () -> GroupRequestDecoder.of(request, host),
                (decoded, reply) -> GroupResponseEncoder.joined(reply));
    }

    @Override
    public void syncGroup(SyncGroupRequest request, StreamObserver<SyncGroupResponse> client) {
        serve(client, () -> GroupRequestDecoder.of(request), (decoded, reply) -> GroupResponseEncoder.synced(reply));
    }

    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> client) {
        serve(
                client,
                () -> GroupRequestDecoder.of(request),
                (decoded, reply) -> HeartbeatResponse.getDefaultInstance());
    }

    @Override
    public void leaveGroup(LeaveGroupRequest request, StreamObserver<LeaveGroupResponse> client) {
        serve(
                client,
                () -> GroupRequestDecoder.of(request),
                (decoded, reply) -> LeaveGroupResponse.getDefaultInstance());
    }

    @Override
    public void commitOffsets(CommitOffsetsRequest request, StreamObserver<CommitOffsetsResponse> client) {
        serve(client, () -> GroupRequestDecoder.of(request), GroupResponseEncoder::committed);
    }

    @Override
    public void fetchOffsets(FetchOffsetsRequest request, StreamObserver<FetchOffsetsResponse> client) {
        if (request.getStablePartitionsCount() > 0) {
            serve(
                    client,
                    () -> new GroupRequest.FetchStableOffsets(
                            request.getGroupId(),
                            GroupRequestDecoder.partitions(request.getStablePartitionsList()),
                            GroupRequest.MemberRef.OUTSIDER),
                    (decoded, cancelled) -> coordination
                            .fetchStableOffsets(decoded, cancelled)
                            .thenApply(reply -> busyIfPending(decoded, reply))
                            .thenCompose(reply -> coordination.withFirstRecords(reply, decoded.partitions())),
                    (decoded, reply) -> GroupResponseEncoder.offsets(reply));
            return;
        }
        serve(
                client,
                () -> new GroupRequest.FetchOffsets(request.getGroupId(), GroupRequest.MemberRef.OUTSIDER),
                coordination::fetchOffsets,
                (decoded, reply) -> GroupResponseEncoder.offsets(reply));
    }

    private static GroupReply busyIfPending(GroupRequest.FetchStableOffsets decoded, GroupReply reply) {
        return reply instanceof GroupReply.Offsets offsets
                        && decoded.partitions().stream().anyMatch(offsets.unstable()::contains)
                ? new GroupReply.Refused(
                        ErrorCode.BUSY, "an open transaction has offsets pending in group '" + decoded.groupId() + "'")
                : reply;
    }

    private <R extends GroupRequest, A> void serve(
            StreamObserver<A> client, Supplier<R> request, BiFunction<R, GroupReply, A> response) {
        serve(client, request, coordinators::handle, response);
    }

    /**
     * Passes the request to the handler, and sends the response when it is ready. The client may have cancelled by
     * then.
     */
    private <R extends GroupRequest, A> void serve(
            StreamObserver<A> client,
            Supplier<R> request,
            BiFunction<R, CompletableFuture<Void>, CompletableFuture<GroupReply>> handler,
            BiFunction<R, GroupReply, A> response) {
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        ((ServerCallStreamObserver<A>) client).setOnCancelHandler(() -> cancelled.complete(null));
        GrpcUnaryResponder.serve(client, () -> {
            R decoded = request.get();
            return handler.apply(decoded, cancelled).thenApply(reply -> {
                if (reply instanceof GroupReply.Refused refused) {
                    throw new RequestFailedException(refused.failure());
                }
                return response.apply(decoded, reply);
            });
        });
    }

    @Override
    public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> client) {
        GrpcUnaryResponder.respondLater(
                client,
                coordinators.listByShard().thenApply(shards -> {
                    ListGroupsResponse.Builder response = ListGroupsResponse.newBuilder();
                    shards.forEach(shard -> response.putLeaderEpochs(shard.partition(), shard.leaderEpoch()));
                    shards.stream()
                            .flatMap(shard -> shard.entries().stream())
                            .map(GroupResponseEncoder::summary)
                            .sorted(Comparator.comparing(GroupSummary::getGroupId))
                            .forEach(response::addGroups);
                    return response.build();
                }),
                failure -> new Failure(
                        ErrorCode.COORDINATOR_NOT_AVAILABLE, "not all groups can be listed now: " + failure));
    }

    @Override
    public void describeGroups(DescribeGroupsRequest request, StreamObserver<DescribeGroupsResponse> client) {
        each(
                client,
                request.getGroupIdsList(),
                GroupRequest.Describe::new,
                groups -> DescribeGroupsResponse.newBuilder()
                        .addAllGroups(groups.stream().map(credit::addTo).toList())
                        .build());
    }

    @Override
    public void deleteGroups(DeleteGroupsRequest request, StreamObserver<DeleteGroupsResponse> client) {
        each(
                client,
                request.getGroupIdsList(),
                GroupRequest.Delete::new,
                groups ->
                        DeleteGroupsResponse.newBuilder().addAllResults(groups).build());
    }

    @Override
    public void deleteOffsets(DeleteOffsetsRequest request, StreamObserver<DeleteOffsetsResponse> client) {
        serve(
                client,
                () -> new GroupRequest.DeleteOffsets(
                        request.getGroupId(), List.copyOf(GroupRequestDecoder.partitions(request.getPartitionsList()))),
                (decoded, cancelled) ->
                        coordinators.handle(decoded, cancelled).thenApply(GroupServiceApi::orFirstRefusal),
                (decoded, reply) -> DeleteOffsetsResponse.getDefaultInstance());
    }

    private static GroupReply orFirstRefusal(GroupReply reply) {
        return reply instanceof GroupReply.Committed deleted
                ? deleted.results().stream()
                        .filter(result -> result.code() != ErrorCode.NONE)
                        .<GroupReply>map(result -> new GroupReply.Refused(result.code(), result.message()))
                        .findFirst()
                        .orElse(reply)
                : reply;
    }

    private <A> void each(
            StreamObserver<A> client,
            List<String> groupIds,
            Function<String, GroupRequest> request,
            Function<List<GroupDescription>, A> response) {
        if (groupIds.isEmpty() || groupIds.size() > GROUPS_MAX) {
            GrpcUnaryResponder.refuse(
                    client,
                    ErrorCode.INVALID_REQUEST,
                    groupIds.size() + " groups in one request, 1 to " + GROUPS_MAX + " are allowed");
            return;
        }

        BrokerEndpoint self = cluster.endpoint(state.self()).orElseGet(BrokerEndpoint::getDefaultInstance);
        List<CompletableFuture<GroupDescription>> parts = new ArrayList<>();
        for (String groupId : groupIds) {
            parts.add(coordinators
                    .handle(request.apply(groupId), new CompletableFuture<>())
                    .thenApply(reply -> GroupResponseEncoder.description(groupId, reply, self, state.image())));
        }
        GrpcUnaryResponder.respondLater(client, Futures.all(parts).thenApply(response));
    }
}
