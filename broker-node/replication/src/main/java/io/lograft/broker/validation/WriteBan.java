package io.lograft.broker.validation;

import io.lograft.model.ErrorCode;
import io.lograft.record.BatchFault;

/**
 * Why clients cannot write to a topic.
 *
 * @param isMirrored true if a mirror decides about every offset, so that not even a transaction's marker may take one
 */
public record WriteBan(String reason, boolean isMirrored) {

    public BatchFault fault() {
        return new BatchFault(ErrorCode.TOPIC_READ_ONLY, reason);
    }
}
