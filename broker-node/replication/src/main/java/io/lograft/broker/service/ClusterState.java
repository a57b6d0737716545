package io.lograft.broker.service;

import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.Optional;

/**
 * This broker's current view of the cluster: the newest metadata, the controller and the quorum's voters. Safe for use
 * by several threads.
 */
public interface ClusterState {

    /** Returns the local broker's id. */
    BrokerId self();

    /** The newest metadata here. */
    ClusterImage image();

    /** The controller, where one is known. */
    Optional<BrokerId> controller();

    /** Brokers that vote in the metadata quorum, ascending. */
    List<BrokerId> voters();

    /** Brokers that this broker's {@code metadata.voters} names, ascending. */
    List<BrokerId> configuredVoters();

    /** The address that this broker's {@code advertised.external.addresses} has for a broker. */
    default Optional<BrokerAddress> externalAddress(BrokerId broker) {
        return Optional.empty();
    }
}
