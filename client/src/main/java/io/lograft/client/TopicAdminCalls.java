package io.lograft.client;

import static io.lograft.client.AdminCalls.idempotent;
import static io.lograft.client.AdminCalls.join;

import io.lograft.client.transport.ClientRpcSender;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import io.lograft.model.TopicPartition;
import io.lograft.proto.v1.AddPartitionsRequest;
import io.lograft.proto.v1.AddPartitionsResponse;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.AlterTopicRequest;
import io.lograft.proto.v1.AlterTopicResponse;
import io.lograft.proto.v1.CreateTopicsRequest;
import io.lograft.proto.v1.CreateTopicsResponse;
import io.lograft.proto.v1.DeleteRecordsRequest;
import io.lograft.proto.v1.DeleteRecordsResponse;
import io.lograft.proto.v1.DeleteTopicsRequest;
import io.lograft.proto.v1.DeleteTopicsResponse;
import io.lograft.proto.v1.DescribeTopicsRequest;
import io.lograft.proto.v1.ElectLeadersRequest;
import io.lograft.proto.v1.ElectionType;
import io.lograft.proto.v1.ListTopicsRequest;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.wire.ErrorCodes;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Builds and sends the requests of {@link Admin} about topics. Thread-safe. */
final class TopicAdminCalls {
    private static final int DELETION_ATTEMPT_MS = 2_000;

    private final AdminCalls calls;

    TopicAdminCalls(AdminCalls calls) {
        this.calls = calls;
    }

    CompletableFuture<TopicListing> createTopic(NewTopic topic) {
        ClientRpcSender.Request<CreateTopicsRequest, CreateTopicsResponse> rpc = new ClientRpcSender.Request<>(
                AdminServiceGrpc.getCreateTopicsMethod(),
                AdminProtoConverter.creation(topic),
                reply -> AdminProtoConverter.firstFailure(reply.getResultsList()),
                ErrorCode.TOPIC_ALREADY_EXISTS);
        return calls.call(rpc, reply -> reply.getResults(0))
                .thenCompose(result -> result.hasFailure()
                        ? listed(result.getName()).thenApply(found -> requireAsRequested(found, topic))
                        : CompletableFuture.completedFuture(AdminProtoConverter.listing(result)));
    }

    /**
     * Throws if the topic differs from the requested one, because the lost response may also have been
     * TOPIC_ALREADY_EXISTS.
     */
    private static TopicListing requireAsRequested(TopicListing found, NewTopic requested) {
        if ((requested.partitionCount() > 0 && requested.partitionCount() != found.partitionCount())
                || (requested.replicationFactor() > 0 && requested.replicationFactor() != found.replicationFactor())) {
            throw new LograftException(
                    ErrorCode.TOPIC_ALREADY_EXISTS,
                    "topic " + found.name() + " exists, with other partitions or replicas");
        }
        return found;
    }

    /**
     * Creates the topic unless it exists. It checks first, because a user who may use a topic often may not create one.
     */
    CompletableFuture<Boolean> createTopicIfAbsent(NewTopic topic) {
        return isDone(describeTopic(topic.name()), ErrorCode.UNKNOWN_TOPIC)
                .thenCompose(exists -> exists
                        ? CompletableFuture.completedFuture(false)
                        : isDone(createTopic(topic), ErrorCode.TOPIC_ALREADY_EXISTS));
    }

    /** Completes with true on success, and with false on this error code. Other failures are propagated. */
    private static CompletableFuture<Boolean> isDone(CompletableFuture<?> call, ErrorCode refusal) {
        return call.thenApply(response -> true)
                .exceptionallyCompose(failure ->
                        FutureErrors.unwrap(failure) instanceof LograftException refused && refused.code() == refusal
                                ? CompletableFuture.completedFuture(false)
                                : CompletableFuture.failedFuture(failure));
    }

    /** Looks up a topic that was created by an attempt whose response was lost. */
    private CompletableFuture<TopicListing> listed(String name) {
        return listTopics()
                .thenApply(topics -> topics.stream()
                        .filter(topic -> topic.name().equals(name))
                        .findFirst()
                        .orElseThrow(() -> new LograftException(
                                ErrorCode.UNKNOWN_TOPIC, "topic " + name + " was deleted right after it was created")));
    }

    /**
     * Deletes a topic by its id, so that a retry cannot delete a recreated topic. If the id cannot be found, the
     * deletion reports the error.
     */
    CompletableFuture<Void> deleteTopic(String name) {
        DescribeTopicsRequest lookup =
                DescribeTopicsRequest.newBuilder().addNames(name).build();
        return calls.call(idempotent(MetadataServiceGrpc.getDescribeTopicsMethod(), lookup), reply -> {
                    DeleteTopicsRequest.Builder request =
                            DeleteTopicsRequest.newBuilder().addNames(name);
                    reply.getTopicsList().stream()
                            .filter(topic -> !topic.hasFailure())
                            .forEach(topic -> request.putTopicIds(name, topic.getTopicId()));
                    return request.build();
                })
                .thenCompose(this::delete);
    }

    private CompletableFuture<Void> delete(DeleteTopicsRequest request) {
        ClientRpcSender.Request<DeleteTopicsRequest, DeleteTopicsResponse> rpc = new ClientRpcSender.Request<>(
                AdminServiceGrpc.getDeleteTopicsMethod(),
                request,
                reply -> AdminProtoConverter.firstFailure(reply.getResultsList()),
                ErrorCode.UNKNOWN_TOPIC);
        return calls.call(rpc, reply -> null);
    }

