package io.lograft.broker.log;

import io.lograft.broker.budget.ProducerStateBudget;
import io.lograft.broker.log.damage.ProducerStateGap;
import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.AppendTimes;
import io.lograft.broker.log.state.ProducerStates;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Rebuilds a partition's producer states, and finds its aborted transactions, by replaying the log from a producer
 * snapshot. It passes over damaged ranges, and lists them as {@link #gaps}. Not thread-safe.
 */
final class ProducerStateRebuilder {
    private final List<Segment> segments;
    private final AppendTimes appendTimes;
    private final long nowMs;
    private final String name;
    private final ProducerStateBudget budget;
    private final ProducerStates producers = new ProducerStates();
    private final List<ProducerStateGap> gaps = new ArrayList<>();
    private long offset;

    private ProducerStateRebuilder(PartitionFiles files, List<Segment> segments, ProducerStateBudget budget, long nowMs)
            throws IOException {
        this.name = files.directory();
        this.appendTimes = AppendTimeTracker.read(files);
        this.segments = segments;
        this.budget = budget;
        this.nowMs = nowMs;
    }

    /** The producer states at an offset. */
    static ProducerStates statesAt(
            PartitionFiles files, List<Segment> segments, ProducerStateBudget budget, long offset, long nowMs)
            throws IOException {
        ProducerStateRebuilder replay = before(files, segments, budget, offset, nowMs);
        replay.advanceTo(offset);
        return replay.producers;
    }

    /** Starts a replay at the newest usable snapshot at or below the offset, or else at the first segment. */
    static ProducerStateRebuilder before(
            PartitionFiles files, List<Segment> segments, ProducerStateBudget budget, long offset, long nowMs)
            throws IOException {
        ProducerStateRebuilder replay = new ProducerStateRebuilder(files, segments, budget, nowMs);
        ProducerSnapshotFiles snapshots = ProducerSnapshotFiles.list(files);
        long first = segments.getFirst().baseOffset();
        for (long at : snapshots.newestFirst(first, offset)) {
            Optional<List<ProducerStates.Entry>> known = snapshots.producersAt(at);
            if (known.isEmpty()) {
                continue;
            }
            boolean hasOpen = known.get().stream().anyMatch(ProducerStates.Entry::isOpen);
            if (!hasOpen || !mayLackMarkersFrom(files, at)) {
                return replay.from(known.get(), at);
            }
            // The transaction would stay open for ever. From the first segment on, its remaining batches open it.
            if (at == first) {
                return replay.from(ProducerStates.withoutOpenTransactions(known.get()), at);
            }
        }
        return replay.from(List.of(), first);
    }

    private ProducerStateRebuilder from(List<ProducerStates.Entry> known, long at) {
        try (ProducerStateLimiter limiter = new ProducerStateLimiter(name, budget, producers)) {
            for (ProducerStates.Entry entry : known) {
                // Expiry depends on a producer's last entry, so nothing is dropped between two of its entries.
                if (!producers.knows(entry.producerId())) {
                    limiter.added(nowMs);
                }
                producers.restore(entry);
            }
        }
        offset = at;
        return this;
    }

    private static boolean mayLackMarkersFrom(PartitionFiles files, long offset) throws IOException {
        return new CompactionCheckpointFiles(files)
                .read()
                .map(checkpoint -> offset < checkpoint.tombstonesGoneBelow())
                .orElse(true);
    }

    /** Applies the batches that begin below an offset; returns the transactions that their markers abort. */
    List<AbortedTransaction> advanceTo(long end) throws IOException {
        List<AbortedTransaction> aborts = new ArrayList<>();
        try (ProducerStateLimiter limiter = new ProducerStateLimiter(name, budget, producers)) {
            SegmentList.forEachBatch(segments, offset, end, (walker, file) -> {
                if (walker.isAtDamage()) {
                    gaps.add(ProducerStateGap.pass(producers, walker.damage().range()));
                } else if (walker.header().isControl()) {
                    producers
                            .controlAppended(walker.bytes(), 0, appendTimes.timeOf(walker.header(), nowMs))
                            .ifPresent(aborts::add);
                } else {
                    producers.appended(walker.header(), appendTimes.timeOf(walker.header(), nowMs));
                }
                limiter.added(nowMs);
            });
        }
        offset = Math.max(offset, end);
        return aborts;
    }

    long offset() {
        return offset;
    }

    ProducerStates producers() {
        return producers;
    }

    /** Returns the damaged ranges that this replay has passed so far. */
    List<ProducerStateGap> gaps() {
        return gaps;
    }
}
