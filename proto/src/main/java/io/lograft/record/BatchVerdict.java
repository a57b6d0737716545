package io.lograft.record;

import java.util.Optional;

/**
 * The result of validating a record batch: the accepted batch, or its fault.
 *
 * @param batch null if there is a fault; carries its decoded header on to the next step
 */
public record BatchVerdict(RecordBatch batch, Optional<BatchFault> fault) {

    public static BatchVerdict accepted(RecordBatch batch) {
        return new BatchVerdict(batch, Optional.empty());
    }

    public static BatchVerdict refused(BatchFault fault) {
        return new BatchVerdict(null, Optional.of(fault));
    }
}
