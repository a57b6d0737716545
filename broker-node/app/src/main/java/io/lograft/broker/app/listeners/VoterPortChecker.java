package io.lograft.broker.app.listeners;

import io.lograft.broker.app.config.BrokerConfig;
import io.lograft.broker.app.config.HostPort;
import io.lograft.metadata.ratis.VoterAddress;
import java.io.IOException;
import java.net.ServerSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the ports of a metadata quorum voter at broker startup: that its Raft port can be bound, and that
 * {@code metadata.voters} lists its actual gRPC port.
 */
public final class VoterPortChecker {
    private static final Logger LOG = LoggerFactory.getLogger(VoterPortChecker.class);

    private VoterPortChecker() {}

    /**
     * Fails early if the Raft port cannot be bound. The Raft server itself opens it in the background, only once the
     * quorum forms.
     */
    public static void checkRaftListener(BrokerConfig config) throws IOException {
        if (!config.isVoter()) {
            return;
        }
        HostPort raft = config.network().raft();
        try (ServerSocket socket = new ServerSocket()) {
            // As the Raft server does; connections of a former process that have just ended do not count.
            socket.setReuseAddress(true);
            socket.bind(GrpcAndHttpListeners.address(raft));
        } catch (IOException taken) {
            throw new PortTakenException("raft", raft, taken);
        }
    }

    /**
     * Warns if {@code metadata.voters} has the wrong gRPC port for this broker. A quorum is formed and first found by
     * that setting alone.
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
