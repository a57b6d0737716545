package io.lograft.broker.access;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.FutureErrors;

/**
 * Thrown in the broker to fail a request. It carries a {@link Failure} to the protocol layer (gRPC, Kafka or HTTP) that
 * sends the response. The message is for the caller, so it contains no secret and no other user's permissions. There is
 * no stack trace, because unauthenticated clients can cause any number of these.
 */
public final class RequestFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Failure refusal;

    public RequestFailedException(Failure refusal) {
        this(refusal, null);
    }

    public RequestFailedException(Failure refusal, Throwable cause) {
        super(refusal.message(), cause, false, false);
        this.refusal = refusal;
    }

    public RequestFailedException(ErrorCode code, String message) {
        this(new Failure(code, message));
    }

    @SuppressWarnings("DoNotCallSuggester") // For Optional.ifPresent.
    public static void raise(Failure refusal) {
        throw new RequestFailedException(refusal);
    }

    public static RequestFailedException unauthenticated(String message) {
        return new RequestFailedException(Failure.unauthenticated(message));
    }

    /** Extracts the rejection from a future's failure. An unexpected exception becomes INTERNAL. */
    public static Failure in(Throwable failure) {
        Throwable cause = FutureErrors.unwrap(failure);
        return cause instanceof RequestFailedException refused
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
    public RequestFailedException and(String sentence) {
        return new RequestFailedException(refusal.withSuffix(". " + sentence));
    }
}
