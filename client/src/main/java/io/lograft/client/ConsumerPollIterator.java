package io.lograft.client;

import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;

/**
 * The iterator of {@code Consumer.records()}. It polls one record at a time, so that commits, seeks and pauses in the
 * loop never cover a record that the application has not seen. Ends when the consumer is closed or its thread is
 * interrupted. Not thread-safe.
 */
final class ConsumerPollIterator implements Iterator<ConsumerRecord> {
    private static final Duration POLL = Duration.ofSeconds(1);

    private final Consumer consumer;
    private PolledRecords<ConsumerRecord> lastPoll = PolledRecords.of(List.of());
    private Iterator<ConsumerRecord> polled = Collections.emptyIterator();

    ConsumerPollIterator(Consumer consumer) {
        this.consumer = consumer;
    }

    @Override
    public boolean hasNext() {
        while (!polled.hasNext()) {
            lastPoll.confirm();
            if (consumer.lifecycle().isEnding() || Thread.currentThread().isInterrupted()) {
                return false;
            }
            try {
                lastPoll = PolledRecords.of(consumer.poll(POLL, 1));
                polled = lastPoll.iterator();
            } catch (IllegalStateException e) {
                if (!consumer.lifecycle().isEnding()) {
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
