package io.lograft.client.serde;

import java.util.List;

/**
 * Handles a list of deserialized records for {@link TypedConsumer#processBatches}, as
 * {@link io.lograft.client.BatchHandler} does.
 *
 * <pre>{@code
 * consumer.processBatches(500, orders -> saveAll(orders));
 * }</pre>
 */
@FunctionalInterface
public interface TypedBatchHandler<K, V> {
    /** Handles the records. A return lets the consumer commit all of them, and an exception ends the processing. */
    void handle(List<TypedConsumerRecord<K, V>> records) throws Exception;
}
