package io.lograft.client.queue;

/**
 * Processes one record of a queue. Several threads call it concurrently.
 *
 * <pre>{@code
 * worker.process(16, delivery -> bill(delivery.record().valueText()));
 * }</pre>
 */
@FunctionalInterface
public interface QueueHandler {
    /**
     * Processes the record. Returning acknowledges it and throwing retries it, unless the handler has settled it
     * itself.
     *
     * <p>The worker first waits for each future of {@code Producer.send} that the handler has not joined. It retries
     * the record if one fails and no stage such as {@code exceptionally} recovers. For other futures, use
     * {@link QueueConsumer#processAsync}.
     */
    void handle(Delivery delivery) throws Exception;
}
