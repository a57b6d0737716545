package io.lograft.broker.kafka.security;

import static io.lograft.access.Operation.ALTER;
import static io.lograft.access.Operation.ALTER_ACCESS;
import static io.lograft.access.Operation.ALTER_CONFIGS;
import static io.lograft.access.Operation.CREATE;
import static io.lograft.access.Operation.DELETE;
import static io.lograft.access.Operation.DESCRIBE;
import static io.lograft.access.Operation.DESCRIBE_CONFIGS;
import static io.lograft.access.Operation.READ;
import static io.lograft.access.Operation.WRITE;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.kafka.connection.Call;
import io.lograft.broker.kafka.mapping.AccessExport;
import io.lograft.broker.kafka.mapping.KafkaCluster;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaFields;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Checks the ACLs that one Kafka request needs, as documented in {@code docs/operations/security.md}. A request type
 * without a rule is denied.
 */
public record RequestRules(Call call) {
    /**
     * Removes the denied items from the request. Throws {@link RefusedException} if the request as a whole is denied.
     */
    public void apply() {
        switch (call.api()) {
            case DESCRIBE_CLUSTER -> {}
            // Their handlers authorize each topic as they resolve it: in a session, in a page, or before creating it.
            case PRODUCE, FETCH, METADATA, DESCRIBE_TOPIC_PARTITIONS -> {}
            case DESCRIBE_QUORUM,
                    DESCRIBE_LOG_DIRS,
                    LIST_PARTITION_REASSIGNMENTS,
                    DESCRIBE_ACLS,
                    DESCRIBE_USER_SCRAM_CREDENTIALS -> demand(DESCRIBE, Resource.CLUSTER);
            case ELECT_LEADERS, ALTER_PARTITION_REASSIGNMENTS, ALTER_REPLICA_LOG_DIRS, UNREGISTER_BROKER ->
                demandChange(ALTER);
            case CREATE_ACLS, DELETE_ACLS, ALTER_USER_SCRAM_CREDENTIALS -> demand(ALTER_ACCESS, Resource.CLUSTER);
            case DESCRIBE_CLIENT_QUOTAS, LIST_CONFIG_RESOURCES -> demand(DESCRIBE_CONFIGS, Resource.CLUSTER);
            case ALTER_CLIENT_QUOTAS -> demand(ALTER_CONFIGS, Resource.CLUSTER);
            case LIST_OFFSETS ->
                Denials.each(
                        call,
                        ListOffsetsRequestData::topics,
                        topic -> ofTopic(DESCRIBE, topic.name()),
                        ListOffsetsResponseData::topics);
            case OFFSET_FOR_LEADER_EPOCH ->
                Denials.each(
                        call,
                        OffsetForLeaderEpochRequestData::topics,
                        topic -> ofTopic(DESCRIBE, topic.topic()),
                        OffsetForLeaderEpochResponseData::topics);
            case DESCRIBE_PRODUCERS ->
                Denials.each(
                        call,
                        DescribeProducersRequestData::topics,
                        topic -> ofTopic(READ, topic.name()),
                        DescribeProducersResponseData::topics);
            case CREATE_TOPICS -> createTopics();
            case DELETE_TOPICS -> deleteTopics();
            case CREATE_PARTITIONS ->
                Denials.each(
                        call,
                        CreatePartitionsRequestData::topics,
                        topic -> ofTopic(ALTER, topic.name(), topic::toString),
                        CreatePartitionsResponseData::results);
            case DELETE_RECORDS ->
                Denials.each(
                        call,
                        DeleteRecordsRequestData::topics,
                        topic -> ofTopic(DELETE, topic.name(), topic::toString),
                        DeleteRecordsResponseData::topics);
            case DESCRIBE_CONFIGS ->
                Denials.each(
                        call,
                        DescribeConfigsRequestData::resources,
                        owner -> ofSettings(
                                owner.resourceType() == AccessExport.RESOURCE_TYPE ? ALTER_ACCESS : DESCRIBE_CONFIGS,
                                owner.resourceType(),
                                owner.resourceName(),
                                () -> ""),
                        DescribeConfigsResponseData::results);
            case ALTER_CONFIGS ->
                Denials.each(
                        call,
                        AlterConfigsRequestData::resources,
                        owner -> ofSettings(
                                ALTER_CONFIGS,
                                owner.resourceType(),
                                owner.resourceName(),
                                () -> ChangeDetails.of(owner)),
                        AlterConfigsResponseData::responses);
            case INCREMENTAL_ALTER_CONFIGS ->
                Denials.each(
                        call,
                        IncrementalAlterConfigsRequestData::resources,
                        owner -> ofSettings(
                                ALTER_CONFIGS,
                                owner.resourceType(),
                                owner.resourceName(),
                                () -> ChangeDetails.of(owner)),
                        IncrementalAlterConfigsResponseData::responses);
            default -> applyToTransactions();
        }
    }

