package io.lograft.broker.transaction.runtime;

import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.proto.v1.ConsultRequest;
import io.lograft.proto.v1.ConsultResponse;
import io.lograft.proto.v1.PeerAnswer;
import io.lograft.proto.v1.TransactionPeerServiceGrpc;
import java.util.List;
import java.util.function.Consumer;

/** Serves other brokers' questions about transactions. Safe for use by several threads. */
final class TransactionPeerApi extends TransactionPeerServiceGrpc.TransactionPeerServiceImplBase {
    private final PeerAnswers local;
    private final EventLoop loop;

    TransactionPeerApi(PeerAnswers local, EventLoop loop) {
        this.local = local;
        this.loop = loop;
    }

    @Override
    public void consult(ConsultRequest request, StreamObserver<ConsultResponse> responses) {
        if (request.getQuestionsCount() == 0) {
            responses.onCompleted();
            return;
        }
        // With a handler, gRPC drops the answers to a caller that has given up, instead of throwing on the loop.
        ((ServerCallStreamObserver<ConsultResponse>) responses).setOnCancelHandler(() -> {});
        Gatherer<PeerAnswer> answers = new Gatherer<>(loop, new Responder(responses, request.getQuestionsCount()));
        local.answer(request.getQuestionsList(), (index, reply) -> answers.add(PeerMessages.answer(index, reply)));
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
