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
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.AclAndUserExportCodec;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.mapping.KafkaProtocolConstants;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.List;
import java.util.Map;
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
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersResponseData;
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
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitResponseData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Checks the ACLs that one Kafka request needs, as documented in {@code docs/reference/access-control.md}. A request
 * type without a rule is denied.
 *
 * @param addedRules the rules of the requests that options serve
 */
public record KafkaRequestAuthorizer(KafkaRequestContext call, Map<ApiKeys, Rule> addedRules) {
    /** The rule of one request type that an option serves. */
    public interface Rule {
        void apply(KafkaRequestAuthorizer check);
    }

    /**
     * Removes the denied items from the request. Throws {@link RequestFailedException} if the request as a whole is
     * denied.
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
                    DESCRIBE_USER_SCRAM_CREDENTIALS -> require(DESCRIBE, Resource.CLUSTER);
            case ELECT_LEADERS, ALTER_PARTITION_REASSIGNMENTS, ALTER_REPLICA_LOG_DIRS, UNREGISTER_BROKER ->
                requireClusterChange(ALTER);
            case CREATE_ACLS, DELETE_ACLS, ALTER_USER_SCRAM_CREDENTIALS -> require(ALTER_ACCESS, Resource.CLUSTER);
            case DESCRIBE_CLIENT_QUOTAS, LIST_CONFIG_RESOURCES -> require(DESCRIBE_CONFIGS, Resource.CLUSTER);
            case ALTER_CLIENT_QUOTAS -> require(ALTER_CONFIGS, Resource.CLUSTER);
            case LIST_OFFSETS ->
                KafkaDenialResponseBuilder.authorizeEach(
                        call,
                        ListOffsetsRequestData::topics,
                        topic -> authorizeTopic(DESCRIBE, topic.name()),
                        ListOffsetsResponseData::topics);
            case OFFSET_FOR_LEADER_EPOCH ->
                KafkaDenialResponseBuilder.authorizeEach(
                        call,
                        OffsetForLeaderEpochRequestData::topics,
                        topic -> authorizeTopic(DESCRIBE, topic.topic()),
                        OffsetForLeaderEpochResponseData::topics);
            case DESCRIBE_PRODUCERS ->
                KafkaDenialResponseBuilder.authorizeEach(
                        call,
                        DescribeProducersRequestData::topics,
                        topic -> authorizeTopic(READ, topic.name()),
                        DescribeProducersResponseData::topics);
            case CREATE_TOPICS -> createTopics();
            case DELETE_TOPICS -> deleteTopics();
            case CREATE_PARTITIONS ->
                KafkaDenialResponseBuilder.authorizeEach(
                        call,
                        CreatePartitionsRequestData::topics,
                        topic -> authorizeTopic(ALTER, topic.name(), topic::toString),
                        CreatePartitionsResponseData::results);
            case DELETE_RECORDS ->
                KafkaDenialResponseBuilder.authorizeEach(
                        call,
                        DeleteRecordsRequestData::topics,
                        topic -> authorizeTopic(DELETE, topic.name(), topic::toString),
                        DeleteRecordsResponseData::topics);
            case DESCRIBE_CONFIGS ->
                KafkaDenialResponseBuilder.authorizeEach(
                        call,
                        DescribeConfigsRequestData::resources,
                        owner -> authorizeConfig(
                                owner.resourceType() == AclAndUserExportCodec.RESOURCE_TYPE
                                        ? ALTER_ACCESS
                                        : DESCRIBE_CONFIGS,
                                owner.resourceType(),
                                owner.resourceName(),
                                () -> ""),
                        DescribeConfigsResponseData::results);
            case ALTER_CONFIGS ->
                KafkaDenialResponseBuilder.authorizeEach(
                        call,
                        AlterConfigsRequestData::resources,
                        owner -> authorizeConfig(
                                ALTER_CONFIGS,
                                owner.resourceType(),
                                owner.resourceName(),
                                () -> ConfigChangeAuditFormatter.of(owner)),
                        AlterConfigsResponseData::responses);
            case INCREMENTAL_ALTER_CONFIGS ->
                KafkaDenialResponseBuilder.authorizeEach(
                        call,
                        IncrementalAlterConfigsRequestData::resources,
                        owner -> authorizeConfig(
                                ALTER_CONFIGS,
                                owner.resourceType(),
                                owner.resourceName(),
                                () -> ConfigChangeAuditFormatter.of(owner)),
                        IncrementalAlterConfigsResponseData::responses);
            default -> applyToTransactions();
        }
    }

    /** Unlike the name of a named producer, a transactional id is denied unless an ACL allows it. */
    private void applyToTransactions() {
        switch (call.<ApiMessage>request()) {
            case InitProducerIdRequestData init -> {
                if (init.transactionalId() != null) {
                    require(WRITE, Resource.transactionalId(init.transactionalId()));
                }
            }
            // The handler authorizes the topics, because it adds all or none.
            case AddPartitionsToTxnRequestData add ->
                require(WRITE, Resource.transactionalId(add.v3AndBelowTransactionalId()));
            case AddOffsetsToTxnRequestData add -> {
                require(WRITE, Resource.transactionalId(add.transactionalId()));
                require(READ, Resource.group(add.groupId()));
            }
            case TxnOffsetCommitRequestData commit -> {
                require(WRITE, Resource.transactionalId(commit.transactionalId()));
                require(READ, Resource.group(commit.groupId()));
                KafkaDenialResponseBuilder.authorizeEach(
                        call,
                        TxnOffsetCommitRequestData::topics,
                        topic -> authorizeTopic(call.caller(), READ, topic.name(), topic.topicId()),
                        TxnOffsetCommitResponseData::topics);
            }
            case EndTxnRequestData end -> require(WRITE, Resource.transactionalId(end.transactionalId()));
            case DescribeTransactionsRequestData describe ->
                KafkaDenialResponseBuilder.authorizeEach(
                        call,
                        DescribeTransactionsRequestData::transactionalIds,
                        id -> call.caller().authorize(DESCRIBE, Resource.transactionalId(id)),
                        DescribeTransactionsResponseData::transactionStates);
            // The handler leaves out the ids that the caller may not see.
            case ListTransactionsRequestData list -> {}
            case WriteTxnMarkersRequestData abort -> requireClusterChange(ALTER);
            default -> applyToGroups();
        }
    }

