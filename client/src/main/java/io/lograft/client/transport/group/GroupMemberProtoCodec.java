package io.lograft.client.transport.group;

import io.lograft.client.core.group.FetchedGroupOffsets;
import io.lograft.client.core.group.GroupMemberEffect;
import io.lograft.client.core.group.GroupMemberEvent;
import io.lograft.client.core.group.GroupMemberPort;
import io.lograft.client.core.group.GroupMemberSettings;
import io.lograft.client.core.group.OffsetCommitEntry;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.CommitOffsetsRequest;
import io.lograft.proto.v1.CommitOffsetsResponse;
import io.lograft.proto.v1.CommittedOffset;
import io.lograft.proto.v1.ConsumerHeartbeatRequest;
import io.lograft.proto.v1.ConsumerHeartbeatResponse;
import io.lograft.proto.v1.FetchOffsetsResponse;
import io.lograft.proto.v1.TopicPartitions;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.WireBytes;
import io.lograft.wire.WirePartitions;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Converts an SDK consumer's heartbeats, offset commits and offset fetches between Protobuf messages and the types that
 * its group membership logic uses.
 */
final class GroupMemberProtoCodec {
    private GroupMemberProtoCodec() {}

    static ConsumerHeartbeatRequest heartbeat(
            GroupMemberSettings settings, String memberId, GroupMemberEffect.Send send) {
        ConsumerHeartbeatRequest.Builder request = ConsumerHeartbeatRequest.newBuilder()
                .setGroupId(settings.groupId())
                .setMemberId(memberId)
                .setMemberEpoch(send.memberEpoch())
                .setGroupInstanceId(settings.instanceId())
                .setSessionTimeoutMs(settings.sessionTimeoutMs())
                .setRebalanceTimeoutMs(settings.rebalanceTimeoutMs())
                .setAssignor(settings.assignor())
                .addAllTopics(send.subscription().topics())
                .setTopicPattern(send.subscription().pattern())
                .setMaxWaitMs((int) send.maxWaitMs())
                .setClientId(settings.clientId());
        request.addAllOwned(WirePartitions.messages(send.owned()));
        return request.build();
    }

    static GroupMemberEvent.HeartbeatAccepted answered(long number, ConsumerHeartbeatResponse response) {
        Set<PartitionId> assignment = new HashSet<>();
        for (TopicPartitions topic : response.getAssignmentList()) {
            TopicId id = WireBytes.topicId(topic.getTopicId());
            topic.getPartitionsList().forEach(partition -> assignment.add(new PartitionId(id, partition)));
        }
        return new GroupMemberEvent.HeartbeatAccepted(
                number, response.getMemberEpoch(), assignment, response.getHeartbeatIntervalMs());
    }

    static CommitOffsetsRequest commit(
            String groupId, GroupMemberPort.Committer committer, Map<PartitionId, OffsetCommitEntry> points) {
        CommitOffsetsRequest.Builder request = CommitOffsetsRequest.newBuilder()
                .setGroupId(groupId)
                .setGenerationId(committer.epoch())
                .setMemberId(committer.memberId())
                .setGroupInstanceId(committer.instanceId());
        points.forEach((partition, point) -> request.addOffsets(CommittedOffset.newBuilder()
                .setTopicId(WireBytes.topicId(partition.topic()))
                .setPartition(partition.partition())
                .setOffset(point.offset())
                .setLeaderEpoch(point.leaderEpoch())
                .setMetadata(point.metadata())));
        return request.build();
    }

    static Map<PartitionId, Failure> refusals(CommitOffsetsResponse response) {
        Map<PartitionId, Failure> refusals = new HashMap<>();
        for (CommittedOffset result : response.getResultsList()) {
            if (result.hasFailure()) {
                refusals.put(id(result), ErrorCodes.read(result.getFailure()));
            }
        }
        return refusals;
    }

    static FetchedGroupOffsets offsets(FetchOffsetsResponse response) {
        Map<PartitionId, OffsetCommitEntry> points = new HashMap<>();
        Map<PartitionId, Long> committedAtMs = new HashMap<>();
        for (CommittedOffset offset : response.getOffsetsList()) {
            points.put(
                    id(offset),
                    new OffsetCommitEntry(
                            offset.getOffset(),
                            offset.getLeaderEpoch(),
                            offset.getMetadata(),
                            offset.getCommittedAtMs() == 0));
            committedAtMs.put(id(offset), offset.getCommittedAtMs());
        }
        return FetchedGroupOffsets.of(points, committedAtMs);
    }

    private static PartitionId id(CommittedOffset offset) {
        return new PartitionId(WireBytes.topicId(offset.getTopicId()), offset.getPartition());
    }
}
