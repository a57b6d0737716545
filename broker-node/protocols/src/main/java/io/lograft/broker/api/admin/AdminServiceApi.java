package io.lograft.broker.api.admin;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.broker.api.quorum.QuorumAdminGrpcHandler;
import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.service.MetadataCommandSubmitter;
import io.lograft.broker.service.TopicAdminService;
import io.lograft.broker.service.TopicCommandBatch;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.control.TopicNameAndConfigValidator;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.AddPartitionsRequest;
import io.lograft.proto.v1.AddPartitionsResponse;
import io.lograft.proto.v1.AddVoterRequest;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.AlterTopicRequest;
import io.lograft.proto.v1.AlterTopicResponse;
import io.lograft.proto.v1.ChangeQuorumResponse;
import io.lograft.proto.v1.CreateTopicsRequest;
import io.lograft.proto.v1.CreateTopicsResponse;
import io.lograft.proto.v1.DeleteRecordsRequest;
import io.lograft.proto.v1.DeleteRecordsResponse;
import io.lograft.proto.v1.DeleteTopicsRequest;
import io.lograft.proto.v1.DeleteTopicsResponse;
import io.lograft.proto.v1.DescribeFencingRequest;
import io.lograft.proto.v1.DescribeFencingResponse;
import io.lograft.proto.v1.DescribeQuorumRequest;
import io.lograft.proto.v1.DescribeQuorumResponse;
import io.lograft.proto.v1.DrainBrokerRequest;
import io.lograft.proto.v1.DrainBrokerResponse;
import io.lograft.proto.v1.ElectLeadersRequest;
import io.lograft.proto.v1.ElectLeadersResponse;
import io.lograft.proto.v1.ForgetBrokerRequest;
import io.lograft.proto.v1.ForgetBrokerResponse;
import io.lograft.proto.v1.NewTopic;
import io.lograft.proto.v1.ReassignPartitionsRequest;
import io.lograft.proto.v1.ReassignPartitionsResponse;
import io.lograft.proto.v1.RemoveVoterRequest;
import io.lograft.proto.v1.TopicResult;
import io.lograft.proto.v1.TransferMetadataLeadershipRequest;
import io.lograft.proto.v1.UndrainBrokerRequest;
import io.lograft.proto.v1.UndrainBrokerResponse;
import io.lograft.wire.WireBytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the gRPC {@code AdminService}: topic changes, elections, reassignments, draining and quorum changes.
 * Thread-safe.
 */
public final class AdminServiceApi extends AdminServiceGrpc.AdminServiceImplBase {
    /** Serves the calls about leaders and fencing. Answers the client itself. Safe for several threads. */
    public interface Leadership {
        void electLeaders(ElectLeadersRequest request, StreamObserver<ElectLeadersResponse> client);

        void drainBroker(DrainBrokerRequest request, StreamObserver<DrainBrokerResponse> client);

        void undrainBroker(UndrainBrokerRequest request, StreamObserver<UndrainBrokerResponse> client);

        void forgetBroker(ForgetBrokerRequest request, StreamObserver<ForgetBrokerResponse> client);

        void describeFencing(DescribeFencingRequest request, StreamObserver<DescribeFencingResponse> client);
    }

    /** Serves reassignments. Answers the client itself. Safe for several threads. */
    public interface Assignment {
        void reassignPartitions(ReassignPartitionsRequest request, StreamObserver<ReassignPartitionsResponse> client);
    }

    /** Serves deletions of records. Answers the client itself. Safe for several threads. */
    public interface Deletion {
        void deleteRecords(DeleteRecordsRequest request, StreamObserver<DeleteRecordsResponse> client);
    }

    private static final Logger LOG = LoggerFactory.getLogger(AdminServiceApi.class);
    private static final int TOPICS_MAX = 1_000;
    private final ClusterState state;
    private final MetadataCommandSubmitter controller;
    private final TopicAdminService changes;
    private final QuorumAdminGrpcHandler quorum;
    private final Leadership leadership;
    private final Assignment assignment;
    private final Deletion deletion;

