package io.lograft.broker.api;

import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.service.PartitionLeaderLookup;
import io.lograft.broker.transport.LeaderLookupResult;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.proto.v1.BrokerEndpoint;
import io.lograft.proto.v1.LeaderHint;
import java.util.Optional;

/** Gives the gRPC services this broker's view of the cluster: leaders and broker endpoints. Thread-safe. */
public interface BrokerClusterView extends PartitionLeaderLookup {

    /** Returns the endpoint at which clients reach a broker. */
    Optional<BrokerEndpoint> endpoint(BrokerId broker);

    /** Returns the leader hint for a partition that another broker leads. The hint has no leader if that is unknown. */
    default LeaderHint hint(Optional<BrokerId> leader, int leaderEpoch) {
        LeaderHint.Builder hint = LeaderHint.newBuilder().setLeaderEpoch(leaderEpoch);
        leader.flatMap(this::endpoint).ifPresent(hint::setLeader);
        return hint.build();
    }

    /** The address of a coordinator. Throws {@link RequestFailedException} if there is none. */
    default BrokerEndpoint coordinatorAt(LeaderLookupResult coordinator) {
        return switch (coordinator) {
            case LeaderLookupResult.Missing(Failure failure) -> throw new RequestFailedException(failure);
            case LeaderLookupResult.Found(BrokerId broker) ->
                endpoint(broker)
                        .orElseThrow(() -> new RequestFailedException(
                                ErrorCode.COORDINATOR_NOT_AVAILABLE,
                                "the address of broker " + broker + " is unknown"));
        };
    }
}
