package io.lograft.broker.sim.damage;

import io.lograft.broker.log.damage.DamagedRange;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.sim.KeyedRecord;
import io.lograft.broker.sim.SimBatch;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.record.BatchHeader;
import io.lograft.record.TransactionMarker.Outcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The oracle for readers: all that the users' partition has committed, as its leaders wrote it to their disks. */
final class CommittedRecords {
    private final boolean isCompacted;
    private final NavigableMap<Long, SimBatch> batches = new TreeMap<>();
    private final Map<String, Long> offsetsByPayload = new HashMap<>();
    /** The records outside of transactions, and those of committed transactions. */
    private final NavigableMap<Long, KeyedRecord> visible = new TreeMap<>();

    private final Map<String, Long> newestByKey = new HashMap<>();
    private final Map<Long, List<KeyedRecord>> openByProducer = new HashMap<>();
    private final BitSet givenUp = new BitSet();
    private long end;
    private int newestEpoch = -1;

    CommittedRecords(boolean isCompacted) {
        this.isCompacted = isCompacted;
    }

    long end() {
        return end;
    }

    Collection<SimBatch> batches() {
        return batches.values();
    }

    /** Takes a replica's new high watermark or role. */
    void changed(ReplicaRuntime replica, ObservedDisk disk) {
        ReplicaReadBounds view = replica.view();
        if (!view.isLeader()) {
            return;
        }
        // A former leader may still commit what its successor has acknowledged before the election.
        newestEpoch = Math.max(newestEpoch, view.leaderEpoch());
        if (view.leaderEpoch() == newestEpoch && replica.log().logEndOffset() < end) {
            throw Invariant.P6.broken(
                    disk + " leads with log end " + replica.log().logEndOffset() + ", but " + end + " is committed");
        }
        commitBelow(view.highWatermark(), disk);
    }

    /** Takes the batches that begin below this offset from their leader's disk. */
    void commitBelow(long offset, ObservedDisk disk) {
        while (end < offset) {
            commit(disk.appendedAt(DamagedCluster.EVENTS_NAME, end)
                    .orElseThrow(() -> Invariant.P1.broken(disk + " commits offset " + end + " without its batch"))
                    .bytes());
        }
    }

    private void commit(ByteBuffer bytes) {
        SimBatch batch = SimBatch.decode(bytes).getFirst();
        BatchHeader header = batch.header();
        batches.put(end, batch);
        end = header.nextOffset();
        if (header.isControl()) {
            List<KeyedRecord> ended = openByProducer.remove(header.producerId());
            if (ended != null && batch.markerOutcome() == Outcome.COMMIT) {
                ended.forEach(this::show);
            }
        } else if (offsetsByPayload.put(batch.payload(), header.baseOffset()) != null) {
            throw Invariant.R7.broken(batch + " is committed a second time");
        } else if (header.isTransactional()) {
            openByProducer
                    .computeIfAbsent(header.producerId(), absent -> new ArrayList<>())
                    .addAll(KeyedRecord.decode(bytes));
        } else {
            KeyedRecord.decode(bytes).forEach(this::show);
        }
    }

    private void show(KeyedRecord record) {
        visible.put(record.offset(), record);
        newestByKey.merge(record.key(), record.offset(), Math::max);
    }

    long openTransactionCountAt(long offset) {
        Map<Long, BatchHeader> last = new HashMap<>();
        batches.headMap(offset)
                .values()
                .forEach(batch -> last.put(batch.header().producerId(), batch.header()));
        return last.values().stream()
                .filter(header -> header.isTransactional() && !header.isControl())
                .count();
    }

    void giveUp(DamagedRange range) {
        givenUp.set((int) range.startOffset(), (int) range.endOffset());
    }

    /** Excuses a producer's records between two offsets, because the operator was told that they count as aborted. */
    void giveUpTransaction(long producerId, long from, long below) {
        batches.subMap(from, below).values().stream()
                .map(SimBatch::header)
                .filter(header -> header.producerId() == producerId)
                .forEach(header -> givenUp.set((int) header.baseOffset(), (int) header.nextOffset()));
    }

    private boolean isGivenUp(long offset) {
        return givenUp.get((int) offset);
    }

    boolean isVisible(String payload) {
        return visible.containsKey(offsetsByPayload.getOrDefault(payload, -1L));
    }

    void acknowledged(String payload, long offset) {
        if (offsetsByPayload.getOrDefault(payload, -1L) != offset) {
            throw Invariant.P2.broken(
                    payload + " is acknowledged at " + offset + ", and committed at " + offsetsByPayload.get(payload));
        }
    }

    /** Checks a read of committed records from an offset, adds its records to a list, and returns the next offset. */
    long read(
            Object source,
            long from,
            List<ByteBuffer> slices,
            Predicate<BatchHeader> isAborted,
            List<KeyedRecord> records) {
        long next = from;
        Set<KeyedRecord> served = new LinkedHashSet<>();
        for (ByteBuffer slice : slices) {
            int at = slice.position();
            while (at < slice.limit()) {
                BatchHeader header = BatchHeader.read(slice, at);
                if (header.nextOffset() > end
                        || header.leaderEpoch()
                                != batches.floorEntry(header.lastOffset())
                                        .getValue()
                                        .header()
                                        .leaderEpoch()) {
                    throw Invariant.P4.broken(source + " serves " + header + ", which is not committed");
                }
                if (!isAborted.test(header)) {
                    served.addAll(KeyedRecord.decode(slice.slice(at, header.sizeBytes())));
                }
                next = header.nextOffset();
                at += header.sizeBytes();
            }
        }
        served.removeIf(record -> record.offset() < from);
        served.forEach(record -> requireVisible(source, record));
        for (KeyedRecord record : visible.subMap(from, next).values()) {
            boolean mayBeCompacted =
                    isCompacted && (record.isTombstone() || newestByKey.get(record.key()) > record.offset());
            if (!served.contains(record) && !mayBeCompacted && !isGivenUp(record.offset())) {
                throw Invariant.DAMAGE_NOT_SKIPPED.broken(source + " skips " + record);
            }
        }
        records.addAll(served);
        return next;
    }

    private void requireVisible(Object source, KeyedRecord record) {
        KeyedRecord expected = visible.get(record.offset());
        if (!record.equals(expected)) {
            throw (expected == null ? Invariant.NO_ABORTED_READ : Invariant.P4)
                    .broken(source + " serves " + record + ", not " + expected);
        }
    }

    /** Checks that the records of a whole replica have no value whose tombstone is gone. */
    void requireNoDeletedKey(Object source, List<KeyedRecord> records) {
        Map<String, KeyedRecord> table = new HashMap<>();
        records.forEach(record -> table.put(record.key(), record));
        table.forEach((key, last) -> {
            long newest = newestByKey.get(key);
            if (!last.isTombstone() && last.offset() < newest && !isGivenUp(newest)) {
                throw Invariant.C2.broken(source + " has " + last + ", which was deleted at offset " + newest);
            }
        });
    }
}
