package io.lograft.record;

import io.lograft.model.ErrorCode;

/**
 * Describes why a record batch is corrupt or invalid.
 *
 * @param code the error for the peer
 * @param message one sentence with the values that matter
 */
public record BatchFault(ErrorCode code, String message) {

    static BatchFault corrupt(String message) {
        return new BatchFault(ErrorCode.CORRUPT_BATCH, message);
    }
}
