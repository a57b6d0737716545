package io.lograft.broker.kafka.security;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CLUSTER_ACTION;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.IDEMPOTENT_WRITE;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiMessage;

/**
 * Adds the operations that the caller is authorized for to the Kafka responses that describe the cluster, topics and
 * groups (KIP-430). User interfaces use these operations to decide which actions to offer. Neither these ACL checks nor
 * the ones that filter list responses are written to the audit log.
 */
public final class AuthorizedOperationsReporter {
    private static final List<AclOperation> OF_CLUSTER =
            List.of(CREATE, ALTER, DESCRIBE, CLUSTER_ACTION, DESCRIBE_CONFIGS, ALTER_CONFIGS, IDEMPOTENT_WRITE);
    private static final List<AclOperation> OF_TOPIC =
            List.of(READ, WRITE, CREATE, DELETE, ALTER, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);
    private static final List<AclOperation> OF_GROUP = List.of(READ, DELETE, DESCRIBE, DESCRIBE_CONFIGS, ALTER_CONFIGS);

    private AuthorizedOperationsReporter() {}

    /** Arranges for the operations to be added to the response, if requested. Call before the request is served. */
    public static void addIfRequested(KafkaRequestContext call) {
        Caller caller = call.caller();
        switch (call.<ApiMessage>request()) {
            case MetadataRequestData request -> addToMetadata(call, request);
            case DescribeClusterRequestData request
            when request.includeClusterAuthorizedOperations() ->
                call.amend((DescribeClusterResponseData response) ->
                        response.setClusterAuthorizedOperations(ofCluster(caller)));
            // This request has no flag for it, so the operations are always included.
            case DescribeTopicPartitionsRequestData request ->
                call.amend((DescribeTopicPartitionsResponseData response) -> response.topics().stream()
                        .filter(topic -> topic.errorCode() == 0)
                        .forEach(topic -> topic.setTopicAuthorizedOperations(ofTopic(caller, topic.name()))));
            case DescribeGroupsRequestData request
            when request.includeAuthorizedOperations() ->
                call.amend((DescribeGroupsResponseData response) -> response.groups().stream()
                        .filter(group -> group.errorCode() == 0)
                        .forEach(group -> group.setAuthorizedOperations(ofGroup(caller, group.groupId()))));
            case ConsumerGroupDescribeRequestData request
            when request.includeAuthorizedOperations() ->
                call.amend((ConsumerGroupDescribeResponseData response) -> response.groups().stream()
                        .filter(group -> group.errorCode() == 0)
                        .forEach(group -> group.setAuthorizedOperations(ofGroup(caller, group.groupId()))));
            default -> {}
        }
    }

    private static void addToMetadata(KafkaRequestContext call, MetadataRequestData request) {
        Caller caller = call.caller();
        if (request.includeClusterAuthorizedOperations()) {
            call.amend((MetadataResponseData response) -> response.setClusterAuthorizedOperations(ofCluster(caller)));
        }
        if (request.includeTopicAuthorizedOperations()) {
            call.amend((MetadataResponseData response) -> response.topics().stream()
                    .filter(topic -> topic.errorCode() == 0)
                    .forEach(topic -> topic.setTopicAuthorizedOperations(ofTopic(caller, topic.name()))));
        }
    }

    /** A caller that may not describe the cluster is told no operations. */
    static int ofCluster(Caller caller) {
        return caller.may(Operation.DESCRIBE, Resource.CLUSTER) ? bits(caller, Resource.CLUSTER, OF_CLUSTER) : 0;
    }

    static int ofTopic(Caller caller, String name) {
        return bits(caller, Resource.topic(name), OF_TOPIC);
    }

    public static int ofGroup(Caller caller, String id) {
        return bits(caller, Resource.group(id), OF_GROUP);
    }

    private static int bits(Caller caller, Resource resource, List<AclOperation> possible) {
        int bits = 0;
        for (AclOperation operation : possible) {
            if (caller.may(Operation.valueOf(operation.name()), resource)) {
                bits |= 1 << operation.code();
            }
        }
        return bits;
    }
}
