package io.lograft.broker.kafka.connection;

/** A connection's bytes are no request that can be answered; the connection ends. */
public final class UnreadableRequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnreadableRequestException(String message) {
        super(message);
    }

    public UnreadableRequestException(String message, Throwable cause) {
        super(message, cause);
    }
}
