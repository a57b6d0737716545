package io.lograft.metadata.control;

import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.FlushMode;
import java.util.Map;

/**
 * The defaults for new topics as a broker's configuration has them. The cluster's {@link DurabilityDefaults} may override
 * them at any time. So services keep this type, which no command accepts, and {@link #resolve} it for each command. Pure.
 *
 * @param inFile the values that the broker was started with, which may not be those that apply
 * @param hasFlushMode the configuration sets {@code flush.mode}. Otherwise the one of {@code inFile} is not used
 */
public record ConfiguredTopicDefaults(TopicDefaults inFile, boolean hasFlushMode) {
    /** Those of a configuration without these keys. */
    public static final ConfiguredTopicDefaults STANDARD = new ConfiguredTopicDefaults(TopicDefaults.STANDARD, false);

    /** Returns the flush mode that the configuration means in this cluster. */
    public FlushMode fileFlushMode(ClusterImage image) {
        return hasFlushMode ? inFile.flushMode() : image.defaultFlushMode();
    }

    /**
     * Returns the defaults that apply in this image, with the cluster's values in place of the file's.
     */
    public TopicDefaults resolve(ClusterImage image) {
        Map<String, String> cluster = DurabilityDefaults.of(image);
        FlushMode mode = DurabilityDefaults.flushMode(cluster, fileFlushMode(image));
        return new TopicDefaults(
                inFile.partitionCount(),
                inFile.replicationFactor(),
                DurabilityDefaults.minimum(cluster, inFile.minInsyncReplicas()),
                mode);
    }
}
