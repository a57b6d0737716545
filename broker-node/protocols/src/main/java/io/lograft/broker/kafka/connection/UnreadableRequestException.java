package io.lograft.broker.kafka.connection;

/**
 * Thrown if a Kafka connection sends a malformed or unsupported request, to which no response is possible. The
 * connection is closed.
 */
public final class UnreadableRequestException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnreadableRequestException(String message) {
        super(message);
    }

    public UnreadableRequestException(String message, Throwable cause) {
        super(message, cause);
    }
}
