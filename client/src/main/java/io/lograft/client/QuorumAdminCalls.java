package io.lograft.client;

import static io.lograft.client.AdminCalls.idempotent;
import static io.lograft.client.AdminCalls.nonIdempotent;

import io.lograft.client.transport.ClientRpcSender;
import io.lograft.model.ErrorCode;
import io.lograft.model.FutureErrors;
import io.lograft.proto.v1.AddVoterRequest;
import io.lograft.proto.v1.AdminServiceGrpc;
import io.lograft.proto.v1.ChangeQuorumResponse;
import io.lograft.proto.v1.DescribeQuorumRequest;
import io.lograft.proto.v1.RemoveVoterRequest;
import io.lograft.proto.v1.TransferMetadataLeadershipRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Builds and sends the requests of {@link Admin} about the metadata quorum. Thread-safe. */
final class QuorumAdminCalls {

    private final AdminCalls calls;

    QuorumAdminCalls(AdminCalls calls) {
        this.calls = calls;
    }

    CompletableFuture<QuorumDescription> describeQuorum() {
        return calls.call(
                idempotent(AdminServiceGrpc.getDescribeQuorumMethod(), DescribeQuorumRequest.getDefaultInstance()),
                AdminProtoConverter::quorum);
    }

    CompletableFuture<QuorumDescription.Change> addVoter(int brokerId, Duration timeout) {
        AddVoterRequest request = AddVoterRequest.newBuilder()
                .setBrokerId(brokerId)
                .setTimeoutMs((int) timeout.toMillis())
                .build();
        return change(nonIdempotent(AdminServiceGrpc.getAddVoterMethod(), request, ErrorCode.ALREADY_A_VOTER), timeout);
    }

    CompletableFuture<QuorumDescription.Change> removeVoter(int brokerId, Duration timeout) {
        RemoveVoterRequest request = RemoveVoterRequest.newBuilder()
                .setBrokerId(brokerId)
                .setTimeoutMs((int) timeout.toMillis())
                .build();
        return change(
                nonIdempotent(AdminServiceGrpc.getRemoveVoterMethod(), request, ErrorCode.UNKNOWN_VOTER), timeout);
    }

    /**
     * Replaces a voter, and completes with true if the quorum changed. It needs no dedicated RPC, so it works with
     * brokers of every release.
     */
    CompletableFuture<Boolean> replaceVoter(
            int brokerId, Duration timeout, CompletableFuture<ClusterDescription> cluster) {
        return cluster.thenCombine(
                        describeQuorum(), (known, quorum) -> VoterReplacementSteps.of(brokerId, known, quorum))
                .thenCompose(left -> switch (left) {
                    case NOTHING -> CompletableFuture.completedFuture(false);
                    case ADD -> succeedIfApplied(addVoter(brokerId, timeout), ErrorCode.ALREADY_A_VOTER);
                    case REMOVE_AND_ADD ->
                        succeedIfApplied(removeVoter(brokerId, timeout), ErrorCode.UNKNOWN_VOTER)
                                .thenCompose(removed ->
                                        succeedIfApplied(addVoter(brokerId, timeout), ErrorCode.ALREADY_A_VOTER));
                });
    }

    /** Treats the error {@code madeAlready} as success, because an earlier attempt may have applied the change. */
    private static CompletableFuture<Boolean> succeedIfApplied(
            CompletableFuture<QuorumDescription.Change> change, ErrorCode madeAlready) {
        return change.thenApply(done -> true)
                .exceptionallyCompose(failure -> FutureErrors.unwrap(failure) instanceof LograftException refused
                                && refused.code() == madeAlready
                        ? CompletableFuture.completedFuture(true)
                        : CompletableFuture.failedFuture(failure));
    }

    CompletableFuture<QuorumDescription.Change> transferTo(int brokerId, Duration timeout) {
        return transfer(TransferMetadataLeadershipRequest.newBuilder().setBrokerId(brokerId), timeout);
    }

    CompletableFuture<QuorumDescription.Change> transferToAny(Duration timeout) {
        return transfer(TransferMetadataLeadershipRequest.newBuilder(), timeout);
    }

    private CompletableFuture<QuorumDescription.Change> transfer(
            TransferMetadataLeadershipRequest.Builder request, Duration timeout) {
        return change(
                idempotent(
                        AdminServiceGrpc.getTransferMetadataLeadershipMethod(),
                        request.setTimeoutMs((int) timeout.toMillis()).build()),
                timeout);
    }

    private <Q> CompletableFuture<QuorumDescription.Change> change(
            ClientRpcSender.Request<Q, ChangeQuorumResponse> rpc, Duration timeout) {
        return calls.callLongRunning(rpc, timeout, Function.identity())
                .thenCompose(response -> response == null
                        ? describeQuorum()
                                .thenCombine(new BrokerAdminCalls(calls).describeCluster(), QuorumAdminCalls::outcome)
                        : CompletableFuture.completedFuture(new QuorumDescription.Change(
                                response.getLeaderId(), List.copyOf(response.getVotersList()))));
    }

    /** Reconstructs a lost response from the current state of the quorum. */
    private static QuorumDescription.Change outcome(QuorumDescription quorum, ClusterDescription cluster) {
        Map<Integer, String> ports = new HashMap<>();
        cluster.brokers().forEach(broker -> ports.put(broker.id(), "/" + broker.port()));
        return new QuorumDescription.Change(
                quorum.leaderId(),
                quorum.voters().stream()
                        .map(voter ->
                                voter.brokerId() + "@" + voter.address() + ports.getOrDefault(voter.brokerId(), ""))
                        .toList());
    }
}
