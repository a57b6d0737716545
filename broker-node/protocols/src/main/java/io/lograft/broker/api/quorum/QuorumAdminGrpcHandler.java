package io.lograft.broker.api.quorum;

import io.grpc.stub.StreamObserver;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.service.quorum.QuorumDescriber;
import io.lograft.broker.service.quorum.QuorumView;
import io.lograft.broker.transport.GrpcUnaryResponder;
import io.lograft.metadata.ratis.QuorumStatus;
import io.lograft.metadata.ratis.Voter;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.AddVoterRequest;
import io.lograft.proto.v1.ChangeQuorumResponse;
import io.lograft.proto.v1.ChangeVotersRequest;
import io.lograft.proto.v1.ChangeVotersResponse;
import io.lograft.proto.v1.DescribeQuorumRequest;
import io.lograft.proto.v1.DescribeQuorumResponse;
import io.lograft.proto.v1.RemoveVoterRequest;
import io.lograft.proto.v1.TransferMetadataLeadershipRequest;
import io.lograft.proto.v1.VoterState;
import io.lograft.wire.GrpcErrors;
import io.lograft.wire.RemoteError;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Serves the gRPC admin calls that describe the metadata quorum and change its voters or leader. They go through the
 * quorum's leader. Thread-safe.
 */
public final class QuorumAdminGrpcHandler {
    private static final int CHANGE_MS = 30_000;
    private static final int CHANGE_MS_MAX = 300_000;

    /** Sends a voter change to the controller. */
    public interface VoterChanger {
        /** Fails with a StatusRuntimeException that says why. */
        CompletableFuture<ChangeVotersResponse> change(ChangeVotersRequest.Builder change);
    }

    /** Queries a broker for the voter identity that its metadata directory holds. */
    public interface VoterIdentities {
        /**
         * Returns the voter, or empty if the broker is down, does not respond, or has no such directory. Never fails.
         */
        CompletableFuture<Optional<Voter>> query(BrokerId broker);
    }

    private final QuorumDescriber reader;
    private final VoterIdentities identities;
    private final VoterChanger changer;

    public QuorumAdminGrpcHandler(QuorumDescriber reader, VoterIdentities identities, VoterChanger changer) {
        this.identities = identities;
        this.reader = reader;
        this.changer = changer;
    }

    /** Answers with the leader's view of the quorum, or else with this broker's. */
    public void describe(DescribeQuorumRequest request, StreamObserver<DescribeQuorumResponse> client) {
        CompletableFuture<Optional<QuorumView>> described =
                request.getOwnViewOnly() ? CompletableFuture.completedFuture(reader.localView()) : reader.describe();
        GrpcUnaryResponder.respondLater(client, described.thenCompose(view -> {
            DescribeQuorumResponse plain = QuorumStatusProtoConverter.toProto(view.orElseThrow(
                    () -> new RequestFailedException(ErrorCode.CONTROLLER_UNAVAILABLE, reader.whyUnknown())));
            // A broker that requests the leader's view checks the unresponsive voters itself.
            return request.getOwnViewOnly() ? CompletableFuture.completedFuture(plain) : withCauses(plain);
        }));
    }

    /** Returns the leader's view of the quorum, or else this broker's, or else nothing. Never fails. */
    public CompletableFuture<Optional<DescribeQuorumResponse>> describeIfKnown() {
        return reader.describe()
                .thenCompose(view -> view.map(QuorumStatusProtoConverter::toProto)
                        .map(plain -> withCauses(plain).thenApply(Optional::of))
                        .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
    }

    private CompletableFuture<DescribeQuorumResponse> withCauses(DescribeQuorumResponse quorum) {
        List<CompletableFuture<VoterState>> voters =
                quorum.getVotersList().stream().map(this::withCause).toList();
        return CompletableFuture.allOf(voters.toArray(CompletableFuture[]::new))
                .thenApply(done -> quorum.toBuilder()
                        .clearVoters()
                        .addAllVoters(
                                voters.stream().map(CompletableFuture::join).toList())
                        .build());
    }

    /**
     * Checks whether an unresponsive voter has a new directory. The leader cannot distinguish a voter that is down from
     * one that came back with an empty disk.
     */
    private CompletableFuture<VoterState> withCause(VoterState voter) {
        if (voter.getSilentMs() <= QuorumStatus.SILENT_MS_MAX) {
            return CompletableFuture.completedFuture(voter);
        }
        return identities
                .query(new BrokerId(voter.getBrokerId()))
                .thenApply(now -> voter.toBuilder()
                        .setHasNewDirectory(now.isPresent() && !now.get().hasDirectory(voter.getDirectoryId()))
                        .build());
    }

    /** Makes a broker a voter. */
    public void addVoter(AddVoterRequest request, StreamObserver<ChangeQuorumResponse> client) {
        change(
                ChangeVotersRequest.newBuilder().setAdd(request.getBrokerId()),
                request.getBrokerId(),
                request.getTimeoutMs(),
                client);
    }

    /** Takes a broker's vote away. */
    public void removeVoter(RemoveVoterRequest request, StreamObserver<ChangeQuorumResponse> client) {
        change(
                ChangeVotersRequest.newBuilder().setRemove(request.getBrokerId()),
                request.getBrokerId(),
                request.getTimeoutMs(),
                client);
    }

    /** Makes another voter the controller. */
    public void transferLeadership(
            TransferMetadataLeadershipRequest request, StreamObserver<ChangeQuorumResponse> client) {
        int to = request.hasBrokerId() ? request.getBrokerId() : -1;
        change(
                ChangeVotersRequest.newBuilder().setTransferTo(to),
                Math.max(0, request.getBrokerId()),
                request.getTimeoutMs(),
                client);
    }

    private void change(
            ChangeVotersRequest.Builder change,
            int brokerId,
            int timeoutMs,
            StreamObserver<ChangeQuorumResponse> client) {
        if (brokerId < 0 || timeoutMs < 0 || timeoutMs > CHANGE_MS_MAX) {
            GrpcUnaryResponder.refuse(
                    client,
                    ErrorCode.INVALID_REQUEST,
                    "broker_id " + brokerId + " and timeout_ms " + timeoutMs + ": the id must not be negative, and the"
                            + " timeout must be 0 to " + CHANGE_MS_MAX);
            return;
        }
        changer.change(change.setTimeoutMs(timeoutMs == 0 ? CHANGE_MS : timeoutMs))
                .whenComplete((response, failure) -> {
                    if (failure != null) {
                        RemoteError error = GrpcErrors.of(failure);
                        client.onError(GrpcErrors.exception(error.code(), error.message(), error.details()));
                        return;
                    }
                    GrpcUnaryResponder.respond(
                            client,
                            ChangeQuorumResponse.newBuilder()
                                    .setLeaderId(response.getControllerId())
                                    .addAllVoters(response.getVoters().getVotersList().stream()
                                            .map(Voter::parse)
                                            .map(Voter::address)
                                            .map(VoterAddress::toString)
                                            .toList())
                                    .build());
                });
    }
}
