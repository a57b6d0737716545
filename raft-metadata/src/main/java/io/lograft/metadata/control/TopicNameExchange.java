package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.TopicRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.ReplacedNames;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Replays a command of Lograft 0.6.0 to 0.8.0, which restored a deleted topic although another topic had its name. That
 * topic became read-only, under {@linkplain ReplacedNames another name}. No broker sends the command any more, but a
 * metadata log may still have it, and every voter must replay it alike.
 */
public final class TopicNameExchange {
    private TopicNameExchange() {}

    /** Returns true if the topic had this name until a restore took it. */
    public static boolean hadName(TopicImage topic, String name) {
        return topic.incarnation() > 0 && topic.name().startsWith(ReplacedNames.prefixOf(name));
    }

    /** Returns the records that move the holder of the deleted topic's name aside, or empty if it keeps the name. */
    static Optional<List<MetadataRecord>> moveAside(ClusterImage image, TopicImage holder, TopicRecord deleted) {
        String newName =
                ReplacedNames.of(deleted.name(), deleted.id(), deleted.growth().incarnation() + 1);
        boolean wasRestored = holder.incarnation() > 0
                || holder.restoredEpoch() > 0
                || !holder.growth().renamedEpochs().isEmpty();
        if (wasRestored
                || holder.internal()
                || image.mirrors().link(holder.id()).isPresent()
                || image.topic(newName).isPresent()) {
            return Optional.empty();
        }
        SortedMap<String, String> configs = new TreeMap<>(holder.configs());
        configs.put(TopicSettingTable.READ_ONLY.topicKey(), "true");
        TopicImage next = holder.withGrowth(holder.growth().inNextIncarnation());
        return Optional.of(DeletedTopicSealer.renamed(RestoreMetadataCommandHandler.renamed(next), newName, configs));
    }
}
