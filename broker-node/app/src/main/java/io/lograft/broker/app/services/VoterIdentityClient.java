package io.lograft.broker.app.services;

import io.lograft.broker.api.quorum.QuorumAdminGrpcHandler;
import io.lograft.broker.service.ClusterState;
import io.lograft.broker.transport.PeerCalls;
import io.lograft.metadata.image.BrokerImage;
import io.lograft.metadata.ratis.Voter;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.ControllerServiceGrpc;
import io.lograft.proto.v1.DescribeVoterRequest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Queries a live broker for its voter identity (address and directory id), for quorum administration. Thread-safe. */
record VoterIdentityClient(ClusterState state, PeerCalls peers) implements QuorumAdminGrpcHandler.VoterIdentities {
    @Override
    public CompletableFuture<Optional<Voter>> query(BrokerId broker) {
        if (state.image().broker(broker).filter(BrokerImage::isLive).isEmpty()) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        return peers.call(
                        broker,
                        ControllerServiceGrpc.getDescribeVoterMethod(),
                        DescribeVoterRequest.getDefaultInstance())
                .thenApply(response -> Optional.of(response.getSelf())
                        .filter(self -> !self.isEmpty())
                        .map(Voter::parse))
                // The voter is reported as silent all the same, only without a cause.
                .exceptionally(unanswered -> Optional.empty());
    }
}
