package io.lograft.broker.kafka.group;

import io.lograft.broker.group.GroupKind;
import io.lograft.broker.group.GroupOverview;
import io.lograft.broker.group.GroupRecord.HeldPartition;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.Member;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles Kafka's ConsumerGroupDescribe request (KIP-848). Groups of other kinds are reported as not found, and clients
 * describe them with another request.
 */
public final class ConsumerGroupDescribeHandler implements KafkaRequestHandler {
    private static final byte CLASSIC_MEMBER = 0;
    private static final byte CONSUMER_MEMBER = 1;

    private final KafkaMetadataView cluster;
    private final GroupCoordinatorService groups;

    public ConsumerGroupDescribeHandler(KafkaMetadataView cluster, GroupCoordinatorService groups) {
        this.cluster = cluster;
        this.groups = groups;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        ConsumerGroupDescribeRequestData request = call.request();
        List<CompletableFuture<DescribedGroup>> described = request.groupIds().stream()
                .distinct()
                .map(group -> groups.handle(new GroupRequest.Describe(group), call.finished())
                        .thenApply(reply -> described(group, reply)))
                .toList();
        call.respondWith(
                KafkaRequestContext.all(described, all -> new ConsumerGroupDescribeResponseData().setGroups(all)));
    }

    private DescribedGroup described(String groupId, GroupReply reply) {
        DescribedGroup result = new DescribedGroup().setGroupId(groupId);
        if (!(reply instanceof GroupReply.Described found)) {
            return result.setErrorCode(KafkaErrors.code(ApiKeys.CONSUMER_GROUP_DESCRIBE, reply));
        }
        GroupOverview group = GroupAdminHandlers.toKafkaView(found.description());
        if (group.kind() != GroupKind.CONSUMER) {
            return result.setErrorCode(Errors.GROUP_ID_NOT_FOUND.code())
                    .setErrorMessage("group '" + groupId + "' is a " + group.kind() + " group");
        }
        result.setGroupState(group.state())
                .setGroupEpoch(group.generation())
                .setAssignmentEpoch(group.generation())
                .setAssignorName(group.protocolName());
        group.members().forEach(member -> result.members().add(described(member)));
        return result;
    }

    private Member described(GroupOverview.Member member) {
        String pattern = member.subscription().pattern();
        return new Member()
                .setMemberId(member.identity().memberId())
                .setInstanceId(member.identity().isStatic() ? member.identity().instanceId() : null)
                .setMemberEpoch(member.memberEpoch())
                .setClientId(member.identity().clientId())
                .setClientHost("/" + member.identity().clientHost())
                .setSubscribedTopicNames(member.subscription().topics())
                .setSubscribedTopicRegex(pattern.isEmpty() ? null : pattern)
                .setAssignment(assignment(
                        member.owned().stream().map(HeldPartition::partition).toList()))
                .setTargetAssignment(assignment(member.target()))
                .setMemberType(member.metadata().size() > 0 ? CLASSIC_MEMBER : CONSUMER_MEMBER);
    }

    private Assignment assignment(Collection<PartitionId> partitions) {
        SortedMap<TopicId, TopicPartitions> topics = new TreeMap<>();
        for (PartitionId partition : partitions) {
            topics.computeIfAbsent(
                            partition.topic(),
                            topic -> new TopicPartitions()
                                    .setTopicId(KafkaMetadataView.uuid(topic))
                                    .setTopicName(cluster.image()
                                            .topic(topic)
                                            .map(TopicImage::name)
                                            .orElse("")))
                    .partitions()
                    .add(partition.partition());
        }
        return new Assignment().setTopicPartitions(List.copyOf(topics.values()));
    }
}
