package io.lograft.client;

/**
 * Handles one record for {@link Consumer#process}. It runs on the thread that has called that method.
 *
 * <pre>{@code
 * consumer.process(record -> bill(record.valueText()));
 * }</pre>
 */
@FunctionalInterface
public interface RecordHandler {
    /**
     * Handles the record. A return lets the consumer commit it, once the handler's sends with the
     * SDK's producers have succeeded. An exception ends {@link Consumer#process}, and the record is delivered again.
     */
    void handle(ConsumerRecord record) throws Exception;
}
