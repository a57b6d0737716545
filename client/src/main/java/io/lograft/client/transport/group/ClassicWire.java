package io.lograft.client.transport.group;

import com.google.protobuf.ByteString;
import io.grpc.MethodDescriptor;
import io.lograft.client.assign.ConsumerProtocol;
import io.lograft.client.assign.MemberSubscription;
import io.lograft.client.core.group.ClassicCall;
import io.lograft.client.core.group.MemberEffect;
import io.lograft.client.core.group.MemberEvent;
import io.lograft.client.core.group.MemberSettings;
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
 * the responses to the core's events.
 */
final class ClassicWire {
    private ClassicWire() {}

    /** Sends a request, and passes the resulting event to {@code done}. */
    static void call(
            Coordinator coordinator,
            MemberSettings settings,
            MemberEffect.Call effect,
            long timeoutMs,
            Consumer<MemberEvent> done) {
        long number = effect.number();
        Caller caller = new Caller(coordinator, number, timeoutMs, done);
        if (effect.call() instanceof ClassicCall.Join join) {
            caller.call(
                    GroupServiceGrpc.getJoinGroupMethod(), request(settings, join), answer -> joined(number, answer));
        } else if (effect.call() instanceof ClassicCall.Sync sync) {
            caller.call(
                    GroupServiceGrpc.getSyncGroupMethod(), request(settings, sync), answer -> synced(number, answer));
        } else if (effect.call() instanceof ClassicCall.Heartbeat heartbeat) {
            HeartbeatRequest request = HeartbeatRequest.newBuilder()
                    .setGroupId(settings.groupId())
                    .setGenerationId(heartbeat.generation())
                    .setMemberId(heartbeat.memberId())
                    .setGroupInstanceId(settings.instanceId())
                    .build();
            caller.call(GroupServiceGrpc.getHeartbeatMethod(), request, answer -> new MemberEvent.Accepted(number));
        } else if (effect.call() instanceof ClassicCall.Describe) {
            DescribeGroupsRequest request = DescribeGroupsRequest.newBuilder()
                    .addGroupIds(settings.groupId())
                    .build();
            caller.call(GroupServiceGrpc.getDescribeGroupsMethod(), request, answer -> described(number, answer));
        } else if (effect.call() instanceof ClassicCall.Leave leave) {
            LeaveGroupRequest request = LeaveGroupRequest.newBuilder()
                    .setGroupId(settings.groupId())
                    .setMemberId(leave.memberId())
                    .setGroupInstanceId(settings.instanceId())
                    .build();
            caller.call(GroupServiceGrpc.getLeaveGroupMethod(), request, answer -> new MemberEvent.Accepted(number));
        }
    }

    /** Sends a request whose resulting event carries this number. */
    private record Caller(Coordinator coordinator, long number, long timeoutMs, Consumer<MemberEvent> done) {

        private <Q, R> void call(MethodDescriptor<Q, R> method, Q request, Function<R, MemberEvent> answered) {
            coordinator.call(method, request, timeoutMs, reply -> {
                if (reply.failure() != null) {
                    done.accept(new MemberEvent.Refused(number, reply.failure()));
                    return;
                }
                MemberEvent event;
                try {
                    event = answered.apply(reply.answer());
                } catch (IllegalArgumentException e) {
                    // Another member sent invalid bytes, which the coordinator does not validate.
                    event = new MemberEvent.Refused(
                            number, new Failure(ErrorCode.INCONSISTENT_GROUP_PROTOCOL, e.getMessage()));
                }
                done.accept(event);
            });
        }
    }

    private static JoinGroupRequest request(MemberSettings settings, ClassicCall.Join join) {
        JoinGroupRequest.Builder request = JoinGroupRequest.newBuilder()
                .setGroupId(settings.groupId())
                .setSessionTimeoutMs(settings.classicSessionMs())
                .setRebalanceTimeoutMs(settings.classicRebalanceMs())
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

    private static MemberEvent.Joined joined(long number, JoinGroupResponse answer) {
        Map<String, MemberSubscription> members = new HashMap<>();
        answer.getMembersList().forEach(member -> {
            MemberSubscription told =
                    ConsumerProtocol.subscription(member.getMetadata().toByteArray());
            members.put(
                    member.getMemberId(),
                    member.getGroupInstanceId().isEmpty() ? told : told.withInstanceId(member.getGroupInstanceId()));
        });
        return new MemberEvent.Joined(
                number,
                answer.getGenerationId(),
                answer.getProtocolName(),
                answer.getMemberId(),
                answer.getLeaderId(),
                members,
                answer.getSkipAssignment());
    }

    private static SyncGroupRequest request(MemberSettings settings, ClassicCall.Sync sync) {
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

    private static MemberEvent.Synced synced(long number, SyncGroupResponse answer) {
        return new MemberEvent.Synced(
                number, ConsumerProtocol.assignment(answer.getAssignment().toByteArray()));
    }

    private static MemberEvent described(long number, DescribeGroupsResponse answer) {
        GroupDescription group = answer.getGroups(0);
        if (group.hasFailure()) {
            return new MemberEvent.Refused(number, ErrorCodes.read(group.getFailure()));
        }
        List<TopicPartition> partitions = new ArrayList<>();
        group.getMembersList()
                .forEach(member -> partitions.addAll(
                        ConsumerProtocol.assignment(member.getAssignment().toByteArray())));
        return new MemberEvent.Described(number, partitions);
    }
}
