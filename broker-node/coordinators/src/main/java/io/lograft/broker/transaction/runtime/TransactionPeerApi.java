package io.lograft.broker.transaction.runtime;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.coordinator.CoordinatorTopic;
import io.lograft.broker.group.GroupShard;
import io.lograft.broker.participant.TransactionalProducerIds;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.ConsultRequest;
import io.lograft.proto.v1.ConsultResponse;
import io.lograft.proto.v1.ParticipantValue;
import io.lograft.proto.v1.PeerAnswer;
import io.lograft.proto.v1.PeerQuestion;
import io.lograft.proto.v1.TransactionPeerServiceGrpc;
import io.lograft.record.TransactionMarker;
import io.lograft.wire.GrpcErrors;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** The gRPC service that handles other brokers' requests about transactions. Thread-safe. */
final class TransactionPeerApi extends TransactionPeerServiceGrpc.TransactionPeerServiceImplBase {
    private final TransactionPeerRequestHandler local;
    private final EventLoop loop;
    private final Supplier<ClusterImage> image;

    TransactionPeerApi(TransactionPeerRequestHandler local, EventLoop loop, Supplier<ClusterImage> image) {
        this.image = image;
        this.local = local;
        this.loop = loop;
    }

    @Override
    public void consult(ConsultRequest request, StreamObserver<ConsultResponse> responses) {
        Optional<String> fault = faultOf(request);
        if (fault.isPresent()) {
            responses.onError(GrpcErrors.exception(ErrorCode.INVALID_REQUEST, fault.get()));
            return;
        }
        if (request.getQuestionsCount() == 0) {
            responses.onCompleted();
            return;
        }
        // With a handler, gRPC drops the answers to a caller that has given up, instead of throwing on the loop.
        ((ServerCallStreamObserver<ConsultResponse>) responses).setOnCancelHandler(() -> {});
        EventLoopBatcher<PeerAnswer> answers =
                new EventLoopBatcher<>(loop, new Responder(responses, request.getQuestionsCount()));
        local.handle(
                request.getQuestionsList(),
                (index, reply) -> answers.add(TransactionPeerMessageCodec.encodeResponse(index, reply)));
    }

    /** Followers would refuse a malformed marker. */
    private Optional<String> faultOf(ConsultRequest request) {
        if (image.get().clusterId().isEmpty()) {
            return Optional.of(CoordinatorTopic.NOT_JOINED);
        }
        return request.getQuestionsList().stream().allMatch(TransactionPeerApi::isWellFormed)
                ? Optional.empty()
                : Optional.of("a question has a malformed participant or marker");
    }

    private static boolean isWellFormed(PeerQuestion question) {
        ParticipantValue participant = question.getParticipant();
        boolean isParticipant = participant.getTopicId().isEmpty()
                ? GroupShard.checkId(participant.getGroupId()).isEmpty()
                : participant.getTopicId().size() == TopicId.SIZE_BYTES && participant.getPartition() >= 0;
        TransactionMarker marker =
                TransactionRecordCodec.decision(question.getWriteMarker()).marker();
        boolean isMarker = TransactionalProducerIds.isTransactional(marker.producerId())
                && marker.producerEpoch() >= 0
                && marker.number() > 0;
        return isParticipant && (isMarker || !question.hasWriteMarker());
    }

    /** Ends the call with its last answer. Owned by: the loop. */
    private static final class Responder implements Consumer<List<PeerAnswer>> {
        private final StreamObserver<ConsultResponse> responses;
        private int openCount;

        Responder(StreamObserver<ConsultResponse> responses, int questionCount) {
            this.responses = responses;
            this.openCount = questionCount;
        }

        @Override
        public void accept(List<PeerAnswer> answers) {
            responses.onNext(ConsultResponse.newBuilder().addAllAnswers(answers).build());
            openCount -= answers.size();
            if (openCount == 0) {
                responses.onCompleted();
            }
        }
    }
}
