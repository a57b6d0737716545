package io.lograft.broker.app.services;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.HostPort;
import io.lograft.broker.cluster.BrokerSession;
import io.lograft.broker.service.ClusterState;
import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * This broker's view of the cluster (metadata image, controller and voters), taken from the broker's session with the
 * controller and from its configuration. Thread-safe.
 */
record SessionBackedClusterState(
        BrokerId self, BrokerSession session, List<BrokerId> configuredVoters, Map<BrokerId, HostPort> external)
        implements ClusterState {

    static SessionBackedClusterState of(BrokerConfig config, BrokerSession session) {
        return new SessionBackedClusterState(
                config.brokerId(),
                session,
                ids(config.metadata().voters()),
                config.network().external());
    }

    private static List<BrokerId> ids(List<VoterAddress> voters) {
        return voters.stream().map(VoterAddress::broker).sorted().toList();
    }

    /** Returns the voters that the controller has announced, or the configured ones until it has. */
    @Override
    public List<BrokerId> voters() {
        List<BrokerId> known = ids(session.voters().addresses());
        return known.isEmpty() ? configuredVoters : known;
    }

    @Override
    public Optional<BrokerAddress> externalAddress(BrokerId broker) {
        return Optional.ofNullable(external.get(broker))
                .map(address -> new BrokerAddress(address.host(), address.port(), ""));
    }

    @Override
    public ClusterImage image() {
        return session.image();
    }

    @Override
    public Optional<BrokerId> controller() {
        return session.controller();
    }
}
