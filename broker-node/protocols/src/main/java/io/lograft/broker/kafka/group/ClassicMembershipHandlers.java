package io.lograft.broker.kafka.group;

import io.lograft.broker.group.GroupMemberIdentity;
import io.lograft.broker.group.GroupMemberTimeouts;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupRequest.MemberRef;
import io.lograft.broker.group.OpaqueBytes;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;

/** Handles the requests of Kafka's classic group protocol: JoinGroup, SyncGroup, Heartbeat and LeaveGroup. */
public final class ClassicMembershipHandlers {
    /** The first version of LeaveGroup that lists several members. */
    private static final int FIRST_VERSION_WITH_BATCH_LEAVE = 3;

    /** The first version of JoinGroup in which a new member must obtain its id first. */
    private static final int FIRST_VERSION_REQUIRING_ID = 4;

    private final GroupCoordinatorService groups;
    private final PendingMemberIds pendingIds = new PendingMemberIds();

    public ClassicMembershipHandlers(GroupCoordinatorService groups) {
        this.groups = groups;
    }

    private static String orNull(String text) {
        return text.isEmpty() ? null : text;
    }

    public void join(KafkaRequestContext call) {
        JoinGroupRequestData request = call.request();
        if (request.sessionTimeoutMs() <= 0) {
            // Only in the native API does 0 stand for the broker's default.
            call.respond(notJoined(call, Errors.INVALID_SESSION_TIMEOUT.code(), request.memberId()));
            return;
        }
        if (call.version() >= FIRST_VERSION_REQUIRING_ID
                && request.memberId().isEmpty()
                && KafkaProtocolConstants.orEmpty(request.groupInstanceId()).isEmpty()) {
            call.respond(notJoined(call, Errors.MEMBER_ID_REQUIRED.code(), pendingIds.issue(call.clientId())));
            return;
        }
        boolean isPending = pendingIds.redeem(request.memberId());
        // The first version has one timeout for both the session and the rebalance.
        int rebalanceMs = request.rebalanceTimeoutMs() < 0 ? request.sessionTimeoutMs() : request.rebalanceTimeoutMs();
        GroupRequest.Join join = new GroupRequest.Join(
                request.groupId(),
                new GroupMemberIdentity(
                        isPending ? "" : request.memberId(),
                        KafkaProtocolConstants.orEmpty(request.groupInstanceId()),
                        GroupMemberIdentity.shortened(call.clientId()),
                        call.connection().clientHost()),
                new GroupMemberTimeouts(request.sessionTimeoutMs(), rebalanceMs),
                request.protocolType(),
                request.protocols().stream()
                        .map(protocol ->
                                new GroupRequest.Protocol(protocol.name(), OpaqueBytes.of(protocol.metadata())))
                        .toList(),
                isPending ? request.memberId() : "");
        call.respondWith(groups.handle(join, call.finished()).thenApply(reply -> joined(call, request, reply)));
    }

    private static JoinGroupResponseData joined(
            KafkaRequestContext call, JoinGroupRequestData request, GroupReply reply) {
        if (!(reply instanceof GroupReply.Joined joined)) {
            return notJoined(call, KafkaErrors.code(call.api(), reply), request.memberId());
        }
        JoinGroupResponseData response = new JoinGroupResponseData()
                .setGenerationId(joined.generationId())
                .setProtocolType(request.protocolType())
                .setProtocolName(joined.protocolName())
                .setLeader(joined.leaderId())
                .setMemberId(joined.memberId());
        if (call.version() >= 9) {
            response.setSkipAssignment(joined.skipsAssignment());
        }
        for (GroupReply.JoinedMember member : joined.members()) {
            response.members()
                    .add(new JoinGroupResponseData.JoinGroupResponseMember()
                            .setMemberId(member.memberId())
                            .setGroupInstanceId(orNull(member.instanceId()))
                            .setMetadata(member.metadata().toArray()));
        }
        return response;
    }

    private static JoinGroupResponseData notJoined(KafkaRequestContext call, short error, String memberId) {
        return new JoinGroupResponseData()
                .setErrorCode(error)
                .setMemberId(memberId)
                .setLeader("")
                .setProtocolName(call.version() >= 7 ? null : "");
    }

    public void sync(KafkaRequestContext call) {
        SyncGroupRequestData request = call.request();
        GroupRequest.Sync sync = new GroupRequest.Sync(
                request.groupId(),
                new MemberRef(
                        request.memberId(),
                        KafkaProtocolConstants.orEmpty(request.groupInstanceId()),
                        request.generationId()),
                request.assignments().stream()
                        .map(assigned ->
                                new GroupRequest.Assignment(assigned.memberId(), OpaqueBytes.of(assigned.assignment())))
                        .toList());
        call.respondWith(groups.handle(sync, call.finished()).thenApply(reply -> {
            SyncGroupResponseData response = new SyncGroupResponseData()
                    .setProtocolType(request.protocolType())
                    .setProtocolName(request.protocolName());
            return reply instanceof GroupReply.Synced synced
                    ? response.setAssignment(synced.assignment().toArray())
                    : response.setErrorCode(KafkaErrors.code(call.api(), reply)).setAssignment(new byte[0]);
        }));
    }

    public void heartbeat(KafkaRequestContext call) {
        HeartbeatRequestData request = call.request();
        MemberRef member = new MemberRef(
                request.memberId(), KafkaProtocolConstants.orEmpty(request.groupInstanceId()), request.generationId());
        call.respondWith(groups.handle(new GroupRequest.Heartbeat(request.groupId(), member), call.finished())
                .thenApply(reply -> new HeartbeatResponseData().setErrorCode(KafkaErrors.code(call.api(), reply))));
    }

    public void leave(KafkaRequestContext call) {
        LeaveGroupRequestData request = call.request();
        if (call.version() < FIRST_VERSION_WITH_BATCH_LEAVE) {
            call.respondWith(leave(call, request.groupId(), request.memberId(), "")
                    .thenApply(code -> new LeaveGroupResponseData().setErrorCode(code)));
            return;
        }
        List<CompletableFuture<LeaveGroupResponseData.MemberResponse>> left = new ArrayList<>();
        for (LeaveGroupRequestData.MemberIdentity member : request.members()) {
            left.add(leave(
                            call,
                            request.groupId(),
                            member.memberId(),
                            KafkaProtocolConstants.orEmpty(member.groupInstanceId()))
                    .thenApply(code -> new LeaveGroupResponseData.MemberResponse()
                            .setMemberId(member.memberId())
                            .setGroupInstanceId(member.groupInstanceId())
                            .setErrorCode(code)));
        }
        call.respondWith(KafkaRequestContext.all(left, ClassicMembershipHandlers::left));
    }

    /**
     * Builds the response. NOT_COORDINATOR goes to the top level, because only there does it make clients rediscover
     * the coordinator.
     */
    private static LeaveGroupResponseData left(List<LeaveGroupResponseData.MemberResponse> members) {
        for (LeaveGroupResponseData.MemberResponse member : members) {
            Errors error = Errors.forCode(member.errorCode());
            if (error == Errors.NOT_COORDINATOR) {
                return new LeaveGroupResponseData().setErrorCode(error.code());
            }
        }
        return new LeaveGroupResponseData().setMembers(members);
    }

    private CompletableFuture<Short> leave(
            KafkaRequestContext call, String groupId, String memberId, String instanceId) {
        return groups.handle(new GroupRequest.Leave(groupId, new MemberRef(memberId, instanceId, -1)), call.finished())
                .thenApply(reply -> KafkaErrors.code(call.api(), reply));
    }
}
