package io.lograft.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Founds a new metadata quorum. The broker's module provides it, as only that one knows a voter's files. */
public interface QuorumFounder {
    /**
     * The arguments of the command.
     *
     * @param backup empty: start from the broker's own metadata directory
     * @param sets {@code KEY=VALUE}, as the broker is started with
     */
    record Request(Optional<Path> backup, Optional<Path> configFile, List<String> sets, boolean isDryRun) {}

    /**
     * The metadata that were taken, and the broker that is the only voter now.
     *
     * @param access empty for an open cluster without users and ACLs
     */
    record Founded(
            String clusterId,
            long index,
            Instant time,
            int topicCount,
            int brokerId,
            Optional<RestoredAccess> access) {}

    /** The users and ACLs that the metadata hold. */
    record RestoredAccess(List<String> passwordUsers, List<String> blockedUsers, long aclCount) {}

    /** Throws {@link CliFailure} for a wrong configuration, and while brokers of the cluster run. */
    Founded found(Request request, Map<String, String> environment) throws IOException;
}
