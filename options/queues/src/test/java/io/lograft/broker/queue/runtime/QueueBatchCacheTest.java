package io.lograft.broker.queue.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.queue.QueueRecordBatchView;
import io.lograft.record.BatchRewriter;
import io.lograft.record.RecordBatch;
import org.junit.jupiter.api.Test;

final class QueueBatchCacheTest {
    private long sizeBytes;
    private final QueueBatchCache cache = new QueueBatchCache(change -> sizeBytes += change);

    private static QueueRecordBatchView batch(long first, long last) {
        return QueueRecordBatchView.of(RecordBatch.at(BatchRewriter.filler(first, last, 0), 0));
    }

    @Test
    void aBatchThatCompactionHasJoinedIsFoundBelowItsOlderParts() {
        QueueRecordBatchView before = batch(0, 9);
        QueueRecordBatchView joined = batch(10, 20);
        cache.put(0, before);
        cache.put(14, batch(14, 15));
        assertThat(cache.find(12)).isEmpty();

        cache.put(12, joined);

        assertThat(cache.find(12)).containsSame(joined);
        assertThat(cache.find(9)).containsSame(before);
        cache.evictTo(0);
        assertThat(sizeBytes).isZero();
    }

    @Test
    void theBatchThatWasReadFirstGoesFirstEvenIfItIsUsed() {
        cache.put(0, batch(0, 0));
        cache.put(1, batch(1, 1));
        assertThat(cache.find(0)).isPresent();

        cache.evictTo(sizeBytes - 1);

        assertThat(cache.find(0)).isEmpty();
        assertThat(cache.find(1)).isPresent();
    }
}
