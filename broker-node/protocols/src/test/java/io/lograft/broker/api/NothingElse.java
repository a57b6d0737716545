package io.lograft.broker.api;

import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.BrokerEndpoint;
import java.util.Optional;

/** Nobody else is in the cluster, and nothing but the replicas that are here. */
public final class NothingElse implements BrokerClusterView {
    @Override
    public Optional<BrokerEndpoint> endpoint(BrokerId broker) {
        return Optional.empty();
    }

    @Override
    public NotLeaderError notLeaderError(PartitionId partition) {
        return new NotLeaderError(ErrorCode.UNKNOWN_TOPIC, "nothing else is here", Optional.empty(), -1);
    }
}
