package io.lograft.broker;

import io.lograft.metadata.command.BrokerAddress;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.model.BrokerId;
import java.util.List;
import java.util.UUID;

/** Creates values of {@code MetadataCommand} for tests, with defaults for the parts that a test does not care about. */
public final class MetadataCommandFixture {
    private MetadataCommandFixture() {}

    /** Registers a broker whose configured directories are all usable. */
    public static MetadataCommand.RegisterBroker registerBroker(
            BrokerId id,
            UUID incarnation,
            String clusterId,
            BrokerAddress address,
            List<DirectoryId> directories,
            boolean replaceLive) {
        return new MetadataCommand.RegisterBroker(id, incarnation, clusterId, address, directories, true, replaceLive);
    }
}