    /**
     * Creates the service, which submits all changes to the controller.
     *
     * @param state this broker's view of the cluster
     * @param changes turns topic requests into commands
     * @param quorum serves the calls about the metadata quorum
     * @param leadership serves the calls about leaders and fencing
     * @param assignment serves reassignments
     * @param deletion serves deletions of records
     */
    public AdminServiceApi(
            ClusterState state,
            MetadataCommandSubmitter controller,
            TopicAdminService changes,
            QuorumAdminGrpcHandler quorum,
            Leadership leadership,
            Assignment assignment,
            Deletion deletion) {
        this.state = state;
        this.controller = controller;
        this.changes = changes;
        this.quorum = quorum;
        this.leadership = leadership;
        this.assignment = assignment;
        this.deletion = deletion;
    }

    @Override
    public void createTopics(CreateTopicsRequest request, StreamObserver<CreateTopicsResponse> client) {
        List<String> names =
                request.getTopicsList().stream().map(NewTopic::getName).toList();
        if (isRefused(names, client)) {
            return;
        }
        List<CompletableFuture<TopicResult>> results = new ArrayList<>();
        TopicCommandBatch batch = new TopicCommandBatch(state.image(), controller);
        TopicAdminService together = changes.in(batch);
        for (NewTopic topic : request.getTopicsList()) {
            results.add(together.create(
                            topic.getName(),
                            topic.getPartitionCount(),
                            topic.getReplicationFactor(),
                            topic.getConfigsMap(),
                            request.getValidateOnly())
                    .thenApply(reply -> withWarning(topic, result(topic.getName(), reply))));
        }
        batch.send();
        whenAll(
                results,
                client,
                all -> CreateTopicsResponse.newBuilder().addAllResults(all).build());
    }

    /** Adds a warning if the new topic has fewer replicas than the default, because brokers are down. */
    private TopicResult withWarning(NewTopic requested, TopicResult created) {
        ClusterImage image = state.image();
        int known = image.replicaBrokers().size();
        int usual = Math.min(changes.defaults().replicationFactor(), known);
        if (created.hasFailure() || requested.getReplicationFactor() != 0 || created.getReplicationFactor() >= usual) {
            return created;
        }
        long available =
                image.replicaBrokers().stream().filter(BrokerImage::isAvailable).count();
        String warning = "topic " + created.getName() + " has " + Amount.of(created.getReplicationFactor(), "replica")
                + " instead of "
                + usual + ", as " + available + " of " + Amount.present(known, "broker")
                + " available; it gets the others once they are back";
        LOG.warn("{}", warning);
        return created.toBuilder().setWarning(warning).build();
    }

    @Override
    public void deleteTopics(DeleteTopicsRequest request, StreamObserver<DeleteTopicsResponse> client) {
        if (isRefused(request.getNamesList(), client)) {
            return;
        }
        if (request.getTopicIdsMap().values().stream().anyMatch(id -> id.size() != TopicId.SIZE_BYTES)) {
            GrpcUnaryResponder.refuse(client, ErrorCode.INVALID_REQUEST, "a topic id has 16 bytes");
            return;
        }
        List<CompletableFuture<TopicResult>> results = new ArrayList<>();
        TopicCommandBatch batch = new TopicCommandBatch(state.image(), controller);
        TopicAdminService together = changes.in(batch);
        for (String name : request.getNamesList()) {
            Optional<TopicId> id =
                    Optional.ofNullable(request.getTopicIdsMap().get(name)).map(WireBytes::topicId);
            results.add(together.delete(name, id).thenApply(reply -> result(name, reply)));
        }
        batch.send();
        whenAll(
                results,
                client,
                all -> DeleteTopicsResponse.newBuilder().addAllResults(all).build());
    }

    @Override
    public void addPartitions(AddPartitionsRequest request, StreamObserver<AddPartitionsResponse> client) {
        String topic = request.getTopic();
        whenAll(
                List.of(changes.addPartitions(topic, request.getPartitionCount())
                        .thenApply(reply -> result(topic, reply))),
                client,
                all -> AddPartitionsResponse.newBuilder().setResult(all.get(0)).build());
    }

