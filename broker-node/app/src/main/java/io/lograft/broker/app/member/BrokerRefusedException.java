package io.lograft.broker.app.member;

import io.lograft.model.ErrorCode;

/** The cluster does not take this broker: its id is taken, say, or it belongs to another cluster. */
public final class BrokerRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public BrokerRefusedException(ErrorCode code, String message) {
        super(code + ": " + message);
    }
}
