package io.lograft.broker.remote.restore;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.grpc.MethodDescriptor;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.queue.LetterPlace;
import io.lograft.broker.queue.QueueCommand;
import io.lograft.broker.queue.QueueReport;
import io.lograft.broker.queue.service.ShareGroups;
import io.lograft.broker.remote.format.SavedOffset;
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
public record OffsetDelivery(ShareGroups local, PeerCalls peers, RestoreContext context) implements RestoredOffsets {
    private static final long CALL_MS = 30_000;
    private static final long PAUSE_MS = 200;

    /** The internal topics are created by the first call, and a compacted topic has no leader until it is refilled. */
    private static final long PATIENCE_MS = 120_000;

    @Override
    public CompletableFuture<Void> commit(String group, List<SavedOffset> offsets) {
        FetchOffsetsRequest question =
                FetchOffsetsRequest.newBuilder().setGroupId(group).build();
        return patiently(() -> ask(group, GroupServiceGrpc.getFetchOffsetsMethod(), question)
                .thenCompose(present -> commitMissing(group, offsets, present.getOffsetsList())));
    }

    private CompletableFuture<Void> commitMissing(String group, List<SavedOffset> offsets, List<CommittedOffset> has) {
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
        return ask(group, GroupServiceGrpc.getCommitOffsetsMethod(), commit.build())
                .thenAccept(answer -> {
                    for (CommittedOffset result : answer.getResultsList()) {
                        if (result.hasFailure()) {
                            throw new RefusedException(ErrorCodes.read(result.getFailure()));
                        }
                    }
                });
    }

    @Override
    public CompletableFuture<Void> start(String queue, List<SavedOffset> offsets) {
        CreateQueueRequest create =
                CreateQueueRequest.newBuilder().setQueue(queue).build();
        return patiently(() -> ask(queue, QueueServiceGrpc.getCreateQueueMethod(), create))
                .thenCompose(created -> Turns.each(offsets, 1, saved -> patiently(() -> setUnlessPresent(saved))))
                .thenApply(all -> null);
    }

    private CompletableFuture<QueueReport> setUnlessPresent(SavedOffset saved) {
        if (!saved.isStart()) {
            LetterPlace next = new LetterPlace(saved.letterEpoch().getAsInt(), saved.offset());
            return accepted(local.queues().restoreRedrive(saved.group(), saved.partition(), next));
        }
        return command(saved, new QueueCommand.Describe())
                .thenCompose(present -> present.status().isStarted()
                        ? completedFuture(present)
                        : command(saved, new QueueCommand.Reset(saved.offset())));
    }

    private CompletableFuture<QueueReport> command(SavedOffset saved, QueueCommand command) {
        return accepted(local.queues().command(saved.group(), saved.partition(), command));
    }

    private CompletableFuture<QueueReport> accepted(CompletableFuture<QueueReport> answer) {
        return answer.thenApplyAsync(
                report -> {
                    if (report.error() != ErrorCode.NONE) {
                        throw new RefusedException(report.error(), report.message());
                    }
                    return report;
                },
                context.work());
    }

    private <Q, R> CompletableFuture<R> ask(String group, MethodDescriptor<Q, R> method, Q request) {
        return local.groups()
                .find(group)
                .thenComposeAsync(
                        coordinator -> peers.askAsBroker(coordinator, method, request, CALL_MS)
                                .handleAsync(OffsetDelivery::unlessFailed, context.work()),
                        context.work());
    }

    private static <R> R unlessFailed(R response, Throwable failure) {
        if (failure != null) {
            RemoteError error = GrpcErrors.of(failure);
            throw new RefusedException(error.failure());
        }
        return response;
    }

    private CompletableFuture<Void> patiently(Supplier<CompletableFuture<?>> attempt) {
        long deadlineMs = context.clock().nowMs() + PATIENCE_MS;
        return Turns.repeat(() -> attempt.get().thenApply(done -> false).exceptionallyCompose(failure -> {
            boolean isPassing = RestoreFailures.of(failure)
                    .filter(refused -> refused.code().isRetriable())
                    .isPresent();
            return isPassing && context.clock().nowMs() < deadlineMs
                    ? RestoreContext.pauses(context.loop(), context.work())
                            .apply(PAUSE_MS)
                            .thenApply(over -> true)
                    : CompletableFuture.failedFuture(failure);
        }));
    }
}
