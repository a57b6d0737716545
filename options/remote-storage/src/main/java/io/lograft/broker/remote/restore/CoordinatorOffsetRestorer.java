package io.lograft.broker.remote.restore;

import static io.lograft.broker.concurrent.Task.await;

import io.grpc.MethodDescriptor;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.concurrent.Task;
import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueReports;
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
import io.lograft.wire.WireBytes;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Restores backed-up group and queue offsets by sending them to their coordinators on any broker, with retries. */
public record CoordinatorOffsetRestorer(ShareGroupService local, PeerCalls peers, RestoreContext context)
        implements GroupOffsetRestorer {
    private static final long CALL_MS = 30_000;
    private static final long RETRY_BACKOFF_MS = 200;

    /** The internal topics are created by the first call, and a compacted topic has no leader until it is refilled. */
    private static final long RETRY_TIMEOUT_MS = 120_000;

    @Override
    public void commit(String group, List<BackedUpGroupOffset> offsets) {
        FetchOffsetsRequest fetch =
                FetchOffsetsRequest.newBuilder().setGroupId(group).build();
        withRetries(() -> commitMissing(
                group,
                offsets,
                callCoordinator(group, GroupServiceGrpc.getFetchOffsetsMethod(), fetch)
                        .getOffsetsList()));
    }

    private void commitMissing(String group, List<BackedUpGroupOffset> offsets, List<CommittedOffset> has) {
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
            return;
        }
        var response = callCoordinator(group, GroupServiceGrpc.getCommitOffsetsMethod(), commit.build());
        for (CommittedOffset result : response.getResultsList()) {
            if (result.hasFailure()) {
                throw new RequestFailedException(ErrorCodes.read(result.getFailure()));
            }
        }
    }

    @Override
    public void start(String queue, List<BackedUpGroupOffset> offsets) {
        CreateQueueRequest create =
                CreateQueueRequest.newBuilder().setQueue(queue).build();
        withRetries(() -> callCoordinator(queue, QueueServiceGrpc.getCreateQueueMethod(), create));
        for (BackedUpGroupOffset saved : offsets) {
            withRetries(() -> setUnlessPresent(saved));
        }
    }

    private void setUnlessPresent(BackedUpGroupOffset saved) {
        if (!saved.isStart()) {
            DeadLetterPosition next =
                    new DeadLetterPosition(saved.deadLetterEpoch().getAsInt(), saved.offset());
            awaitAccepted(local.queues().restoreRedrive(saved.group(), saved.partition(), next));
        } else if (!QueueReports.isStarted(
                command(saved, new QueuePartitionAdminOperation.Describe()).status())) {
            command(
                    saved,
                    new QueuePartitionAdminOperation.Reset(
                            saved.unfinished(), QueuePartitionAdminOperation.Reset.Cause.OPERATOR));
        }
    }

    private QueueAdminResult command(BackedUpGroupOffset saved, QueuePartitionAdminOperation command) {
        return awaitAccepted(local.queues().command(saved.group(), saved.partition(), command));
    }

    private static QueueAdminResult awaitAccepted(CompletableFuture<QueueAdminResult> response) {
        QueueAdminResult report = await(response);
        if (report.error() != ErrorCode.NONE) {
            throw new RequestFailedException(report.error(), report.message());
        }
        return report;
    }

    private <Q, R> R callCoordinator(String group, MethodDescriptor<Q, R> method, Q request) {
        var coordinator = await(local.groups().find(group));
        try {
            return await(peers.callAsBroker(coordinator, method, request, CALL_MS));
        } catch (RuntimeException failure) {
            throw new RequestFailedException(GrpcErrors.of(failure).failure());
        }
    }

    private void withRetries(Runnable attempt) {
        long deadlineMs = context.clock().nowMs() + RETRY_TIMEOUT_MS;
        while (true) {
            try {
                attempt.run();
                return;
            } catch (RequestFailedException refused) {
                if (!refused.code().isRetriable() || context.clock().nowMs() >= deadlineMs) {
                    throw refused;
                }
                Task.sleep(RETRY_BACKOFF_MS);
            }
        }
    }
}
