package io.lograft.broker.kafka.fetch;

import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.record.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.apache.kafka.common.message.FetchResponseData;

/**
 * The list by which a Kafka client skips the aborted records of one answer.
 *
 * <p>Each entry names the first batch of its transaction <em>in this answer</em>, and the entries are in that order.
 * Kafka sends the offsets at which the transactions began, in the order of their markers. KafkaJS then delivers aborted
 * records, because it takes at most one entry off the front of the list for each record. Other clients read both lists
 * alike. A transaction of which the answer has only the marker is listed too, as some clients expect an entry for it.
 */
final class AbortedList {
    private AbortedList() {}

    /** The transactions must be in the order of their markers. */
    static List<FetchResponseData.AbortedTransaction> of(List<AbortedTransaction> aborted, List<ByteBuffer> slices) {
        Map<Long, Queue<AbortedTransaction>> unlisted = new HashMap<>();
        for (AbortedTransaction transaction : aborted) {
            unlisted.computeIfAbsent(transaction.producerId(), id -> new ArrayDeque<>())
                    .add(transaction);
        }
        List<FetchResponseData.AbortedTransaction> entries = new ArrayList<>();
        for (ByteBuffer slice : slices) {
            int position = slice.position();
            while (position < slice.limit()) {
                BatchHeader batch = BatchHeader.read(slice, position);
                Queue<AbortedTransaction> ofProducer = unlisted.get(batch.producerId());
                if (ofProducer != null && batch.recordCount() > 0 && takeIfFirst(ofProducer, batch)) {
                    entries.add(new FetchResponseData.AbortedTransaction()
                            .setProducerId(batch.producerId())
                            .setFirstOffset(batch.baseOffset()));
                }
                position += batch.sizeBytes();
            }
        }
        return entries;
    }

    /** True if the batch belongs to the producer's next unlisted transaction, which is then removed. */
    private static boolean takeIfFirst(Queue<AbortedTransaction> ofProducer, BatchHeader batch) {
        while (!ofProducer.isEmpty() && ofProducer.peek().markerOffset() < batch.baseOffset()) {
            ofProducer.remove();
        }
        AbortedTransaction next = ofProducer.peek();
        boolean isFirst = next != null && (next.covers(batch) || next.markerOffset() == batch.baseOffset());
        if (isFirst) {
            ofProducer.remove();
        }
        return isFirst;
    }
}
