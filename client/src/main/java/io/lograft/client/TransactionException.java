package io.lograft.client;

import io.lograft.client.core.produce.ClientTransactionCore;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;

/**
 * Thrown when a call of a {@link TransactionalProducer} fails. {@link #remedy} says what to do next. The transaction is
 * not committed, except that it may be if the code is OUTCOME_UNKNOWN.
 *
 * <pre>{@code
 * try {
 *     producer.commit();
 * } catch (TransactionException e) {
 *     if (e.remedy() != TransactionException.Remedy.ABORT) {
 *         throw e;
 *     }
 *     producer.abort();
 * }
 * }</pre>
 *
 * <p>Immutable; may be passed between threads.
 */
public final class TransactionException extends LograftException {
    private static final long serialVersionUID = 1L;

    /**
     * What the application does after the failure.
     *
     * <pre>{@code
     * boolean isLost = e.remedy() == TransactionException.Remedy.GIVE_UP;
     * }</pre>
     */
    public enum Remedy {
        /** Call {@code abort}. Then the producer can begin another transaction. */
        ABORT,
        /** The coordinator did not answer the commit or abort. Make that call again, or close the producer. */
        REPEAT,
        /** Close the producer. Usually another one has taken over its transactional id. */
        GIVE_UP
    }

    private final Remedy remedy;

    private TransactionException(Failure failure, Remedy remedy, String advice) {
        super(failure.withAdvice(advice));
        this.remedy = remedy;
    }

    static TransactionException of(ClientTransactionCore.TransactionError error) {
        Failure failure = error.failure();
        return switch (error.next()) {
            case ABORT -> new TransactionException(failure, Remedy.ABORT, "abort the transaction");
            case REPEAT ->
                new TransactionException(
                        failure,
                        Remedy.REPEAT,
                        failure.code() == ErrorCode.OUTCOME_UNKNOWN ? "repeat the commit" : "repeat the abort");
            case GIVE_UP -> new TransactionException(failure, Remedy.GIVE_UP, "close this producer");
        };
    }

    public Remedy remedy() {
        return remedy;
    }
}
