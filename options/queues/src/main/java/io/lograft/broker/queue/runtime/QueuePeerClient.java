package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.queue.store.QueueStateRequestRouter;
import io.lograft.broker.transport.LeaderAwarePeerCall;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.PartitionImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.proto.v1.QueuePeerServiceGrpc;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Sends a request about a queue to the responsible broker: a partition's leader, or the leader of the partition that
 * stores the queue's state. Local requests bypass the network. The futures always complete, and never exceptionally.
 * Thread-safe.
 */
final class QueuePeerClient {

    private static final long RETRY_BACKOFF_MS = 50;
    private static final long RETRY_TIMEOUT_MS = 3_000;

    private final BrokerQueueService.Cluster cluster;
    private final EventLoop loop;
    private final Function<AskAboutQueueRequest, CompletableFuture<AskAboutQueueResponse>> localHandler;

    QueuePeerClient(
            BrokerQueueService.Cluster cluster,
            EventLoop loop,
            Function<AskAboutQueueRequest, CompletableFuture<AskAboutQueueResponse>> localHandler) {
        this.cluster = cluster;
        this.loop = loop;
        this.localHandler = localHandler;
    }

    /**
     * Sends a request to the state store. If its topic is missing, a request that stores something creates it, and
     * other requests find nothing.
     */
    CompletableFuture<AskAboutQueueResponse> sendToStore(AskAboutQueueRequest request) {
        if (!request.getLoad().getCreates()) {
            return reachStore(request);
        }
        // Workers name their queue to the leader. State under a name that no queue has could not be seen or deleted.
        String queue = request.getQueue();
        return send(
                        QueuePeerMessageCodec.requestFor(queue)
                                .setCheckName(true)
                                .build(),
                        () -> cluster.names().coordinator().apply(queue))
                .thenCompose(name -> name.hasFailure() ? loadExisting(request, name) : reachStore(request));
    }

    /** A partition that has started does not depend on the coordinator. Any other gets the coordinator's refusal. */
    private CompletableFuture<AskAboutQueueResponse> loadExisting(
            AskAboutQueueRequest request, AskAboutQueueResponse refusal) {
        AskAboutQueueRequest.Builder withoutCreation = request.toBuilder();
        withoutCreation.getLoadBuilder().setCreates(false);
        return reachStore(withoutCreation.build())
                .thenApply(loaded ->
                        loaded.hasFailure() || !loaded.getHead().getState().isEmpty() ? loaded : refusal);
    }

    private CompletableFuture<AskAboutQueueResponse> reachStore(AskAboutQueueRequest request) {
        String key = QueueStateRequestRouter.keyOf(request);
        Supplier<LeaderLookupResult> route = () -> request.hasListState()
                ? cluster.topic().leaderOf(request.getPartition())
                : cluster.topic().locate(key);
        ClusterImage image = cluster.image().get();
        boolean hasTopic = image.topic(InternalTopic.QUEUES.topicName())
                .flatMap(TopicImage::internalTopic)
                .isPresent();
        if (hasTopic || image.clusterId().isEmpty() || request.hasWrite() || request.hasReadPages()) {
            return send(request, route);
        }
        if (request.getLoad().getCreates()
                || request.hasEnrol()
                || request.getChangePositions().getAdvanceCount() > 0
                || !request.getReset().getState().isEmpty()) {
            return cluster.topic()
                    .find(key)
                    .thenCompose(
                            found -> send(request, found instanceof LeaderLookupResult.Found ? route : () -> found));
        }
        return CompletableFuture.completedFuture(AskAboutQueueResponse.getDefaultInstance());
    }

    /** Sends a request to the state store, and retries briefly while the store has no leader or is being created. */
    CompletableFuture<AskAboutQueueResponse> sendToStoreWithRetries(AskAboutQueueRequest request) {
        CompletableFuture<AskAboutQueueResponse> result = new CompletableFuture<>();
        retryUntil(loop.clock().nowMs() + RETRY_TIMEOUT_MS, request, result);
        return result;
    }

    private void retryUntil(
            long untilMs, AskAboutQueueRequest request, CompletableFuture<AskAboutQueueResponse> result) {
        sendToStore(request).thenAccept(response -> {
            ErrorCode code = QueuePeerMessageCodec.error(response);
            boolean isAway = code == ErrorCode.NOT_COORDINATOR || code == ErrorCode.COORDINATOR_NOT_AVAILABLE;
            if (isAway && loop.clock().nowMs() < untilMs) {
                loop.schedule(RETRY_BACKOFF_MS, () -> retryUntil(untilMs, request, result));
            } else {
                result.complete(response);
            }
        });
    }

    CompletableFuture<AskAboutQueueResponse> sendToLeader(AskAboutQueueRequest request) {
        PartitionId id = QueuePeerMessageCodec.partition(request);
        return send(request, () -> leaderOf(id));
    }

    private LeaderLookupResult leaderOf(PartitionId id) {
        ClusterImage image = cluster.image().get();
        PartitionImage partition = image.partition(id).orElse(null);
        if (partition == null) {
            return new LeaderLookupResult.Missing(
                    image.topic(id.topic()).isPresent() ? ErrorCode.UNKNOWN_PARTITION : ErrorCode.UNKNOWN_TOPIC,
                    "there is no partition " + image.nameOf(id));
        }
        return partition.hasLeader()
                ? new LeaderLookupResult.Found(new BrokerId(partition.leader()))
                : new LeaderLookupResult.Missing(ErrorCode.LEADER_NOT_AVAILABLE, image.nameOf(id) + " has no leader");
    }

    private CompletableFuture<AskAboutQueueResponse> send(
            AskAboutQueueRequest request, Supplier<LeaderLookupResult> route) {
        return switch (route.get()) {
            case LeaderLookupResult.Missing missing ->
                CompletableFuture.completedFuture(QueuePeerMessageCodec.refusal(missing.code(), missing.message()));
            case LeaderLookupResult.Found found ->
                found.broker().equals(cluster.self())
                        ? localHandler.apply(request)
                        : call(found.broker(), request, route);
        };
    }

    private CompletableFuture<AskAboutQueueResponse> call(
            BrokerId broker, AskAboutQueueRequest request, Supplier<LeaderLookupResult> route) {
        CompletableFuture<AskAboutQueueResponse> result = new CompletableFuture<>();
        new LeaderAwarePeerCall<>(
                        loop,
                        broker,
                        List.of(new LeaderAwarePeerCall.PendingRequest<>(route, result)),
                        why -> QueuePeerMessageCodec.refusal(why.code(), why.message()))
                .start(cluster.peers(), QueuePeerServiceGrpc.getAskAboutQueueMethod(), request, result::complete);
        return result;
    }
}
