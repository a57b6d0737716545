package io.lograft.broker.participant;

import io.lograft.model.ErrorCode;
import io.lograft.model.FailedResult;
import io.lograft.model.Failure;

/** What a transaction coordinator answers. */
public sealed interface TransactionReply {

    /** The request succeeded, and the producer goes on with this id and epoch. */
    record Granted(ProducerEpoch producer) implements TransactionReply {}

    /** The participants belong to the open transaction, which has this number. */
    record Admitted(int number) implements TransactionReply {}

    record Described(TransactionOverview transaction) implements TransactionReply {}

    /** The coordinator knows that the participant is in the transaction, and sees to its marker. */
    record Held(String transactionalId) implements TransactionReply {}

    /** The participant will get no marker for the transaction, and must write this one itself. */
    record Orphaned(TransactionDecision decision) implements TransactionReply {}

    /** The participant has committed the marker. */
    record Written() implements TransactionReply {}

    /** Nothing was done. The request must be made again with a fresh producer id. Clients never see this. */
    record NeedsProducerId() implements TransactionReply {}

    /**
     * Nothing was done, because the request to end came by an older connection than the one that began the open
     * transaction. It may be a late copy that was meant for an earlier one. The front closes the connection, so that a
     * live producer asks again by a new one.
     */
    record Overtaken() implements TransactionReply {}

    /** After a code that is {@linkplain ErrorCode#isRetriable retriable}, the request may still have taken effect. */
    record Refused(Failure failure) implements TransactionReply, FailedResult {
        public Refused(ErrorCode code, String message) {
            this(new Failure(code, message));
        }
    }
}
