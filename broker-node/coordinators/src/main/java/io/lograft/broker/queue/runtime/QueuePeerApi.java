package io.lograft.broker.queue.runtime;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.transport.Responder;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.proto.v1.QueuePeerServiceGrpc;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Serves other brokers' questions about queues. Safe for use by several threads. */
final class QueuePeerApi extends QueuePeerServiceGrpc.QueuePeerServiceImplBase {
    private final Supplier<ClusterImage> image;
    private final Function<AskAboutQueueRequest, CompletableFuture<AskAboutQueueResponse>> here;

    QueuePeerApi(
            Supplier<ClusterImage> image,
            Function<AskAboutQueueRequest, CompletableFuture<AskAboutQueueResponse>> here) {
        this.image = image;
        this.here = here;
    }

    @Override
    public void askAboutQueue(AskAboutQueueRequest request, StreamObserver<AskAboutQueueResponse> responses) {
        Responder.answerLater(responses, answer(request));
    }

    private CompletableFuture<AskAboutQueueResponse> answer(AskAboutQueueRequest request) {
        // The asking broker may have seen the upgrade first.
        if (!InternalTopic.QUEUES.isReservedIn(image.get().metadataVersion())) {
            return refuse(ErrorCode.UNAVAILABLE, InternalTopic.QUEUES.refusalBeforeUpgrade());
        }
        int topicIdBytes = switch (request.getKindCase()) {
            case ENROL, FORGET, CHECK_NAME, CHANGE_POSITIONS, LIST_STATE -> 0;
            default -> TopicId.SIZE_BYTES;
        };
        if (request.getTopicId().size() != topicIdBytes || request.getPartition() < 0) {
            return refuse(ErrorCode.INVALID_REQUEST, "the question has a malformed topic id or partition");
        }
        return here.apply(request);
    }

    private static CompletableFuture<AskAboutQueueResponse> refuse(ErrorCode code, String message) {
        return CompletableFuture.completedFuture(QueueMessages.refusal(code, message));
    }
}
