package io.lograft.broker.fuzz;

import io.lograft.broker.service.ClusterState;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;

/** What a {@link FuzzedBroker} knows of the cluster, whose controller and only voter it is. */
public record FuzzedState(FuzzedMetadata metadata) implements ClusterState {
    @Override
    public BrokerId self() {
        return FuzzedBroker.SELF;
    }

    @Override
    public ClusterImage image() {
        return metadata.image();
    }

    @Override
    public Optional<BrokerId> controller() {
        return Optional.of(FuzzedBroker.SELF);
    }

    @Override
    public List<BrokerId> voters() {
        return List.of(FuzzedBroker.SELF);
    }

    @Override
    public List<BrokerId> configuredVoters() {
        return voters();
    }
}
