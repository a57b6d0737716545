package io.lograft.client.queue;

import java.util.concurrent.CompletionStage;

/**
 * The work on one record of a queue, which goes on after the call has returned. It is called by several threads at once.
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
