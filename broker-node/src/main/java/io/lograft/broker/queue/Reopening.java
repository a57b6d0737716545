package io.lograft.broker.queue;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Opens finished records again, for a redrive. Their batches may be in remote storage, and need not fit into memory
 * together. So an attempt asks for all that it lacks, and keeps what it has read for the next attempt.
 */
final class Reopening {
    /** What the log has at an offset. */
    private record Sighting(boolean isPresent, long keyHash, boolean isDelayed) {}

    private final QueueLog log;
    private final Unfinished unfinished;
    private final LogScan scan;

    /** Of the last attempt, if it has failed. */
    private final Map<Long, Sighting> sightings = new HashMap<>();

    Reopening(QueueLog log, Unfinished unfinished, LogScan scan) {
        this.log = log;
        this.unfinished = unfinished;
        this.scan = scan;
    }

    /** Returns how many records were opened. Returns -1, and opens none, if a record cannot be read or stored now. */
    long reopen(List<Long> offsets, long wallMs) {
        List<Long> finished = offsets.stream()
                .distinct()
                .filter(offset ->
                        offset >= log.startOffset() && offset < scan.next && !unfinished.records.isOpen(offset))
                .toList();
        sightings.keySet().retainAll(new HashSet<>(finished));
        finished.stream().filter(offset -> !sightings.containsKey(offset)).forEach(this::look);
        if (sightings.size() < finished.size() || (!finished.isEmpty() && unfinished.changes.isFull())) {
            return -1;
        }
        SortedMap<Long, Long> keyHashes = new TreeMap<>();
        sightings.forEach((offset, record) -> {
            if (record.isPresent() && !isAwaitedByRefill(offset, record)) {
                keyHashes.put(offset, record.keyHash());
            }
        });
        sightings.clear();
        keyHashes.forEach((offset, keyHash) -> unfinished.open(offset, keyHash, 0, wallMs));
        unfinished.changes.await();
        return keyHashes.size();
    }

    private void look(long offset) {
        log.batchAt(offset).ifPresent(batch -> {
            int index = batch.indexFrom(offset);
            sightings.put(
                    offset,
                    batch.contains(offset)
                            ? new Sighting(true, batch.keyHash(index), batch.dueMs(index) != 0)
                            : new Sighting(false, KeyHashes.UNKNOWN, false));
        });
    }

    /** A refill would open such a record a second time. */
    private boolean isAwaitedByRefill(long offset, Sighting record) {
        KeyLane lane = unfinished.lanes.find(record.keyHash());
        return lane != null && offset >= lane.behindFrom && !(scan.rules.hasDelays() && record.isDelayed());
    }
}
