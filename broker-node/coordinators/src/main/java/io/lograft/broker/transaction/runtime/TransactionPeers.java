package io.lograft.broker.transaction.runtime;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.coordinator.CoordinatorLocation;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.ConsultRequest;
import io.lograft.proto.v1.ConsultResponse;
import io.lograft.proto.v1.PeerAnswer;
import io.lograft.proto.v1.PeerQuestion;
import io.lograft.proto.v1.TransactionPeerServiceGrpc;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Takes questions to the broker that can answer them, in one call for each broker and turn of the loop. Those for this
 * broker do not touch the network. Safe for use by several threads.
 */
final class TransactionPeers {
    /** Keeps a call far below gRPC's limit, even with the longest transactional ids. */
    private static final int CALL_BYTES_MAX = 512 << 10;

    /** How often a call that is still open is checked. */
    private static final long WATCH_MS = 250;

    /** Longer than a coordinator holds a request or a leader waits for a marker's commit. */
    private static final long ANSWER_WITHIN_MS = 8_000;

    /** {@code route} tells which broker can answer, by the metadata of the moment. */
    private record Outgoing(
            PeerQuestion question, Supplier<CoordinatorLocation> route, CompletableFuture<TransactionReply> reply) {}

    private final BrokerId self;
    private final EventLoop loop;
    private final Function<BrokerId, Optional<? extends Channel>> channels;
    private final PeerAnswers local;
    private final Gatherer<Outgoing> outbox;

    TransactionPeers(
            BrokerId self,
            EventLoop loop,
            Function<BrokerId, Optional<? extends Channel>> channels,
            PeerAnswers local) {
        this.self = self;
        this.loop = loop;
        this.channels = channels;
        this.local = local;
        this.outbox = new Gatherer<>(loop, this::send);
    }

    /** Makes one attempt. The future always completes, and never exceptionally. */
    CompletableFuture<TransactionReply> ask(PeerQuestion question, Supplier<CoordinatorLocation> route) {
        Outgoing outgoing = new Outgoing(question, route, new CompletableFuture<>());
        outbox.add(outgoing);
        return outgoing.reply();
    }

    private void send(List<Outgoing> gathered) {
        Map<BrokerId, List<Outgoing>> byBroker = new LinkedHashMap<>();
        for (Outgoing outgoing : gathered) {
            switch (outgoing.route().get()) {
                case CoordinatorLocation.Found(BrokerId broker) ->
                    byBroker.computeIfAbsent(broker, absent -> new ArrayList<>())
                            .add(outgoing);
                case CoordinatorLocation.Missing missing ->
                    outgoing.reply().complete(new TransactionReply.Refused(missing.code(), missing.message()));
            }
        }
        byBroker.forEach((broker, questions) -> {
            if (broker.equals(self)) {
                local.answer(
                        questionsOf(questions),
                        (index, reply) -> questions.get(index).reply().complete(reply));
            } else {
                call(broker, questions);
            }
        });
    }

    private static List<PeerQuestion> questionsOf(List<Outgoing> questions) {
        return questions.stream().map(Outgoing::question).toList();
    }

    private void call(BrokerId broker, List<Outgoing> questions) {
        int from = 0;
        int sizeBytes = 0;
        for (int i = 0; i < questions.size(); i++) {
            sizeBytes += questions.get(i).question().getSerializedSize();
            if (sizeBytes >= CALL_BYTES_MAX || i == questions.size() - 1) {
                new Consultation(broker, questions.subList(from, i + 1)).start();
                from = i + 1;
                sizeBytes = 0;
            }
        }
    }

    /** One call. Its deadline is kept on the loop's clock, which may be a simulated one. */
    private final class Consultation implements StreamObserver<ConsultResponse> {
        private final BrokerId broker;
        private final List<Outgoing> questions;
        private final long untilMs = loop.clock().nowMs() + ANSWER_WITHIN_MS;

        Consultation(BrokerId broker, List<Outgoing> questions) {
            this.broker = broker;
            this.questions = questions;
        }

        void start() {
            Optional<? extends Channel> channel = channels.apply(broker);
            if (channel.isEmpty()) {
                fail(any -> true, "its address is not known");
                return;
            }
            ClientCall<ConsultRequest, ConsultResponse> call =
                    channel.get().newCall(TransactionPeerServiceGrpc.getConsultMethod(), CallOptions.DEFAULT);
            ClientCalls.asyncServerStreamingCall(
                    call,
                    ConsultRequest.newBuilder()
                            .addAllQuestions(questionsOf(questions))
                            .build(),
                    this);
            loop.schedule(WATCH_MS, () -> watch(call));
        }

        /** A broker that hangs must not delay a question for longer than it keeps the leadership. */
        private void watch(ClientCall<?, ?> call) {
            if (isAnswered()) {
                return;
            }
            CoordinatorLocation asked = new CoordinatorLocation.Found(broker);
            fail(outgoing -> !outgoing.route().get().equals(asked), "it leads no more");
            if (loop.clock().nowMs() >= untilMs) {
                fail(any -> true, ANSWER_WITHIN_MS + " ms have passed");
            }
            if (isAnswered()) {
                call.cancel("no answer is awaited any more", null);
            } else {
                loop.schedule(WATCH_MS, () -> watch(call));
            }
        }

        private boolean isAnswered() {
            return questions.stream().allMatch(outgoing -> outgoing.reply().isDone());
        }

        @Override
        public void onNext(ConsultResponse response) {
            for (PeerAnswer answer : response.getAnswersList()) {
                questions.get(answer.getIndex()).reply().complete(PeerMessages.reply(answer));
            }
        }

        @Override
        public void onError(Throwable failure) {
            fail(any -> true, String.valueOf(failure.getMessage()));
        }

        @Override
        public void onCompleted() {
            fail(any -> true, "it ended the call");
        }

        private void fail(Predicate<Outgoing> matches, String why) {
            for (Outgoing outgoing : questions) {
                if (!outgoing.reply().isDone() && matches.test(outgoing)) {
                    outgoing.reply()
                            .complete(new TransactionReply.Refused(
                                    ErrorCode.UNAVAILABLE, "broker " + broker + " did not answer: " + why));
                }
            }
        }
    }
}
