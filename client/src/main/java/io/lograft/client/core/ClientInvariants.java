package io.lograft.client.core;

import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;

/**
 * Creates the failure with which a state machine in the SDK reports that one of its own invariants is broken. The state
 * machine then stops, and fails its callers as it does for any permanent error.
 *
 * <p>Throwing an exception would leave the callers waiting: the client's event loop would only log it, and the pending
 * actions that complete the callers' futures would be lost.
 */
public final class ClientInvariants {
    private ClientInvariants() {}

    public static Failure violation(String description) {
        return new Failure(ErrorCode.INTERNAL, "a bug in the Lograft client: " + description);
    }
}
