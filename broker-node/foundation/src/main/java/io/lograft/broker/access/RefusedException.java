package io.lograft.broker.access;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.FutureErrors;

/**
 * The broker's one exception for a {@link Failure}. It carries the failure to the front that responds. The message is
 * for the caller, so it contains no secret and no other user's permissions. There is no stack trace, because
 * unauthenticated clients can cause any number of these.
 */
public final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Failure refusal;

    public RefusedException(Failure refusal) {
        this(refusal, null);
    }

    public RefusedException(Failure refusal, Throwable cause) {
        super(refusal.message(), cause, false, false);
        this.refusal = refusal;
    }

    public RefusedException(ErrorCode code, String message) {
        this(new Failure(code, message));
    }

    @SuppressWarnings("DoNotCallSuggester") // For Optional.ifPresent.
    public static void raise(Failure refusal) {
        throw new RefusedException(refusal);
    }

    public static RefusedException unauthenticated(String message) {
        return new RefusedException(Failure.unauthenticated(message));
    }

    /** Extracts the rejection from a future's failure. An unexpected exception becomes INTERNAL. */
    public static Failure in(Throwable failure) {
        Throwable cause = FutureErrors.unwrap(failure);
        return cause instanceof RefusedException refused
                ? refused.refusal
                : new Failure(
                        ErrorCode.INTERNAL,
                        "the sign-in failed in the broker: " + cause.getClass().getName());
    }

    public Failure refusal() {
        return refusal;
    }

    public ErrorCode code() {
        return refusal.code();
    }

    /** Returns an exception whose message has one more sentence. */
    public RefusedException and(String sentence) {
        return new RefusedException(refusal.withSuffix(". " + sentence));
    }
}
