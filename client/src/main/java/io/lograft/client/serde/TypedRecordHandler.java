package io.lograft.client.serde;

/**
 * Handles one deserialized record for {@link TypedConsumer#process}, as {@link io.lograft.client.RecordHandler} does.
 *
 * <pre>{@code
 * consumer.process(order -> bill(order.key(), order.value()));
 * }</pre>
 */
@FunctionalInterface
public interface TypedRecordHandler<K, V> {
    /** Handles the record. A return lets the consumer commit it, and an exception ends the processing. */
    void handle(TypedConsumerRecord<K, V> record) throws Exception;
}
