package io.lograft.metadata.control;

import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;

/**
 * Handles {@link MetadataCommand.ChangeTopics}, a batch of topic commands in one log entry. Each command sees the
 * changes of those before it.
 */
final class SeveralTopics {
    private SeveralTopics() {}

    static Decision decide(ClusterImage image, long index, MetadataCommand.ChangeTopics command) {
        List<MetadataCommand> changes = command.changes();
        // Readers of a change expect that the topics of its partition records exist afterwards.
        if (!changes.stream().allMatch(SeveralTopics::keepsTopics)
                && !changes.stream().allMatch(MetadataCommand.DeleteTopic.class::isInstance)) {
            return Decision.refused(
                    ErrorCode.INVALID_REQUEST,
                    "one change of topics has deletions only, or other changes of topics only");
        }
        ClusterImage draft = image;
        List<MetadataRecord> records = new ArrayList<>();
        List<CommandReply> replies = new ArrayList<>(changes.size());
        for (MetadataCommand change : changes) {
            Decision decision = MetadataControl.decide(draft, index, change);
            draft = draft.apply(draft.index() + 1, decision.records());
            records.addAll(decision.records());
            replies.add(decision.reply());
        }
        return new Decision(records, CommandReply.ok(new CommandReply.Parts(replies)));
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
