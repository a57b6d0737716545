package io.lograft.broker.participant;

import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;

/** A transaction coordinator's reply to a {@link TransactionRequest}. */
public sealed interface TransactionReply {

    /** The request succeeded, and the producer continues with this id and epoch. */
    record Granted(TransactionalProducerIdAndEpoch producer) implements TransactionReply {}

    /** The participants belong to the open transaction, which has this number. */
    record Admitted(int number) implements TransactionReply {}

    record Described(TransactionalIdOverview transaction) implements TransactionReply {}

    /** The participant is in the transaction, and the coordinator will send its marker. */
    record Held(String transactionalId) implements TransactionReply {}

    /** The participant will get no marker for the transaction, and must write this one itself. */
    record Orphaned(TransactionDecision decision) implements TransactionReply {}

    /** The participant has committed the marker. */
    record Written() implements TransactionReply {}

    /** Nothing was done. The request must be made again with a fresh producer id. Clients never see this. */
    record NeedsProducerId() implements TransactionReply {}

    /**
     * The commit or abort was ignored, because it arrived on an older connection than the one that began the open
     * transaction. It may be a delayed duplicate for an earlier transaction. The front closes the connection, so that a
     * live producer retries on a new one.
     */
    record Overtaken() implements TransactionReply {}

    /**
     * The request failed. If the code is {@linkplain ErrorCode#isRetriable retriable}, it may still have taken effect.
     */
    record Refused(Failure failure) implements TransactionReply, FailedResult {
        public Refused(ErrorCode code, String message) {
            this(new Failure(code, message));
        }
    }
}
