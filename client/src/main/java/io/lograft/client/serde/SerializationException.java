package io.lograft.client.serde;

/**
 * Thrown by {@link TypedProducer#send(TypedRecord)} when a serializer fails. The record is not sent.
 *
 * <pre>{@code
 * try {
 *     producer.send(record);
 * } catch (SerializationException e) {
 *     log.warn("not sent: {}", e.getMessage());
 * }
 * }</pre>
 */
public final class SerializationException extends RuntimeException {
    private static final long serialVersionUID = 1;

    SerializationException(String message, RuntimeException cause) {
        super(message, cause);
    }
}
