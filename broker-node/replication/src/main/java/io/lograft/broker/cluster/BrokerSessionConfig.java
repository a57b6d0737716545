package io.lograft.broker.cluster;

import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The configuration of a broker's session with the controller.
 *
 * @param incarnations supplies the random id of each new registration
 * @param address the broker's advertised address
 * @param listener supplies the local address of the gRPC port; called only once that port is open
 * @param directories supplies the log directories for each registration
 * @param clusterId read from the log directories; empty if they are new
 * @param voters the voters to query for the controller
 * @param holdsMetadataVersion whether the metadata version may rise only at an operator's request
 */
public record BrokerSessionConfig(
        BrokerId broker,
        Supplier<UUID> incarnations,
        BrokerAddress address,
        Supplier<InetSocketAddress> listener,
        Supplier<Directories> directories,
        String clusterId,
        List<VoterAddress> voters,
        boolean holdsMetadataVersion,
        Limits limits) {
    public BrokerSessionConfig {
        voters = List.copyOf(voters);
        if (voters.isEmpty()) {
            throw new IllegalArgumentException("broker " + broker + " knows no voter to register with");
        }
    }

    /**
     * The log directories.
     *
     * @param isComplete all that are configured are usable
     */
    public record Directories(List<DirectoryId> usable, boolean isComplete) {
        public Directories {
            usable = List.copyOf(usable);
        }

        List<String> ids() {
            return usable.stream().map(DirectoryId::toString).toList();
        }
    }

    /**
     * The timeouts and limits of the session.
     *
     * @param heartbeatMs the heartbeat interval
     * @param sessionTimeoutMs how long the controller may be silent before the stream is dropped
     * @param requestTimeoutMs how long a command or a barrier may take, including retries
     * @param lostMax the most lost replicas in one command; the metadata log accepts about 12,000
     */
    public record Limits(long heartbeatMs, long sessionTimeoutMs, long requestTimeoutMs, int lostMax) {
        /** The broker's default limits. */
        public static final Limits STANDARD = new Limits(500, 3_000, 15_000, 8_000);
    }
}
