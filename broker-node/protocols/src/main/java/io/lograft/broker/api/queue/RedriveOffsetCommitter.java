package io.lograft.broker.api.queue;

import io.grpc.MethodDescriptor;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.DeadLetterRedriveProgress;
import io.lograft.broker.queue.redrive.RedriveEvent;
import io.lograft.broker.queue.runtime.RedriveGroupOffsetStore;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.CommitOffsetsRequest;
import io.lograft.proto.v1.CommittedOffset;
import io.lograft.proto.v1.FetchOffsetsRequest;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import io.lograft.wire.WireBytes;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches and commits how far a queue's redrive (redelivery of dead letters) has read the dead-letter topic. The
 * position is stored as the offsets of the group {@code QUEUE.redrive}. Thread-safe.
 */
public record RedriveOffsetCommitter(GroupCoordinatorService groups, PeerCalls peers)
        implements RedriveGroupOffsetStore {
    private static final Logger LOG = LoggerFactory.getLogger(RedriveOffsetCommitter.class);
    private static final long CALL_MS = 8_000;

    @Override
    public CompletableFuture<RedriveEvent> offsets(String queue) {
        return callCoordinator(
                        queue,
                        GroupServiceGrpc.getFetchOffsetsMethod(),
                        FetchOffsetsRequest.newBuilder()
                                .setGroupId(groupOf(queue))
                                .build(),
                        response -> new RedriveEvent.Positions(
                                Map.of(),
                                response.getOffsetsList().stream()
                                        .collect(Collectors.toMap(
                                                offset -> new PartitionId(
                                                        WireBytes.topicId(offset.getTopicId()), offset.getPartition()),
                                                offset -> new RedriveEvent.GroupOffset(
                                                        offset.getOffset(),
                                                        offset.getMetadata()
                                                                .equals(RedriveEvent.GroupOffset.COPY_TEXT))))))
                .thenApply(event -> unlessUnusable(queue, event, new RedriveEvent.Positions(Map.of(), Map.of())));
    }

    @Override
    public CompletableFuture<RedriveEvent> commit(String queue, PartitionId letters, DeadLetterPosition next) {
        CommitOffsetsRequest.Builder commit =
                CommitOffsetsRequest.newBuilder().setGroupId(groupOf(queue)).setGenerationId(-1);
        commit.addOffsetsBuilder()
                .setTopicId(WireBytes.topicId(letters.topic()))
                .setPartition(letters.partition())
                .setOffset(next.offset())
                .setLeaderEpoch(next.epoch())
                .setMetadata(RedriveEvent.GroupOffset.COPY_TEXT);
        return callCoordinator(
                        queue,
                        GroupServiceGrpc.getCommitOffsetsMethod(),
                        commit.build(),
                        response -> response.getResultsList().stream()
                                .filter(CommittedOffset::hasFailure)
                                .<RedriveEvent>map(
                                        result -> new RedriveEvent.Failed(ErrorCodes.read(result.getFailure())))
                                .findFirst()
                                .orElse(new RedriveEvent.Stored()))
                .thenApply(event -> unlessUnusable(queue, event, new RedriveEvent.Stored()));
    }

    private static String groupOf(String queue) {
        return DeadLetterRedriveProgress.groupOf(queue);
    }

    /**
     * Replaces a permanent failure with the fallback. The group name may be too long or belong to another queue, and
     * then no client can commit to it either.
     */
    private static RedriveEvent unlessUnusable(String queue, RedriveEvent event, RedriveEvent instead) {
        if (event instanceof RedriveEvent.Failed failed
                && !failed.code().isRetriable()
                && failed.code() != ErrorCode.INTERNAL) {
            LOG.info(
                    "the redrive of queue '{}' goes on without the group '{}': {}",
                    queue,
                    groupOf(queue),
                    failed.message());
            return instead;
        }
        return event;
    }

    private <Q, R> CompletableFuture<RedriveEvent> callCoordinator(
            String queue, MethodDescriptor<Q, R> method, Q request, Function<R, RedriveEvent> reading) {
        return groups.find(groupOf(queue))
                .thenCompose(coordinator -> peers.callAsBroker(coordinator, method, request, CALL_MS)
                        .thenApply(reading)
                        .exceptionally(failure -> {
                            RemoteError error = GrpcErrors.of(failure);
                            return new RedriveEvent.Failed(error.failure());
                        }));
    }
}
