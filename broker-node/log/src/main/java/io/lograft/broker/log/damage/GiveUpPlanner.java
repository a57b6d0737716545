package io.lograft.broker.log.damage;

import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.EpochHistory;
import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.ProducerStates;
import io.lograft.record.BatchHeader;
import io.lograft.record.BatchRewriter;
import io.lograft.record.RecordBatch;
import io.lograft.record.TransactionMarker;
import io.lograft.record.TransactionMarker.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Builds the batches that replace a damaged range when an operator gives up its records. They have no records, but keep
 * the range's effect on the rest of the log: the markers of the transactions that ended in it, and the last sequences of
 * its producers. So every replica that copies them computes the same outcomes for the records outside the range.
 */
public final class GiveUpPlanner {
    /** The compaction that a plan's batches claim. They have no records, so they can be combined with any log. */
    public static final CompactionCheckpoint COMPACTION = new CompactionCheckpoint(Long.MAX_VALUE, 0);

    /**
     * What the log knows about the batches around a range.
     *
     * @param before the producer states at the range's start
     * @param after the producer states at some offset behind the range; empty if they lack the range's batches, or if
     *     the log may have forgotten aborted transactions
     * @param nextMarkers each producer's first marker between the range and that offset
     * @param aborted the aborted transactions that overlap the range
     */
    public record Surroundings(
            ProducerStates before,
            Optional<ProducerStates> after,
            Map<Long, TransactionMarker> nextMarkers,
            List<AbortedTransaction> aborted) {}

    /**
     * The replacement of a range.
     *
     * @param batches cover the whole range; empty if it has too few offsets for the markers that it needs
     * @param undecided the transactions that began before the range, and whose outcome is unknown. They will count as aborted
     * @param earlierRange damage that hides which transactions are open at the range, and must be resolved first
     */
    public record Plan(
            RepairBatches batches, List<PartitionProducerStatus> undecided, Optional<DamagedRange> earlierRange) {

        public static Plan notBefore(DamagedRange earlierRange) {
            return new Plan(RepairBatches.noneBefore(Long.MAX_VALUE), List.of(), Optional.of(earlierRange));
        }
    }

    private final DamagedRange range;
    private final EpochHistory epochs;
    private final Surroundings log;
    /** The batches by their base offsets. */
    private final NavigableMap<Long, ByteBuffer> placed = new TreeMap<>();

    private GiveUpPlanner(DamagedRange range, EpochHistory epochs, Surroundings log) {
        this.range = range;
        this.epochs = epochs;
        this.log = log;
    }

    public static Plan plan(DamagedRange range, EpochHistory epochs, Surroundings log) {
        GiveUpPlanner planner = new GiveUpPlanner(range, epochs, log);
        return log.after().map(planner::withKnownOutcomes).orElseGet(planner::withUnknownOutcomes);
    }

    private Plan withKnownOutcomes(ProducerStates after) {
        for (AbortedTransaction aborted : log.aborted()) {
            if (range.contains(aborted.markerOffset())) {
                placeMarker(aborted.markerOffset(), log.before().status(aborted.producerId()), Outcome.ABORT);
            }
        }
        after.entries().stream()
                .filter(entry ->
                        entry.hasBatch() && range.contains(entry.firstOffset()) && range.contains(entry.lastOffset()))
                .forEach(this::placeSequences);
        // Each commit marker had an offset before its producer's next abort. One that finds none was in later damage.
        log.before().openTransactions().stream()
                .filter(open -> needsCommitMarker(open, after))
                .sorted(Comparator.comparingLong(this::nextAbortOffset))
                .forEachOrdered(
                        open -> firstFreeOffset().ifPresent(offset -> placeMarker(offset, open, Outcome.COMMIT)));
        return new Plan(withFillers(), List.of(), Optional.empty());
    }

    /** Returns true if a transaction has committed, and its producer's next remaining marker would not say so. */
    private boolean needsCommitMarker(PartitionProducerStatus open, ProducerStates after) {
        boolean isCommitted = after.status(open.producerId()).openOffset() != open.openOffset()
                && log.aborted().stream().noneMatch(aborted -> aborted.firstOffset() == open.openOffset());
        return isCommitted && (range.contains(nextAbortOffset(open)) || !isNextMarker(open, Outcome.COMMIT));
    }

