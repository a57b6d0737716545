package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.Holdup;
import io.lograft.broker.queue.QueueStatus;
import io.lograft.broker.queue.QueueTime;
import io.lograft.record.DecodedRecord;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Computes a queue partition's status for operators, and lists the records that block others. Visits all open records.
 */
final class Explanation {
    private static final int HOLDUPS_MAX = 20;

    private record Candidate(OpenRecord record, long behind) {
        static final Comparator<Candidate> LEAST_FIRST = Comparator.comparingLong(Candidate::behind)
                .thenComparingInt(candidate -> candidate.record().attempts)
                .thenComparingLong(candidate -> -candidate.record().offset);
    }

    private final QueueLog log;
    private final Unfinished unfinished;
    private final LogScan scan;

    Explanation(QueueLog log, Unfinished unfinished, LogScan scan) {
        this.log = log;
        this.unfinished = unfinished;
        this.scan = scan;
    }

    QueueStatus status(String obstacle, long wallMs) {
        RecordIndex records = unfinished.records();
        long dueDelays = dueCount(OpenRecord.State.DELAYED, wallMs);
        long duePauses = dueCount(OpenRecord.State.PAUSED, wallMs);
        long endOffset = Math.max(scan.next, log.endOffset());
        return new QueueStatus(
                startOffset(),
                endOffset,
                unfinished.readyCount() + dueDelays + duePauses + log.gaps().countBetween(scan.next, endOffset),
                records.count(OpenRecord.State.LEASED),
                records.count(OpenRecord.State.PAUSED) - duePauses,
                records.count(OpenRecord.State.DELAYED) - dueDelays,
                records.count(OpenRecord.State.QUEUED) + unfinished.lanes().behindRecordCount(),
                records.count(OpenRecord.State.DYING),
                unfinished.deadCount(),
                unfinished.expiredCount(),
                Math.max(0, wallMs - oldestSinceMs(wallMs)),
                obstacle,
                scan.unreadableDelays);
    }

    private long dueCount(OpenRecord.State state, long wallMs) {
        return unfinished.due(wallMs).filter(record -> record.state() == state).count();
    }

    long startOffset() {
        OpenRecord first = unfinished.records().from(0);
        KeyLane behind = unfinished.lanes().furthestBehind();
        return Math.min(first == null ? scan.next : first.offset, behind == null ? scan.next : behind.searchFrom);
    }

    /** A delayed record is as old as its due time, and any other as its batch. */
    private long oldestSinceMs(long wallMs) {
        OpenRecord first = unfinished.records().from(0);
        while (first != null && first.state() == OpenRecord.State.DELAYED) {
            first = unfinished.records().from(first.offset + 1);
        }
        long firstSinceMs = first != null && first.attempts == 0 && first.dueMs != 0
                ? first.dueMs
                : log.timestampAt(first == null ? scan.next : first.offset);
        return Math.min(firstSinceMs < 0 ? wallMs : firstSinceMs, unfinished.nextDueMs());
    }

    List<Holdup> holdups(Predicate<OpenRecord> isAsked, QueueTime time) {
        PriorityQueue<Candidate> worst = new PriorityQueue<>(Candidate.LEAST_FIRST);
        Set<KeyLane> seen = new HashSet<>();
        unfinished.records().forEach(record -> {
            long behind = record.lane == null ? 0 : record.lane.unfinishedCount() - 1;
            if (isAsked.test(record) && (behind == 0 || seen.add(record.lane))) {
                worst.add(new Candidate(record, behind));
                if (worst.size() > HOLDUPS_MAX) {
                    worst.poll();
                }
            }
        });
        return worst.stream()
                .sorted(Candidate.LEAST_FIRST.reversed())
                .map(candidate -> holdup(candidate.record(), candidate.behind(), time))
                .toList();
    }

    private Holdup holdup(OpenRecord record, long behind, QueueTime time) {
        Holdup.Cause cause = switch (record.state()) {
            case LEASED -> Holdup.Cause.LEASED;
            case DYING -> Holdup.Cause.DYING;
            case PAUSED -> record.dueMs > time.wallMs() ? Holdup.Cause.WAITING : Holdup.Cause.READY;
            case DELAYED -> record.dueMs > time.wallMs() ? Holdup.Cause.DELAYED : Holdup.Cause.READY;
            case READY, QUEUED, DONE -> Holdup.Cause.READY;
        };
        Leases.Lease lease = record.lease;
        return new Holdup(
                record.offset,
                keyAt(record.offset),
                cause,
                record.attempts,
                lease == null ? "" : lease.holder.member(),
                lease == null ? 0 : lease.sinceWallMs,
                lease == null ? record.dueMs : time.wallMs() + lease.endMs - time.nowMs(),
                behind,
                record.reason);
    }

    private Optional<ByteBuffer> keyAt(long offset) {
        return log.batchAt(offset)
                .map(batch -> batch.records(Set.of(offset)).get(offset))
                .map(DecodedRecord::key)
                .map(key -> ByteBuffer.wrap(Arrays.copyOf(key, Math.min(key.length, Holdup.KEY_BYTES_MAX))));
    }
}
