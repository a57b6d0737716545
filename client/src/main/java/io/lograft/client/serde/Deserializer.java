package io.lograft.client.serde;

/**
 * Converts bytes to a key or a value.
 *
 * <pre>{@code
 * Deserializer<Order> orders = (topic, bytes) -> Order.ofJson(new String(bytes, UTF_8));
 * }</pre>
 *
 * <p>Called by the polling thread. It never receives null: a null key or value stays null.
 */
@FunctionalInterface
public interface Deserializer<T> {
    /** Deserializes the bytes. An exception is wrapped in a {@link DeserializationException} that names the record. */
    T deserialize(String topic, byte[] bytes);
}
