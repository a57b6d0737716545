package io.lograft.broker.api.group;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.api.ClusterFacts;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.runtime.GroupCoordinators;
import io.lograft.broker.group.service.GroupCoordination;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.transport.Callers;
import io.lograft.broker.transport.Responder;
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
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves the gRPC {@code GroupService}: consumer group membership, offsets and administration. Thread-safe. */
public final class GroupServiceApi extends GroupServiceGrpc.GroupServiceImplBase {
    private static final int GROUPS_MAX = 1_000;

    private final GroupCoordinators coordinators;
    private final GroupCoordination coordination;
    private final ClusterState state;
    private final ClusterFacts facts;
    private final CreditReports credit = new CreditReports();

    /**
     * Creates a service that serves the groups coordinated by this broker, and finds the coordinators of the others.
     */
    public GroupServiceApi(
            GroupCoordinators coordinators, GroupCoordination coordination, ClusterState state, ClusterFacts facts) {
        this.coordinators = coordinators;
        this.coordination = coordination;
        this.state = state;
        this.facts = facts;
    }

    private static String clientHost() {
        return Callers.current().map(caller -> caller.identity().host()).orElse("");
    }

    @Override
    public void findCoordinator(FindCoordinatorRequest request, StreamObserver<FindCoordinatorResponse> client) {
        Responder.answerLater(
                client,
                coordination
                        .find(request.getGroupId())
                        .thenApply(coordinator -> FindCoordinatorResponse.newBuilder()
                                .setCoordinator(facts.coordinatorAt(coordinator))
                                .build()));
    }

    @Override
    public void consumerHeartbeat(ConsumerHeartbeatRequest request, StreamObserver<ConsumerHeartbeatResponse> client) {
        String host = clientHost();
        serve(
                client,
                () -> {
                    GroupRequest.ConsumerHeartbeat checked = GroupRequests.of(request, host);
                    credit.note(request);
                    return checked;
                },
                (asked, reply) -> GroupResponses.heartbeat(reply));
    }

    @Override
    public void joinGroup(JoinGroupRequest request, StreamObserver<JoinGroupResponse> client) {
        String host = clientHost();
        serve(client, () -> GroupRequests.of(request, host), (asked, reply) -> GroupResponses.joined(reply));
    }

    @Override
    public void syncGroup(SyncGroupRequest request, StreamObserver<SyncGroupResponse> client) {
        serve(client, () -> GroupRequests.of(request), (asked, reply) -> GroupResponses.synced(reply));
    }

    @Override
    public void heartbeat(HeartbeatRequest request, StreamObserver<HeartbeatResponse> client) {
        serve(client, () -> GroupRequests.of(request), (asked, reply) -> HeartbeatResponse.getDefaultInstance());
    }

    @Override
    public void leaveGroup(LeaveGroupRequest request, StreamObserver<LeaveGroupResponse> client) {
        serve(client, () -> GroupRequests.of(request), (asked, reply) -> LeaveGroupResponse.getDefaultInstance());
    }

    @Override
    public void commitOffsets(CommitOffsetsRequest request, StreamObserver<CommitOffsetsResponse> client) {
        serve(client, () -> GroupRequests.of(request), GroupResponses::committed);
    }

    @Override
    public void fetchOffsets(FetchOffsetsRequest request, StreamObserver<FetchOffsetsResponse> client) {
        if (request.getStablePartitionsCount() > 0) {
            serve(
                    client,
                    () -> new GroupRequest.FetchStableOffsets(
                            request.getGroupId(), GroupRequests.partitions(request.getStablePartitionsList())),
                    (asked, gone) -> coordination
                            .fetchStableOffsets(asked, gone)
                            .thenApply(reply -> busyIfPending(asked, reply)),
                    (asked, reply) -> GroupResponses.offsets(reply));
            return;
        }
        serve(
                client,
                () -> new GroupRequest.FetchOffsets(request.getGroupId()),
                coordination::fetchOffsets,
                (asked, reply) -> GroupResponses.offsets(reply));
    }

    private static GroupReply busyIfPending(GroupRequest.FetchStableOffsets asked, GroupReply reply) {
        return reply instanceof GroupReply.Offsets offsets
                        && asked.partitions().stream().anyMatch(offsets.unstable()::contains)
                ? new GroupReply.Refused(
                        ErrorCode.BUSY, "an open transaction has offsets pending in group '" + asked.groupId() + "'")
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
        CompletableFuture<Void> gone = new CompletableFuture<>();
        ((ServerCallStreamObserver<A>) client).setOnCancelHandler(() -> gone.complete(null));
        Responder.serve(client, () -> {
            R asked = request.get();
            return handler.apply(asked, gone).thenApply(reply -> {
                if (reply instanceof GroupReply.Refused refused) {
                    throw new RefusedException(refused.failure());
                }
                return response.apply(asked, reply);
            });
        });
    }

    @Override
    public void listGroups(ListGroupsRequest request, StreamObserver<ListGroupsResponse> client) {
        Responder.answerLater(
                client,
                coordinators
                        .list()
                        .thenApply(groups -> ListGroupsResponse.newBuilder()
                                .addAllGroups(groups.stream()
                                        .map(GroupResponses::summary)
                                        .toList())
                                .build()),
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
                        request.getGroupId(), List.copyOf(GroupRequests.partitions(request.getPartitionsList()))),
                (asked, gone) -> coordinators.handle(asked, gone).thenApply(GroupServiceApi::orFirstRefusal),
                (asked, reply) -> DeleteOffsetsResponse.getDefaultInstance());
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
            Responder.refuse(
                    client,
                    ErrorCode.INVALID_REQUEST,
                    groupIds.size() + " groups in one request, 1 to " + GROUPS_MAX + " are allowed");
            return;
        }

        BrokerEndpoint self = facts.endpoint(state.self()).orElseGet(BrokerEndpoint::getDefaultInstance);
        List<CompletableFuture<GroupDescription>> parts = new ArrayList<>();
        for (String groupId : groupIds) {
            parts.add(coordinators
                    .handle(request.apply(groupId), new CompletableFuture<>())
                    .thenApply(reply -> GroupResponses.description(groupId, reply, self)));
        }
        Responder.answerLater(client, Futures.all(parts).thenApply(response));
    }
}
