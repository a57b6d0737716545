package io.lograft.client;

import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;

/**
 * Polls one record at a time, so that commits, seeks and pauses in the loop find no record that is polled but unseen.
 * Ends when the consumer is closed or its thread interrupted. For one thread.
 */
final class RecordIterator implements Iterator<ConsumerRecord> {
    private static final Duration POLL = Duration.ofSeconds(1);

    private final Consumer consumer;
    private Iterator<ConsumerRecord> polled = Collections.emptyIterator();

    RecordIterator(Consumer consumer) {
        this.consumer = consumer;
    }

    @Override
    public boolean hasNext() {
        while (!polled.hasNext()) {
            if (consumer.isEnding() || Thread.currentThread().isInterrupted()) {
                return false;
            }
            try {
                polled = consumer.poll(POLL, 1).iterator();
            } catch (IllegalStateException e) {
                if (!consumer.isEnding()) {
                    throw e;
                }
            }
        }
        return true;
    }

    @Override
    public ConsumerRecord next() {
        if (!hasNext()) {
            throw new NoSuchElementException("the consumer is closed");
        }
        return polled.next();
    }
}
