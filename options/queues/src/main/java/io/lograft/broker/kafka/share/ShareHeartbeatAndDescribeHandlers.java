package io.lograft.broker.kafka.share;

import io.lograft.broker.access.Caller;
import io.lograft.broker.group.GroupMemberIdentity;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.security.AuthorizedOperationsReporter;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.broker.queue.service.ShareGroupService;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;

/** Handles Kafka's ShareGroupHeartbeat and ShareGroupDescribe requests. */
final class ShareHeartbeatAndDescribeHandlers {
    private final KafkaMetadataView cluster;
    private final ShareGroupService groups;

    ShareHeartbeatAndDescribeHandlers(KafkaMetadataView cluster, ShareGroupService groups) {
        this.cluster = cluster;
        this.groups = groups;
    }

    void heartbeat(KafkaRequestContext call) {
        ShareGroupHeartbeatRequestData request = call.request();
        GroupMemberIdentity member = new GroupMemberIdentity(
                request.memberId(),
                "",
                GroupMemberIdentity.shortened(call.clientId()),
                call.connection().clientHost());
        call.respondWith(groups.heartbeat(
                        request.groupId(),
                        member,
                        request.memberEpoch(),
                        Optional.ofNullable(request.subscribedTopicNames()),
                        QueueWorkerKind.KAFKA)
                .thenApply(reply -> heartbeatResponse(request, reply)));
    }

    private static ShareGroupHeartbeatResponseData heartbeatResponse(
            ShareGroupHeartbeatRequestData request, GroupReply reply) {
        ShareGroupHeartbeatResponseData result = new ShareGroupHeartbeatResponseData();
        if (reply instanceof GroupReply.Refused refused) {
            return result.setErrorCode(KafkaErrors.code(ApiKeys.SHARE_GROUP_HEARTBEAT, refused))
                    .setErrorMessage(refused.message());
        }
        result.setMemberId(request.memberId()).setMemberEpoch(request.memberEpoch());
        if (reply instanceof GroupReply.Assigned assigned) {
            var assignment = new ShareGroupHeartbeatResponseData.Assignment();
            byTopic(assigned.assignment())
                    .forEach((topic, partitions) -> assignment
                            .topicPartitions()
                            .add(new ShareGroupHeartbeatResponseData.TopicPartitions()
                                    .setTopicId(KafkaMetadataView.uuid(topic))
                                    .setPartitions(partitions)));
            result.setMemberEpoch(assigned.memberEpoch())
                    .setHeartbeatIntervalMs(assigned.heartbeatIntervalMs())
                    .setAssignment(assignment);
        }
        return result;
    }

    void describe(KafkaRequestContext call) {
        ShareGroupDescribeRequestData request = call.request();
        Caller caller = call.caller();
        if (request.includeAuthorizedOperations()) {
            call.amend((ShareGroupDescribeResponseData response) -> response.groups().stream()
                    .filter(group -> group.errorCode() == 0)
                    .forEach(group -> group.setAuthorizedOperations(
                            AuthorizedOperationsReporter.ofGroup(caller, group.groupId()))));
        }
        List<CompletableFuture<DescribedGroup>> described = request.groupIds().stream()
                .distinct()
                .map(group -> groups.describe(group).thenApply(reply -> described(group, reply, caller)))
                .toList();
        call.respondWith(
                KafkaRequestContext.all(described, all -> new ShareGroupDescribeResponseData().setGroups(all)));
    }

    private DescribedGroup described(String groupId, GroupReply reply, Caller caller) {
        DescribedGroup result = new DescribedGroup().setGroupId(groupId);
        if (reply instanceof GroupReply.Refused refused) {
            return result.setErrorCode(KafkaErrors.code(ApiKeys.SHARE_GROUP_DESCRIBE, refused))
                    .setErrorMessage(refused.message());
        }
        GroupOverview group = ((GroupReply.Described) reply).description();
        group.members().forEach(member -> result.members().add(described(member, caller)));
        return result.setGroupState(group.state())
                .setGroupEpoch(group.generation())
                .setAssignmentEpoch(group.generation())
                .setAssignorName(group.protocolName());
    }

    /** Leaves out the topics that the caller may not see. */
    private ShareGroupDescribeResponseData.Member described(GroupOverview.Member member, Caller caller) {
        var assignment = new ShareGroupDescribeResponseData.Assignment();
        byTopic(member.target())
                .forEach((id, partitions) -> cluster.image()
                        .topic(id)
                        .filter(topic -> caller.maySee(topic.name()))
                        .ifPresent(topic -> assignment
                                .topicPartitions()
                                .add(new ShareGroupDescribeResponseData.TopicPartitions()
                                        .setTopicId(KafkaMetadataView.uuid(id))
                                        .setTopicName(topic.name())
                                        .setPartitions(partitions))));
        return new ShareGroupDescribeResponseData.Member()
                .setMemberId(member.identity().memberId())
                .setMemberEpoch(member.memberEpoch())
                .setClientId(member.identity().clientId())
                .setClientHost("/" + member.identity().clientHost())
                .setSubscribedTopicNames(member.subscription().topics().stream()
                        .filter(caller::maySee)
                        .toList())
                .setAssignment(assignment);
    }

    private static Map<TopicId, List<Integer>> byTopic(Collection<PartitionId> partitions) {
        return partitions.stream()
                .sorted()
                .collect(Collectors.groupingBy(
                        PartitionId::topic,
                        TreeMap::new,
                        Collectors.mapping(PartitionId::partition, Collectors.toList())));
    }
}
