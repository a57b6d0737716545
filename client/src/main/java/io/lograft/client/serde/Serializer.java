package io.lograft.client.serde;

/**
 * Converts a key or a value to bytes.
 *
 * <pre>{@code
 * Serializer<Order> orders = (topic, order) -> order.toJson().getBytes(UTF_8);
 * }</pre>
 *
 * <p>Several threads may call it concurrently. It never receives null: a null key or value stays null.
 */
@FunctionalInterface
public interface Serializer<T> {
    /**
     * Returns the bytes, or null for a null key or value. An exception is wrapped in a {@link SerializationException}.
     */
    byte[] serialize(String topic, T value);
}
