package io.lograft.client;

import java.util.Iterator;

/** The result of {@code Consumer.records()}. Not thread-safe. */
final class ConsumerPollIterable implements Iterable<ConsumerRecord> {
    private final Consumer consumer;

    ConsumerPollIterable(Consumer consumer) {
        this.consumer = consumer;
    }

    @Override
    public Iterator<ConsumerRecord> iterator() {
        return new ConsumerPollIterator(consumer);
    }

    /** If the action throws, its record is left for the next reader when the consumer is closed. */
    @Override
    public void forEach(java.util.function.Consumer<? super ConsumerRecord> action) {
        ConsumerPollIterator records = new ConsumerPollIterator(consumer);
        while (records.hasNext()) {
            ConsumerRecord record = records.next();
            boolean hasReturned = false;
            try {
                action.accept(record);
                hasReturned = true;
            } finally {
                if (!hasReturned) {
                    records.markFailed();
                }
            }
        }
    }
}
