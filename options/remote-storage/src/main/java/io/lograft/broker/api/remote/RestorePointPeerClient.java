package io.lograft.broker.api.remote;

import com.google.protobuf.ByteString;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.remote.point.RestorePointBuilder.Announcement;
import io.lograft.broker.remote.point.RestorePointBuilder.GroupRange;
import io.lograft.broker.remote.point.RestorePointBuilder.PartitionQuery;
import io.lograft.broker.remote.point.RestorePointBuilder.PartitionResponse;
import io.lograft.broker.remote.point.RestorePointBuilder.PendingTransaction;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.BackupServiceGrpc;
import io.lograft.proto.v1.PointPart;
import io.lograft.proto.v1.PointPartQuery;
import io.lograft.proto.v1.ReadPointPartsRequest;
import io.lograft.proto.v1.ReadPointPartsResponse;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.WireBytes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * Queries partition leaders over gRPC for the offsets that make up a restore point (a backup of group and queue offsets
 * that is consistent with the records in remote storage). It also converts these gRPC messages for the responding
 * broker. Thread-safe.
 */
public record RestorePointPeerClient(PeerCalls peers) {
    private static final long TIMEOUT_MS = 10_000;

    public CompletableFuture<List<PartitionResponse>> query(BrokerId leader, List<PartitionQuery> questions) {
        ReadPointPartsRequest.Builder request = ReadPointPartsRequest.newBuilder();
        for (PartitionQuery query : questions) {
            PointPartQuery.Builder encoded = request.addQueriesBuilder()
                    .setTopicId(WireBytes.topicId(query.partition().topic()))
                    .setPartition(query.partition().partition())
                    .setLeaderEpoch(query.leaderEpoch())
                    .setUploadBelow(query.uploadBelow())
                    .setFromGroup(query.groups().fromGroup())
                    .setBytesMax(query.groups().bytesMax());
            query.saved()
                    .ifPresent(needs -> encoded.getSavedBuilder()
                            .setStartOffset(needs.startOffset())
                            .setUnreadFrom(needs.unreadFrom()));
        }
        return peers.callAsBroker(
                        new LeaderLookupResult.Found(leader),
                        BackupServiceGrpc.getReadPointPartsMethod(),
                        request.build(),
                        TIMEOUT_MS)
                .thenApply(response -> response.getPartsList().stream()
                        .map(RestorePointPeerClient::decodePart)
                        .toList());
    }

    static List<PartitionQuery> decodeQueries(ReadPointPartsRequest request) {
        return request.getQueriesList().stream()
                .map(query -> new PartitionQuery(
                        partition(query.getTopicId(), query.getPartition()),
                        query.getLeaderEpoch(),
                        query.getUploadBelow(),
                        query.hasSaved()
                                ? Optional.of(new Announcement(
                                        query.getSaved().getStartOffset(),
                                        query.getSaved().getUnreadFrom()))
                                : Optional.empty(),
                        query.getBytesMax() > 0
                                ? new GroupRange(query.getFromGroup(), query.getBytesMax())
                                : GroupRange.ALL))
                .toList();
    }

    static ReadPointPartsResponse response(List<PartitionResponse> responses) {
        ReadPointPartsResponse.Builder response = ReadPointPartsResponse.newBuilder();
        for (PartitionResponse answer : responses) {
            PointPart.Builder part = response.addPartsBuilder()
                    .setTopicId(WireBytes.topicId(answer.partition().topic()))
                    .setPartition(answer.partition().partition())
                    .setStartOffset(answer.startOffset())
                    .setStableOffset(answer.stableOffset())
                    .setHighWatermark(answer.highWatermark())
                    .setNextGroup(answer.nextGroup().orElse(""));
            answer.positions()
                    .forEach(saved -> part.addPositionsBuilder()
                            .setGroup(saved.group())
                            .setTopicId(WireBytes.topicId(saved.partition().topic()))
                            .setPartition(saved.partition().partition())
                            .setOffset(saved.offset())
                            .setMetadata(saved.metadata())
                            .setUnfinished(
                                    ByteString.copyFrom(saved.unfinished().encode())));
            answer.pending()
                    .forEach(one -> part.addPendingTransactionsBuilder()
                            .setProducerId(one.producerId())
                            .setNumber(one.number()));
        }
        return response.build();
    }

    private static PartitionResponse decodePart(PointPart part) {
        List<BackedUpGroupOffset> positions = part.getPositionsList().stream()
                .map(one -> new BackedUpGroupOffset(
                        one.getGroup(),
                        partition(one.getTopicId(), one.getPartition()),
                        UnfinishedQueueRecords.decode(
                                one.getOffset(), one.getUnfinished().toByteArray()),
                        one.getMetadata()))
                .toList();
        return new PartitionResponse(
                partition(part.getTopicId(), part.getPartition()),
                positions,
                part.getPendingTransactionsList().stream()
                        .map(one -> new PendingTransaction(one.getProducerId(), one.getNumber()))
                        .collect(Collectors.toSet()),
                part.getStartOffset(),
                part.getStableOffset(),
                part.getHighWatermark(),
                Optional.of(part.getNextGroup()).filter(group -> !group.isEmpty()));
    }

    private static PartitionId partition(ByteString topicId, int partition) {
        if (topicId.size() != TopicId.SIZE_BYTES || partition < 0) {
            throw GrpcErrors.exception(
                    ErrorCode.INVALID_REQUEST, "a partition has a topic id of 16 bytes, and a number from 0 on");
        }
        return new PartitionId(WireBytes.topicId(topicId), partition);
    }
}
