package io.lograft.broker.api.group;

import com.google.protobuf.ByteString;
import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.broker.group.CommittedOffset;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.OpaqueBytes;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.CommitOffsetsResponse;
import io.lograft.proto.v1.ConsumerHeartbeatResponse;
import io.lograft.proto.v1.FetchOffsetsResponse;
import io.lograft.proto.v1.GroupDescription;
import io.lograft.proto.v1.GroupMember;
import io.lograft.proto.v1.GroupSummary;
import io.lograft.proto.v1.JoinGroupResponse;
import io.lograft.proto.v1.MemberDescription;
import io.lograft.proto.v1.OwnedPartition;
import io.lograft.proto.v1.SyncGroupResponse;
import io.lograft.wire.WireBytes;
import io.lograft.wire.WirePartitions;

/** Converts the group coordinator's replies to gRPC messages. */
public final class GroupResponseEncoder {
    /**
     * The commit time that is sent for a mirrored offset. The SDK reads a partition without an offset from the time of
     * the group's oldest commit. The stored time is that of the copy or its renewal, which may be days after the
     * commit at the source, so it would skip records. This is the earliest time, because 0 means unknown.
     */
    private static final long MIRRORED_COMMIT_MS = 1;

    private GroupResponseEncoder() {}

    static ConsumerHeartbeatResponse heartbeat(GroupReply reply) {
        if (!(reply instanceof GroupReply.Assigned assigned)) {
            return ConsumerHeartbeatResponse.getDefaultInstance();
        }
        return ConsumerHeartbeatResponse.newBuilder()
                .setMemberEpoch(assigned.memberEpoch())
                .addAllAssignment(WirePartitions.messages(assigned.assignment()))
                .setHeartbeatIntervalMs(assigned.heartbeatIntervalMs())
                .build();
    }

    static JoinGroupResponse joined(GroupReply reply) {
        GroupReply.Joined joined = (GroupReply.Joined) reply;
        JoinGroupResponse.Builder response = JoinGroupResponse.newBuilder()
                .setGenerationId(joined.generationId())
                .setProtocolName(joined.protocolName())
                .setLeaderId(joined.leaderId())
                .setMemberId(joined.memberId())
                .setSkipAssignment(joined.skipsAssignment());
        for (GroupReply.JoinedMember member : joined.members()) {
            response.addMembers(GroupMember.newBuilder()
                    .setMemberId(member.memberId())
                    .setGroupInstanceId(member.instanceId())
                    .setMetadata(bytes(member.metadata())));
        }
        return response.build();
    }

    static SyncGroupResponse synced(GroupReply reply) {
        return SyncGroupResponse.newBuilder()
                .setAssignment(bytes(((GroupReply.Synced) reply).assignment()))
                .build();
    }

    private static ByteString bytes(OpaqueBytes bytes) {
        return ByteString.copyFrom(bytes.toArray());
    }

    public static CommitOffsetsResponse committed(GroupRequest.CommitOffsets request, GroupReply reply) {
        CommitOffsetsResponse.Builder response = CommitOffsetsResponse.newBuilder();
        int index = 0;
        for (GroupReply.CommitResult result : ((GroupReply.Committed) reply).results()) {
            io.lograft.proto.v1.CommittedOffset.Builder builder = io.lograft.proto.v1.CommittedOffset.newBuilder()
                    .setTopicId(WireBytes.topicId(result.partition().topic()))
                    .setPartition(result.partition().partition())
                    .setOffset(request.offsets().get(index++).offset());
            if (result.code() != ErrorCode.NONE) {
                builder.setFailure(GrpcItemFailureBuilder.of(result.code(), result.message()));
            }
            response.addResults(builder);
        }
        return response.build();
    }

    static FetchOffsetsResponse offsets(GroupReply reply) {
        FetchOffsetsResponse.Builder response = FetchOffsetsResponse.newBuilder();
        GroupReply.Offsets found = (GroupReply.Offsets) reply;
        CommittedOffset.positions(found.offsets())
                .forEach((partition, offset) -> response.addOffsets(message(partition, offset)));
        found.firstRecords()
                .forEach((partition, offset) -> response.addOffsetsBuilder()
                        .setTopicId(WireBytes.topicId(partition.topic()))
                        .setPartition(partition.partition())
                        .setOffset(offset)
                        .setLeaderEpoch(-1));
        return response.build();
    }

    private static io.lograft.proto.v1.CommittedOffset message(PartitionId partition, CommittedOffset offset) {
        boolean isMirrored = offset.leaderEpoch() == CommittedOffset.MIRRORED;
        return io.lograft.proto.v1.CommittedOffset.newBuilder()
                .setTopicId(WireBytes.topicId(partition.topic()))
                .setPartition(partition.partition())
                .setOffset(offset.offset())
                .setLeaderEpoch(offset.shownLeaderEpoch())
                .setMirrored(isMirrored)
                .setMetadata(offset.metadata())
                .setCommittedAtMs(isMirrored ? MIRRORED_COMMIT_MS : offset.committedAtMs())
                .build();
    }

    static GroupSummary summary(GroupOverview group) {
        return GroupSummary.newBuilder()
                .setGroupId(group.groupId())
                .setState(group.state())
                .setMemberCount(group.members().size())
                .setKind(group.kind().toString())
                .build();
    }

    /** The description of a group, or the failure that takes its place. */
    static GroupDescription description(
            String groupId, GroupReply reply, BrokerEndpoint coordinator, ClusterImage image) {
        GroupDescription.Builder description = GroupDescription.newBuilder().setGroupId(groupId);
        switch (reply) {
            case GroupReply.Described described -> {
                GroupOverview group = described.description();
                description
                        .setState(group.state())
                        .setCoordinator(coordinator)
                        .setGenerationId(group.generation())
                        .setProtocolName(group.protocolName())
                        .setProtocolType(group.protocolType())
                        .setWaitsForRelease(
                                !image.unconfirmedChangelogs(groupId).isEmpty())
                        .setKind(group.kind().toString());
                group.members().forEach(member -> description.addMembers(member(member)));
                group.pending()
                        .forEach(pending -> description
                                .addPendingBuilder()
                                .setProducerId(pending.transaction().producerId())
                                .setProducerEpoch(pending.transaction().producerEpoch())
                                .setSinceMs(pending.sinceMs())
                                .addAllPartitions(WirePartitions.messages(pending.partitions())));
            }
            case GroupReply.Refused refused -> description.setFailure(GrpcItemFailureBuilder.of(refused.failure()));
            default -> description.setCoordinator(coordinator);
        }
        return description.build();
    }

    private static MemberDescription member(GroupOverview.Member member) {
        MemberDescription.Builder builder = MemberDescription.newBuilder()
                .setMemberId(member.identity().memberId())
                .setGroupInstanceId(member.identity().instanceId())
                .setClientHost(member.identity().clientHost())
                .setClientId(member.identity().clientId())
                .setMetadata(bytes(member.metadata()))
                .setAssignment(bytes(member.assignment()))
                .setMemberEpoch(member.memberEpoch())
                .setJoinedAtMs(member.joinedAtMs());
        member.owned()
                .forEach(held -> builder.addOwned(OwnedPartition.newBuilder()
                        .setTopicId(WireBytes.topicId(held.partition().topic()))
                        .setPartition(held.partition().partition())
                        .setOwnedSinceMs(held.sinceMs())));
        return builder.build();
    }
}
