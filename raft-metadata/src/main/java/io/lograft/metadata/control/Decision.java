package io.lograft.metadata.control;

import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.model.ErrorCode;
import java.util.List;

/**
 * The result of a metadata command: the records to apply (none if it is refused) and the reply, like Kafka's
 * {@code ControllerResult}.
 */
public record Decision(List<MetadataRecord> records, CommandReply reply) {
    public Decision {
        records = List.copyOf(records);
    }

    static Decision refused(ErrorCode error, String message) {
        return new Decision(List.of(), CommandReply.refused(error, message));
    }
}
