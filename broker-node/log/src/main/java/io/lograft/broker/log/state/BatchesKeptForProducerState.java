package io.lograft.broker.log.state;

import io.lograft.record.BatchHeader;
import io.lograft.record.TransactionMarker;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * The batches and transaction markers that compaction must keep, so that a replica that copies the compacted log
 * rebuilds the same producer states. Immutable. All arrays are sorted in ascending order, except {@code markerNumbers},
 * which is parallel to {@code producersWithMarker}.
 */
public final class BatchesKeptForProducerState {
    private final long[] rememberedLastOffsets;
    private final long[] producersAtRisk;
    private final long[] producersWithMarker;
    private final int[] markerNumbers;

    /** The log may be truncated from {@code stableOffset} on. */
    BatchesKeptForProducerState(Collection<CachedProducerState> producers, long stableOffset) {
        rememberedLastOffsets = producers.stream()
                .flatMap(producer -> producer.batches.stream())
                .mapToLong(ProducerStates.Entry::lastOffset)
                .sorted()
                .toArray();
        producersAtRisk = producers.stream()
                .map(producer -> producer.batches.peekFirst())
                .filter(oldest -> oldest != null && oldest.lastOffset() >= stableOffset)
                .mapToLong(ProducerStates.Entry::producerId)
                .sorted()
                .toArray();
        List<CachedProducerState> marked = producers.stream()
                .filter(producer -> producer.markerNumber != PartitionProducerStatus.NONE)
                .sorted(Comparator.comparingLong(producer -> producer.id))
                .toList();
        producersWithMarker = marked.stream().mapToLong(producer -> producer.id).toArray();
        markerNumbers =
                marked.stream().mapToInt(producer -> producer.markerNumber).toArray();
    }

    /** Returns true if the batch's producer may still retry it. */
    public boolean isRemembered(BatchHeader batch) {
        return Arrays.binarySearch(rememberedLastOffsets, batch.lastOffset()) >= 0;
    }

    /**
     * Returns true if a truncation could remove all of the producer's cached batches, in which case its earlier batches
     * are needed to rebuild its state.
     */
    public boolean mayLoseAll(long producerId) {
        return Arrays.binarySearch(producersAtRisk, producerId) >= 0;
    }

    /** Returns true if this is the last transaction marker of a producer that has not expired. */
    public boolean isLast(TransactionMarker marker) {
        int index = Arrays.binarySearch(producersWithMarker, marker.producerId());
        return index >= 0 && markerNumbers[index] == marker.number();
    }
}
