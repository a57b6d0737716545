package io.lograft.broker.api.queue;

import static io.lograft.broker.concurrent.Task.await;

import io.grpc.MethodDescriptor;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.group.service.GroupCoordinatorService;
import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.DeadLetterRedriveProgress;
import io.lograft.broker.queue.redrive.RedrivePositions;
import io.lograft.broker.queue.runtime.RedriveGroupOffsetStore;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.CommitOffsetsRequest;
import io.lograft.proto.v1.CommittedOffset;
import io.lograft.proto.v1.FetchOffsetsRequest;
import io.lograft.proto.v1.GroupServiceGrpc;
import io.lograft.wire.ErrorCodes;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.WireBytes;
import java.util.Map;
import java.util.Optional;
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
    public Map<PartitionId, RedrivePositions.GroupOffset> offsets(String queue) {
        FetchOffsetsRequest fetch =
                FetchOffsetsRequest.newBuilder().setGroupId(groupOf(queue)).build();
        return callCoordinator(queue, GroupServiceGrpc.getFetchOffsetsMethod(), fetch).stream()
                .flatMap(response -> response.getOffsetsList().stream())
                .collect(Collectors.toMap(
                        offset -> new PartitionId(WireBytes.topicId(offset.getTopicId()), offset.getPartition()),
                        offset -> new RedrivePositions.GroupOffset(
                                offset.getOffset(),
                                offset.getMetadata().equals(RedrivePositions.GroupOffset.COPY_TEXT))));
    }

    @Override
    public void commit(String queue, PartitionId letters, DeadLetterPosition next) {
        CommitOffsetsRequest.Builder commit =
                CommitOffsetsRequest.newBuilder().setGroupId(groupOf(queue)).setGenerationId(-1);
        commit.addOffsetsBuilder()
                .setTopicId(WireBytes.topicId(letters.topic()))
                .setPartition(letters.partition())
                .setOffset(next.offset())
                .setLeaderEpoch(next.epoch())
                .setMetadata(RedrivePositions.GroupOffset.COPY_TEXT);
        callCoordinator(queue, GroupServiceGrpc.getCommitOffsetsMethod(), commit.build()).stream()
                .flatMap(response -> response.getResultsList().stream())
                .filter(CommittedOffset::hasFailure)
                .forEach(result -> throwUnlessPermanent(queue, ErrorCodes.read(result.getFailure())));
    }

    private static String groupOf(String queue) {
        return DeadLetterRedriveProgress.groupOf(queue);
    }

    /** The group name may be too long or belong to another queue, and then no client can commit to it either. */
    private static void throwUnlessPermanent(String queue, Failure failure) {
        if (failure.code().isRetriable() || failure.code() == ErrorCode.INTERNAL) {
            throw new RequestFailedException(failure);
        }
        LOG.info(
                "the redrive of queue '{}' goes on without the group '{}': {}",
                queue,
                groupOf(queue),
                failure.message());
    }

    /** Returns empty if the group is unusable. */
    private <Q, R> Optional<R> callCoordinator(String queue, MethodDescriptor<Q, R> method, Q request) {
        var coordinator = await(groups.find(groupOf(queue)));
        try {
            return Optional.of(await(peers.callAsBroker(coordinator, method, request, CALL_MS)));
        } catch (RuntimeException failure) {
            throwUnlessPermanent(queue, GrpcErrors.of(failure).failure());
            return Optional.empty();
        }
    }
}
