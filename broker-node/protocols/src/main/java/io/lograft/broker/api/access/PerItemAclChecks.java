package io.lograft.broker.api.access;

import static io.lograft.access.Operation.DELETE;
import static io.lograft.access.Operation.DESCRIBE;
import static io.lograft.access.Operation.READ;

import com.google.protobuf.ByteString;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.CommitOffsetsRequest;
import io.lograft.proto.v1.CommitOffsetsResponse;
import io.lograft.proto.v1.CommittedOffset;
import io.lograft.proto.v1.CreateTopicsRequest;
import io.lograft.proto.v1.CreateTopicsResponse;
import io.lograft.proto.v1.DeleteGroupsRequest;
import io.lograft.proto.v1.DeleteGroupsResponse;
import io.lograft.proto.v1.DeleteRecordsRequest;
import io.lograft.proto.v1.DeleteRecordsResponse;
import io.lograft.proto.v1.DeleteTopicsRequest;
import io.lograft.proto.v1.DeleteTopicsResponse;
import io.lograft.proto.v1.DescribeGroupsRequest;
import io.lograft.proto.v1.DescribeGroupsResponse;
import io.lograft.proto.v1.DescribeTopicsRequest;
import io.lograft.proto.v1.DescribeTopicsResponse;
import io.lograft.proto.v1.FetchOffsetsRequest;
import io.lograft.proto.v1.FetchOffsetsResponse;
import io.lograft.proto.v1.GroupDescription;
import io.lograft.proto.v1.ListOffsetsRequest;
import io.lograft.proto.v1.ListOffsetsResponse;
import io.lograft.proto.v1.NewTopic;
import io.lograft.proto.v1.OffsetAnswer;
import io.lograft.proto.v1.OffsetQuery;
import io.lograft.proto.v1.RecordDeletion;
import io.lograft.proto.v1.RecordDeletionResult;
import io.lograft.proto.v1.TopicDescription;
import io.lograft.proto.v1.TopicResult;
import io.lograft.wire.WireBytes;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Authorizes gRPC requests that name several topics, partitions or groups. Each item is allowed or denied separately.
 */
public final class PerItemAclChecks {
    private PerItemAclChecks() {}

    static CreateTopicsRequest createTopics(
            AuthorizationContext<CreateTopicsResponse> call, CreateTopicsRequest request) {
        List<NewTopic> allowed = call.authorizeEach(
                request.getTopicsList(),
                topic -> call.caller()
                        .authorize(
                                Operation.CREATE, Resource.topic(topic.getName()), () -> GrpcAuditFormatter.of(topic))
                        .map(why -> TopicResult.newBuilder()
                                .setName(topic.getName())
                                .setFailure(GrpcItemFailureBuilder.of(why))
                                .build()),
                CreateTopicsResponse::getResultsList,
                results ->
                        CreateTopicsResponse.newBuilder().addAllResults(results).build());
        return request.toBuilder().clearTopics().addAllTopics(allowed).build();
    }

    static DeleteTopicsRequest deleteTopics(
            AuthorizationContext<DeleteTopicsResponse> call, DeleteTopicsRequest request) {
        List<String> allowed = call.authorizeEach(
                request.getNamesList(),
                name -> call.caller()
                        .authorize(DELETE, Resource.topic(name))
                        .map(why -> TopicResult.newBuilder()
                                .setName(name)
                                .setFailure(GrpcItemFailureBuilder.of(why))
                                .build()),
                DeleteTopicsResponse::getResultsList,
                results ->
                        DeleteTopicsResponse.newBuilder().addAllResults(results).build());
        return request.toBuilder().clearNames().addAllNames(allowed).build();
    }

    static DescribeTopicsRequest describeTopics(
            AuthorizationContext<DescribeTopicsResponse> call, DescribeTopicsRequest request) {
        List<String> allowed = call.authorizeEach(
                request.getNamesList(),
                name -> call.caller()
                        .authorize(DESCRIBE, Resource.topic(name))
                        .map(why -> TopicDescription.newBuilder()
                                .setName(name)
                                .setFailure(GrpcItemFailureBuilder.of(why))
                                .build()),
                DescribeTopicsResponse::getTopicsList,
                results -> DescribeTopicsResponse.newBuilder()
                        .addAllTopics(results)
                        .build());
        return request.toBuilder().clearNames().addAllNames(allowed).build();
    }

