package io.lograft.broker.access;

import io.lograft.model.ErrorCode;

/** Why a caller is not served. The message is for that caller, so it names no other user's rights. */
public record Refusal(ErrorCode code, String message) {
    public static Refusal unauthenticated(String message) {
        return new Refusal(ErrorCode.UNAUTHENTICATED, message);
    }

    /** Throws it. */
    @SuppressWarnings("DoNotCallSuggester") // For Optional.ifPresent.
    public void raise() {
        throw new RefusedException(this);
    }
}