    private void applyToGroups() {
        switch (call.api()) {
            case FIND_COORDINATOR -> findCoordinator();
            case JOIN_GROUP ->
                require(
                        READ,
                        Resource.group(call.<JoinGroupRequestData>request().groupId()));
            case SYNC_GROUP ->
                require(
                        READ,
                        Resource.group(call.<SyncGroupRequestData>request().groupId()));
            case HEARTBEAT ->
                require(
                        READ,
                        Resource.group(call.<HeartbeatRequestData>request().groupId()));
            case LEAVE_GROUP ->
                require(
                        READ,
                        Resource.group(call.<LeaveGroupRequestData>request().groupId()));
            case CONSUMER_GROUP_HEARTBEAT -> consumerHeartbeat();
            case OFFSET_COMMIT -> commitOffsets();
            case OFFSET_FETCH -> fetchOffsets();
            case OFFSET_DELETE -> deleteOffsets();
            case CONSUMER_GROUP_DESCRIBE -> describeConsumerGroups();
            case DESCRIBE_GROUPS ->
                KafkaDenialResponseBuilder.authorizeEach(
                        call,
                        DescribeGroupsRequestData::groups,
                        group -> authorizeGroup(DESCRIBE, group),
                        DescribeGroupsResponseData::groups);
            case DELETE_GROUPS ->
                KafkaDenialResponseBuilder.authorizeEach(
                        call,
                        DeleteGroupsRequestData::groupsNames,
                        group -> authorizeGroup(DELETE, group),
                        DeleteGroupsResponseData::results);
            case LIST_GROUPS ->
                call.amend((ListGroupsResponseData all) ->
                        all.groups().removeIf(group -> !call.caller().maySeeGroup(group.groupId())));
            default ->
                addedRules
                        .getOrDefault(call.api(), KafkaRequestAuthorizer::refuseWithoutRule)
                        .apply(this);
        }
    }

