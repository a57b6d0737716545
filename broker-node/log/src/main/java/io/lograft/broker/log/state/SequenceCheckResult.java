package io.lograft.broker.log.state;

import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;

/** The result of checking a produced batch's sequence numbers: new, duplicate or refused. */
public sealed interface SequenceCheckResult {
    SequenceCheckResult NEW = new New();

    /** The batch continues its producer's sequence, or has no producer, and may be appended. */
    record New() implements SequenceCheckResult {}

    /** The batch is already in the log. The response carries these offsets once they are committed. */
    record Duplicate(long firstOffset, long lastOffset) implements SequenceCheckResult {}

    /** The batch must not be appended. */
    record Refused(Failure failure) implements SequenceCheckResult, FailedResult {
        public Refused(ErrorCode code, String message) {
            this(new Failure(code, message));
        }
    }
}
