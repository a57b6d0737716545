package io.lograft.client;

import java.util.Iterator;
import java.util.Spliterator;
import java.util.Spliterators;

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

    @Override
    public Spliterator<ConsumerRecord> spliterator() {
        // The records come one by one, so a parallel stream must not collect any ahead of their handling.
        return new Spliterators.AbstractSpliterator<>(Long.MAX_VALUE, 0) {
            private final ConsumerPollIterator records = new ConsumerPollIterator(consumer);

            @Override
            public boolean tryAdvance(java.util.function.Consumer<? super ConsumerRecord> action) {
                if (!records.hasNext()) {
                    return false;
                }
                action.accept(records.next());
                return true;
            }

            @Override
            public Spliterator<ConsumerRecord> trySplit() {
                return null;
            }
        };
    }
}
