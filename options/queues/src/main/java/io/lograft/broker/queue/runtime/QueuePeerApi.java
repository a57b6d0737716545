package io.lograft.broker.queue.runtime;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.coordinator.CoordinatorRuntime;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.queue.service.QueueExistenceChecker;
import io.lograft.broker.queue.store.QueueStateShard;
import io.lograft.broker.replica.ProduceOptions;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.RequiredAcks;
import io.lograft.broker.service.ProduceBatchDispatcher;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.AskAboutQueueRequest;
import io.lograft.proto.v1.AskAboutQueueResponse;
import io.lograft.proto.v1.QueuePeerServiceGrpc;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;

/** The gRPC service that handles other brokers' requests about queues. Thread-safe. */
final class QueuePeerApi extends QueuePeerServiceGrpc.QueuePeerServiceImplBase {
    private static final long DEAD_LETTERS_WITHIN_MS = 5_000;

    private final QueueContext context;
    private final CoordinatorRuntime<QueueStateShard, AskAboutQueueRequest, AskAboutQueueResponse> store;
    private final QueueExistenceChecker queueNames;

    QueuePeerApi(
            QueueContext context,
            CoordinatorRuntime<QueueStateShard, AskAboutQueueRequest, AskAboutQueueResponse> store,
            QueueExistenceChecker queueNames) {
        this.context = context;
        this.store = store;
        this.queueNames = queueNames;
    }

    @Override
    public void askAboutQueue(AskAboutQueueRequest request, StreamObserver<AskAboutQueueResponse> responses) {
        GrpcUnaryResponder.respondLater(responses, handle(request));
    }

    private CompletableFuture<AskAboutQueueResponse> handle(AskAboutQueueRequest request) {
        if (context.image().get().clusterId().isEmpty()) {
            return refuse(ErrorCode.UNAVAILABLE, CoordinatorTopic.NOT_JOINED);
        }
        int topicIdBytes = switch (request.getKindCase()) {
            case ENROL, FORGET, CHECK_NAME, CHANGE_POSITIONS, LIST_STATE -> 0;
            default -> TopicId.SIZE_BYTES;
        };
        if (request.getTopicId().size() != topicIdBytes || request.getPartition() < 0) {
            return refuse(ErrorCode.INVALID_REQUEST, "the question has a malformed topic id or partition");
        }
        return dispatch(request);
    }

    private static CompletableFuture<AskAboutQueueResponse> refuse(ErrorCode code, String message) {
        return CompletableFuture.completedFuture(QueuePeerMessageCodec.refusal(code, message));
    }

    /** Routes a well-formed request to its handler. Requests from this broker enter here. */
    CompletableFuture<AskAboutQueueResponse> dispatch(AskAboutQueueRequest request) {
        CompletableFuture<AskAboutQueueResponse> response = new CompletableFuture<>();
        if (request.hasDeadLetters()) {
            appendDeadLetters(request, response);
        } else if (request.hasReadLetters()) {
            return new RedriveDeadLetterReader(context, context.loopOf(request.getQueue()), request).begin();
        } else if (request.hasOfferLetters()) {
            QueueScheduler.execute(
                    context, request.getQueue(), new RedriveReopenRequestHandler(request, response)::run);
        } else if (request.hasCheckName()) {
            return queueNames
                    .check()
                    .apply(request.getQueue())
                    .thenApply(absence -> absence.map(why -> QueuePeerMessageCodec.refusal(why.code(), why.message()))
                            .orElseGet(AskAboutQueueResponse::getDefaultInstance));
        } else if (request.hasReminder()) {
            QueueScheduler.execute(
                    context, request.getQueue(), queue -> queue.remind(QueuePeerMessageCodec.partition(request)));
            response.complete(AskAboutQueueResponse.getDefaultInstance());
        } else if (request.hasCommand()) {
            QueuePeerMessageCodec.command(request.getCommand())
                    .ifPresentOrElse(
                            command -> QueueScheduler.execute(
                                    context,
                                    request.getQueue(),
                                    queue -> new QueuePartitionAdminHandler(
                                                    queue,
                                                    QueuePeerMessageCodec.partition(request),
                                                    report -> response.complete(QueuePeerMessageCodec.message(report)))
                                            .run(command)),
                            () -> response.complete(QueuePeerMessageCodec.refusal(
                                    ErrorCode.INVALID_REQUEST, "the command is unknown")));
        } else {
            return store.handleAsOfNow(request, new CompletableFuture<>());
        }
        return response;
    }

    private void appendDeadLetters(AskAboutQueueRequest request, CompletableFuture<AskAboutQueueResponse> response) {
        PartitionId partition = QueuePeerMessageCodec.partition(request);
        ByteBuffer batch = ByteBuffer.wrap(request.getDeadLetters().toByteArray());
        new ProduceBatchDispatcher(context.local().intakes(), request.getPartition(), () -> {})
                .accept(
                        partition,
                        batch,
                        ProduceOptions.of(RequiredAcks.ALL, DEAD_LETTERS_WITHIN_MS, -1),
                        (outcome, timeMs) -> response.complete(
                                outcome instanceof ProduceOutcome.Refused refused
                                        ? QueuePeerMessageCodec.refusal(refused.code(), refused.message())
                                        : AskAboutQueueResponse.getDefaultInstance()));
    }
}
