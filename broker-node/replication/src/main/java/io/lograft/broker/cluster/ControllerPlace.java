package io.lograft.broker.cluster;

import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.AddressText;
import io.lograft.model.BrokerId;

/**
 * A gRPC port at which the controller may be.
 *
 * @param broker whose port it is said to be
 * @param host without brackets
 */
record ControllerPlace(BrokerId broker, String host, int port) {
    ControllerPlace {
        host = AddressText.bare(host);
    }

    /** Where the voters' own addresses say. */
    static ControllerPlace of(VoterAddress voter) {
        return new ControllerPlace(voter.broker(), voter.host(), voter.grpcPort());
    }

    /** Where a registration says. */
    static ControllerPlace of(BrokerId broker, BrokerAddress address) {
        return new ControllerPlace(broker, address.host(), address.port());
    }

    /** False where no connection can be tried, as the text or the number is none. */
    boolean isReachable() {
        return !host.isBlank() && port > 0 && port <= 65_535;
    }

    /** {@code host:port}. */
    String address() {
        return AddressText.of(host, port);
    }

    @Override
    public String toString() {
        return "broker " + broker + " at " + address();
    }
}
