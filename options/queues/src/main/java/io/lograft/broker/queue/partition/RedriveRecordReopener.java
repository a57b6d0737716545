package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.DeadRecordReference;
import io.lograft.broker.queue.QueueKeyHasher;
import io.lograft.broker.queue.QueueRecordBatchView;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/**
 * Makes a queue's finished records, usually dead-lettered ones, deliverable again (a redrive). The records must first
 * be looked up in the log, but their batches may be in remote storage, and may not fit into memory together. So this
 * can take several attempts: each requests the batches that are still missing, and caches its lookups for the next.
 */
final class RedriveRecordReopener {
    /** The result of looking up a record in the log. */
    private record RecordInfo(boolean isPresent, long keyHash, boolean isDelayed) {}

    private final QueuePartitionLogView log;
    private final QueueRecordStateTracker unfinished;
    private final QueueDirtyPageTracker changes;
    private final QueueLogScanner scan;

    /** Lookups cached from the last attempt, if it failed. */
    private final Map<DeadRecordReference, RecordInfo> recordInfos = new HashMap<>();

    RedriveRecordReopener(
            QueuePartitionLogView log,
            QueueRecordStateTracker unfinished,
            QueueDirtyPageTracker changes,
            QueueLogScanner scan) {
        this.log = log;
        this.unfinished = unfinished;
        this.changes = changes;
        this.scan = scan;
    }

    /** Reopens records for a client that gives only their offsets. */
    long reopen(List<Long> offsets, long wallMs) {
        List<DeadRecordReference> records = offsets.stream()
                .map(offset -> new DeadRecordReference(offset, Optional.empty()))
                .toList();
        return reopen(records, (record, batch) -> true, wallMs);
    }

    /** Returns how many records were opened. Returns -1, and opens none, if a record cannot be read or stored now. */
    long reopen(
            List<DeadRecordReference> records,
            BiPredicate<DeadRecordReference, QueueRecordBatchView> isOriginal,
            long wallMs) {
        List<DeadRecordReference> finished = records.stream()
                .distinct()
                .filter(record -> record.offset() >= log.startOffset()
                        && record.offset() < scan.next
                        && !unfinished.records().isOpen(record.offset()))
                .toList();
        recordInfos.keySet().retainAll(new HashSet<>(finished));
        finished.stream()
                .filter(record -> !recordInfos.containsKey(record))
                .forEach(record -> readInfo(record, isOriginal));
        if (recordInfos.size() < finished.size() || (!finished.isEmpty() && changes.isFull())) {
            return -1;
        }
        SortedMap<Long, Long> keyHashes = new TreeMap<>();
        recordInfos.forEach((record, info) -> {
            if (info.isPresent() && !isAwaitedByRefill(record.offset(), info)) {
                keyHashes.put(record.offset(), info.keyHash());
            }
        });
        recordInfos.clear();
        keyHashes.forEach((offset, keyHash) -> unfinished.open(offset, keyHash, 0, wallMs));
        changes.requestWrite();
        return keyHashes.size();
    }

    private void readInfo(
            DeadRecordReference record, BiPredicate<DeadRecordReference, QueueRecordBatchView> isOriginal) {
        log.batchAt(record.offset()).ifPresent(batch -> {
            int index = batch.indexFrom(record.offset());
            recordInfos.put(
                    record,
                    batch.contains(record.offset()) && isOriginal.test(record, batch)
                            ? new RecordInfo(true, batch.keyHash(index), batch.dueMs(index, scan.rules) > 0)
                            : new RecordInfo(false, QueueKeyHasher.UNKNOWN, false));
        });
    }

    /** A refill would open such a record a second time. */
    private boolean isAwaitedByRefill(long offset, RecordInfo record) {
        QueueKeyBacklog lane = unfinished.lanes().find(record.keyHash());
        return lane != null && offset >= lane.behindFrom && !(scan.rules.hasDelays() && record.isDelayed());
    }
}
