package io.lograft.broker;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataVersion;
import io.lograft.metadata.control.MetadataCommandDispatcher;
import io.lograft.metadata.image.ClusterImage;
import java.util.List;

/**
 * Forms the cluster of a test as the brokers of users form theirs. The quorum begins at the first metadata version, and its
 * founder raises that at once. Only this raise turns on the defaults of new clusters, such as {@code flush.mode=quorum}.
 *
 * <p>Name a version only in a test of that version, or of an upgrade.
 */
public final class Founding {
    private Founding() {}

    public static List<MetadataCommand> commands(String clusterId) {
        return commands(clusterId, MetadataVersion.LATEST);
    }

    /** Returns the commands of a release whose latest metadata version is the given one. */
    public static List<MetadataCommand> commands(String clusterId, int metadataVersion) {
        return List.of(
                new MetadataCommand.FormCluster(clusterId, MetadataVersion.FIRST),
                new MetadataCommand.RaiseMetadataVersion(metadataVersion, true));
    }

    /** Returns the record that the commands lead to, for a test that builds its metadata from records. */
    public static MetadataRecord record(String clusterId) {
        return record(clusterId, MetadataVersion.LATEST);
    }

    public static MetadataRecord record(String clusterId, int metadataVersion) {
        ClusterImage image = ClusterImage.empty();
        for (MetadataCommand command : commands(clusterId, metadataVersion)) {
            long index = image.index() + 1;
            image = image.apply(
                    index,
                    MetadataCommandDispatcher.decide(image, index, command).records());
        }
        return image.toRecords().getFirst();
    }
}