    /** Unlike the name of a named producer, a transactional id is denied unless an ACL allows it. */
    private void applyToTransactions() {
        switch (call.<ApiMessage>request()) {
            case InitProducerIdRequestData init -> {
                if (init.transactionalId() != null) {
                    demand(WRITE, Resource.transactionalId(init.transactionalId()));
                }
            }
            // The handler authorizes the topics, because it adds all or none. It also rejects the broker-only versions.
            case AddPartitionsToTxnRequestData add -> {
                if (call.version() < KafkaFields.ADDS_OF_BROKERS) {
                    demand(WRITE, Resource.transactionalId(add.v3AndBelowTransactionalId()));
                }
            }
            case AddOffsetsToTxnRequestData add -> {
                demand(WRITE, Resource.transactionalId(add.transactionalId()));
                demand(READ, Resource.group(add.groupId()));
            }
            case TxnOffsetCommitRequestData commit -> {
                demand(WRITE, Resource.transactionalId(commit.transactionalId()));
                demand(READ, Resource.group(commit.groupId()));
                Denials.each(
                        call,
                        TxnOffsetCommitRequestData::topics,
                        topic -> ofTopic(READ, topic.name()),
                        TxnOffsetCommitResponseData::topics);
            }
            case EndTxnRequestData end -> demand(WRITE, Resource.transactionalId(end.transactionalId()));
            case DescribeTransactionsRequestData describe ->
                Denials.each(
                        call,
                        DescribeTransactionsRequestData::transactionalIds,
                        id -> call.caller().refusal(DESCRIBE, Resource.transactionalId(id)),
                        DescribeTransactionsResponseData::transactionStates);
            // The handler leaves out the ids that the caller may not see.
            case ListTransactionsRequestData list -> {}
            case WriteTxnMarkersRequestData abort -> demandChange(ALTER);
            default -> applyToGroups();
        }
    }

    private void applyToGroups() {
        switch (call.api()) {
            case FIND_COORDINATOR -> findCoordinator();
            case JOIN_GROUP ->
                demand(READ, Resource.group(call.<JoinGroupRequestData>request().groupId()));
            case SYNC_GROUP ->
                demand(READ, Resource.group(call.<SyncGroupRequestData>request().groupId()));
            case HEARTBEAT ->
                demand(READ, Resource.group(call.<HeartbeatRequestData>request().groupId()));
            case LEAVE_GROUP ->
                demand(
                        READ,
                        Resource.group(call.<LeaveGroupRequestData>request().groupId()));
            case CONSUMER_GROUP_HEARTBEAT -> consumerHeartbeat();
            case SHARE_GROUP_HEARTBEAT -> shareHeartbeat();
            // Their handler authorizes the group and each topic of the session, and releases the records of a denied
            // member.
            case SHARE_FETCH, SHARE_ACKNOWLEDGE -> {}
            // The handlers of these four authorize the topics.
            case SHARE_GROUP_DESCRIBE ->
                Denials.each(
                        call,
                        ShareGroupDescribeRequestData::groupIds,
                        group -> ofGroup(DESCRIBE, group),
                        ShareGroupDescribeResponseData::groups);
            case DESCRIBE_SHARE_GROUP_OFFSETS ->
                Denials.each(
                        call,
                        DescribeShareGroupOffsetsRequestData::groups,
                        group -> ofGroup(DESCRIBE, group.groupId()),
                        DescribeShareGroupOffsetsResponseData::groups);
            case ALTER_SHARE_GROUP_OFFSETS ->
                demand(
                        READ,
                        Resource.group(call.<AlterShareGroupOffsetsRequestData>request()
                                .groupId()));
            case DELETE_SHARE_GROUP_OFFSETS ->
                demand(
                        DELETE,
                        Resource.group(call.<DeleteShareGroupOffsetsRequestData>request()
                                .groupId()));
            case OFFSET_COMMIT -> commitOffsets();
            case OFFSET_FETCH -> fetchOffsets();
            case OFFSET_DELETE -> deleteOffsets();
            case CONSUMER_GROUP_DESCRIBE -> describeConsumerGroups();
            case DESCRIBE_GROUPS ->
                Denials.each(
                        call,
                        DescribeGroupsRequestData::groups,
                        group -> ofGroup(DESCRIBE, group),
                        DescribeGroupsResponseData::groups);
            case DELETE_GROUPS ->
                Denials.each(
                        call,
                        DeleteGroupsRequestData::groupsNames,
                        group -> ofGroup(DELETE, group),
                        DeleteGroupsResponseData::results);
            case LIST_GROUPS ->
                call.amend((ListGroupsResponseData all) ->
                        all.groups().removeIf(group -> !call.caller().maySeeGroup(group.groupId())));
            default ->
                throw new RefusedException(
                        ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
                        call.api().name + " has no rule that says who may send it");
        }
    }

