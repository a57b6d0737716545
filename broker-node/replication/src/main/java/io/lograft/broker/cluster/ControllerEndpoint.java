package io.lograft.broker.cluster;

import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.AddressText;
import io.lograft.model.BrokerId;

/**
 * A gRPC address at which a broker may find the controller.
 *
 * @param broker the broker that is expected at this address
 * @param host the host name or IP address; an IPv6 address has no brackets
 */
record ControllerEndpoint(BrokerId broker, String host, int port) {
    ControllerEndpoint {
        host = AddressText.bare(host);
    }

    /** Returns the gRPC endpoint of a voter address. */
    static ControllerEndpoint of(VoterAddress voter) {
        return new ControllerEndpoint(voter.broker(), voter.host(), voter.grpcPort());
    }

    /** Returns the gRPC endpoint of a broker registration. */
    static ControllerEndpoint of(BrokerId broker, BrokerAddress address) {
        return new ControllerEndpoint(broker, address.host(), address.port());
    }

    /** Returns false if the host is blank or the port is out of range. */
    boolean isValid() {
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
