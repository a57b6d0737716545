package io.lograft.broker.transaction.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.transport.LeaderAwarePeerCall;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.ConsultRequest;
import io.lograft.proto.v1.PeerAnswer;
import io.lograft.proto.v1.PeerQuestion;
import io.lograft.proto.v1.TransactionPeerServiceGrpc;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Sends transaction requests and markers to the responsible broker, batched into one call per broker and loop
 * iteration. Local requests bypass the network. Thread-safe.
 */
final class TransactionPeerClient {
    /** Keeps a call far below gRPC's limit, even with the longest transactional ids. */
    private static final int CALL_BYTES_MAX = 512 << 10;

    private record Outgoing(PeerQuestion question, LeaderAwarePeerCall.PendingRequest<TransactionReply> awaited) {
        CompletableFuture<TransactionReply> reply() {
            return awaited.result();
        }
    }

    private final BrokerId self;
    private final EventLoop loop;
    private final PeerCalls peers;
    private final TransactionPeerRequestHandler local;
    private final EventLoopBatcher<Outgoing> outbox;

    TransactionPeerClient(BrokerId self, EventLoop loop, PeerCalls peers, TransactionPeerRequestHandler local) {
        this.self = self;
        this.loop = loop;
        this.peers = peers;
        this.local = local;
        this.outbox = new EventLoopBatcher<>(loop, this::send);
    }

    /** Makes one attempt. The future always completes, and never exceptionally. */
    CompletableFuture<TransactionReply> submit(PeerQuestion question, Supplier<LeaderLookupResult> route) {
        Outgoing outgoing =
                new Outgoing(question, new LeaderAwarePeerCall.PendingRequest<>(route, new CompletableFuture<>()));
        outbox.add(outgoing);
        return outgoing.reply();
    }

    private void send(List<Outgoing> gathered) {
        Map<BrokerId, List<Outgoing>> byBroker = new LinkedHashMap<>();
        for (Outgoing outgoing : gathered) {
            switch (outgoing.awaited().route().get()) {
                case LeaderLookupResult.Found(BrokerId broker) ->
                    byBroker.computeIfAbsent(broker, absent -> new ArrayList<>())
                            .add(outgoing);
                case LeaderLookupResult.Missing missing ->
                    outgoing.reply().complete(new TransactionReply.Refused(missing.failure()));
            }
        }
        byBroker.forEach((broker, questions) -> {
            if (broker.equals(self)) {
                local.handle(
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
                consult(broker, questions.subList(from, i + 1));
                from = i + 1;
                sizeBytes = 0;
            }
        }
    }

    private void consult(BrokerId broker, List<Outgoing> questions) {
        LeaderAwarePeerCall<TransactionReply> call = new LeaderAwarePeerCall<>(
                loop,
                broker,
                questions.stream().map(Outgoing::awaited).toList(),
                why -> new TransactionReply.Refused(why));
        ConsultRequest request = ConsultRequest.newBuilder()
                .addAllQuestions(questionsOf(questions))
                .build();
        call.start(peers, TransactionPeerServiceGrpc.getConsultMethod(), request, response -> {
            for (PeerAnswer answer : response.getAnswersList()) {
                questions.get(answer.getIndex()).reply().complete(TransactionPeerMessageCodec.decodeResponse(answer));
            }
        });
    }
}
