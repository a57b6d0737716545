package io.lograft.broker.queue.partition;

import com.google.protobuf.ByteString;
import io.lograft.broker.queue.QueueClockReading;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.record.DecodedRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Computes a queue partition's status for operators, and lists the records that block others. It iterates over all
 * unfinished records that the partition tracks.
 */
final class QueueStatusReporter {
    private static final int BLOCKING_RECORDS_MAX = 20;
    private static final int KEY_BYTES_MAX = 1024;

    private record Candidate(OpenQueueRecord record, long behind) {
        static final Comparator<Candidate> LEAST_FIRST = Comparator.comparingLong(Candidate::behind)
                .thenComparingInt(candidate -> candidate.record().attempts)
                .thenComparingLong(candidate -> -candidate.record().offset);
    }

    private final QueuePartitionLogView log;
    private final QueueRecordStateTracker unfinished;
    private final QueueLogScanner scan;

    QueueStatusReporter(QueuePartitionLogView log, QueueRecordStateTracker unfinished, QueueLogScanner scan) {
        this.log = log;
        this.unfinished = unfinished;
        this.scan = scan;
    }

    QueuePartitionReport status(String blockedReason, long wallMs) {
        OpenQueueRecordLookup records = unfinished.records();
        long dueDelays = dueCount(OpenQueueRecord.State.DELAYED, wallMs);
        long duePauses = dueCount(OpenQueueRecord.State.PAUSED, wallMs);
        long endOffset = Math.max(scan.next, log.endOffset());
        return QueuePartitionReport.newBuilder()
                .setStartOffset(startOffset())
                .setEndOffset(endOffset)
                .setReady(unfinished.readyCount()
                        + dueDelays
                        + duePauses
                        + log.gaps().countBetween(scan.next, endOffset))
                .setLeased(records.count(OpenQueueRecord.State.LEASED))
                .setWaiting(records.count(OpenQueueRecord.State.PAUSED) - duePauses)
                .setDelayed(records.count(OpenQueueRecord.State.DELAYED) - dueDelays)
                .setBehind(records.count(OpenQueueRecord.State.QUEUED)
                        + unfinished.lanes().behindRecordCount())
                .setDying(records.count(OpenQueueRecord.State.DYING))
                .setDead(unfinished.deadCount())
                .setExpired(unfinished.expiredCount())
                .setOldestAgeMs(Math.max(0, wallMs - oldestSinceMs(wallMs)))
                .setObstacle(blockedReason)
                .setUnreadableDelays(scan.unreadableDelays)
                .build();
    }

    private long dueCount(OpenQueueRecord.State state, long wallMs) {
        return unfinished.due(wallMs).filter(record -> record.state() == state).count();
    }

    long startOffset() {
        OpenQueueRecord first = unfinished.records().from(0);
        return Math.min(first == null ? scan.next : first.offset, openOrFinishedBelow());
    }

    /** The records of a key that is behind are only counted, so any record from there on may be one of them. */
    private long openOrFinishedBelow() {
        QueueKeyBacklog behind = unfinished.lanes().furthestBehind();
        return behind == null ? scan.next : behind.searchFrom;
    }

    UnfinishedQueueRecords unfinishedRecords(int entriesMax) {
        List<UnfinishedQueueRecords.Entry> entries = new ArrayList<>();
        for (OpenQueueRecord record = unfinished.records().from(0);
                record != null && entries.size() <= entriesMax;
                record = unfinished.records().from(record.offset + 1)) {
            entries.add(UnfinishedQueueRecords.Entry.of(record.offset, record.keyHash, record.attempts, record.dueMs));
        }
        return UnfinishedQueueRecords.of(entries, openOrFinishedBelow(), entriesMax);
    }

    /** A delayed record is as old as its due time, and any other as its batch. */
    private long oldestSinceMs(long wallMs) {
        OpenQueueRecord first = unfinished.records().from(0);
        while (first != null && first.state() == OpenQueueRecord.State.DELAYED) {
            first = unfinished.records().from(first.offset + 1);
        }
        long firstSinceMs = first != null && first.attempts == 0 && first.dueMs != 0
                ? first.dueMs
                : log.timestampAt(first == null ? scan.next : first.offset);
        return Math.min(firstSinceMs < 0 ? wallMs : firstSinceMs, unfinished.nextDueMs());
    }

    List<QueuePartitionReport.Unfinished> blockingRecords(
            Predicate<OpenQueueRecord> isSelected, QueueClockReading time) {
        PriorityQueue<Candidate> worst = new PriorityQueue<>(Candidate.LEAST_FIRST);
        Set<QueueKeyBacklog> seen = new HashSet<>();
        unfinished.records().forEach(record -> {
            long behind = record.lane == null ? 0 : record.lane.unfinishedCount() - 1;
            if (isSelected.test(record) && (behind == 0 || seen.add(record.lane))) {
                worst.add(new Candidate(record, behind));
                if (worst.size() > BLOCKING_RECORDS_MAX) {
                    worst.poll();
                }
            }
        });
        return worst.stream()
                .sorted(Candidate.LEAST_FIRST.reversed())
                .map(candidate -> describe(candidate.record(), candidate.behind(), time))
                .toList();
    }

    private QueuePartitionReport.Unfinished describe(OpenQueueRecord record, long behind, QueueClockReading time) {
        String cause = switch (record.state()) {
            case LEASED -> "LEASED";
            case DYING -> "DYING";
            case PAUSED -> record.dueMs > time.wallMs() ? "WAITING" : "READY";
            case DELAYED -> record.dueMs > time.wallMs() ? "DELAYED" : "READY";
            case READY, QUEUED, DONE -> "READY";
        };
        QueueLeaseTracker.Lease lease = record.lease;
        QueuePartitionReport.Unfinished.Builder described = QueuePartitionReport.Unfinished.newBuilder()
                .setOffset(record.offset)
                .setCause(cause)
                .setAttempts(record.attempts)
                .setMember(lease == null ? "" : lease.holder.member())
                .setSinceMs(lease == null ? 0 : lease.sinceWallMs)
                .setUntilMs(lease == null ? record.dueMs : time.wallMs() + lease.endMs - time.nowMs())
                .setBehind(behind)
                .setReason(record.reason);
        keyAt(record.offset).ifPresent(described::setKey);
        return described.build();
    }

    private Optional<ByteString> keyAt(long offset) {
        return log.batchAt(offset)
                .map(batch -> batch.records(Set.of(offset)).get(offset))
                .map(DecodedRecord::key)
                .map(key -> ByteString.copyFrom(key, 0, Math.min(key.length, KEY_BYTES_MAX)));
    }
}
