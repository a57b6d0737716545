package io.lograft.broker.api.offsets;

import io.lograft.broker.access.Caller;
import io.lograft.broker.api.BrokerClusterView;
import io.lograft.broker.api.GrpcItemFailureBuilder;
import io.lograft.broker.api.metadata.LocalPartitionOffsetLookup;
import io.lograft.broker.service.LocalReplicaDescriber;
import io.lograft.broker.service.offset.LeaderOffsetLookup;
import io.lograft.broker.service.offset.OffsetLookupQuery;
import io.lograft.broker.service.offset.OffsetLookupQuery.Position;
import io.lograft.broker.service.offset.OffsetLookupResult;
import io.lograft.broker.transport.GrpcCallerContext;
import io.lograft.model.ErrorCode;
import io.lograft.model.Isolation;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.LogState;
import io.lograft.proto.v1.OffsetAnswer;
import io.lograft.proto.v1.OffsetQuery;
import io.lograft.proto.v1.ReplicaState;
import io.lograft.wire.WireBytes;
import io.lograft.wire.WireIsolation;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the queries of the gRPC {@code ListOffsets} call from this broker's leaders, and reports the state of local
 * logs. Thread-safe.
 */
public final class GrpcListOffsetsHandler implements LocalPartitionOffsetLookup {
    private final LocalReplicaDescriber replicas;
    private final BrokerClusterView cluster;
    private final LeaderOffsetLookup offsets;

    public GrpcListOffsetsHandler(
            LocalReplicaDescriber replicas, BrokerClusterView cluster, LeaderOffsetLookup offsets) {
        this.replicas = replicas;
        this.cluster = cluster;
        this.offsets = offsets;
    }

    @Override
    public CompletableFuture<OffsetAnswer> find(OffsetQuery query) {
        PartitionId id;
        try {
            id = new PartitionId(WireBytes.topicId(query.getTopicId()), query.getPartition());
        } catch (IllegalArgumentException malformed) {
            return refused(query, malformed.getMessage());
        }
        Position position = switch (query.getPositionCase()) {
            case EARLIEST -> new Position.Earliest();
            case LATEST -> new Position.Latest();
            case AT_OR_AFTER_MS -> new Position.AtOrAfter(query.getAtOrAfterMs());
            case MAX_TIMESTAMP -> new Position.GreatestTime();
            case AGE_OF_OFFSET -> new Position.AgeOf(query.getAgeOfOffset());
            case LAST_OF_PRODUCER ->
                new Position.LastOf(
                        query.getLastOfProducer(), GrpcCallerContext.current().flatMap(Caller::producerUser));
            case POSITION_NOT_SET -> null;
        };
        return position == null
                ? refused(query, "the query names no position")
                : offsets.find(new OffsetLookupQuery(
                                id, query.getCurrentLeaderEpoch(), position, WireIsolation.of(query.getIsolation())))
                        .thenApply(finding -> message(query, finding));
    }

    private OffsetAnswer message(OffsetQuery query, OffsetLookupResult finding) {
        return switch (finding) {
            case OffsetLookupResult.Found found ->
                answer(query)
                        .setOffset(found.offset())
                        .setTimestampMs(found.timestampMs())
                        .setLeaderEpoch(found.leaderEpoch())
                        .setAgeMs(found.ageMs())
                        .setHeldCount(heldCount(query))
                        .setSequence(found.sequence())
                        .build();
            case OffsetLookupResult.Refused refused ->
                answer(query)
                        .setFailure(GrpcItemFailureBuilder.of(refused.failure()))
                        .setLeaderHint(cluster.hint(refused.leader(), refused.leaderEpoch()))
                        .build();
        };
    }

    private long heldCount(OffsetQuery query) {
        if (!query.hasLatest() || WireIsolation.of(query.getIsolation()) != Isolation.COMMITTED) {
            return 0;
        }
        return replicas.leader(new PartitionId(WireBytes.topicId(query.getTopicId()), query.getPartition()))
                .map(leader -> leader.highWatermark() - leader.lastStableOffset())
                .orElse(0L);
    }

    private static CompletableFuture<OffsetAnswer> refused(OffsetQuery query, String why) {
        return CompletableFuture.completedFuture(answer(query)
                .setFailure(GrpcItemFailureBuilder.of(ErrorCode.INVALID_REQUEST, why))
                .build());
    }

    private static OffsetAnswer.Builder answer(OffsetQuery query) {
        return OffsetAnswer.newBuilder()
                .setTopicId(query.getTopicId())
                .setPartition(query.getPartition())
                .setOffset(OffsetLookupResult.NONE)
                .setTimestampMs(OffsetLookupResult.NONE);
    }

    @Override
    public Optional<LogState> logState(PartitionId id) {
        return replicas.leader(id)
                .map(leader -> storageState(id)
                        .setLogStartOffset(leader.log().logStartOffset())
                        .setHighWatermark(leader.highWatermark())
                        .setLastStableOffset(leader.lastStableOffset())
                        .setLogEndOffset(leader.log().logEndOffset())
                        .setSizeBytes(leader.log().sizeBytes())
                        .build());
    }

    private LogState.Builder storageState(PartitionId id) {
        LogState.Builder state = LogState.newBuilder();
        replicas.uploaded(id)
                .ifPresent(remote -> state.setLocalStartOffset(remote.localStartOffset())
                        .setRemoteEndOffset(remote.endOffset())
                        .setRemoteBytes(remote.sizeBytes()));
        replicas.compacted(id)
                .ifPresent(compacted -> state.getCompactionBuilder()
                        .setCleanedTo(compacted.cleanedTo())
                        .setTombstonesGoneBelow(compacted.tombstonesGoneBelow())
                        .setDeleteRetentionMs(compacted.tombstoneMs()));
        replicas.deletionHolds(id)
                .forEach(hold -> state.addHoldsBuilder()
                        .setReason(hold.reason())
                        .setFromOffset(hold.fromOffset())
                        .setUntilMs(hold.untilMs())
                        .setDescription(hold.description()));
        return state;
    }

    @Override
    public Optional<ReplicaState> replicaState(PartitionId id) {
        return replicas.extent(id)
                .map(log -> ReplicaState.newBuilder()
                        .setLogStartOffset(log.logStartOffset())
                        .setLogEndOffset(log.logEndOffset())
                        .setSizeBytes(log.sizeBytes())
                        .build());
    }
}
