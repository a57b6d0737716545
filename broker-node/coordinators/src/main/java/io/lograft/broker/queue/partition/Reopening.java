package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.DeadRecord;
import io.lograft.broker.queue.KeyHashes;
import io.lograft.broker.queue.QueueBatch;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * Makes a queue's finished records deliverable again, for a redrive. Their batches may be in remote storage, and need
 * not fit into memory together. So each attempt requests all missing batches, and caches what it learned for the next
 * attempt.
 */
final class Reopening {
    /** The result of looking up a record in the log. */
    private record Sighting(boolean isPresent, long keyHash, boolean isDelayed) {}

    private final QueueLog log;
    private final Unfinished unfinished;
    private final UnstoredChanges changes;
    private final LogScan scan;

    /** Lookups cached from the last attempt, if it failed. */
    private final Map<DeadRecord, Sighting> sightings = new HashMap<>();

    Reopening(QueueLog log, Unfinished unfinished, UnstoredChanges changes, LogScan scan) {
        this.log = log;
        this.unfinished = unfinished;
        this.changes = changes;
        this.scan = scan;
    }

    /** Reopens records for a client that gives only their offsets. */
    long reopen(List<Long> offsets, long wallMs) {
        List<DeadRecord> records = offsets.stream()
                .map(offset -> new DeadRecord(offset, Optional.empty()))
                .toList();
        return reopen(records, (record, batch) -> true, wallMs);
    }

    /** Returns how many records were opened. Returns -1, and opens none, if a record cannot be read or stored now. */
    long reopen(List<DeadRecord> records, BiPredicate<DeadRecord, QueueBatch> isMeant, long wallMs) {
        List<DeadRecord> finished = records.stream()
                .distinct()
                .filter(record -> record.offset() >= log.startOffset()
                        && record.offset() < scan.next
                        && !unfinished.records().isOpen(record.offset()))
                .toList();
        sightings.keySet().retainAll(new HashSet<>(finished));
        finished.stream().filter(record -> !sightings.containsKey(record)).forEach(record -> look(record, isMeant));
        if (sightings.size() < finished.size() || (!finished.isEmpty() && changes.isFull())) {
            return -1;
        }
        SortedMap<Long, Long> keyHashes = new TreeMap<>();
        sightings.forEach((record, sighting) -> {
            if (sighting.isPresent() && !isAwaitedByRefill(record.offset(), sighting)) {
                keyHashes.put(record.offset(), sighting.keyHash());
            }
        });
        sightings.clear();
        keyHashes.forEach((offset, keyHash) -> unfinished.open(offset, keyHash, 0, wallMs));
        changes.await();
        return keyHashes.size();
    }

    private void look(DeadRecord record, BiPredicate<DeadRecord, QueueBatch> isMeant) {
        log.batchAt(record.offset()).ifPresent(batch -> {
            int index = batch.indexFrom(record.offset());
            sightings.put(
                    record,
                    batch.contains(record.offset()) && isMeant.test(record, batch)
                            ? new Sighting(true, batch.keyHash(index), batch.dueMs(index, scan.rules) > 0)
                            : new Sighting(false, KeyHashes.UNKNOWN, false));
        });
    }

    /** A refill would open such a record a second time. */
    private boolean isAwaitedByRefill(long offset, Sighting record) {
        KeyLane lane = unfinished.lanes().find(record.keyHash());
        return lane != null && offset >= lane.behindFrom && !(scan.rules.hasDelays() && record.isDelayed());
    }
}
