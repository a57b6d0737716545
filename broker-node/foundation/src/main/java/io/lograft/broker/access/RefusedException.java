package io.lograft.broker.access;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.concurrent.CompletionException;

/**
 * Carries a refusal to where its protocol answers. The message is for the caller, so it names no other user's rights. Has
 * no stack trace, as strangers can cause any number.
 */
public final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Failure refusal;

    public RefusedException(Failure refusal) {
        super(refusal.message(), null, false, false);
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

    /** The refusal in a future's failure; an unforeseen failure refuses too. */
    public static Failure in(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof RefusedException refused
                ? refused.refusal
                : new Failure(
                        ErrorCode.INTERNAL,
                        "the sign-in failed in the broker: " + cause.getClass().getName());
    }

    public Failure refusal() {
        return refusal;
    }
}