    @Override
    public void alterTopic(AlterTopicRequest request, StreamObserver<AlterTopicResponse> client) {
        String topic = request.getTopic();
        whenAll(
                List.of(changes.alter(topic, request.getSetMap(), request.getRemoveList(), request.getValidateOnly())
                        .thenApply(reply -> result(topic, reply))),
                client,
                all -> AlterTopicResponse.newBuilder().setResult(all.get(0)).build());
    }

    @Override
    public void deleteRecords(DeleteRecordsRequest request, StreamObserver<DeleteRecordsResponse> client) {
        deletion.deleteRecords(request, client);
    }

    @Override
    public void describeQuorum(DescribeQuorumRequest request, StreamObserver<DescribeQuorumResponse> client) {
        quorum.describe(request, client);
    }

    @Override
    public void electLeaders(ElectLeadersRequest request, StreamObserver<ElectLeadersResponse> client) {
        leadership.electLeaders(request, client);
    }

    @Override
    public void reassignPartitions(
            ReassignPartitionsRequest request, StreamObserver<ReassignPartitionsResponse> client) {
        assignment.reassignPartitions(request, client);
    }

    @Override
    public void drainBroker(DrainBrokerRequest request, StreamObserver<DrainBrokerResponse> client) {
        leadership.drainBroker(request, client);
    }

    @Override
    public void undrainBroker(UndrainBrokerRequest request, StreamObserver<UndrainBrokerResponse> client) {
        leadership.undrainBroker(request, client);
    }

    @Override
    public void forgetBroker(ForgetBrokerRequest request, StreamObserver<ForgetBrokerResponse> client) {
        leadership.forgetBroker(request, client);
    }

    @Override
    public void describeFencing(DescribeFencingRequest request, StreamObserver<DescribeFencingResponse> client) {
        leadership.describeFencing(request, client);
    }

    @Override
    public void addVoter(AddVoterRequest request, StreamObserver<ChangeQuorumResponse> client) {
        quorum.addVoter(request, client);
    }

    @Override
    public void removeVoter(RemoveVoterRequest request, StreamObserver<ChangeQuorumResponse> client) {
        quorum.removeVoter(request, client);
    }

    @Override
    public void transferMetadataLeadership(
            TransferMetadataLeadershipRequest request, StreamObserver<ChangeQuorumResponse> client) {
        quorum.transferLeadership(request, client);
    }

    /** Rejects the call and returns true if it names no topic, too many, or one twice. */
    private static boolean isRefused(List<String> names, StreamObserver<?> client) {
        String why = null;
        if (names.isEmpty()) {
            why = "the request names no topic";
        } else if (names.size() > TOPICS_MAX) {
            why = names.size() + " topics in one request, at most " + TOPICS_MAX + " are allowed";
        } else {
            Set<String> seen = new HashSet<>();
            for (String name : names) {
                why = seen.add(name)
                        ? why
                        : "topic '" + TopicNameAndConfigValidator.abbreviate(name) + "' is named twice";
            }
        }
        if (why != null) {
            GrpcUnaryResponder.refuse(client, ErrorCode.INVALID_REQUEST, why);
        }
        return why != null;
    }

    private static TopicResult result(String name, MetadataCommandReply reply) {
        TopicResult.Builder result = TopicResult.newBuilder().setName(name).setTopicId(ByteString.EMPTY);
        if (!reply.isOk()) {
            return result.setFailure(GrpcItemFailureBuilder.of(reply)).build();
        }
        if (reply.result() instanceof MetadataCommandReply.TopicOutcome outcome) {
            result.setTopicId(WireBytes.topicId(outcome.id()))
                    .setPartitionCount(outcome.partitionCount())
                    .setReplicationFactor(outcome.replicationFactor());
        }
        return result.build();
    }

    private static <T> void whenAll(
            List<CompletableFuture<TopicResult>> results,
            StreamObserver<T> client,
            Function<List<TopicResult>, T> response) {
        GrpcUnaryResponder.respondLater(client, Futures.all(results).thenApply(response));
    }
}