    private void refuseWithoutRule() {
        throw new RequestFailedException(
                ErrorCode.CLUSTER_AUTHORIZATION_FAILED, call.api().name + " has no rule that says who may send it");
    }

    private void createTopics() {
        KafkaDenialResponseBuilder.authorizeEach(
                call,
                CreateTopicsRequestData::topics,
                topic -> authorizeTopic(CREATE, topic.name(), () -> ConfigChangeAuditFormatter.of(topic)),
                CreateTopicsResponseData::topics);
        call.amend((CreateTopicsResponseData response) -> response.topics().stream()
                .filter(topic ->
                        topic.errorCode() == 0 && !call.caller().may(DESCRIBE_CONFIGS, Resource.topic(topic.name())))
                .forEach(topic ->
                        topic.setConfigs(List.of()).setTopicConfigErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())));
    }

    /** Authorizes both topic lists, of which each request version uses one. */
    private void deleteTopics() {
        KafkaDenialResponseBuilder.authorizeEach(
                call,
                DeleteTopicsRequestData::topicNames,
                name -> authorizeTopic(DELETE, name),
                DeleteTopicsResponseData::responses);
        KafkaDenialResponseBuilder.authorizeEach(
                call,
                DeleteTopicsRequestData::topics,
                topic -> authorizeTopic(call.caller(), DELETE, topic.name(), topic.topicId()),
                DeleteTopicsResponseData::responses);
    }

    private void findCoordinator() {
        FindCoordinatorRequestData request = call.request();
        boolean isForGroups = request.keyType() == KafkaProtocolConstants.GROUP_KEY;
        if (!isForGroups && request.keyType() != KafkaProtocolConstants.TRANSACTION_KEY) {
            // The handler rejects other key types.
            return;
        }
        Resource.Type type = isForGroups ? Resource.Type.GROUP : Resource.Type.TRANSACTIONAL_ID;
        if (call.version() < KafkaProtocolConstants.BATCHED_FIND_COORDINATOR_VERSION) {
            require(DESCRIBE, new Resource(type, request.key()));
        }
        KafkaDenialResponseBuilder.authorizeEach(
                call,
                FindCoordinatorRequestData::coordinatorKeys,
                key -> call.caller().authorize(DESCRIBE, new Resource(type, key)),
                FindCoordinatorResponseData::coordinators);
    }

    private void consumerHeartbeat() {
        ConsumerGroupHeartbeatRequestData request = call.request();
        requireJoin(request.groupId(), request.subscribedTopicNames());
    }

    /** Requires the permissions to join a group. The topics are null if the subscription is unchanged. */
    public void requireJoin(String group, List<String> topics) {
        require(READ, Resource.group(group));
        if (topics != null) {
            topics.forEach(topic -> require(DESCRIBE, Resource.topic(topic)));
        }
    }

    private void commitOffsets() {
        require(READ, Resource.group(call.<OffsetCommitRequestData>request().groupId()));
        KafkaDenialResponseBuilder.authorizeEach(
                call,
                OffsetCommitRequestData::topics,
                topic -> authorizeTopic(call.caller(), READ, topic.name(), topic.topicId()),
                OffsetCommitResponseData::topics);
    }

    private void deleteOffsets() {
        OffsetDeleteRequestData request = call.request();
        require(DELETE, Resource.group(request.groupId()));
        request.topics().forEach(topic -> require(READ, Resource.topic(topic.name())));
    }

    /** Authorizes OffsetFetch. A forbidden topic gets an error if the request names it, and is omitted otherwise. */
    private void fetchOffsets() {
        OffsetFetchRequestData request = call.request();
        if (call.version() < KafkaProtocolConstants.BATCHED_OFFSET_FETCH_VERSION) {
            require(DESCRIBE, Resource.group(request.groupId()));
            call.amend((OffsetFetchResponseData response) -> hideOffsets(response, request.topics() == null));
            return;
        }
        KafkaDenialResponseBuilder.authorizeEach(
                call,
                OffsetFetchRequestData::groups,
                group -> authorizeGroup(DESCRIBE, group.groupId()),
                OffsetFetchResponseData::groups);
        Set<String> askedForAll = request.groups().stream()
                .filter(group -> group.topics() == null)
                .map(OffsetFetchRequestGroup::groupId)
                .collect(Collectors.toSet());
        call.amend((OffsetFetchResponseData response) ->
                response.groups().forEach(group -> hideOffsets(group, askedForAll.contains(group.groupId()))));
    }

    private void hideOffsets(OffsetFetchResponseData response, boolean isOfAll) {
        response.topics().removeIf(topic -> isOfAll && !call.caller().maySee(topic.name()));
        response.topics()
                .forEach(topic -> authorizeTopic(DESCRIBE, topic.name())
                        .ifPresent(why -> topic.partitions()
                                .forEach(partition -> partition
                                        .setCommittedOffset(-1)
                                        .setCommittedLeaderEpoch(-1)
                                        .setMetadata("")
                                        .setErrorCode(KafkaErrors.code(call.api(), why.code(), true)))));
    }

    private void hideOffsets(OffsetFetchResponseGroup response, boolean isOfAll) {
        response.topics().removeIf(topic -> isOfAll && !call.caller().maySee(topic.name()));
        response.topics()
                .forEach(topic -> authorizeTopic(call.caller(), DESCRIBE, topic.name(), topic.topicId())
                        .ifPresent(why -> topic.partitions()
                                .forEach(partition -> partition
                                        .setCommittedOffset(-1)
                                        .setCommittedLeaderEpoch(-1)
                                        .setMetadata("")
                                        .setErrorCode(KafkaErrors.code(call.api(), why.code(), true)))));
    }

    private void describeConsumerGroups() {
        KafkaDenialResponseBuilder.authorizeEach(
                call,
                ConsumerGroupDescribeRequestData::groupIds,
                group -> authorizeGroup(DESCRIBE, group),
                ConsumerGroupDescribeResponseData::groups);
        Caller caller = call.caller();
        call.amend((ConsumerGroupDescribeResponseData response) -> response.groups().stream()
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

    public void require(Operation operation, Resource resource) {
        call.caller().authorize(operation, resource).ifPresent(RequestFailedException::raise);
    }

    public Optional<Failure> authorizeGroup(Operation operation, String group) {
        return call.caller().authorize(operation, Resource.group(group));
    }

    private Optional<Failure> authorizeConfig(Operation operation, byte type, String name, Supplier<String> details) {
        Resource resource = switch (type) {
            case KafkaProtocolConstants.TOPIC_CONFIG -> Resource.topic(name);
            case KafkaProtocolConstants.GROUP_CONFIG -> Resource.group(name);
            default -> Resource.CLUSTER;
        };
        return call.caller().authorize(operation, resource, details);
    }

    private void requireClusterChange(Operation operation) {
        ApiMessage request = call.request();
        call.caller()
                .authorize(operation, Resource.CLUSTER, request::toString)
                .ifPresent(RequestFailedException::raise);
    }

    private Optional<Failure> authorizeTopic(Operation operation, String name, Supplier<String> details) {
        return call.caller().authorize(operation, Resource.topic(name), details);
    }

    private Optional<Failure> authorizeTopic(Operation operation, String name) {
        return call.caller().authorize(operation, Resource.topic(name));
    }

    /**
     * Authorizes the topic that {@link KafkaMetadataView#topic} resolves: by name if the request has one, and otherwise
     * by id.
     */
    public static Optional<Failure> authorizeTopic(Caller caller, Operation operation, String name, Uuid id) {
        return name != null && !name.isEmpty()
                ? caller.authorize(operation, Resource.topic(name))
                : caller.authorize(operation, KafkaMetadataView.topicId(id));
    }
}