    TopicListing addPartitions(String name, int partitionCount) {
        AddPartitionsRequest request = AddPartitionsRequest.newBuilder()
                .setTopic(name)
                .setPartitionCount(partitionCount)
                .build();
        ClientRpcSender.Request<AddPartitionsRequest, AddPartitionsResponse> rpc = new ClientRpcSender.Request<>(
                AdminServiceGrpc.getAddPartitionsMethod(),
                request,
                reply -> AdminProtoConverter.firstFailure(List.of(reply.getResult())));
        return join(calls.call(rpc, reply -> AdminProtoConverter.listing(reply.getResult())));
    }

    void validateCreateTopic(NewTopic topic) {
        ClientRpcSender.Request<CreateTopicsRequest, CreateTopicsResponse> rpc = new ClientRpcSender.Request<>(
                AdminServiceGrpc.getCreateTopicsMethod(),
                AdminProtoConverter.creation(topic).toBuilder()
                        .setValidateOnly(true)
                        .build(),
                reply -> AdminProtoConverter.firstFailure(reply.getResultsList()));
        join(calls.call(rpc, reply -> null));
    }

    List<TopicCreationResult> createTopics(Collection<NewTopic> topics, boolean isValidateOnly) {
        CreateTopicsRequest.Builder request = CreateTopicsRequest.newBuilder().setValidateOnly(isValidateOnly);
        topics.forEach(topic -> request.mergeFrom(AdminProtoConverter.creation(topic)));
        return calls.callAndWait(AdminServiceGrpc.getCreateTopicsMethod(), request.build()).getResultsList().stream()
                .map(result -> new TopicCreationResult(
                        result.getName(),
                        result.hasFailure() ? Optional.of(ErrorCodes.read(result.getFailure())) : Optional.empty(),
                        result.getWarning()))
                .toList();
    }

    TopicListing alterTopic(String name, Map<String, String> set, Collection<String> remove) {
        return alterTopic(alteration(name, set, remove).build());
    }

    void validateAlterTopic(String name, Map<String, String> set, Collection<String> remove) {
        alterTopic(alteration(name, set, remove).setValidateOnly(true).build());
    }

    private static AlterTopicRequest.Builder alteration(
            String name, Map<String, String> set, Collection<String> remove) {
        return AlterTopicRequest.newBuilder().setTopic(name).putAllSet(set).addAllRemove(remove);
    }

    private TopicListing alterTopic(AlterTopicRequest request) {
        ClientRpcSender.Request<AlterTopicRequest, AlterTopicResponse> rpc = new ClientRpcSender.Request<>(
                AdminServiceGrpc.getAlterTopicMethod(),
                request,
                reply -> AdminProtoConverter.firstFailure(List.of(reply.getResult())));
        return join(calls.call(rpc, reply -> AdminProtoConverter.listing(reply.getResult())));
    }

    Map<TopicPartition, Long> deleteRecords(Map<TopicPartition, Long> beforeOffsets) {
        DeleteRecordsRequest request = AdminProtoConverter.deletion(beforeOffsets, DELETION_ATTEMPT_MS);
        ClientRpcSender.Request<DeleteRecordsRequest, DeleteRecordsResponse> rpc = new ClientRpcSender.Request<>(
                AdminServiceGrpc.getDeleteRecordsMethod(), request, AdminProtoConverter::firstFailure);
        return join(calls.call(rpc, AdminProtoConverter::logStarts));
    }

    CompletableFuture<List<LeaderElection>> electLeaders(
            String topic, List<Integer> partitions, LeaderElection.Type type) {
        ElectLeadersRequest request = ElectLeadersRequest.newBuilder()
                .setTopic(topic)
                .addAllPartitions(partitions)
                .setType(
                        type == LeaderElection.Type.UNCLEAN
                                ? ElectionType.ELECTION_TYPE_UNCLEAN
                                : ElectionType.ELECTION_TYPE_PREFERRED)
                .build();
        return calls.change(
                AdminServiceGrpc.getElectLeadersMethod(),
                request,
                reply -> reply.response().getResultsList().stream()
                        // Without named partitions, this error is the normal result for those that need no election.
                        .map(result -> reply.mayBeDone()
                                        && !partitions.isEmpty()
                                        && ErrorCodes.fromProto(
                                                        result.getFailure().getCode())
                                                == ErrorCode.ELECTION_NOT_NEEDED
                                ? result.toBuilder().clearFailure().build()
                                : result)
                        .map(AdminProtoConverter::election)
                        .toList());
    }

    CompletableFuture<List<TopicListing>> listTopics() {
        return calls.call(
                idempotent(MetadataServiceGrpc.getListTopicsMethod(), ListTopicsRequest.getDefaultInstance()),
                reply -> reply.getTopicsList().stream()
                        .map(AdminProtoConverter::listing)
                        .sorted(Comparator.comparing(TopicListing::name))
                        .toList());
    }

    CompletableFuture<TopicDescription> describeTopic(String name) {
        return describeLeaders(List.of(name)).thenApply(topics -> topics.getFirst());
    }

    CompletableFuture<List<TopicDescription>> describeLeaders(Collection<String> names) {
        return describe(DescribeTopicsRequest.newBuilder().addAllNames(names).setIncludeLogState(true));
    }

    CompletableFuture<List<TopicDescription>> describeTopics(Collection<String> names) {
        return describe(DescribeTopicsRequest.newBuilder().addAllNames(names));
    }

    CompletableFuture<List<TopicDescription>> describeReplicas(Collection<String> names) {
        DescribeTopicsRequest.Builder question = DescribeTopicsRequest.newBuilder();
        return describe(question.addAllNames(names).setIncludeLogState(true).setIncludeReplicaStates(true));
    }

    private CompletableFuture<List<TopicDescription>> describe(DescribeTopicsRequest.Builder question) {
        return calls.call(
                idempotent(MetadataServiceGrpc.getDescribeTopicsMethod(), question.build()),
                AdminProtoConverter::topics);
    }
}
