package io.lograft.broker.controller;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.ratis.QuorumFormation;
import io.lograft.metadata.ratis.Voter;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.ChangeVotersRequest;
import io.lograft.proto.v1.ChangeVotersResponse;
import io.lograft.proto.v1.PrepareVoterRequest;
import io.lograft.proto.v1.PrepareVoterResponse;
import io.lograft.proto.v1.QuorumServiceGrpc;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The inter-broker gRPC service that adds and removes voters of the metadata quorum, and transfers its leadership.
 * Every broker serves it. Thread-safe.
 */
final class QuorumServiceApi extends QuorumServiceGrpc.QuorumServiceImplBase {

    /** Gets this broker ready to be added to the quorum that was formed of these voters. */
    interface VoterPreparation {
        /** Prepares the local voter. Fails with a {@code StatusRuntimeException} that has the reason. */
        CompletableFuture<Voter> prepare(List<Voter> formation);
    }

    private final BrokerId self;
    private final EventLoop loop;
    private final VoterChangeExecutor changes;
    private final VoterStatusAnnouncer announcer;
    private final Supplier<Optional<? extends MetadataQuorumAccess>> quorum;
    private final VoterPreparation preparation;

    QuorumServiceApi(
            BrokerId self,
            EventLoop loop,
            VoterChangeExecutor changes,
            VoterStatusAnnouncer announcer,
            Supplier<Optional<? extends MetadataQuorumAccess>> quorum,
            VoterPreparation preparation) {
        this.self = self;
        this.loop = loop;
        this.changes = changes;
        this.announcer = announcer;
        this.quorum = quorum;
        this.preparation = preparation;
    }

    @Override
    public void changeVoters(ChangeVotersRequest request, StreamObserver<ChangeVotersResponse> response) {
        // Only the id of a transfer may be negative, for any other voter.
        int named = Math.min(Math.min(request.getAdd(), request.getRemove()), request.getInPlaceOf());
        if (named < 0) {
            GrpcUnaryResponder.refuse(response, ErrorCode.INVALID_REQUEST, "no broker has the id " + named);
            return;
        }
        Optional<? extends MetadataQuorumAccess> voting = quorum.get().filter(MetadataQuorumAccess::isController);
        if (voting.isEmpty()) {
            GrpcUnaryResponder.refuse(response, ErrorCode.NOT_CONTROLLER, "broker " + self + " is not the controller");
            return;
        }
        String own = voting.get().image().clusterId();
        if (!request.getClusterId().isEmpty() && !request.getClusterId().equals(own)) {
            GrpcUnaryResponder.refuse(
                    response,
                    ErrorCode.CLUSTER_ID_MISMATCH,
                    "the caller belongs to cluster " + request.getClusterId() + ", this is " + own);
            return;
        }
        boolean isAccepted =
                loop.tryExecute(() -> start(voting.get(), request, reply -> respond(voting.get(), reply, response)));
        if (!isAccepted) {
            GrpcUnaryResponder.refuse(response, ErrorCode.BUSY, "the controller is overloaded");
        }
    }

    private void start(MetadataQuorumAccess voting, ChangeVotersRequest request, Consumer<MetadataCommandReply> done) {
        long timeoutMs = Math.max(1, request.getTimeoutMs());
        Consumer<MetadataCommandReply> changed =
                request.getIsRepeated() ? reply -> done.accept(VoterChangeValidator.ofRepeatedChange(reply)) : done;
        switch (request.getChangeCase()) {
            case ADD -> {
                BrokerId added = new BrokerId(request.getAdd());
                if (request.hasInPlaceOf()) {
                    changes.move(voting, new BrokerId(request.getInPlaceOf()), added, timeoutMs, changed);
                } else {
                    changes.add(voting, added, timeoutMs, changed);
                }
            }
            case REMOVE -> changes.remove(voting, new BrokerId(request.getRemove()), timeoutMs, changed);
            case TRANSFER_TO -> {
                Optional<BrokerId> to = request.getTransferTo() < 0
                        ? Optional.empty()
                        : Optional.of(new BrokerId(request.getTransferTo()));
                changes.transfer(voting, to, timeoutMs, done);
            }
            case CHANGE_NOT_SET ->
                done.accept(MetadataCommandReply.refused(ErrorCode.INVALID_REQUEST, "the request names no change"));
        }
    }

    private void respond(
            MetadataQuorumAccess voting, MetadataCommandReply reply, StreamObserver<ChangeVotersResponse> response) {
        if (!reply.isOk()) {
            GrpcUnaryResponder.refuse(response, reply.error(), reply.message());
            return;
        }
        GrpcUnaryResponder.respond(
                response,
                ChangeVotersResponse.newBuilder()
                        .setVoters(VoterSetCodec.of(voting.voters(), announcer.stalled()))
                        .setControllerId(voting.leader().map(BrokerId::value).orElse(-1))
                        .build());
    }

    @Override
    public void prepareVoter(PrepareVoterRequest request, StreamObserver<PrepareVoterResponse> response) {
        List<Voter> formation;
        try {
            formation = QuorumFormation.parse(request.getFormationList());
        } catch (IllegalArgumentException malformed) {
            GrpcUnaryResponder.refuse(response, ErrorCode.INVALID_REQUEST, String.valueOf(malformed.getMessage()));
            return;
        }
        preparation.prepare(formation).whenComplete((voter, failure) -> {
            if (failure != null) {
                RemoteError error = GrpcErrors.of(failure);
                GrpcUnaryResponder.refuse(response, error.code(), error.message());
                return;
            }
            GrpcUnaryResponder.respond(
                    response,
                    PrepareVoterResponse.newBuilder().setSelf(voter.toString()).build());
        });
    }
}
