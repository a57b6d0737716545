package io.lograft.broker.app.member;

import io.lograft.model.ErrorCode;

/**
 * Signals that the controller has rejected this broker's registration, for example because its id is in use or it
 * belongs to another cluster.
 */
public final class RegistrationRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public RegistrationRefusedException(ErrorCode code, String message) {
        super(code + ": " + message);
    }
}
