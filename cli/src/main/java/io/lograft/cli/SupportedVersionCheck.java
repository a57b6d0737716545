package io.lograft.cli;

import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.metadata.command.MetadataVersion;

/**
 * Stops a command before it relies on a cluster whose metadata version is too old. Such a cluster may drop a setting, or
 * store records in another way, and report no error.
 */
public final class SupportedVersionCheck {
    private SupportedVersionCheck() {}

    /** Describes the cluster, or throws CliFailure with UNSUPPORTED_VERSION. */
    public static ClusterDescription describe(Admin admin) {
        ClusterDescription cluster = admin.describeCluster();
        if (cluster.metadataVersion() < MetadataVersion.OLDEST_SERVED) {
            throw new CliFailure(
                    "UNSUPPORTED_VERSION",
                    "this command needs metadata version " + MetadataVersion.OLDEST_SERVED + ", and the cluster has "
                            + cluster.metadataVersion()
                            + "; nothing was changed. Once all brokers run 0.8.0: lograft metadata upgrade");
        }
        return cluster;
    }
}
