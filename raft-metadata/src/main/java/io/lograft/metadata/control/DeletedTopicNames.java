package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord.DeletedTopicRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.ShellCommand;
import java.util.List;
import java.util.Optional;

/**
 * The rules for the name of a deleted topic that can be restored. No topic is created automatically under that name,
 * because running clients would write to it, and their records could not be put in order with the restored ones. A user
 * may take the name on purpose.
 */
public final class DeletedTopicNames {
    private DeletedTopicNames() {}

    /** Returns a refusal if the name is missing only because its topic was deleted, and that can be restored. */
    public static Optional<MetadataCommandReply> checkAutomaticCreation(ClusterImage image, String name) {
        return image.topic(name).isEmpty() && image.remote().hasRestorable(name)
                ? Optional.of(refusal(name))
                : Optional.empty();
    }

    static Optional<MetadataCommandResult> checkCreation(ClusterImage image, MetadataCommand.CreateTopic create) {
        return create.isAutomatic()
                ? checkAutomaticCreation(image, create.name()).map(reply -> new MetadataCommandResult(List.of(), reply))
                : Optional.empty();
    }

    public static MetadataCommandReply refusal(String name) {
        return MetadataCommandReply.refused(
                ErrorCode.POLICY_VIOLATION,
                "the deleted topic " + name + " keeps its name while it can be restored; run "
                        + ShellCommand.lograft("topic restore").argument(name) + ", or "
                        + ShellCommand.lograft("topic purge").argument(name));
    }

    /**
     * Returns the records that note, in the deleted topics of the same name, that this one is deleted too. Producers
     * count their sequences by name, and have continued in it. So a restore must end those sequences.
     */
    static List<DeletedTopicRecord> markPredecessors(ClusterImage image, TopicImage holder) {
        return image.remote().deletedTopics().values().stream()
                .filter(deleted -> deleted.topic().name().equals(holder.name()))
                .filter(deleted -> !deleted.wasNameReused())
                .map(DeletedTopicRecord::withNameReused)
                .toList();
    }
}
