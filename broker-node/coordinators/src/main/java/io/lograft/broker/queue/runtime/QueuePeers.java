package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.queue.store.StoreQuestions;
import io.lograft.broker.transport.Destination;
import io.lograft.broker.transport.RoutedCall;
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
 * Sends a request about a queue to the responsible broker: a partition's leader, or the leader of the state store.
 * Local requests bypass the network. The futures always complete, and never exceptionally. Thread-safe.
 */
final class QueuePeers {

    private static final long AGAIN_AFTER_MS = 50;
    private static final long PATIENCE_MS = 3_000;

    private final QueueLeaders.Cluster cluster;
    private final EventLoop loop;
    private final Function<AskAboutQueueRequest, CompletableFuture<AskAboutQueueResponse>> here;

    QueuePeers(
            QueueLeaders.Cluster cluster,
            EventLoop loop,
            Function<AskAboutQueueRequest, CompletableFuture<AskAboutQueueResponse>> here) {
        this.cluster = cluster;
        this.loop = loop;
        this.here = here;
    }

    /**
     * Sends a request to the state store. If its topic is missing, a request that stores something creates it, and
     * other requests find nothing.
     */
    CompletableFuture<AskAboutQueueResponse> askStore(AskAboutQueueRequest request) {
        if (!request.getLoad().getCreates()) {
            return reachStore(request);
        }
        // Workers name their queue to the leader. State under a name that no queue has could not be seen or deleted.
        String queue = request.getQueue();
        return ask(
                        QueueMessages.about(queue).setCheckName(true).build(),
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
        String key = StoreQuestions.keyOf(request);
        Supplier<Destination> route = () -> request.hasListState()
                ? cluster.topic().leaderOf(request.getPartition())
                : cluster.topic().locate(key);
        ClusterImage image = cluster.image().get();
        boolean hasTopic = image.topic(InternalTopic.QUEUES.topicName())
                .flatMap(TopicImage::internalTopic)
                .isPresent();
        if (hasTopic || image.clusterId().isEmpty() || request.hasWrite() || request.hasReadPages()) {
            return ask(request, route);
        }
        if (request.getLoad().getCreates()
                || request.hasEnrol()
                || request.getChangePositions().getAdvanceCount() > 0
                || !request.getReset().getState().isEmpty()) {
            return cluster.topic()
                    .find(key)
                    .thenCompose(found -> ask(request, found instanceof Destination.Found ? route : () -> found));
        }
        return CompletableFuture.completedFuture(AskAboutQueueResponse.getDefaultInstance());
    }

    /** Sends a request to the state store, and retries briefly while the store has no leader or is being created. */
    CompletableFuture<AskAboutQueueResponse> askStoreAgain(AskAboutQueueRequest request) {
        CompletableFuture<AskAboutQueueResponse> answer = new CompletableFuture<>();
        askStoreUntil(loop.clock().nowMs() + PATIENCE_MS, request, answer);
        return answer;
    }

    private void askStoreUntil(
            long untilMs, AskAboutQueueRequest request, CompletableFuture<AskAboutQueueResponse> answer) {
        var unused = askStore(request).thenAccept(response -> {
            ErrorCode code = QueueMessages.error(response);
            boolean isAway = code == ErrorCode.NOT_COORDINATOR || code == ErrorCode.COORDINATOR_NOT_AVAILABLE;
            if (isAway && loop.clock().nowMs() < untilMs) {
                loop.schedule(AGAIN_AFTER_MS, () -> askStoreUntil(untilMs, request, answer));
            } else {
                answer.complete(response);
            }
        });
    }

    CompletableFuture<AskAboutQueueResponse> askLeader(AskAboutQueueRequest request) {
        PartitionId id = QueueMessages.partition(request);
        return ask(request, () -> leaderOf(id));
    }

    private Destination leaderOf(PartitionId id) {
        ClusterImage image = cluster.image().get();
        PartitionImage partition = image.partition(id).orElse(null);
        if (partition == null) {
            return new Destination.Missing(
                    image.topic(id.topic()).isPresent() ? ErrorCode.UNKNOWN_PARTITION : ErrorCode.UNKNOWN_TOPIC,
                    "there is no partition " + image.nameOf(id));
        }
        return partition.hasLeader()
                ? new Destination.Found(new BrokerId(partition.leader()))
                : new Destination.Missing(ErrorCode.LEADER_NOT_AVAILABLE, image.nameOf(id) + " has no leader");
    }

    private CompletableFuture<AskAboutQueueResponse> ask(AskAboutQueueRequest request, Supplier<Destination> route) {
        return switch (route.get()) {
            case Destination.Missing missing ->
                CompletableFuture.completedFuture(QueueMessages.refusal(missing.code(), missing.message()));
            case Destination.Found found ->
                found.broker().equals(cluster.self()) ? here.apply(request) : call(found.broker(), request, route);
        };
    }

    private CompletableFuture<AskAboutQueueResponse> call(
            BrokerId broker, AskAboutQueueRequest request, Supplier<Destination> route) {
        CompletableFuture<AskAboutQueueResponse> answer = new CompletableFuture<>();
        new RoutedCall<>(
                        loop,
                        broker,
                        List.of(new RoutedCall.Awaited<>(route, answer)),
                        why -> QueueMessages.refusal(why.code(), why.message()))
                .start(cluster.peers(), QueuePeerServiceGrpc.getAskAboutQueueMethod(), request, answer::complete);
        return answer;
    }
}
