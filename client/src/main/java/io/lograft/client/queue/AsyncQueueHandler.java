package io.lograft.client.queue;

import java.util.concurrent.CompletionStage;

/**
 * Processes one record of a queue asynchronously. Several threads call it concurrently.
 *
 * <pre>{@code
 * worker.processAsync(16, delivery -> producer.send(ProducerRecord.of("invoices", delivery.record().valueText())));
 * }</pre>
 */
@FunctionalInterface
public interface AsyncQueueHandler {
    /** The record is acknowledged when the stage completes normally. A failed stage or an exception retries it. */
    CompletionStage<?> handle(Delivery delivery) throws Exception;
}
