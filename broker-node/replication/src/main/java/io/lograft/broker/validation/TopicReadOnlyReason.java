package io.lograft.broker.validation;

import io.lograft.model.ErrorCode;
import io.lograft.record.BatchFault;

/**
 * The reason why a topic is read-only for clients.
 *
 * @param isMirrored true if the topic is mirrored from another cluster and must keep that cluster's offsets, so that
 *     not even a transaction marker may be appended
 */
public record TopicReadOnlyReason(String reason, boolean isMirrored) {

    public BatchFault fault() {
        return new BatchFault(ErrorCode.TOPIC_READ_ONLY, reason);
    }
}
