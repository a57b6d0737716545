package io.lograft.broker.api.queue;

import static io.lograft.access.Operation.DESCRIBE;
import static io.lograft.access.Operation.READ;

import com.google.protobuf.ByteString;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.api.access.AuthorizationContext;
import io.lograft.broker.api.access.PerItemAclChecks;
import io.lograft.broker.api.access.ProduceFetchAclChecks;
import io.lograft.proto.v1.CommandQueueRequest;
import io.lograft.proto.v1.CommandQueueResponse;
import io.lograft.proto.v1.CreateQueueRequest;
import io.lograft.proto.v1.CreateQueueResponse;
import io.lograft.proto.v1.DescribeQueueResponse;
import io.lograft.proto.v1.LeaseRecordsRequest;
import io.lograft.proto.v1.LeaseRecordsResponse;
import io.lograft.proto.v1.PartitionSettlements;
import io.lograft.proto.v1.QueueHeartbeatRequest;
import io.lograft.proto.v1.QueueHeartbeatResponse;
import io.lograft.proto.v1.QueuePartitionId;
import io.lograft.proto.v1.ReceiveOneRequest;
import io.lograft.proto.v1.ReceiveOneResponse;
import io.lograft.proto.v1.ResetQueueRequest;
import io.lograft.proto.v1.ResetQueueResponse;
import io.lograft.proto.v1.SettleRecordsRequest;
import io.lograft.proto.v1.SettleRecordsResponse;
import io.lograft.proto.v1.WorkRequest;
import io.lograft.proto.v1.WorkResponse;
import io.lograft.wire.WireBytes;
import java.util.List;
import java.util.stream.Stream;

/** Authorizes the gRPC calls for queues. A queue uses the ACLs of the group with the same name. */
final class QueueAclChecks {
    private QueueAclChecks() {}

    /**
     * Authorizes a request of a lease stream. If a permission is revoked, the stream ends and its leases are released.
     */
    static void lease(AuthorizationContext<LeaseRecordsResponse> call, LeaseRecordsRequest request) {
        if (request.hasStart()) {
            ProduceFetchAclChecks.read(call, Resource.group(request.getStart().getQueue()));
        }
        for (ByteString id : topicIds(request.getAssignment().getPartitionsList().stream())) {
            require(call, READ, id);
            call.caller()
                    .authorizer()
                    .image()
                    .topic(WireBytes.topicId(id))
                    .ifPresent(topic -> call.trackRead(Resource.topic(topic.name())));
        }
        require(call, READ, request.getSettlementsList().stream().map(PartitionSettlements::getPartition));
    }

    static void settle(AuthorizationContext<SettleRecordsResponse> call, SettleRecordsRequest request) {
        call.require(READ, Resource.group(request.getQueue()));
        require(call, READ, request.getSettlements().getPartition().getTopicId());
    }

    static void heartbeat(AuthorizationContext<QueueHeartbeatResponse> call, QueueHeartbeatRequest request) {
        call.require(READ, Resource.group(request.getQueue()));
        request.getTopicsList().forEach(topic -> call.require(DESCRIBE, Resource.topic(topic)));
    }

    /** Authorizes creating a queue. The topics need DESCRIBE, because an error message may reveal their retention. */
    static void create(AuthorizationContext<CreateQueueResponse> call, CreateQueueRequest request) {
        call.require(Operation.ALTER_CONFIGS, Resource.group(request.getQueue()), request);
        request.getTopicsList().forEach(topic -> call.require(DESCRIBE, Resource.topic(topic)));
    }

    /** Authorizes a queue command. An explanation shows record keys, so it needs READ on the topic. */
    static void command(AuthorizationContext<CommandQueueResponse> call, CommandQueueRequest request) {
        boolean isDescription = request.getKind() == CommandQueueRequest.Kind.KIND_DESCRIBE;
        boolean isQuestion = isDescription || request.getKind() == CommandQueueRequest.Kind.KIND_EXPLAIN;
        call.require(isQuestion ? DESCRIBE : READ, Resource.group(request.getQueue()));
        require(call, isDescription ? DESCRIBE : READ, request.getPartitionsList().stream());
    }

    static void reset(AuthorizationContext<ResetQueueResponse> call, ResetQueueRequest request) {
        call.require(READ, Resource.group(request.getQueue()));
        require(call, READ, request.getPositionsList().stream().map(ResetQueueRequest.Position::getPartition));
    }

    static DescribeQueueResponse described(Caller caller, DescribeQueueResponse queue) {
        DescribeQueueResponse.Builder visible =
                queue.toBuilder().clearTopics().addAllTopics(visible(caller, queue.getTopicsList()));
        if (visible.getTopicsCount() < queue.getTopicsCount()) {
            visible.clearDeadLetterTopicNeeds().setHasHiddenTopics(true);
        }
        for (DescribeQueueResponse.Member.Builder member : visible.getMembersBuilderList()) {
            List<String> topics = visible(caller, member.getTopicsList());
            member.clearTopics().addAllTopics(topics);
        }
        return visible.build();
    }

    private static List<String> visible(Caller caller, List<String> topics) {
        return topics.stream().filter(caller::maySee).toList();
    }

    /**
     * Authorizes a worker's stream. The queue's configured topics are authorized later, when the gateway reads them on
     * the caller's behalf.
     */
    static void work(AuthorizationContext<WorkResponse> call, WorkRequest request) {
        if (request.hasStart()) {
            read(call, request.getStart().getQueue(), request.getStart().getTopicsList());
        }
    }

    static void receiveOne(AuthorizationContext<ReceiveOneResponse> call, ReceiveOneRequest request) {
        read(call, request.getQueue(), request.getTopicsList());
    }

    private static void read(AuthorizationContext<?> call, String queue, List<String> topics) {
        ProduceFetchAclChecks.read(call, Resource.group(queue));
        topics.forEach(topic -> ProduceFetchAclChecks.read(call, Resource.topic(topic)));
    }

    private static void require(
            AuthorizationContext<?> call, Operation operation, Stream<QueuePartitionId> partitions) {
        topicIds(partitions).forEach(id -> require(call, operation, id));
    }

    private static List<ByteString> topicIds(Stream<QueuePartitionId> partitions) {
        return partitions.map(QueuePartitionId::getTopicId).distinct().toList();
    }

    private static void require(AuthorizationContext<?> call, Operation operation, ByteString topicId) {
        PerItemAclChecks.refusal(call, operation, topicId).ifPresent(RequestFailedException::raise);
    }
}
