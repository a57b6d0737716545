package io.lograft.broker.log;

import io.lograft.broker.log.state.AbortedTransaction;
import io.lograft.broker.log.state.ProducerStates;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Rebuilds producer states, and finds aborted transactions, from a snapshot and the batches behind it. Reads only the
 * headers of batches, but markers whole. For one thread.
 */
final class ProducerReplay {
    private final List<Segment> segments;
    private final long nowMs;
    private final ProducerStates producers;
    private long offset;

    private ProducerReplay(List<Segment> segments, long nowMs, List<ProducerStates.Entry> known, long offset) {
        this.segments = segments;
        this.nowMs = nowMs;
        this.producers = ProducerStates.of(known);
        this.offset = offset;
    }

    /** The producer states at an offset. */
    static ProducerStates statesAt(PartitionFiles files, List<Segment> segments, long offset, long nowMs)
            throws IOException {
        ProducerReplay replay = before(files, segments, offset, nowMs);
        replay.advanceTo(offset);
        return replay.producers;
    }

    /** Stands at the newest usable snapshot that is not above the offset, or else at the first segment. */
    static ProducerReplay before(PartitionFiles files, List<Segment> segments, long offset, long nowMs)
            throws IOException {
        SnapshotFiles snapshots = SnapshotFiles.list(files);
        long first = segments.getFirst().baseOffset();
        for (long at : snapshots.newestFirst(first, offset)) {
            Optional<List<ProducerStates.Entry>> known = snapshots.producersAt(at);
            if (known.isEmpty()) {
                continue;
            }
            boolean hasOpen = known.get().stream().anyMatch(ProducerStates.Entry::isOpen);
            if (!hasOpen || !mayLackMarkersFrom(files, at)) {
                return new ProducerReplay(segments, nowMs, known.get(), at);
            }
            // The transaction would stay open for ever. From the first segment on, its remaining batches open it.
            if (at == first) {
                return new ProducerReplay(segments, nowMs, ProducerStates.withoutOpenTransactions(known.get()), at);
            }
        }
        return new ProducerReplay(segments, nowMs, List.of(), first);
    }

    private static boolean mayLackMarkersFrom(PartitionFiles files, long offset) throws IOException {
        return files.readCompaction()
                .map(checkpoint -> offset < checkpoint.tombstonesGoneBelow())
                .orElse(true);
    }

    /** Applies the batches that begin below an offset; returns the transactions that their markers abort. */
    List<AbortedTransaction> advanceTo(long end) throws IOException {
        List<AbortedTransaction> aborts = new ArrayList<>();
        LogReplay.forEachBatch(segments, offset, end, (scanner, file) -> {
            if (scanner.header().isControl()) {
                scanner.requireChecksum();
                producers.controlAppended(scanner.bytes(), 0, nowMs).ifPresent(aborts::add);
            } else {
                producers.appended(scanner.header(), nowMs);
            }
        });
        offset = Math.max(offset, end);
        return aborts;
    }

    long offset() {
        return offset;
    }

    ProducerStates producers() {
        return producers;
    }
}
