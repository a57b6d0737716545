package io.lograft.broker.cluster;

import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.AddressText;
import io.lograft.model.BrokerId;

/**
 * A gRPC address at which a broker may find the controller.
 *
 * @param broker the broker that is expected at this address
 * @param host without brackets
 */
record ControllerPlace(BrokerId broker, String host, int port) {
    ControllerPlace {
        host = AddressText.bare(host);
    }

    /** Returns the gRPC endpoint of a voter address. */
    static ControllerPlace of(VoterAddress voter) {
        return new ControllerPlace(voter.broker(), voter.host(), voter.grpcPort());
    }

    /** Returns the gRPC endpoint of a broker registration. */
    static ControllerPlace of(BrokerId broker, BrokerAddress address) {
        return new ControllerPlace(broker, address.host(), address.port());
    }

    /** Returns false if the host is blank or the port is out of range. */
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
