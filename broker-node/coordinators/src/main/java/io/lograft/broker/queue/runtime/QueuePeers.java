package io.lograft.broker.queue.runtime;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.coordinator.CoordinatorLocation;
import io.lograft.broker.queue.store.StoreQuestions;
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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Takes a question about a queue to the broker that can answer it. Those for this broker do not touch the network. The
 * futures always complete, and never exceptionally. Safe for use by several threads.
 */
final class QueuePeers {
    private static final long WATCH_MS = 250;
    private static final long AGAIN_AFTER_MS = 50;
    private static final long PATIENCE_MS = 3_000;

    /** Longer than a leader tries to load a queue, or a store waits for a commit. */
    private static final long ANSWER_WITHIN_MS = 8_000;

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

    /** Creates the store's topic for a question that stores something. Other questions then find nothing there. */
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
        Supplier<CoordinatorLocation> route = () -> request.hasListState()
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
                    .thenCompose(
                            found -> ask(request, found instanceof CoordinatorLocation.Found ? route : () -> found));
        }
        return CompletableFuture.completedFuture(AskAboutQueueResponse.getDefaultInstance());
    }

    /** The same, with some more attempts while the store has no leader or is being created. */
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

    private CoordinatorLocation leaderOf(PartitionId id) {
        ClusterImage image = cluster.image().get();
        PartitionImage partition = image.partition(id).orElse(null);
        if (partition == null) {
            return new CoordinatorLocation.Missing(
                    image.topic(id.topic()).isPresent() ? ErrorCode.UNKNOWN_PARTITION : ErrorCode.UNKNOWN_TOPIC,
                    "there is no partition " + image.nameOf(id));
        }
        return partition.hasLeader()
                ? new CoordinatorLocation.Found(new BrokerId(partition.leader()))
                : new CoordinatorLocation.Missing(ErrorCode.LEADER_NOT_AVAILABLE, image.nameOf(id) + " has no leader");
    }

    private CompletableFuture<AskAboutQueueResponse> ask(
            AskAboutQueueRequest request, Supplier<CoordinatorLocation> route) {
        return switch (route.get()) {
            case CoordinatorLocation.Missing missing ->
                CompletableFuture.completedFuture(QueueMessages.refusal(missing.code(), missing.message()));
            case CoordinatorLocation.Found found ->
                found.broker().equals(cluster.self()) ? here.apply(request) : new Attempt(found, route).start(request);
        };
    }

    /** One call. Its deadline is kept on the loop's clock, which may be a simulated one. */
    private final class Attempt implements StreamObserver<AskAboutQueueResponse> {
        private final CoordinatorLocation.Found asked;
        private final Supplier<CoordinatorLocation> route;
        private final CompletableFuture<AskAboutQueueResponse> answer = new CompletableFuture<>();
        private final long untilMs = loop.clock().nowMs() + ANSWER_WITHIN_MS;

        Attempt(CoordinatorLocation.Found asked, Supplier<CoordinatorLocation> route) {
            this.asked = asked;
            this.route = route;
        }

        CompletableFuture<AskAboutQueueResponse> start(AskAboutQueueRequest request) {
            Optional<? extends Channel> channel = cluster.channels().apply(asked.broker());
            if (channel.isEmpty()) {
                fail("its address is not known");
                return answer;
            }
            ClientCall<AskAboutQueueRequest, AskAboutQueueResponse> call =
                    channel.get().newCall(QueuePeerServiceGrpc.getAskAboutQueueMethod(), CallOptions.DEFAULT);
            ClientCalls.asyncUnaryCall(call, request, this);
            loop.schedule(WATCH_MS, () -> watch(call));
            return answer;
        }

        /** A broker that hangs must not delay a question for longer than it keeps the leadership. */
        private void watch(ClientCall<?, ?> call) {
            if (answer.isDone()) {
                return;
            }
            if (route.get().equals(asked) && loop.clock().nowMs() < untilMs) {
                loop.schedule(WATCH_MS, () -> watch(call));
                return;
            }
            fail(route.get().equals(asked) ? ANSWER_WITHIN_MS + " ms have passed" : "it leads no more");
            call.cancel("no answer is awaited any more", null);
        }

        @Override
        public void onNext(AskAboutQueueResponse response) {
            answer.complete(response);
        }

        @Override
        public void onError(Throwable failure) {
            fail(String.valueOf(failure.getMessage()));
        }

        @Override
        public void onCompleted() {
            fail("it ended the call");
        }

        private void fail(String why) {
            if (!answer.isDone()) {
                answer.complete(QueueMessages.refusal(
                        ErrorCode.UNAVAILABLE, "broker " + asked.broker() + " did not answer: " + why));
            }
        }
    }
}
