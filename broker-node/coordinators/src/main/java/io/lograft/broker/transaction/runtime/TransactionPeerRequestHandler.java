package io.lograft.broker.transaction.runtime;

import io.lograft.broker.group.GroupReply;
import io.lograft.broker.group.GroupRequest;
import io.lograft.broker.group.OffsetCommitTransactionId;
import io.lograft.broker.group.runtime.GroupCoordinatorRuntime;
import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.participant.TransactionalBatchInfo;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.PeerQuestion;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Dispatches inter-broker transaction requests to this broker's coordinators, partitions and groups. Thread-safe. */
final class TransactionPeerRequestHandler {
    private final Function<TransactionRequest, CompletableFuture<TransactionReply>> coordinators;
    private final LocalReplicaRegistry partitions;
    private final GroupCoordinatorRuntime groups;

    private record Adder(String transactionalId, TransactionalProducerIdAndEpoch producer) {}

    TransactionPeerRequestHandler(
            Function<TransactionRequest, CompletableFuture<TransactionReply>> coordinators,
            LocalReplicaRegistry partitions,
            GroupCoordinatorRuntime groups) {
        this.coordinators = coordinators;
        this.partitions = partitions;
        this.groups = groups;
    }

    /** Handles the requests, and reports each reply once, with its index, on any thread. */
    void handle(List<PeerQuestion> requests, BiConsumer<Integer, TransactionReply> respond) {
        addTogether(requests);
        for (int i = 0; i < requests.size(); i++) {
            int index = i;
            handle(requests.get(i)).thenAccept(reply -> respond.accept(index, reply));
        }
    }

    /**
     * Adds all partitions of one transaction with a single record. The reply is ignored: the individual requests
     * follow, and each finds its partition added or gets the same error.
     */
    private void addTogether(List<PeerQuestion> requests) {
        Map<Adder, List<TransactionParticipant>> adds = new LinkedHashMap<>();
        for (PeerQuestion request : requests) {
            if (request.getAdmit().getAdds()) {
                TransactionRequest.Admit admit = TransactionPeerMessageCodec.admit(request);
                adds.computeIfAbsent(new Adder(admit.transactionalId(), admit.producer()), absent -> new ArrayList<>())
                        .add(admit.participant());
            }
        }
        adds.forEach((adder, participants) -> {
            if (participants.size() > 1) {
                var unused = coordinators.apply(new TransactionRequest.Add(
                        adder.transactionalId(), adder.producer(), participants, TransactionRequest.NO_CONNECTION));
            }
        });
    }

    private CompletableFuture<TransactionReply> handle(PeerQuestion request) {
        return switch (request.getKindCase()) {
            case ADMIT -> coordinators.apply(TransactionPeerMessageCodec.admit(request));
            case RESOLVE -> coordinators.apply(TransactionPeerMessageCodec.resolve(request));
            case WRITE_MARKER ->
                writeMarker(
                        TransactionRecordCodec.participant(request.getParticipant()),
                        TransactionRecordCodec.decision(request.getWriteMarker()));
            case KIND_NOT_SET ->
                refusal(ErrorCode.UNSUPPORTED_VERSION, "this broker does not know that kind of question");
        };
    }

    private CompletableFuture<TransactionReply> writeMarker(
            TransactionParticipant participant, TransactionDecision decision) {
        return switch (participant) {
            case TransactionParticipant.Partition(PartitionId id) ->
                partitions
                        .findHosted(id)
                        .map(partition -> partition.writeMarker(new TransactionalBatchInfo.Marker(decision), decision))
                        .orElseGet(() -> refusal(ErrorCode.NOT_LEADER, "this broker has no replica of " + id));
            case TransactionParticipant.Group(String groupId) -> {
                TransactionalProducerIdAndEpoch producer = decision.producer();
                GroupRequest.EndTransaction end = new GroupRequest.EndTransaction(
                        groupId,
                        new OffsetCommitTransactionId(producer.producerId(), producer.epoch(), decision.number()),
                        decision.outcome() == Outcome.COMMIT);
                yield groups.handle(end, new CompletableFuture<>())
                        .thenApply(reply -> reply instanceof GroupReply.Refused refused
                                ? new TransactionReply.Refused(refused.failure())
                                : new TransactionReply.Written());
            }
        };
    }

    private static CompletableFuture<TransactionReply> refusal(ErrorCode code, String message) {
        return CompletableFuture.completedFuture(new TransactionReply.Refused(code, message));
    }
}
