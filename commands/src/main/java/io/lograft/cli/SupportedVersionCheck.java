package io.lograft.cli;

import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.metadata.command.MetadataVersion;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Stops a command before it relies on a cluster whose metadata version is too old. Such a cluster may drop a setting, or
 * store records in another way, and report no error.
 */
public final class SupportedVersionCheck {
    private static final Duration START_MAX = Duration.ofSeconds(30);
    private static final long PAUSE_MS = 100;

    private SupportedVersionCheck() {}

    /** Describes the cluster, or throws CliFailure with UNSUPPORTED_VERSION, or with UNAVAILABLE if it does not start. */
    public static ClusterDescription describe(Admin admin) {
        ClusterDescription cluster = awaitMetadata(admin::describeCluster, new Deadline(START_MAX));
        if (cluster.metadataVersion() < MetadataVersion.OLDEST_SERVED) {
            throw new CliFailure(
                    "UNSUPPORTED_VERSION",
                    "this command needs metadata version " + MetadataVersion.OLDEST_SERVED + ", and the cluster has "
                            + cluster.metadataVersion()
                            + "; nothing was changed. Once all brokers run 0.8.0: lograft metadata upgrade");
        }
        return cluster;
    }

    /** A broker that is starting has no metadata yet, and answers with version 0 and no cluster id. */
    static ClusterDescription awaitMetadata(Supplier<ClusterDescription> describe, Deadline deadline) {
        try {
            do {
                ClusterDescription cluster = describe.get();
                if (!cluster.clusterId().isEmpty()) {
                    return cluster;
                }
            } while (deadline.sleep(PAUSE_MS));
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        throw new CliFailure(
                "UNAVAILABLE", "the broker is still starting, and has no metadata yet; nothing was changed");
    }
}
