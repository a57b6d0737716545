package io.lograft.broker.group.runtime;

import io.lograft.broker.concurrent.Futures;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.model.BrokerId;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.IsolationLevel;
import io.lograft.proto.v1.ListOffsetsRequest;
import io.lograft.proto.v1.ListOffsetsResponse;
import io.lograft.proto.v1.MetadataServiceGrpc;
import io.lograft.proto.v1.OffsetAnswer;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.WireBytes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;

/** Asks a leader over gRPC where its logs start, with this broker's own permissions. Thread-safe. */
public record PeerLogStartLookup(PeerCalls peers) implements LogStartLookup {
    private static final int QUERIES_MAX = 1_000;

    @Override
    public CompletableFuture<Map<PartitionId, Long>> at(BrokerId leader, List<PartitionId> partitions) {
        return Futures.all(partitions.stream()
                        .gather(Gatherers.windowFixed(QUERIES_MAX))
                        .map(part -> peers.callAsBroker(
                                new LeaderLookupResult.Found(leader),
                                MetadataServiceGrpc.getListOffsetsMethod(),
                                request(part),
                                PeerCalls.DEFAULT_TIMEOUT_MS))
                        .toList())
                .thenApply(PeerLogStartLookup::starts);
    }

    private static ListOffsetsRequest request(List<PartitionId> partitions) {
        ListOffsetsRequest.Builder request = ListOffsetsRequest.newBuilder();
        partitions.forEach(partition -> request.addQueriesBuilder()
                .setTopicId(WireBytes.topicId(partition.topic()))
                .setPartition(partition.partition())
                .setCurrentLeaderEpoch(-1)
                .setIsolation(IsolationLevel.ISOLATION_LEVEL_UNCOMMITTED)
                .setEarliest(true));
        return request.build();
    }

    private static Map<PartitionId, Long> starts(List<ListOffsetsResponse> responses) {
        Map<PartitionId, Long> starts = new HashMap<>();
        for (OffsetAnswer answer : responses.stream()
                .flatMap(response -> response.getAnswersList().stream())
                .toList()) {
            if (answer.hasFailure()) {
                throw GrpcErrors.exception(ErrorCodes.read(answer.getFailure()));
            }
            starts.put(
                    new PartitionId(WireBytes.topicId(answer.getTopicId()), answer.getPartition()), answer.getOffset());
        }
        return starts;
    }
}
