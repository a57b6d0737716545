package io.lograft.broker.validation;

import io.lograft.model.ErrorCode;
import io.lograft.record.BatchFault;
import io.lograft.record.RecordFault;
import java.util.List;

/**
 * The records of a batch that break its topic's {@link SchemaRules}.
 *
 * @param named the first {@link RecordFault#NAMED_MAX} of them
 * @param mayBeOutdated one of them may pass once this broker has read the registry's newest changes
 */
public record SchemaFaults(List<RecordFault> named, int count, boolean mayBeOutdated) {
    public static final SchemaFaults NONE = new SchemaFaults(List.of(), 0, false);

    /** The refusal of the batch. Only if there are faults. */
    public BatchFault fault() {
        RecordFault first = named.getFirst();
        return new BatchFault(
                ErrorCode.INVALID_REQUEST,
                "record " + first.index() + " of the batch fails schema validation"
                        + (count > 1 ? ", as do " + (count - 1) + " more" : "") + ": " + first.message());
    }
}