    /** Returns the offset of the producer's first abort marker in the range. One behind the range counts as its end. */
    private long nextAbortOffset(PartitionProducerStatus open) {
        return log.aborted().stream()
                .filter(aborted -> aborted.producerId() == open.producerId())
                .mapToLong(AbortedTransaction::markerOffset)
                .filter(range::contains)
                .min()
                .orElse(isNextMarker(open, Outcome.ABORT) ? range.endOffset() : Long.MAX_VALUE);
    }

    private Plan withUnknownOutcomes() {
        List<PartitionProducerStatus> undecided = log.before().openTransactions().stream()
                .filter(open -> !endsBehindRange(open))
                .toList();
        for (PartitionProducerStatus open : undecided) {
            if (!isNextMarker(open, Outcome.ABORT)) {
                OptionalLong offset = firstFreeOffset();
                if (offset.isEmpty()) {
                    return new Plan(RepairBatches.noneBefore(range.endOffset()), undecided, Optional.empty());
                }
                placeMarker(offset.getAsLong(), open, Outcome.ABORT);
            }
        }
        return new Plan(withFillers(), undecided, Optional.empty());
    }

    /** Returns true if the producer's markers around the range have consecutive numbers, so that none is missing. */
    private boolean endsBehindRange(PartitionProducerStatus open) {
        TransactionMarker next = log.nextMarkers().get(open.producerId());
        return next != null && next.number() == open.markerNumber() + 1;
    }

    private boolean isNextMarker(PartitionProducerStatus open, Outcome outcome) {
        TransactionMarker next = log.nextMarkers().get(open.producerId());
        return next != null && next.outcome() == outcome;
    }

    /** Places a marker that repeats the producer's earlier epoch and number, so that it fences nothing that follows. */
    private void placeMarker(long offset, PartitionProducerStatus producer, Outcome outcome) {
        ByteBuffer marker = new TransactionMarker(
                        producer.producerId(),
                        (short) Math.max(producer.epoch(), 0),
                        outcome,
                        Math.max(producer.markerNumber(), 0))
                .toBatch(0);
        RecordBatch.at(marker, 0).assign(offset, epochs.epochAt(offset));
        placed.put(offset, marker);
    }

    private void placeSequences(ProducerStates.Entry entry) {
        long offset = entry.firstOffset();
        placed.put(
                offset,
                BatchRewriter.empty(new BatchHeader(
                        offset,
                        BatchHeader.SIZE_BYTES,
                        epochs.epochAt(offset),
                        0,
                        (short) 0,
                        (int) (entry.lastOffset() - offset),
                        -1,
                        -1,
                        entry.producerId(),
                        entry.epoch(),
                        entry.firstSequence(),
                        0)));
    }

    private OptionalLong firstFreeOffset() {
        long offset = range.startOffset();
        while (placed.containsKey(offset)) {
            offset = BatchHeader.read(placed.get(offset), 0).nextOffset();
        }
        return range.contains(offset) ? OptionalLong.of(offset) : OptionalLong.empty();
    }

    private RepairBatches withFillers() {
        List<ByteBuffer> batches = new ArrayList<>();
        for (long offset = range.startOffset(); offset < range.endOffset(); ) {
            long nextPlaced = Objects.requireNonNullElse(placed.ceilingKey(offset), range.endOffset());
            batches.add(
                    nextPlaced == offset ? placed.get(offset) : DamagePlaceholder.filler(offset, nextPlaced, epochs));
            offset = BatchHeader.read(batches.getLast(), 0).nextOffset();
        }
        ByteBuffer all = ByteBuffer.allocate(
                batches.stream().mapToInt(ByteBuffer::remaining).sum());
        batches.forEach(all::put);
        return new RepairBatches(all.flip(), range.endOffset(), Optional.of(COMPACTION));
    }
}
