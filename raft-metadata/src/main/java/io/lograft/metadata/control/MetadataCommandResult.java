package io.lograft.metadata.control;

import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.model.ErrorCode;
import java.util.List;

/**
 * The result of a metadata command: the records to apply (none if it is refused) and the reply, like Kafka's
 * {@code ControllerResult}.
 */
public record MetadataCommandResult(List<MetadataRecord> records, MetadataCommandReply reply) {
    public MetadataCommandResult {
        records = List.copyOf(records);
    }

    public static MetadataCommandResult refused(ErrorCode error, String message) {
        return new MetadataCommandResult(List.of(), MetadataCommandReply.refused(error, message));
    }
}
