package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Handles {@link MetadataCommand.ChangeTopics}, a batch of topic commands in one log entry. Each command sees the
 * changes of those before it.
 */
public final class ChangeTopicsCommandHandler {
    private ChangeTopicsCommandHandler() {}

    /** Decides each command of the batch with {@code decidePart}. The index of its image rises with each command. */
    public static MetadataCommandResult decide(
            ClusterImage image,
            MetadataCommand.ChangeTopics command,
            BiFunction<ClusterImage, MetadataCommand, MetadataCommandResult> decidePart) {
        List<MetadataCommand> changes = command.changes();
        // Readers of a change expect that the topics of its partition records exist afterwards.
        if (!changes.stream().allMatch(ChangeTopicsCommandHandler::keepsTopics)
                && !changes.stream().allMatch(MetadataCommand.DeleteTopic.class::isInstance)) {
            return MetadataCommandResult.refused(
                    ErrorCode.INVALID_REQUEST,
                    "one change of topics has deletions only, or other changes of topics only");
        }
        ClusterImage draft = image;
        List<MetadataRecord> records = new ArrayList<>();
        List<MetadataCommandReply> replies = new ArrayList<>(changes.size());
        for (MetadataCommand change : changes) {
            MetadataCommandResult decision = decidePart.apply(draft, change);
            draft = draft.apply(draft.index() + 1, decision.records());
            records.addAll(decision.records());
            replies.add(decision.reply());
        }
        return new MetadataCommandResult(records, MetadataCommandReply.ok(new MetadataCommandReply.Parts(replies)));
    }

    private static boolean keepsTopics(MetadataCommand change) {
        return change instanceof MetadataCommand.CreateTopic
                || change instanceof MetadataCommand.PlaceTopic
                || change instanceof MetadataCommand.AddPartitions
                || change instanceof MetadataCommand.PlacePartitions
                || change instanceof MetadataCommand.AlterTopic
                || change instanceof MetadataCommand.ElectLeaders;
    }
}
