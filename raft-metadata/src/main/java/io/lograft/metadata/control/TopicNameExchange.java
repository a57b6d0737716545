package io.lograft.metadata.control;

import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.ReplacedNames;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Frees the name of a deleted topic for its restore. Running clients often create a topic under that name, and write to
 * it. That <i>replaced</i> topic keeps its id and its records under {@linkplain ReplacedNames another name}. It becomes read-only, because a
 * producer that still knows it by its id would otherwise go on writing there.
 *
 * <p>Producers count their sequences by topic name, so their counts no longer fit the restored log. The metadata
 * therefore note the leader epoch of the exchange, and leaders forget all earlier sequences, except those of named
 * producers. The same happens at a restore under a new name, or after another topic has had the name.
 */
public final class TopicNameExchange {
    private TopicNameExchange() {}

    /** Returns true if the topic had this name until a restore took it. */
    public static boolean hadName(TopicImage topic, String name) {
        return topic.incarnation() > 0 && topic.name().startsWith(ReplacedNames.prefixOf(name));
    }

    /** Returns why this topic has to keep its name, or empty if it can get the new one. */
    static Optional<String> blockedReason(ClusterImage image, TopicImage holder, String newName) {
        if (wasRestored(holder)) {
            // Otherwise a repeated command would put an older topic in the place of the one that it has just restored.
            return Optional.of("it was restored itself");
        }
        if (holder.internal() || image.mirrors().link(holder.id()).isPresent()) {
            return Optional.of(holder.internal() ? "it is internal" : "it belongs to a mirror");
        }
        return image.topic(newName).map(taken -> "its new name " + newName + " is taken too");
    }

    /** Before there were incarnations, only a restore that renamed the topic or could lose records left a trace. */
    private static boolean wasRestored(TopicImage topic) {
        return topic.incarnation() > 0
                || topic.restoredEpoch() > 0
                || !topic.growth().renamedEpochs().isEmpty();
    }

    /**
     * Returns the records that note, in the deleted topics of the same name, that this one is deleted too. Producers
     * have gone on counting in it, so a restore must end their sequences as an exchange does.
     */
    static List<DeletedTopicRecord> markPredecessors(ClusterImage image, TopicImage holder) {
        return image.remote().deletedTopics().values().stream()
                .filter(deleted -> deleted.topic().name().equals(holder.name()))
                .filter(deleted -> !deleted.wasNameReused() && image.supports(Feature.TOPIC_INCARNATIONS))
                .map(DeletedTopicRecord::withNameReused)
                .toList();
    }

    /** Returns the records that move the topic to its new name. */
    static List<MetadataRecord> moveAside(ClusterImage image, TopicImage holder, String newName) {
        SortedMap<String, String> configs = new TreeMap<>(holder.configs());
        configs.put(TopicSettingTable.READ_ONLY.topicKey(), "true");
        TopicImage next = holder.withGrowth(holder.growth().inNextIncarnation());
        return DeletedTopicSealer.renamed(image, RestoreMetadataCommandHandler.renamed(next), newName, configs);
    }
}
