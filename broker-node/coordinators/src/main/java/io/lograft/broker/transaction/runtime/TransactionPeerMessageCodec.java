package io.lograft.broker.transaction.runtime;

import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.transaction.TransactionEffect;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.AdmitQuestion;
import io.lograft.proto.v1.Failure;
import io.lograft.proto.v1.PeerAnswer;
import io.lograft.proto.v1.PeerQuestion;
import io.lograft.proto.v1.ResolveQuestion;
import io.lograft.wire.ErrorCodes;

/**
 * Converts inter-broker transaction requests and responses to and from protobuf; see {@code transaction_peer.proto}.
 */
final class TransactionPeerMessageCodec {
    private TransactionPeerMessageCodec() {}

    static PeerQuestion encodeRequest(TransactionEffect.WriteMarker marker) {
        return PeerQuestion.newBuilder()
                .setParticipant(TransactionRecordCodec.value(marker.participant()))
                .setWriteMarker(TransactionRecordCodec.value(marker.decision()))
                .build();
    }

    static PeerQuestion encodeRequest(TransactionRequest request) {
        PeerQuestion.Builder question = PeerQuestion.newBuilder();
        switch (request) {
            case TransactionRequest.Admit admit ->
                question.setParticipant(TransactionRecordCodec.value(admit.participant()))
                        .setAdmit(AdmitQuestion.newBuilder()
                                .setTransactionalId(admit.transactionalId())
                                .setProducer(TransactionRecordCodec.value(admit.producer()))
                                .setAdds(admit.flow() == TransactionProtocolVersion.V2)
                                .setLastMarkerNumber(admit.lastMarkerNumber()));
            case TransactionRequest.Resolve resolve ->
                question.setParticipant(TransactionRecordCodec.value(resolve.participant()))
                        .setResolve(ResolveQuestion.newBuilder()
                                .setProducer(TransactionRecordCodec.value(resolve.producer()))
                                .setLastMarkerNumber(resolve.lastMarkerNumber())
                                .setIsAbortWanted(resolve.isAbortWanted()));
            default -> throw new IllegalArgumentException("participants do not ask " + request);
        }
        return question.build();
    }

    static TransactionRequest.Admit admit(PeerQuestion question) {
        AdmitQuestion admit = question.getAdmit();
        return new TransactionRequest.Admit(
                admit.getTransactionalId(),
                TransactionRecordCodec.producer(admit.getProducer()),
                admit.getAdds() ? TransactionProtocolVersion.V2 : TransactionProtocolVersion.CLASSIC,
                TransactionRecordCodec.participant(question.getParticipant()),
                admit.getLastMarkerNumber());
    }

    static TransactionRequest.Resolve resolve(PeerQuestion question) {
        ResolveQuestion resolve = question.getResolve();
        return new TransactionRequest.Resolve(
                TransactionRecordCodec.producer(resolve.getProducer()),
                TransactionRecordCodec.participant(question.getParticipant()),
                resolve.getLastMarkerNumber(),
                resolve.getIsAbortWanted());
    }

    static PeerAnswer encodeResponse(int index, TransactionReply reply) {
        PeerAnswer.Builder response = PeerAnswer.newBuilder().setIndex(index);
        switch (reply) {
            case TransactionReply.Admitted admitted -> response.setAdmittedNumber(admitted.number());
            case TransactionReply.Held held -> response.setHeldBy(held.transactionalId());
            case TransactionReply.Orphaned orphaned ->
                response.setOrphaned(TransactionRecordCodec.value(orphaned.decision()));
            case TransactionReply.Written written -> response.setIsWritten(true);
            case TransactionReply.Refused refused ->
                response.setFailure(Failure.newBuilder()
                        .setCode(ErrorCodes.toProto(refused.code()))
                        .setMessage(refused.message()));
            default -> throw new IllegalArgumentException("no question of a peer is answered with " + reply);
        }
        return response.build();
    }

    static TransactionReply decodeResponse(PeerAnswer response) {
        return switch (response.getKindCase()) {
            case ADMITTED_NUMBER -> new TransactionReply.Admitted(response.getAdmittedNumber());
            case HELD_BY -> new TransactionReply.Held(response.getHeldBy());
            case ORPHANED -> new TransactionReply.Orphaned(TransactionRecordCodec.decision(response.getOrphaned()));
            case IS_WRITTEN -> new TransactionReply.Written();
            case FAILURE -> new TransactionReply.Refused(ErrorCodes.read(response.getFailure()));
            case KIND_NOT_SET ->
                new TransactionReply.Refused(ErrorCode.UNAVAILABLE, "a newer broker gave an answer of an unknown kind");
        };
    }
}
