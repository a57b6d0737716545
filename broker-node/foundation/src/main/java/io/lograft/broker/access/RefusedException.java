package io.lograft.broker.access;

import io.lograft.model.ErrorCode;
import java.util.concurrent.CompletionException;

/** Carries a refusal to where its protocol answers. Has no stack trace, as strangers can cause any number. */
public final class RefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Refusal refusal;

    public RefusedException(Refusal refusal) {
        super(refusal.message(), null, false, false);
        this.refusal = refusal;
    }

    public static RefusedException unauthenticated(String message) {
        return new RefusedException(Refusal.unauthenticated(message));
    }

    /** The refusal in a future's failure; an unforeseen failure refuses too. */
    public static Refusal in(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof RefusedException refused
                ? refused.refusal
                : new Refusal(
                        ErrorCode.INTERNAL,
                        "the sign-in failed in the broker: " + cause.getClass().getName());
    }

    public Refusal refusal() {
        return refusal;
    }
}