    private void createTopics() {
        Denials.each(
                call,
                CreateTopicsRequestData::topics,
                topic -> ofTopic(CREATE, topic.name(), () -> ChangeDetails.of(topic)),
                CreateTopicsResponseData::topics);
        call.amend((CreateTopicsResponseData answer) -> answer.topics().stream()
                .filter(topic ->
                        topic.errorCode() == 0 && !call.caller().may(DESCRIBE_CONFIGS, Resource.topic(topic.name())))
                .forEach(topic ->
                        topic.setConfigs(List.of()).setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())));
    }

    /** Authorizes both topic lists, of which each request version uses one. */
    private void deleteTopics() {
        Denials.each(
                call,
                DeleteTopicsRequestData::topicNames,
                name -> ofTopic(DELETE, name),
                DeleteTopicsResponseData::responses);
        Denials.each(
                call,
                DeleteTopicsRequestData::topics,
                topic -> ofTopic(call.caller(), DELETE, topic.name(), topic.topicId()),
                DeleteTopicsResponseData::responses);
    }

    private void findCoordinator() {
        FindCoordinatorRequestData request = call.request();
        boolean isForGroups = request.keyType() == KafkaFields.GROUP_KEY;
        if (!isForGroups && request.keyType() != KafkaFields.TRANSACTION_KEY) {
            // The handler rejects other key types.
            return;
        }
        Resource.Type type = isForGroups ? Resource.Type.GROUP : Resource.Type.TRANSACTIONAL_ID;
        if (call.version() < KafkaFields.SEVERAL_COORDINATORS) {
            demand(DESCRIBE, new Resource(type, request.key()));
        }
        Denials.each(
                call,
                FindCoordinatorRequestData::coordinatorKeys,
                key -> call.caller().refusal(DESCRIBE, new Resource(type, key)),
                FindCoordinatorResponseData::coordinators);
    }

    private void consumerHeartbeat() {
        ConsumerGroupHeartbeatRequestData request = call.request();
        demandToJoin(request.groupId(), request.subscribedTopicNames());
    }

    private void shareHeartbeat() {
        ShareGroupHeartbeatRequestData request = call.request();
        demandToJoin(request.groupId(), request.subscribedTopicNames());
    }

    /** Requires the permissions to join a group. The topics are null if the subscription is unchanged. */
    private void demandToJoin(String group, List<String> topics) {
        demand(READ, Resource.group(group));
        if (topics != null) {
            topics.forEach(topic -> demand(DESCRIBE, Resource.topic(topic)));
        }
    }

    private void commitOffsets() {
        demand(READ, Resource.group(call.<OffsetCommitRequestData>request().groupId()));
        Denials.each(
                call,
                OffsetCommitRequestData::topics,
                topic -> ofTopic(call.caller(), READ, topic.name(), topic.topicId()),
                OffsetCommitResponseData::topics);
    }

    private void deleteOffsets() {
        OffsetDeleteRequestData request = call.request();
        demand(DELETE, Resource.group(request.groupId()));
        request.topics().forEach(topic -> demand(READ, Resource.topic(topic.name())));
    }

    /** Authorizes OffsetFetch. A forbidden topic gets an error if the request names it, and is omitted otherwise. */
    private void fetchOffsets() {
        OffsetFetchRequestData request = call.request();
        if (call.version() < KafkaFields.SEVERAL_GROUPS) {
            demand(DESCRIBE, Resource.group(request.groupId()));
            call.amend((OffsetFetchResponseData answer) -> hideOffsets(answer, request.topics() == null));
            return;
        }
        Denials.each(
                call,
                OffsetFetchRequestData::groups,
                group -> ofGroup(DESCRIBE, group.groupId()),
                OffsetFetchResponseData::groups);
        Set<String> askedForAll = request.groups().stream()
                .filter(group -> group.topics() == null)
                .map(OffsetFetchRequestGroup::groupId)
                .collect(Collectors.toSet());
        call.amend((OffsetFetchResponseData answer) ->
                answer.groups().forEach(group -> hideOffsets(group, askedForAll.contains(group.groupId()))));
    }

    private void hideOffsets(OffsetFetchResponseData answer, boolean isOfAll) {
        answer.topics().removeIf(topic -> isOfAll && !call.caller().maySee(topic.name()));
        answer.topics()
                .forEach(topic -> ofTopic(DESCRIBE, topic.name())
                        .ifPresent(why -> topic.partitions()
                                .forEach(partition -> partition
                                        .setCommittedOffset(-1)
                                        .setCommittedLeaderEpoch(-1)
                                        .setMetadata("")
                                        .setErrorCode(KafkaErrors.code(call.api(), why.code(), true)))));
    }

    private void hideOffsets(OffsetFetchResponseGroup answer, boolean isOfAll) {
        answer.topics().removeIf(topic -> isOfAll && !call.caller().maySee(topic.name()));
        answer.topics()
                .forEach(topic -> ofTopic(call.caller(), DESCRIBE, topic.name(), topic.topicId())
                        .ifPresent(why -> topic.partitions()
                                .forEach(partition -> partition
                                        .setCommittedOffset(-1)
                                        .setCommittedLeaderEpoch(-1)
                                        .setMetadata("")
                                        .setErrorCode(KafkaErrors.code(call.api(), why.code(), true)))));
    }

    private void describeConsumerGroups() {
        Denials.each(
                call,
                ConsumerGroupDescribeRequestData::groupIds,
                group -> ofGroup(DESCRIBE, group),
                ConsumerGroupDescribeResponseData::groups);
        Caller caller = call.caller();
        call.amend((ConsumerGroupDescribeResponseData answer) -> answer.groups().stream()
                .flatMap(group -> group.members().stream())
                .forEach(member -> {
                    member.setSubscribedTopicNames(member.subscribedTopicNames().stream()
                            .filter(caller::maySee)
                            .toList());
                    Stream.of(member.assignment(), member.targetAssignment())
                            .forEach(part -> part.setTopicPartitions(part.topicPartitions().stream()
                                    .filter(topic -> caller.maySee(topic.topicName()))
                                    .toList()));
                }));
    }

    private void demand(Operation operation, Resource resource) {
        call.caller().refusal(operation, resource).ifPresent(RefusedException::raise);
    }

    private Optional<Failure> ofGroup(Operation operation, String group) {
        return call.caller().refusal(operation, Resource.group(group));
    }

    private Optional<Failure> ofSettings(Operation operation, byte type, String name, Supplier<String> details) {
        Resource resource = switch (type) {
            case KafkaFields.TOPIC_CONFIG -> Resource.topic(name);
            case KafkaFields.GROUP_CONFIG -> Resource.group(name);
            default -> Resource.CLUSTER;
        };
        return call.caller().refusal(operation, resource, details);
    }

    private void demandChange(Operation operation) {
        ApiMessage request = call.request();
        call.caller().refusal(operation, Resource.CLUSTER, request::toString).ifPresent(RefusedException::raise);
    }

    private Optional<Failure> ofTopic(Operation operation, String name, Supplier<String> details) {
        return call.caller().refusal(operation, Resource.topic(name), details);
    }

    private Optional<Failure> ofTopic(Operation operation, String name) {
        return call.caller().refusal(operation, Resource.topic(name));
    }

    /**
     * Authorizes the topic that {@link KafkaCluster#topic} resolves: by name if the request has one, and otherwise by
     * id.
     */
    public static Optional<Failure> ofTopic(Caller caller, Operation operation, String name, Uuid id) {
        return name != null && !name.isEmpty()
                ? caller.refusal(operation, Resource.topic(name))
                : caller.refusal(operation, KafkaCluster.topicId(id));
    }
}
