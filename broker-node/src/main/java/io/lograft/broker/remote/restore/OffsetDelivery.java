package io.lograft.broker.remote.restore;

import static io.lograft.broker.remote.restore.RestoreException.await;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.coordinator.CoordinatorLocation;
import io.lograft.broker.queue.LetterPlace;
import io.lograft.broker.queue.QueueCommand;
import io.lograft.broker.queue.QueueReport;
import io.lograft.broker.remote.format.SavedOffset;
import io.lograft.broker.service.ShareGroups;
import io.lograft.metadata.control.TopicRules;
import io.lograft.model.BrokerId;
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
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Takes saved offsets to the coordinators, on whichever brokers they are.
 *
 * @param timers time the pauses between attempts
 */
public record OffsetDelivery(
        ShareGroups local, Function<BrokerId, Optional<? extends Channel>> channels, EventLoop timers)
        implements RestoredOffsets {
    private static final long CALL_MS = 30_000;
    private static final long PAUSE_MS = 200;

    /** The internal topics are created by the first call, and a compacted topic has no leader until it is refilled. */
    private static final long PATIENCE_MS = 120_000;

    @Override
    public void commit(String group, List<SavedOffset> offsets) {
        patiently("group " + TopicRules.abbreviate(group), () -> commitMissing(group, offsets));
    }

    private void commitMissing(String group, List<SavedOffset> offsets) {
        FetchOffsetsRequest question =
                FetchOffsetsRequest.newBuilder().setGroupId(group).build();
        Set<PartitionId> present =
                ask(group, GroupServiceGrpc.getFetchOffsetsMethod(), question).getOffsetsList().stream()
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
            return;
        }
        for (CommittedOffset result : ask(group, GroupServiceGrpc.getCommitOffsetsMethod(), commit.build())
                .getResultsList()) {
            if (result.hasFailure()) {
                throw new RestoreException(
                        ErrorCodes.fromProto(result.getFailure().getCode()),
                        result.getFailure().getMessage());
            }
        }
    }

    @Override
    public void start(String queue, List<SavedOffset> offsets) {
        String subject = "queue " + TopicRules.abbreviate(queue);
        CreateQueueRequest create =
                CreateQueueRequest.newBuilder().setQueue(queue).build();
        patiently(subject, () -> ask(queue, QueueServiceGrpc.getCreateQueueMethod(), create));
        for (SavedOffset saved : offsets) {
            patiently(subject, () -> {
                if (saved.letterEpoch().isPresent()) {
                    LetterPlace next = new LetterPlace(saved.letterEpoch().getAsInt(), saved.offset());
                    accepted(await(local.queues().restoreRedrive(queue, saved.partition(), next)));
                } else if (!command(saved, new QueueCommand.Describe()).status().isStarted()) {
                    command(saved, new QueueCommand.Reset(saved.offset()));
                }
            });
        }
    }

    private QueueReport command(SavedOffset saved, QueueCommand command) {
        return accepted(await(local.queues().command(saved.group(), saved.partition(), command)));
    }

    private static QueueReport accepted(QueueReport report) {
        if (report.error() != ErrorCode.NONE) {
            throw new RestoreException(report.error(), report.message());
        }
        return report;
    }

    private <Q, R> R ask(String group, MethodDescriptor<Q, R> method, Q request) {
        Channel channel = switch (await(local.groups().find(group))) {
            case CoordinatorLocation.Found(BrokerId broker) ->
                channels.apply(broker)
                        .orElseThrow(() ->
                                new RestoreException(ErrorCode.UNAVAILABLE, "broker " + broker + " is not known here"));
            case CoordinatorLocation.Missing(ErrorCode code, String message) ->
                throw new RestoreException(code, message);
        };
        try {
            return ClientCalls.blockingUnaryCall(
                    channel, method, CallOptions.DEFAULT.withDeadlineAfter(CALL_MS, TimeUnit.MILLISECONDS), request);
        } catch (StatusRuntimeException failed) {
            RemoteError error = GrpcErrors.of(failed);
            throw new RestoreException(error.code(), error.message());
        }
    }

    private void patiently(String subject, Runnable attempt) {
        long deadlineMs = timers.clock().nowMs() + PATIENCE_MS;
        while (true) {
            try {
                attempt.run();
                return;
            } catch (RestoreException refused) {
                if (!refused.code().isRetriable() || timers.clock().nowMs() >= deadlineMs) {
                    throw new RestoreException(
                            "the offsets of " + subject + " are not restored: " + refused.getMessage(), refused);
                }
            }
            CompletableFuture<Void> pause = new CompletableFuture<>();
            timers.schedule(PAUSE_MS, () -> pause.complete(null));
            await(pause);
        }
    }
}
