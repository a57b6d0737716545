package io.lograft.client.core;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;

/**
 * Creates the failure with which a state machine in the SDK reports a broken invariant of its own.
 *
 * <p>The state machine must not throw instead. The client loop would only log the exception, and the pending actions
 * that complete the callers' futures would be lost. So the state machine stops, and fails its callers as it does for
 * any permanent error.
 */
public final class ClientInvariants {
    private ClientInvariants() {}

    public static Failure violation(String description) {
        return new Failure(ErrorCode.INTERNAL, "a bug in the Lograft client: " + description);
    }
}
