package io.lograft.broker.service.read;

import io.lograft.broker.log.ReadCommittedResult;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchRewriter;
import io.lograft.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Identifies the batches of aborted transactions in a {@code read_committed} fetch. Immutable.
 *
 * <p>For gRPC readers, the leader empties these batches. Sending a list of aborted transactions would need a filter in
 * every client.
 */
public final class AbortedBatches {
    public static final AbortedBatches NONE = new AbortedBatches(List.of());

    /** Each is limited to the read that it came with. */
    private final List<AbortedTransaction> transactions;

    /** By producer id, the offset at which each aborted range ends, by its first offset. The ranges do not overlap. */
    private final Map<Long, NavigableMap<Long, Long>> ranges = new HashMap<>();

    private AbortedBatches(List<AbortedTransaction> transactions) {
        this.transactions = transactions.stream()
                .sorted(Comparator.comparingLong(AbortedTransaction::firstOffset))
                .toList();
        for (AbortedTransaction transaction : this.transactions) {
            NavigableMap<Long, Long> own = ranges.computeIfAbsent(transaction.producerId(), id -> new TreeMap<>());
            boolean continuesLast = !own.isEmpty() && own.lastEntry().getValue() >= transaction.firstOffset();
            own.merge(continuesLast ? own.lastKey() : transaction.firstOffset(), transaction.markerOffset(), Math::max);
        }
    }

    static AbortedBatches of(ReadCommittedResult read) {
        List<AbortedTransaction> transactions = read.abortedWithinRead();
        return transactions.isEmpty() ? NONE : new AbortedBatches(transactions);
    }

    public boolean isEmpty() {
        return transactions.isEmpty();
    }

    /** Returns the union with the aborted transactions of another read. */
    public AbortedBatches and(AbortedBatches other) {
        if (isEmpty() || other.isEmpty()) {
            return isEmpty() ? other : this;
        }
        return new AbortedBatches(Stream.concat(transactions.stream(), other.transactions.stream())
                .toList());
    }

    /** Returns true if the batch has records of an aborted transaction. Returns false for the abort marker itself. */
    public boolean covers(BatchHeader batch) {
        NavigableMap<Long, Long> own = batch.isTransactional() ? ranges.get(batch.producerId()) : null;
        Map.Entry<Long, Long> range = own == null ? null : own.floorEntry(batch.baseOffset());
        return range != null && batch.baseOffset() < range.getValue();
    }

    /**
     * Batches for a client that filters them itself, with the list by which it does so.
     *
     * @param firstBatches the first batch of each aborted transaction among the slices, in the order of their offsets.
     *     That is the marker if no batch has a record of the transaction
     */
    public record Listing(List<ByteBuffer> slices, List<BatchHeader> firstBatches) {
        public int sizeBytes() {
            return slices.stream().mapToInt(ByteBuffer::remaining).sum();
        }
    }

    /**
     * Lists the aborted transactions among these batches for Kafka's clients. They ignore a producer's batches from a
     * listed one up to its next abort marker in the same response. An unclean election can take the marker of uploaded
     * batches, so the listing ends before the first batch that a client would then ignore wrongly.
     */
    public Listing listIn(List<ByteBuffer> slices) {
        List<BatchHeader> first = new ArrayList<>();
        Set<Long> ignoredProducers = new HashSet<>();
        List<ByteBuffer> listed = new ArrayList<>();
        for (ByteBuffer slice : slices) {
            for (int position = slice.position(); position < slice.limit(); ) {
                BatchHeader batch = BatchHeader.read(slice, position);
                if (isAbortMarker(batch, slice, position)) {
                    if (!ignoredProducers.remove(batch.producerId())) {
                        first.add(batch);
                    }
                } else if (batch.isTransactional() && !batch.isControl() && batch.recordCount() > 0) {
                    if (covers(batch)) {
                        if (ignoredProducers.add(batch.producerId())) {
                            first.add(batch);
                        }
                    } else if (ignoredProducers.contains(batch.producerId())) {
                        listed.add(slice.slice(slice.position(), position - slice.position()));
                        return new Listing(
                                listed.stream().filter(ByteBuffer::hasRemaining).toList(), first);
                    }
                }
                position += batch.sizeBytes();
            }
            listed.add(slice);
        }
        return new Listing(listed, first);
    }

    private static boolean isAbortMarker(BatchHeader batch, ByteBuffer slice, int position) {
        return batch.isControl()
                && TransactionMarker.read(slice, position)
                        .filter(marker -> marker.outcome() == TransactionMarker.Outcome.ABORT)
                        .isPresent();
    }

    /** Replaces each aborted batch with an empty one for the same offsets, for readers that do not filter. */
    public List<ByteBuffer> emptiedIn(List<ByteBuffer> slices) {
        if (isEmpty()) {
            return slices;
        }
        List<ByteBuffer> shown = new ArrayList<>();
        for (ByteBuffer slice : slices) {
            int keptFrom = slice.position();
            int position = keptFrom;
            while (position < slice.limit()) {
                BatchHeader batch = BatchHeader.read(slice, position);
                if (covers(batch)) {
                    shown.add(slice.slice(keptFrom, position - keptFrom));
                    shown.add(BatchRewriter.filler(batch.baseOffset(), batch.lastOffset(), batch.leaderEpoch()));
                    keptFrom = position + batch.sizeBytes();
                }
                position += batch.sizeBytes();
            }
            shown.add(slice.slice(keptFrom, position - keptFrom));
        }
        shown.removeIf(part -> !part.hasRemaining());
        return shown;
    }
}
