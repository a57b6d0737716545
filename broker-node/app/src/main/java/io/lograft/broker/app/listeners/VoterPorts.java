package io.lograft.broker.app.listeners;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.HostPort;
import io.lograft.metadata.ratis.VoterAddress;
import java.io.IOException;
import java.net.ServerSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks at the start that other brokers can reach this voter where its configuration says. */
public final class VoterPorts {
    private static final Logger LOG = LoggerFactory.getLogger(VoterPorts.class);

    private VoterPorts() {}

    /**
     * The Raft server opens its port in the background, only once the quorum forms; whether it can is better known at
     * once.
     */
    public static void checkRaftListener(BrokerConfig config) throws IOException {
        if (!config.isVoter()) {
            return;
        }
        HostPort raft = config.network().raft();
        try (ServerSocket socket = new ServerSocket()) {
            // As the Raft server does; connections of a former process that have just ended do not count.
            socket.setReuseAddress(true);
            socket.bind(Endpoints.address(raft));
        } catch (IOException taken) {
            throw new PortTakenException("raft", raft, taken);
        }
    }

    /**
     * Others find this broker by its registration, but a quorum forms, and is found at first, by the configuration
     * alone.
     */
    public static void warnOfStaleVoters(BrokerConfig config, int grpcPort) {
        HostPort advertised = config.network().advertised();
        for (VoterAddress voter : config.metadata().voters()) {
            if (voter.broker().equals(config.brokerId())
                    && voter.grpcPort() != grpcPort
                    && voter.grpcPort() != advertised.port()) {
                LOG.warn(
                        "metadata.voters says that this broker is reached at port {}, but its gRPC port is {}; write"
                                + " {}",
                        voter.grpcPort(),
                        grpcPort,
                        new VoterAddress(voter.broker(), voter.host(), voter.raftPort(), grpcPort));
            }
        }
    }
}
