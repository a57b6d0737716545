package io.lograft.client.serde;

import io.lograft.client.BatchHandler;
import io.lograft.client.Consumer;
import io.lograft.client.ConsumerRecord;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Deserializes each list for a {@link TypedBatchHandler}. If a record cannot be deserialized, the records before it are
 * handled first, and the next call throws. The group's offset then points at that record, so an operator can skip it
 * without losing others. Owned by: the consumer's thread.
 */
final class DeserializingBatchHandler<K, V> implements BatchHandler {
    private final Consumer consumer;
    private final Function<ConsumerRecord, TypedConsumerRecord<K, V>> decoder;
    private final TypedBatchHandler<K, V> handler;
    /** Null until a record cannot be deserialized. */
    private DeserializationException failure;

    DeserializingBatchHandler(
            Consumer consumer,
            Function<ConsumerRecord, TypedConsumerRecord<K, V>> decoder,
            TypedBatchHandler<K, V> handler) {
        this.consumer = consumer;
        this.decoder = decoder;
        this.handler = handler;
    }

    @Override
    public void handle(List<ConsumerRecord> records) throws Exception {
        List<TypedConsumerRecord<K, V>> decoded = new ArrayList<>(records.size());
        while (failure == null && decoded.size() < records.size()) {
            try {
                decoded.add(decoder.apply(records.get(decoded.size())));
            } catch (DeserializationException e) {
                failure = e;
            }
        }
        if (decoded.isEmpty()) {
            throw failure;
        }
        List<ConsumerRecord> rest = records.subList(decoded.size(), records.size());
        handler.handle(decoded);
        rest.forEach(this::readAgain);
    }

    private void readAgain(ConsumerRecord record) {
        TopicPartition partition = record.topicPartition();
        if (consumer.assignment().contains(partition) && consumer.position(partition) > record.offset()) {
            consumer.seek(partition, record.offset());
        }
    }
}
