package io.lograft.client.transport.group;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.lograft.client.assign.ConsumerProtocol;
import io.lograft.client.assign.MemberSubscription;
import io.lograft.client.core.group.ClassicGroupRequest;
import io.lograft.client.core.group.GroupMemberEffect;
import io.lograft.client.core.group.GroupMemberEvent;
import io.lograft.client.core.group.GroupMemberSettings;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.DescribeGroupsRequest;
import io.lograft.proto.v1.DescribeGroupsResponse;
import io.lograft.proto.v1.GroupDescription;
import io.lograft.proto.v1.GroupProtocol;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.proto.v1.HeartbeatRequest;
import io.lograft.proto.v1.JoinGroupRequest;
import io.lograft.proto.v1.JoinGroupResponse;
import io.lograft.proto.v1.LeaveGroupRequest;
import io.lograft.proto.v1.MemberAssignment;
import io.lograft.proto.v1.SyncGroupRequest;
import io.lograft.proto.v1.SyncGroupResponse;
import io.lograft.wire.ErrorCodes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends a consumer's classic group protocol requests (join, sync, heartbeat, describe, leave) over gRPC, and converts
 * the responses to events for the group member's state machine.
 */
final class ClassicGroupRequestSender {
    private ClassicGroupRequestSender() {}

    /** Sends a request, and passes the resulting event to {@code done}. */
    static void call(
            CoordinatorClient coordinator,
            GroupMemberSettings settings,
            GroupMemberEffect.Call effect,
            long timeoutMs,
            Consumer<GroupMemberEvent> done) {
        long number = effect.number();
        Caller caller = new Caller(coordinator, number, timeoutMs, done);
        switch (effect.call()) {
            case ClassicGroupRequest.Join join ->
                caller.call(
                        GroupServiceGrpc.getJoinGroupMethod(),
                        request(settings, join),
                        response -> joined(number, response));
            case ClassicGroupRequest.Sync sync ->
                caller.call(
                        GroupServiceGrpc.getSyncGroupMethod(),
                        request(settings, sync),
                        response -> synced(number, response));
            case ClassicGroupRequest.Heartbeat heartbeat -> {
                HeartbeatRequest request = HeartbeatRequest.newBuilder()
                        .setGroupId(settings.groupId())
                        .setGenerationId(heartbeat.generation())
                        .setMemberId(heartbeat.memberId())
                        .setGroupInstanceId(settings.instanceId())
                        .build();
                caller.call(
                        GroupServiceGrpc.getHeartbeatMethod(),
                        request,
                        response -> new GroupMemberEvent.Accepted(number));
            }
            case ClassicGroupRequest.Describe _ -> {
                DescribeGroupsRequest request = DescribeGroupsRequest.newBuilder()
                        .addGroupIds(settings.groupId())
                        .build();
                caller.call(
                        GroupServiceGrpc.getDescribeGroupsMethod(), request, response -> described(number, response));
            }
            case ClassicGroupRequest.Leave leave -> {
                LeaveGroupRequest request = LeaveGroupRequest.newBuilder()
                        .setGroupId(settings.groupId())
                        .setMemberId(leave.memberId())
                        .setGroupInstanceId(settings.instanceId())
                        .build();
                caller.call(
                        GroupServiceGrpc.getLeaveGroupMethod(),
                        request,
                        response -> new GroupMemberEvent.Accepted(number));
            }
        }
    }

    /** Sends a request whose resulting event carries this number. */
    private record Caller(CoordinatorClient coordinator, long number, long timeoutMs, Consumer<GroupMemberEvent> done) {

        private <Q, R> void call(MethodDescriptor<Q, R> method, Q request, Function<R, GroupMemberEvent> answered) {
            coordinator.call(method, request, timeoutMs, reply -> {
                if (reply.failure() != null) {
                    done.accept(new GroupMemberEvent.Refused(number, reply.failure()));
                    return;
                }
                GroupMemberEvent event;
                try {
                    event = answered.apply(reply.response());
                } catch (IllegalArgumentException e) {
                    // Another member sent invalid bytes, which the coordinator does not validate.
                    event = new GroupMemberEvent.Refused(
                            number, new Failure(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, e.getMessage()));
                }
                done.accept(event);
            });
        }
    }

    private static JoinGroupRequest request(GroupMemberSettings settings, ClassicGroupRequest.Join join) {
        JoinGroupRequest.Builder request = JoinGroupRequest.newBuilder()
                .setGroupId(settings.groupId())
                .setSessionTimeoutMs(settings.classicSessionMs())
                .setRebalanceTimeoutMs(settings.rebalanceTimeoutMs())
                .setMemberId(join.memberId())
                .setGroupInstanceId(settings.instanceId())
                .setProtocolType("consumer")
                .setClientId(settings.clientId());
        ByteString metadata = ByteString.copyFrom(ConsumerProtocol.subscription(join.subscription()));
        join.assignors()
                .forEach(name -> request.addProtocols(
                        GroupProtocol.newBuilder().setName(name).setMetadata(metadata)));
        return request.build();
    }

    private static GroupMemberEvent.Joined joined(long number, JoinGroupResponse response) {
        Map<String, MemberSubscription> members = new HashMap<>();
        response.getMembersList().forEach(member -> {
            MemberSubscription subscription =
                    ConsumerProtocol.subscription(member.getMetadata().toByteArray());
            members.put(
                    member.getMemberId(),
                    member.getGroupInstanceId().isEmpty()
                            ? subscription
                            : subscription.withInstanceId(member.getGroupInstanceId()));
        });
        return new GroupMemberEvent.Joined(
                number,
                response.getGenerationId(),
                response.getProtocolName(),
                response.getMemberId(),
                response.getLeaderId(),
                members,
                response.getSkipAssignment());
    }

    private static SyncGroupRequest request(GroupMemberSettings settings, ClassicGroupRequest.Sync sync) {
        SyncGroupRequest.Builder request = SyncGroupRequest.newBuilder()
                .setGroupId(settings.groupId())
                .setGenerationId(sync.generation())
                .setMemberId(sync.memberId())
                .setGroupInstanceId(settings.instanceId());
        sync.assignments()
                .forEach((member, partitions) -> request.addAssignments(MemberAssignment.newBuilder()
                        .setMemberId(member)
                        .setAssignment(ByteString.copyFrom(ConsumerProtocol.assignment(partitions)))));
        return request.build();
    }

    private static GroupMemberEvent.Synced synced(long number, SyncGroupResponse response) {
        return new GroupMemberEvent.Synced(
                number, ConsumerProtocol.assignment(response.getAssignment().toByteArray()));
    }

    private static GroupMemberEvent described(long number, DescribeGroupsResponse response) {
        GroupDescription group = response.getGroups(0);
        if (group.hasFailure()) {
            return new GroupMemberEvent.Refused(number, ErrorCodes.read(group.getFailure()));
        }
        List<TopicPartition> partitions = new ArrayList<>();
        group.getMembersList()
                .forEach(member -> partitions.addAll(
                        ConsumerProtocol.assignment(member.getAssignment().toByteArray())));
        return new GroupMemberEvent.Described(number, partitions);
    }
}
