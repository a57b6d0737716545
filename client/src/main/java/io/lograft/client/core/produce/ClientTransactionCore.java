package io.lograft.client.core.produce;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;

/**
 * The state machine of the SDK's transactional producer. It also decides what the application must do after a failure.
 *
 * <pre>
 * State                 Event                             Next state
 * READY                 begin is called                   OPEN
 * OPEN                  sending a record or offset fails  FAILED
 * OPEN                  commit is called                  COMMITTING
 * OPEN, FAILED          abort is called                   ABORTING
 * COMMITTING            the coordinator reports an abort  FAILED
 * COMMITTING, ABORTING  the request succeeds              READY
 * COMMITTING, ABORTING  no response arrives               unchanged; the call is repeated
 * COMMITTING, ABORTING  any other error is returned       ENDED (the producer is unusable)
 * </pre>
 *
 * <p>Methods that return an error return null if the caller may continue. A call in the wrong order throws
 * IllegalStateException. Owned by: the producer's thread.
 */
public final class ClientTransactionCore {
    /** What the application does next. */
    public enum Next {
        ABORT,
        REPEAT,
        GIVE_UP
    }

    public record TransactionError(Failure failure, Next next) {}

    private enum Phase {
        READY,
        OPEN,
        FAILED,
        COMMITTING,
        ABORTING,
        ENDED
    }

    private Phase phase = Phase.READY;
    private TransactionError error;
    private boolean hasWrites;
    /** An earlier attempt to commit this transaction may have succeeded. */
    private boolean mayBeCommitted;

    public TransactionError begin() {
        if (phase == Phase.OPEN) {
            throw new IllegalStateException("a transaction is already open; commit or abort it first");
        }
        if (phase == Phase.READY) {
            phase = Phase.OPEN;
            hasWrites = false;
            mayBeCommitted = false;
        }
        return error;
    }

    /** Checks that a record or an offset may be sent, and records the write. */
    public TransactionError write() {
        checkBegun();
        hasWrites |= phase == Phase.OPEN;
        return error;
    }

    /**
     * Records that a record or an offset has failed. The application must abort even after PRODUCER_FENCED, because a
     * partition also returns that after a timeout. Only the coordinator can distinguish the two.
     */
    public TransactionError writeFailed(Failure failure) {
        return phase == Phase.OPEN ? fail(Phase.FAILED, failure, Next.ABORT) : error;
    }

    /** Starts the commit. Call it after all records have completed, and before the request is sent. */
    public TransactionError commit() {
        checkBegun();
        if (phase != Phase.OPEN && phase != Phase.COMMITTING) {
            return error;
        }
        phase = Phase.COMMITTING;
        return null;
    }

    /** Starts the abort. Call it before the request is sent. Without a transaction there is nothing to send. */
    public TransactionError abort() {
        if (phase == Phase.COMMITTING || phase == Phase.ENDED) {
            return error;
        }
        phase = Phase.ABORTING;
        return null;
    }

    /** Returns false if nothing was sent in the transaction, so that ending it needs no request. */
    public boolean hasWrites() {
        return hasWrites;
    }

    /** The commit or abort has succeeded. */
    public void ended() {
        phase = Phase.READY;
        error = null;
        hasWrites = false;
    }

    /** The commit or abort has failed; {@code wasRepeated} if this was not the first attempt. */
    public TransactionError endFailed(Failure failure, boolean wasRepeated) {
        ErrorCode code = failure.code();
        if (phase == Phase.ABORTING) {
            return code.isRetriable()
                    ? fail(Phase.ABORTING, failure, Next.REPEAT)
                    : fail(Phase.ENDED, failure, Next.GIVE_UP);
        }
        if (code == ErrorCode.TRANSACTION_ABORTED) {
            // The coordinator still knows how this very transaction ended.
            return fail(Phase.FAILED, failure, Next.ABORT);
        }
        mayBeCommitted |= wasRepeated || code.isRetriable() || code == ErrorCode.INTERNAL;
        if (mayBeCommitted) {
            Failure unknown =
                    new Failure(ErrorCode.OUTCOME_UNKNOWN, "the transaction may have been committed (" + failure + ")");
            return code.isRetriable()
                    ? fail(Phase.COMMITTING, unknown, Next.REPEAT)
                    : fail(Phase.ENDED, unknown, Next.GIVE_UP);
        }
        return code == ErrorCode.INVALID_TRANSACTION_STATE
                ? fail(Phase.FAILED, failure, Next.ABORT)
                : fail(Phase.ENDED, failure, Next.GIVE_UP);
    }

    /**
     * Returns true if, after this error, the same records may succeed in a new transaction once the failed one is
     * aborted.
     */
    public static boolean isWorthAnotherTransaction(ErrorCode code) {
        return switch (code) {
            case ILLEGAL_GENERATION,
                    UNKNOWN_MEMBER,
                    TRANSACTION_ABORTED,
                    PRODUCER_FENCED,
                    INVALID_TRANSACTION_STATE,
                    UNKNOWN_TRANSACTIONAL_ID,
                    OUT_OF_ORDER_SEQUENCE -> true;
            case UNKNOWN_TOPIC, UNKNOWN_PARTITION -> false;
            default -> code.isRetriable();
        };
    }

    private void checkBegun() {
        if (phase == Phase.READY) {
            throw new IllegalStateException("no transaction is open; call begin() first");
        }
    }

    private TransactionError fail(Phase then, Failure failure, Next next) {
        phase = then;
        error = new TransactionError(failure, next);
        return error;
    }
}
