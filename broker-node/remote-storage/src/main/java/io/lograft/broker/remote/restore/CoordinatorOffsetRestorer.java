package io.lograft.broker.remote.restore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.grpc.MethodDescriptor;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.service.ShareGroupService;
import io.lograft.broker.remote.format.BackedUpGroupOffset;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.CommitOffsetsRequest;
import io.lograft.proto.v1.CommittedOffset;
import io.lograft.proto.v1.CreateQueueRequest;
import io.lograft.proto.v1.FetchOffsetsRequest;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.proto.v1.QueueServiceGrpc;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import io.lograft.wire.WireBytes;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Restores backed-up group and queue offsets by sending them to their coordinators on any broker, with retries. */
public record CoordinatorOffsetRestorer(ShareGroupService local, PeerCalls peers, RestoreContext context)
        implements GroupOffsetRestorer {
    private static final long CALL_MS = 30_000;
    private static final long RETRY_BACKOFF_MS = 200;

    /** The internal topics are created by the first call, and a compacted topic has no leader until it is refilled. */
    private static final long RETRY_TIMEOUT_MS = 120_000;

    @Override
    public CompletableFuture<Void> commit(String group, List<BackedUpGroupOffset> offsets) {
        FetchOffsetsRequest fetch =
                FetchOffsetsRequest.newBuilder().setGroupId(group).build();
        return withRetries(() -> callCoordinator(group, GroupServiceGrpc.getFetchOffsetsMethod(), fetch)
                .thenCompose(present -> commitMissing(group, offsets, present.getOffsetsList())));
    }

    private CompletableFuture<Void> commitMissing(
            String group, List<BackedUpGroupOffset> offsets, List<CommittedOffset> has) {
        Set<PartitionId> present = has.stream()
                .map(offset -> new PartitionId(WireBytes.topicId(offset.getTopicId()), offset.getPartition()))
                .collect(Collectors.toSet());
        CommitOffsetsRequest.Builder commit =
                CommitOffsetsRequest.newBuilder().setGroupId(group).setGenerationId(-1);
        offsets.stream()
                .filter(saved -> !present.contains(saved.partition()))
                .forEach(saved -> commit.addOffsetsBuilder()
                        .setTopicId(WireBytes.topicId(saved.partition().topic()))
                        .setPartition(saved.partition().partition())
                        .setOffset(saved.offset())
                        .setMetadata(saved.metadata()));
        if (commit.getOffsetsCount() == 0) {
            return completedFuture(null);
        }
        return callCoordinator(group, GroupServiceGrpc.getCommitOffsetsMethod(), commit.build())
                .thenAccept(response -> {
                    for (CommittedOffset result : response.getResultsList()) {
                        if (result.hasFailure()) {
                            throw new RequestFailedException(ErrorCodes.read(result.getFailure()));
                        }
                    }
                });
    }

    @Override
    public CompletableFuture<Void> start(String queue, List<BackedUpGroupOffset> offsets) {
        CreateQueueRequest create =
                CreateQueueRequest.newBuilder().setQueue(queue).build();
        return withRetries(() -> callCoordinator(queue, QueueServiceGrpc.getCreateQueueMethod(), create))
                .thenCompose(
                        created -> AsyncLoops.each(offsets, 1, saved -> withRetries(() -> setUnlessPresent(saved))))
                .thenApply(all -> null);
    }

    private CompletableFuture<QueueAdminResult> setUnlessPresent(BackedUpGroupOffset saved) {
        if (!saved.isStart()) {
            DeadLetterPosition next =
                    new DeadLetterPosition(saved.deadLetterEpoch().getAsInt(), saved.offset());
            return accepted(local.queues().restoreRedrive(saved.group(), saved.partition(), next));
        }
        return command(saved, new QueuePartitionAdminOperation.Describe())
                .thenCompose(present -> present.status().isStarted()
                        ? completedFuture(present)
                        : command(saved, new QueuePartitionAdminOperation.Reset(saved.unfinished())));
    }

    private CompletableFuture<QueueAdminResult> command(
            BackedUpGroupOffset saved, QueuePartitionAdminOperation command) {
        return accepted(local.queues().command(saved.group(), saved.partition(), command));
    }

    private CompletableFuture<QueueAdminResult> accepted(CompletableFuture<QueueAdminResult> response) {
        return response.thenApplyAsync(
                report -> {
                    if (report.error() != ErrorCode.NONE) {
                        throw new RequestFailedException(report.error(), report.message());
                    }
                    return report;
                },
                context.work());
    }

    private <Q, R> CompletableFuture<R> callCoordinator(String group, MethodDescriptor<Q, R> method, Q request) {
        return local.groups()
                .find(group)
                .thenComposeAsync(
                        coordinator -> peers.callAsBroker(coordinator, method, request, CALL_MS)
                                .handleAsync(CoordinatorOffsetRestorer::unlessFailed, context.work()),
                        context.work());
    }

    private static <R> R unlessFailed(R response, Throwable failure) {
        if (failure != null) {
            RemoteError error = GrpcErrors.of(failure);
            throw new RequestFailedException(error.failure());
        }
        return response;
    }

    private CompletableFuture<Void> withRetries(Supplier<CompletableFuture<?>> attempt) {
        long deadlineMs = context.clock().nowMs() + RETRY_TIMEOUT_MS;
        return AsyncLoops.repeat(() -> attempt.get().thenApply(done -> false).exceptionallyCompose(failure -> {
            boolean isTransient = RestoreFailures.of(failure)
                    .filter(refused -> refused.code().isRetriable())
                    .isPresent();
            return isTransient && context.clock().nowMs() < deadlineMs
                    ? RestoreContext.pauses(context.loop(), context.work())
                            .apply(RETRY_BACKOFF_MS)
                            .thenApply(over -> true)
                    : CompletableFuture.failedFuture(failure);
        }));
    }
}
