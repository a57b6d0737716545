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
 * The broker that registers, and its voters.
 *
 * @param incarnations gives the random id of each new registration
 * @param address where others reach this broker
 * @param listener where this process reaches its own gRPC port; asked for once that port is open
 * @param directories what to say of the log directories, whenever it registers
 * @param clusterId from the broker's directories; empty where they are new
 * @param voters where the controller is to be found
 */
public record SessionConfig(
        BrokerId broker,
        Supplier<UUID> incarnations,
        BrokerAddress address,
        Supplier<InetSocketAddress> listener,
        Supplier<Directories> directories,
        String clusterId,
        List<VoterAddress> voters,
        Limits limits) {
    public SessionConfig {
        voters = List.copyOf(voters);
        if (voters.isEmpty()) {
            throw new IllegalArgumentException("broker " + broker + " knows no voter to register with");
        }
    }

    /** With directories that never fail, and a listener at the address that others use, too. */
    public SessionConfig(
            BrokerId broker,
            Supplier<UUID> incarnations,
            BrokerAddress address,
            List<DirectoryId> directories,
            String clusterId,
            List<VoterAddress> voters,
            Limits limits) {
        this(
                broker,
                incarnations,
                address,
                () -> InetSocketAddress.createUnresolved(address.host(), address.port()),
                () -> new Directories(directories, true),
                clusterId,
                voters,
                limits);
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
     * The limits of the session.
     *
     * @param heartbeatMs from one heartbeat to the next
     * @param sessionTimeoutMs a controller that is silent for so long is given up
     * @param requestTimeoutMs how long a command or a barrier may take, with all its retries
     * @param lostMax so many lost replicas go into one command; the metadata log takes some 12,000
     */
    public record Limits(long heartbeatMs, long sessionTimeoutMs, long requestTimeoutMs, int lostMax) {
        /** As in a broker without configuration. */
        public static final Limits STANDARD = new Limits(500, 3_000, 15_000, 8_000);
    }
}
