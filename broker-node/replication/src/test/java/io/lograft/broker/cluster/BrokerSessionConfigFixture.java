package io.lograft.broker.cluster;

import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/** Creates values of {@code BrokerSessionConfig} for tests, with defaults for the parts that a test does not care about. */
public final class BrokerSessionConfigFixture {
    private BrokerSessionConfigFixture() {}

    /** Creates a configuration with a fixed list of usable directories, and a listener at the advertised address. */
    public static BrokerSessionConfig withFixedDirectories(
            BrokerId broker,
            Supplier<UUID> incarnations,
            BrokerAddress address,
            List<DirectoryId> directories,
            String clusterId,
            List<VoterAddress> voters,
            BrokerSessionConfig.Limits limits) {
        return new BrokerSessionConfig(
                broker,
                incarnations,
                address,
                () -> InetSocketAddress.createUnresolved(address.host(), address.port()),
                () -> new BrokerSessionConfig.Directories(directories, true),
                clusterId,
                voters,
                false,
                limits);
    }
}
