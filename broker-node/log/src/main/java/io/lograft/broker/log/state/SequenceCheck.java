package io.lograft.broker.log.state;

import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;

/** The log's verdict on the sequence numbers of a batch that is to be appended. */
public sealed interface SequenceCheck {
    SequenceCheck NEW = new New();

    /** It continues its producer's sequence, or has no producer: append it. */
    record New() implements SequenceCheck {}

    /** It is in the log already: answer with these offsets, once they are committed. */
    record Duplicate(long firstOffset, long lastOffset) implements SequenceCheck {}

    /** It must not be appended. */
    record Refused(Failure failure) implements SequenceCheck, FailedResult {
        public Refused(ErrorCode code, String message) {
            this(new Failure(code, message));
        }
    }
}
