package io.lograft.client.queue;

/**
 * The work on one record of a queue. It is called by several threads at once.
 *
 * <pre>{@code
 * worker.process(16, delivery -> bill(delivery.record().valueText()));
 * }</pre>
 */
@FunctionalInterface
public interface QueueHandler {
    /**
     * A return acknowledges the record and an exception retries it, unless the handler has settled it itself. The worker
     * first waits for each future of {@code Producer.send} that the handler has not joined, and retries if one fails
     * and no stage such as {@code exceptionally} recovers from that. Give work with other futures to
     * {@link QueueConsumer#processAsync}.
     */
    void handle(Delivery delivery) throws Exception;
}
