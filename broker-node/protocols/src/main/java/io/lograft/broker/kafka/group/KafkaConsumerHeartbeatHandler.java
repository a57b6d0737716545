package io.lograft.broker.kafka.group;

import io.lograft.broker.group.GroupCoordinatorSettings;
import io.lograft.broker.group.GroupMemberIdentity;
import io.lograft.broker.group.GroupMemberSubscription;
import io.lograft.broker.group.GroupMemberTimeouts;
import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.GroupRequest.ConsumerHeartbeat.Part;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.metadata.control.DynamicSettings;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.Assignment;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * Serves ConsumerGroupHeartbeat (KIP-848) on the broker's Kafka listener. It converts the request, passes it to the
 * group coordinator, and converts the result to Kafka's response.
 */
public final class KafkaConsumerHeartbeatHandler implements KafkaRequestHandler {
    private final KafkaMetadataView cluster;
    private final GroupCoordinatorService groups;

    public KafkaConsumerHeartbeatHandler(KafkaMetadataView cluster, GroupCoordinatorService groups) {
        this.cluster = cluster;
        this.groups = groups;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        ConsumerGroupHeartbeatRequestData request = call.request();
        if (call.version() == 0 && request.memberId().isEmpty()) {
            // The first version lets the coordinator make the id.
            request.setMemberId(UUID.randomUUID().toString());
        }
        String pattern = request.subscribedTopicRegex() == null ? "" : request.subscribedTopicRegex();
        // A heartbeat that leaves the pattern out keeps that of the last one.
        boolean mayHavePattern = request.subscribedTopicRegex() == null
                ? request.memberEpoch() != GroupRequest.ConsumerHeartbeat.JOINING
                : !pattern.isEmpty();
        GroupRequest.ConsumerHeartbeat heartbeat = new GroupRequest.ConsumerHeartbeat(
                request.groupId(),
                new GroupMemberIdentity(
                        request.memberId(),
                        KafkaProtocolConstants.orEmpty(request.instanceId()),
                        GroupMemberIdentity.shortened(call.clientId()),
                        call.connection().clientHost()),
                request.memberEpoch(),
                new GroupMemberTimeouts(sessionMs(request.groupId()), Math.max(0, request.rebalanceTimeoutMs())),
                new GroupMemberSubscription(
                        KafkaProtocolConstants.orEmpty(request.serverAssignor()),
                        Objects.requireNonNullElse(request.subscribedTopicNames(), List.of()),
                        pattern,
                        mayHavePattern ? call.caller().patternReader() : ""),
                owned(request),
                0,
                unchanged(request));
        call.respondWith(groups.handle(heartbeat, call.finished()).thenApply(reply -> response(request, reply)));
    }

    private static Set<Part> unchanged(ConsumerGroupHeartbeatRequestData request) {
        Set<Part> parts = EnumSet.allOf(Part.class);
        parts.removeIf(part -> switch (part) {
            case INSTANCE_ID -> request.instanceId() != null;
            case REBALANCE_TIMEOUT -> request.rebalanceTimeoutMs() >= 0;
            case ASSIGNOR -> request.serverAssignor() != null;
            case TOPICS -> request.subscribedTopicNames() != null;
            case PATTERN -> request.subscribedTopicRegex() != null;
            case OWNED -> request.topicPartitions() != null;
        });
        return parts;
    }

    private Set<PartitionId> owned(ConsumerGroupHeartbeatRequestData request) {
        if (request.topicPartitions() == null) {
            return Set.of();
        }
        Set<PartitionId> owned = new HashSet<>();
        request.topicPartitions()
                .forEach(topic -> topic.partitions()
                        .forEach(partition -> owned.add(cluster.partition("", topic.topicId(), partition))));
        return owned;
    }

    private ConsumerGroupHeartbeatResponseData response(ConsumerGroupHeartbeatRequestData request, GroupReply reply) {
        return switch (reply) {
            case GroupReply.Refused refused ->
                new ConsumerGroupHeartbeatResponseData()
                        .setErrorCode(KafkaErrors.code(ApiKeys.CONSUMER_GROUP_HEARTBEAT, refused))
                        .setErrorMessage(refused.message());
            case GroupReply.Assigned assigned ->
                new ConsumerGroupHeartbeatResponseData()
                        .setMemberId(request.memberId())
                        .setMemberEpoch(assigned.memberEpoch())
                        .setHeartbeatIntervalMs(heartbeatIntervalMs(request.groupId()))
                        .setAssignment(new Assignment().setTopicPartitions(byTopic(assigned.assignment())));
            default ->
                new ConsumerGroupHeartbeatResponseData()
                        .setMemberId(request.memberId())
                        .setMemberEpoch(request.memberEpoch());
        };
    }

    private static List<TopicPartitions> byTopic(Set<PartitionId> partitions) {
        Map<TopicId, TopicPartitions> topics = new TreeMap<>();
        for (PartitionId partition : new TreeSet<>(partitions)) {
            topics.computeIfAbsent(
                            partition.topic(), id -> new TopicPartitions().setTopicId(KafkaMetadataView.uuid(id)))
                    .partitions()
                    .add(partition.partition());
        }
        return List.copyOf(topics.values());
    }

    /** The group's own session timeout, or else the broker's. */
    private int sessionMs(String groupId) {
        GroupCoordinatorSettings settings = groups.settings();
        return DynamicSettings.ofGroup(cluster.image(), groupId, GroupSettingTable.CONSUMER_SESSION)
                .map(ownMs -> Math.clamp(ownMs, settings.sessionMsMin(), settings.sessionMsMax()))
                .orElse(settings.consumerSessionMs());
    }

    private int heartbeatIntervalMs(String groupId) {
        int wantedMs = DynamicSettings.ofGroup(cluster.image(), groupId, GroupSettingTable.CONSUMER_HEARTBEAT)
                .orElse(groups.settings().consumerHeartbeatMs());
        return Math.min(wantedMs, sessionMs(groupId) / GroupMemberTimeouts.HEARTBEATS_PER_SESSION);
    }
}