    static DeleteRecordsRequest deleteRecords(
            AuthorizationContext<DeleteRecordsResponse> call, DeleteRecordsRequest request) {
        List<RecordDeletion> allowed = call.authorizeEach(
                request.getDeletionsList(),
                item -> call.caller()
                        .authorize(DELETE, Resource.topic(item.getTopic()), () -> GrpcAuditFormatter.of(item))
                        .map(why -> RecordDeletionResult.newBuilder()
                                .setTopic(item.getTopic())
                                .setPartition(item.getPartition())
                                .setFailure(GrpcItemFailureBuilder.of(why))
                                .build()),
                DeleteRecordsResponse::getResultsList,
                results -> DeleteRecordsResponse.newBuilder()
                        .addAllResults(results)
                        .build());
        return request.toBuilder().clearDeletions().addAllDeletions(allowed).build();
    }

    static ListOffsetsRequest listOffsets(AuthorizationContext<ListOffsetsResponse> call, ListOffsetsRequest request) {
        List<OffsetQuery> allowed = call.authorizeEach(
                request.getQueriesList(),
                item -> refusal(call, DESCRIBE, item.getTopicId())
                        .map(why -> OffsetAnswer.newBuilder()
                                .setTopicId(item.getTopicId())
                                .setPartition(item.getPartition())
                                .setFailure(GrpcItemFailureBuilder.of(why))
                                .build()),
                ListOffsetsResponse::getAnswersList,
                results ->
                        ListOffsetsResponse.newBuilder().addAllAnswers(results).build());
        return request.toBuilder().clearQueries().addAllQueries(allowed).build();
    }

    static CommitOffsetsRequest commitOffsets(
            AuthorizationContext<CommitOffsetsResponse> call, CommitOffsetsRequest request) {
        List<CommittedOffset> allowed = call.authorizeEach(
                request.getOffsetsList(),
                offset -> refusal(call, READ, offset.getTopicId())
                        .map(why -> offset.toBuilder()
                                .setFailure(GrpcItemFailureBuilder.of(why))
                                .build()),
                CommitOffsetsResponse::getResultsList,
                results -> CommitOffsetsResponse.newBuilder()
                        .addAllResults(results)
                        .build());
        return request.toBuilder().clearOffsets().addAllOffsets(allowed).build();
    }

    static DescribeGroupsRequest describeGroups(
            AuthorizationContext<DescribeGroupsResponse> call, DescribeGroupsRequest request) {
        List<String> allowed = call.authorizeEach(
                request.getGroupIdsList(),
                group -> call.caller()
                        .authorize(DESCRIBE, Resource.group(group))
                        .map(why -> GroupDescription.newBuilder()
                                .setGroupId(group)
                                .setFailure(GrpcItemFailureBuilder.of(why))
                                .build()),
                DescribeGroupsResponse::getGroupsList,
                results -> DescribeGroupsResponse.newBuilder()
                        .addAllGroups(results)
                        .build());
        return request.toBuilder().clearGroupIds().addAllGroupIds(allowed).build();
    }

    static DeleteGroupsRequest deleteGroups(
            AuthorizationContext<DeleteGroupsResponse> call, DeleteGroupsRequest request) {
        List<String> allowed = call.authorizeEach(
                request.getGroupIdsList(),
                group -> call.caller()
                        .authorize(DELETE, Resource.group(group))
                        .map(why -> GroupDescription.newBuilder()
                                .setGroupId(group)
                                .setFailure(GrpcItemFailureBuilder.of(why))
                                .build()),
                DeleteGroupsResponse::getResultsList,
                results ->
                        DeleteGroupsResponse.newBuilder().addAllResults(results).build());
        return request.toBuilder().clearGroupIds().addAllGroupIds(allowed).build();
    }

    /**
     * Authorizes an offset fetch. Allowed offsets are returned even if the permission is revoked during the call,
     * because the consumer would otherwise reset its position.
     */
    static void fetchOffsets(AuthorizationContext<FetchOffsetsResponse> call, FetchOffsetsRequest request) {
        Set<ByteString> allowed = new HashSet<>();
        for (ByteString topic : request.getNeededTopicIdsList()) {
            Optional<Failure> refusal = refusal(call, DESCRIBE, topic);
            refusal.filter(why -> why.code().isDenial()).ifPresent(RequestFailedException::raise);
            if (refusal.isEmpty()) {
                allowed.add(topic);
            }
        }
        call.setResponseTransform(all -> FetchOffsetsResponse.newBuilder()
                .addAllOffsets(all.getOffsetsList().stream()
                        .filter(offset -> allowed.contains(offset.getTopicId())
                                || call.caller().maySee(WireBytes.topicId(offset.getTopicId())))
                        .toList())
                .build());
    }

    public static Optional<Failure> refusal(AuthorizationContext<?> call, Operation operation, ByteString topicId) {
        try {
            return call.caller().authorize(operation, WireBytes.topicId(topicId));
        } catch (IllegalArgumentException malformed) {
            return Optional.of(new Failure(ErrorCode.INVALID_REQUEST, malformed.getMessage()));
        }
    }
}
