package io.lograft.broker.sim;

import io.lograft.broker.sim.world.Invariant;
import io.lograft.metadata.command.RemoteExtent;
import io.lograft.model.PartitionId;
import io.lograft.record.BatchHeader;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Checks what compaction may remove: {@link Invariant#C1} to {@link Invariant#C4}.
 *
 * <p>Replicas compact at different times, so their files differ. To the {@link SimChecker} they must look equal, which
 * is why this class also gives back the original batches that a compacted batch stands for.
 */
public final class CompactionChecker {
    private record Origin(PartitionId partition, long baseOffset, int leaderEpoch) {}

    private final SimCluster cluster;

    /** Each batch as its leader appended it. */
    private final Map<Origin, SimBatch> originals = new HashMap<>();

    /** No replica has removed a record because of a newer one at this offset or above. */
    private final Map<PartitionId, Long> compactedBelow = new HashMap<>();

    /** After an unclean election a log may lack both a value and the lost record that superseded it. */
    private final Set<PartitionId> suspended = new HashSet<>();

    private long removedValues;
    private long removedTombstones;

    CompactionChecker(SimCluster cluster) {
        this.cluster = cluster;
    }

    /** The original batches of those that were read from an offset on. Without compaction they are the same. */
    public List<SimBatch> originals(PartitionId partition, long fromOffset, List<SimBatch> read) {
        if (!cluster.compacts()) {
            return read;
        }
        List<SimBatch> found = new ArrayList<>();
        for (SimBatch batch : read) {
            BatchHeader header = batch.header();
            long offset = header.baseOffset();
            if (header.recordCount() == header.nextOffset() - offset) {
                originals.putIfAbsent(new Origin(partition, offset, header.leaderEpoch()), batch);
            }
            while (offset < header.nextOffset()) {
                SimBatch original = originals.get(new Origin(partition, offset, header.leaderEpoch()));
                if (original == null && offset == fromOffset && header.recordCount() == 0) {
                    // A read cuts an empty batch to begin at its offset, and a log may start within a batch.
                    original = around(partition, offset, header.leaderEpoch());
                }
                if (original == null || original.header().nextOffset() > header.nextOffset()) {
                    throw Invariant.C3.broken(
                            batch + " of " + cluster.nameOf(partition) + " stands for no whole batches");
                }
                offset = original.header().nextOffset();
                if (offset > fromOffset) {
                    found.add(original);
                }
            }
        }
        return found;
    }

    /** The original batch that begins before the offset and holds it; null if there is none. */
    private SimBatch around(PartitionId partition, long offset, int leaderEpoch) {
        for (long base = offset - 1; base >= 0; base--) {
            SimBatch before = originals.get(new Origin(partition, base, leaderEpoch));
            if (before != null) {
                return before.header().nextOffset() > offset ? before : null;
            }
        }
        return null;
    }

    /** A replica is about to compact the records below this offset. */
    void compacts(PartitionId partition, long end) {
        long committed = Math.min(end, cluster.checker().committedEnd(partition));
        compactedBelow.merge(partition, committed, Math::max);
    }

    /** No replica has removed a record at this offset or above. */
    public long compactedBelow(PartitionId partition) {
        return compactedBelow.getOrDefault(partition, 0L);
    }

    void suspend(PartitionId partition) {
        suspended.add(partition);
    }

    /** A backup must have the table that its log had at the backup's end, unless compaction has run ahead of it. */
    public void verifyBackup(PartitionId partition, RemoteExtent extent, Stream<KeyedRecord> kept) {
        if (suspended.contains(partition) || extent.endOffset() < compactedBelow(partition)) {
            return;
        }
        long start = extent.startOffset();
        List<KeyedRecord> appended = cluster.checker().committedFrom(partition, start).stream()
                .flatMap(batch -> KeyedRecord.of(batch).stream())
                .filter(record ->
                        record.offset() >= Math.max(start, cluster.checker().logStart(partition)))
                .toList();
        requireSameTable(
                "the backup of " + cluster.nameOf(partition),
                lastOfEachKey(appended, extent.endOffset()),
                lastOfEachKey(kept.filter(record -> record.offset() >= start).toList(), extent.endOffset()));
    }

    /** Compares the records in a replica's files with those that were appended. */
    void verify(ReplicaWatch replica) {
        if (!cluster.compacts()
                || cluster.isOfCoordinators(replica.partition())
                || suspended.contains(replica.partition())) {
            return;
        }
        SimLog account = replica.content();
        List<KeyedRecord> appended = account.read(account.logStartOffset(), Integer.MAX_VALUE).stream()
                .filter(batch -> !batch.header().isControl())
                .flatMap(batch -> KeyedRecord.of(batch).stream())
                .filter(record -> record.offset() >= account.logStartOffset())
                .toList();
        List<KeyedRecord> kept = replica.log().keyedRecords();
        long committedEnd = cluster.checker().committedEnd(replica.partition());
        // A follower that is catching up may lack both an old value and the record that supersedes it. Whoever may
        // lead has all committed records, so it is never that far behind.
        if (account.logEndOffset() >= compactedBelow(replica.partition())) {
            requireSameTable(
                    replica.toString(),
                    lastOfEachKey(visible(replica, appended), committedEnd),
                    lastOfEachKey(visible(replica, kept), committedEnd));
        }
        requireOnlyRemovals(replica, appended, kept, committedEnd);
    }

    /** Without the records of aborted and open transactions. */
    private List<KeyedRecord> visible(ReplicaWatch replica, List<KeyedRecord> records) {
        return records.stream()
                .filter(record -> {
                    BatchHeader batch =
                            replica.content().batchAt(record.offset()).header();
                    return !batch.isTransactional()
                            || cluster.transactionChecker().outcomeOf(replica.partition(), batch) == Outcome.COMMIT;
                })
                .toList();
    }

    private static Map<String, KeyedRecord> lastOfEachKey(List<KeyedRecord> records, long end) {
        Map<String, KeyedRecord> last = new HashMap<>();
        records.stream().filter(record -> record.offset() < end).forEach(record -> last.put(record.key(), record));
        return last;
    }

    private static void requireSameTable(
            String holder, Map<String, KeyedRecord> appended, Map<String, KeyedRecord> kept) {
        appended.forEach((key, last) -> {
            KeyedRecord found = kept.get(key);
            if (!last.isTombstone() && !last.equals(found)) {
                throw Invariant.C1.broken(holder + " has lost " + last + ", and has " + found + " for that key");
            }
            if (last.isTombstone() && found != null && !found.isTombstone()) {
                throw Invariant.C2.broken(holder + " has " + found + ", which was deleted at offset " + last.offset());
            }
        });
    }

    private void requireOnlyRemovals(
            ReplicaWatch replica, List<KeyedRecord> appended, List<KeyedRecord> kept, long committedEnd) {
        Set<KeyedRecord> removed = new HashSet<>(appended);
        for (KeyedRecord record : kept) {
            if (!removed.remove(record)) {
                throw Invariant.C3.broken(replica + " has " + record + ", which was not appended there");
            }
        }
        for (KeyedRecord record : removed) {
            if (record.offset() >= committedEnd) {
                throw Invariant.C4.broken(replica + " has removed " + record + ", and commits end at " + committedEnd);
            }
        }
        removedValues = Math.max(
                removedValues,
                removed.stream().filter(record -> !record.isTombstone()).count());
        removedTombstones = Math.max(
                removedTombstones,
                lastOfEachKey(appended, committedEnd).values().stream()
                        .filter(removed::contains)
                        .count());
    }

    /** The most values that compaction removed from one replica. */
    long removedValues() {
        return removedValues;
    }

    /** The most keys of which one replica has no trace any more, because their tombstones expired. */
    long removedTombstones() {
        return removedTombstones;
    }
}
