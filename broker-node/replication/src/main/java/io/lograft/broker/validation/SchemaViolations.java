package io.lograft.broker.validation;

import io.lograft.model.ErrorCode;
import io.lograft.record.BatchFault;
import io.lograft.record.RecordFault;
import java.util.List;

/**
 * The records of a batch that break its topic's {@link TopicSchemaValidationRules}.
 *
 * @param named the first {@link RecordFault#NAMED_MAX} violations
 * @param mayBeOutdated true if one of the records may pass once this broker has read the registry's newest changes
 */
public record SchemaViolations(List<RecordFault> named, int count, boolean mayBeOutdated) {
    public static final SchemaViolations NONE = new SchemaViolations(List.of(), 0, false);

    /** Returns the error for the batch. Must be called only if there are violations. */
    public BatchFault fault() {
        RecordFault first = named.getFirst();
        // A client may have halved its batch down to the one record, so a 0 would name the wrong one.
        String which = first.index() == 0 && count == 1 ? "a record" : "record " + first.index() + " of the batch";
        return new BatchFault(
                ErrorCode.INVALID_REQUEST,
                which + " fails schema validation" + (count > 1 ? ", as do " + (count - 1) + " more" : "") + ": "
                        + first.message());
    }
}
