package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.AcquireLimits;
import io.lograft.broker.queue.DeadLetter;
import io.lograft.broker.queue.DeadLetterRedriveProgress;
import io.lograft.broker.queue.DeadRecordReference;
import io.lograft.broker.queue.ParsedDeadLetter;
import io.lograft.broker.queue.QueueAdminResult;
import io.lograft.broker.queue.QueueClockReading;
import io.lograft.broker.queue.QueueDeliverySettings;
import io.lograft.broker.queue.QueueKeyHasher;
import io.lograft.broker.queue.QueueLeaseGrant;
import io.lograft.broker.queue.QueueLeaseHolder;
import io.lograft.broker.queue.QueueOffsetRange;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.RedriveCounts;
import io.lograft.broker.queue.SelectedDeadLetters;
import io.lograft.broker.queue.UnfinishedQueueRecords;
import io.lograft.model.Amount;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.QueuePartitionReport;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The state machine of one partition of a queue at the partition's leader, like Kafka's {@code SharePartition}. It
 * decides which worker gets which record, and what is persisted.
 *
 * <p>Does no I/O and reads no clock. Whenever time has advanced, the caller must call {@link #tick} before any other
 * method. The caller also does the writing: it takes the state to persist from {@link #beginWrite} when a write is due,
 * and the records for the dead-letter topic from {@link #nextDeadLetters}. Owned by one thread.
 */
public final class QueuePartitionCore {
    private static final int WRITE_BYTES = 1 << 20;
    private static final int RECLAIM_STEPS_MAX = 256;

    private final QueuePartitionLogView log;
    private final QueueDirtyPageTracker changes = new QueueDirtyPageTracker();
    private final QueueRecordStateTracker unfinished;
    private final QueueLeaseTracker leases = new QueueLeaseTracker();
    private final QueueLogScanner scan;
    private final QueueRecordExpirer expiry;
    private final PendingDeadLetterTracker deadLetters;
    private final QueueSettlementHandler settlementHandler;
    private final QueueStatusReporter statusReporter;
    private final RedriveRecordReopener reopener;
    private final RedriveDeduplicator redriven;
    private QueueDeliverySettings policy;
    private long memoryRecordsMax = Long.MAX_VALUE;

    /** Counts calls of {@link #prepareRecords}, so that each source of records comes first in turn. */
    private int turn;

    private boolean isCutShort;
    private boolean hasOwnProgress;

    /** Records that left their leases in changes that are not stored yet, and how many of them the running write has. */
    private int unstoredCount;

    private int writingCount;

    /** Loads persisted state. Throws as {@link QueueStateHeader#decode} does. */
    public QueuePartitionCore(
            QueuePartitionLogView log,
            QueueDeliverySettings policy,
            QueueStateHeader head,
            SortedMap<Long, ByteBuffer> pages) {
        this.log = log;
        hasOwnProgress = head.hasOwnProgress();
        unfinished = new QueueRecordStateTracker(changes, head.deadCount(), head.expiredCount());
        scan = new QueueLogScanner(log, unfinished, changes, head);
        expiry = new QueueRecordExpirer(unfinished, changes, scan);
        deadLetters = new PendingDeadLetterTracker(log, unfinished, changes, () -> this.policy, head);
        settlementHandler = new QueueSettlementHandler(log, unfinished, leases, deadLetters, () -> this.policy);
        statusReporter = new QueueStatusReporter(log, unfinished, scan);
        reopener = new RedriveRecordReopener(log, unfinished, changes, scan);
        redriven = new RedriveDeduplicator(unfinished, reopener);
        configure(policy, Long.MAX_VALUE);
        pages.forEach((number, bytes) -> QueueStatePageCodec.decode(number, bytes.duplicate(), unfinished));
        changes.clearScanned();
        settlementHandler.noteLoaded();
    }

    /** Sets the queue's settings, and how many open records the broker has memory for. */
    public void configure(QueueDeliverySettings newer, long recordsMax) {
        policy = newer;
        memoryRecordsMax = recordsMax;
        scan.openMax = (int) Math.min(newer.openMax(), recordsMax);
    }

    /** Forgets the offsets from this one on: an unclean election has removed their records, and others will get them. */
    public void truncateTo(long offset) {
        if (offset >= scan.next) {
            return;
        }
        scan.next = offset;
        scan.lastEpoch = -1;
        for (OpenQueueRecord record = unfinished.records().from(offset);
                record != null;
                record = unfinished.records().from(offset)) {
            // Only the same write as the head's keeps a later leader from finding them open above the scan.
            changes.scanned(record.offset);
            unfinished.finish(record);
        }
        unfinished.lanes().searching(offset, QueueKeyBacklog.NOT_BEHIND).forEach(lane -> scan.searched(lane, offset));
        changes.requestWrite();
    }

    /** Ends the leases whose time is up, and returns their offsets by holder. Counts what retention has deleted. */
    public Map<QueueLeaseHolder, List<QueueOffsetRange>> tick(QueueClockReading time) {
        expiry.advanceToStartOf(log);
        if (leases.nextEndMs() > time.nowMs()) {
            return Map.of();
        }
        List<OpenQueueRecord> ended = leases.ended(time.nowMs());
        Map<QueueLeaseHolder, List<QueueOffsetRange>> lost = new LinkedHashMap<>();
        for (OpenQueueRecord record : ended) {
            QueueOffsetRange.append(
                    lost.computeIfAbsent(record.lease.holder, holder -> new ArrayList<>()),
                    record.offset,
                    record.offset);
        }
        settlementHandler.takeBack(ended, "its lease ran out", time.wallMs());
        unstoredCount += ended.size();
        return lost;
    }

    /** In how many milliseconds a lease ends or a record becomes due; Long.MAX_VALUE for never. */
    public long nextEventInMs(QueueClockReading time) {
        long leaseEndMs = leases.nextEndMs();
        long dueMs = unfinished.nextDueMs();
        return Math.min(
                leaseEndMs == Long.MAX_VALUE ? leaseEndMs : leaseEndMs - time.nowMs(),
                dueMs == Long.MAX_VALUE || dueMs <= time.wallMs() ? Long.MAX_VALUE : dueMs - time.wallMs());
    }

    /** Leases records to a worker. */
    public QueueLeaseGrant acquire(QueueLeaseHolder holder, AcquireLimits limits, QueueClockReading time) {
        int wanted = Math.min(limits.recordsMax(), leaseRoom());
        int readyCount = available(wanted, time);
        if (readyCount == 0) {
            return QueueLeaseGrant.NONE;
        }
        AcquireLimits within = limits.withRecordsMax(wanted);
        QueueLeaseTracker.Lease lease = leases.begin(holder, policy.leaseMs(), time);
        QueueLeaseGrant grant = new QueueRecordSelector(
                        log, unfinished, leases, lease, within, policy.retries().attemptsMax())
                .select(time.wallMs());
        // Compaction had removed the records that seemed ready, and there may be more behind them.
        isCutShort |= grant.ranges().isEmpty() && unfinished.readyCount() < readyCount;
        return grant;
    }

    /** Makes about this many records ready, and tells how many of them could be leased now. */
    public int available(int wanted, QueueClockReading time) {
        int room = Math.min(wanted, leaseRoom());
        isCutShort = false;
        return room > 0 && prepareRecords(room, time.wallMs()) ? Math.min(room, unfinished.readyCount()) : 0;
    }

    /**
     * Returns true if the last search for records stopped only to let other work run, and should be repeated at once.
     */
    public boolean isCutShort() {
        return isCutShort;
    }

    /** Work that the store has not confirmed would be repeated after a failover, so it has the same limit as leases. */
    private int leaseRoom() {
        return unstoredCount > policy.leasesMax() ? 0 : Math.max(0, policy.leasesMax() - leasedCount());
    }

    public int leasedCount() {
        return unfinished.records().count(OpenQueueRecord.State.LEASED);
    }

    /** Returns false while nothing may be leased. */
    private boolean prepareRecords(int wanted, long wallMs) {
        if (!expiry.advanceToStartOf(log) || !scan.applyRules(policy.rules(), wallMs)) {
            return false;
        }
        turn = (turn + 1) % 2;
        // A refill comes first in any case: without it the scan would run on, and leave ever more keys behind.
        isCutShort = scan.refill(wallMs);
        if (turn == 0) {
            isCutShort |= scan.scan(wanted, wallMs);
        }
        unfinished.wakeDue(wanted, QueueLogScanner.BUDGET, wallMs);
        if (turn != 0) {
            isCutShort |= scan.scan(wanted, wallMs);
        }
        isCutShort |= unfinished.readyCount() < wanted && unfinished.nextDueMs() <= wallMs;
        return true;
    }

    /** Applies a worker's settlements. The response must wait for {@link #awaitedChange}. */
    public QueueSettleResult settle(
            QueueLeaseHolder holder, List<QueueSettlement> settlements, QueueClockReading time) {
        int before = leasedCount();
        QueueSettleResult settled = settlementHandler.settle(holder, settlements, time);
        hasOwnProgress |= leasedCount() < before;
        unstoredCount += changes.isUrgent() ? before - leasedCount() : 0;
        return settled;
    }

    /** Leases the records that the worker had from a former leader, if no other worker has got them since. */
    public QueueSettleResult reclaim(QueueLeaseHolder holder, List<QueueOffsetRange> ranges, QueueClockReading time) {
        Optional<QueueSettleResult> malformed = QueueSettlementHandler.checkRanges(ranges);
        if (malformed.isPresent() || ranges.isEmpty()) {
            return malformed.orElse(QueueSettleResult.OK);
        }
        if (!prepareRecords(1, time.wallMs())) {
            return new QueueSettleResult(ErrorCode.NONE, "", ranges);
        }
        // A delivery is not stored, so the former leader may have scanned further than this one knows.
        boolean isMore = true;
        for (int step = 0; step < RECLAIM_STEPS_MAX && isMore; step++) {
            long before = scan.next;
            if (before <= ranges.getLast().last()) {
                scan.scan(unfinished.readyCount() + QueueLogScanner.BUDGET, time.wallMs());
            }
            isMore = scan.refill(time.wallMs()) || scan.next > before;
        }
        QueueLeaseTracker.Lease lease = leases.begin(holder, policy.leaseMs(), time);
        List<QueueOffsetRange> lost = new ArrayList<>();
        ranges.forEach(range -> settlementHandler.visit(range, record -> reclaim(record, lease, time.wallMs()), lost));
        return new QueueSettleResult(ErrorCode.NONE, "", lost);
    }

    private boolean reclaim(OpenQueueRecord record, QueueLeaseTracker.Lease lease, long wallMs) {
        boolean waits =
                record.state() == OpenQueueRecord.State.PAUSED || record.state() == OpenQueueRecord.State.DELAYED;
        if (waits && record.dueMs <= wallMs) {
            unfinished.wake(record);
        }
        QueueKeyBacklog lane = record.lane;
        boolean followsOwn =
                lane != null && lane.leasedCount > 0 && lease.holder.equals(lane.holder) && lane.next() == record;
        if ((record.state() == OpenQueueRecord.State.READY || followsOwn) && leasedCount() < policy.leasesMax()) {
            unfinished.lease(record, lease.holder);
        } else if (!QueueSettlementHandler.isHeld(record, lease.holder)) {
            return false;
        }
        leases.add(lease, record);
        return true;
    }

    /** Takes back the records of a session that has ended. */
    public void release(QueueLeaseHolder holder, QueueClockReading time) {
        List<OpenQueueRecord> held = leases.heldBy(holder);
        settlementHandler.takeBack(held, "its worker left without settling it", time.wallMs());
        unstoredCount += held.size();
    }

    /** The number of a change after which everything that was settled so far is stored. */
    public long awaitedChange() {
        return changes.awaited();
    }

    public boolean isStored(long change) {
        return changes.isStored(change);
    }

    /** Returns true if a response, a key or the scan waits for a write. */
    public boolean isWriteUrgent() {
        return changes.isUrgent();
    }

    /**
     * Returns true if the queue's state has unwritten changes. Writing them would save a later leader some scanning of
     * the log.
     */
    public boolean hasChanges() {
        return !changes.isEmpty();
    }

    /** Takes the next write. There is one at a time, and it is repeated unchanged until it is {@link #stored}. */
    public QueueStateWrite beginWrite() {
        SortedMap<Long, byte[]> pages = new TreeMap<>();
        long change = changes.take(page -> QueueStatePageCodec.encode(page, unfinished), WRITE_BYTES, pages);
        writingCount = unstoredCount;
        QueueStateHeader head = new QueueStateHeader(
                scan.next,
                scan.lastEpoch,
                scan.rules,
                deadLetters.lastSequence,
                unfinished.deadCount(),
                unfinished.expiredCount(),
                deadLetters.partition,
                hasOwnProgress);
        return new QueueStateWrite(head, pages, redriven.positions(), change);
    }

    public void stored(QueueStateWrite write) {
        changes.confirm(write.change());
        unstoredCount = changes.isUrgent() ? unstoredCount - writingCount : 0;
        unfinished.lanes().freeStored();
        deadLetters.noteStored();
    }

    /**
     * Returns the next batch of dead letters to write. They are returned again until they are
     * {@link #deadLettersWritten}.
     */
    public List<DeadLetter> nextDeadLetters(int countMax) {
        return deadLetters.next(countMax);
    }

    /**
     * The partition of their topic that the next letters go to; empty until a write is stored. It is the source's number
     * modulo the count, unless the topic has grown since they may have been sent.
     */
    public OptionalInt routeDeadLetters(List<DeadLetter> letters, int sourcePartition, int partitionCount) {
        return deadLetters.route(letters, sourcePartition, partitionCount);
    }

    public void deadLettersWritten(long lastSequence) {
        deadLetters.written(lastSequence);
    }

    /** Renumbers a dead letter because the topic has later sequences, but not this one. */
    public void deadLetterSkipped(long sequence) {
        deadLetters.renumber(sequence);
    }

    /** Lets later letters pass one that is too large. Its record stays, and waits for {@link #retryDeadLetters}. */
    public void setDeadLetterAside(long sequence) {
        deadLetters.setAside(sequence);
    }

    public boolean hasDeadLettersAside() {
        return deadLetters.hasAnyAside();
    }

    public void retryDeadLetters() {
        deadLetters.retryAll();
    }

    /** Turns some more of the unfinished records below an offset into dead letters, and returns how many. Leased ones stay. */
    public int giveUpBelow(long offset, QueueClockReading time) {
        return !policy.deadLetterTopic().isEmpty() && prepareRecords(1, time.wallMs())
                ? expiry.giveUpBelow(offset, deadLetters, time.wallMs())
                : 0;
    }

    /** Returns the offset below which every record is finished. */
    public long startOffset() {
        return statusReporter.startOffset();
    }

    /** Loads the persisted {@link QueueStateWrite#redriven} progress. */
    public void loadRedriven(Map<PartitionId, DeadLetterRedriveProgress> stored) {
        redriven.load(stored);
    }

    /**
     * Offers the records of dead letters again, with no attempt counted. The response must wait for
     * {@link #awaitedChange}. Returns empty, and changes nothing, if a record cannot be read or opened yet.
     *
     * @param letters in their order in the partition {@code from}, with none of this partition left out
     */
    public Optional<RedriveCounts> redrive(
            PartitionId from,
            List<ParsedDeadLetter> letters,
            DeadRecordReference.Origin origin,
            QueueClockReading time) {
        prepareRecords(1, time.wallMs());
        hasOwnProgress = true;
        return redriven.take(from, letters, origin, time.wallMs());
    }

    /**
     * Returns false if the partition would have to track more than {@link DeadLetterRedriveProgress#CHOSEN_MAX}
     * individually redriven dead letters.
     */
    public boolean canTrack(SelectedDeadLetters chosen) {
        return redriven.canTrack(chosen);
    }

    /**
     * Redrives only the selected dead letters. Unlike {@link #redrive}, it leaves those before and between them for
     * later. Call {@link #canTrack} first.
     */
    public Optional<RedriveCounts> redriveChosen(
            SelectedDeadLetters chosen, DeadRecordReference.Origin origin, QueueClockReading time) {
        prepareRecords(1, time.wallMs());
        hasOwnProgress = true;
        return redriven.take(chosen, origin, time.wallMs());
    }

    /** Returns the number of open records plus the number of keys that are behind. */
    public int openCount() {
        return unfinished.size();
    }

    /**
     * Returns the partition's status. {@code shellBlockedReason} is the shell's reason why the partition is blocked, or
     * empty.
     */
    public QueuePartitionReport status(String shellBlockedReason, QueueClockReading time) {
        // Markers and empty batches at the scan's place are no lag.
        prepareRecords(1, time.wallMs());
        return statusReporter.status(
                shellBlockedReason.isEmpty() ? blockedReason() : shellBlockedReason, time.wallMs());
    }

    /** Names the first record that has used up its attempts and is kept for lack of a dead-letter topic, or is empty. */
    public String sparedReason() {
        return settlementHandler
                .firstSpared()
                .map(
                        record -> "offset " + record.offset + " has failed " + Amount.of(record.attempts, "attempt")
                                + " and has lost its worker, so it is tried again after ever longer pauses."
                                + " Fix the worker. With a dead-letter topic, which lograft queue alter --dead-letter sets, its next failure ends it")
                .orElse("");
    }

    private String blockedReason() {
        if (leasedCount() >= policy.leasesMax()) {
            return leasedCount() + " records are leased, and share.partition.max.record.locks allows no more";
        }
        if (scan.isAtLimit() && scan.next < log.endOffset()) {
            return openCount() + " records and keys are unfinished, and "
                    + (memoryRecordsMax < policy.openMax()
                            ? "the broker's heap allows"
                            : "share.partition.max.open.records allows")
                    + " no more; later records wait in the log";
        }
        return scan.rules.equals(policy.rules())
                ? ""
                : "the new order, delay or isolation applies once no key is behind";
    }

    /** Runs an explain, retry or redrive command. Other commands only return the status. */
    public QueueAdminResult run(
            QueuePartitionAdminOperation command, String shellBlockedReason, QueueClockReading time) {
        Optional<ByteBuffer> key = switch (command) {
            case QueuePartitionAdminOperation.Explain explain -> explain.key();
            case QueuePartitionAdminOperation.Retry retry -> retry.key();
            default -> Optional.empty();
        };
        prepareRecords(1, time.wallMs());
        if (key.isPresent() && !unfinished.isOrdered()) {
            return QueueAdminResult.refused(ErrorCode.INVALID_REQUEST, "only a queue with share.order=key tracks keys");
        }
        long keyHash = key.map(QueueKeyHasher::of).orElse(QueueKeyHasher.UNKNOWN);
        Predicate<OpenQueueRecord> isSelected = record -> key.isEmpty() || record.keyHash == keyHash;
        long changedCount = switch (command) {
            case QueuePartitionAdminOperation.Retry retry -> endPauses(isSelected);
            case QueuePartitionAdminOperation.Redrive redrive -> reopener.reopen(redrive.offsets(), time.wallMs());
            default -> 0;
        };
        if (changedCount < 0) {
            return QueueAdminResult.refused(
                    ErrorCode.BUSY,
                    shellBlockedReason.isEmpty() ? "the records cannot be read or stored yet" : shellBlockedReason);
        }
        hasOwnProgress |= changedCount > 0;
        List<QueuePartitionReport.Unfinished> blockingRecords = command instanceof QueuePartitionAdminOperation.Explain
                ? statusReporter.blockingRecords(isSelected, time)
                : List.of();
        QueuePartitionReport status = status(shellBlockedReason, time).toBuilder()
                .addAllHoldups(blockingRecords)
                .setChangedCount(changedCount)
                .build();
        UnfinishedQueueRecords left = command instanceof QueuePartitionAdminOperation.ListUnfinished
                ? statusReporter.unfinishedRecords(UnfinishedQueueRecords.MIRRORED_ENTRIES_MAX)
                : UnfinishedQueueRecords.allFrom(status.getStartOffset());
        return new QueueAdminResult(ErrorCode.NONE, "", status, hasOwnProgress, left);
    }

    private long endPauses(Predicate<OpenQueueRecord> isSelected) {
        List<OpenQueueRecord> paused = unfinished
                .due(Long.MAX_VALUE)
                .filter(record -> record.state() == OpenQueueRecord.State.PAUSED && isSelected.test(record))
                .toList();
        for (OpenQueueRecord record : paused) {
            unfinished.wake(record);
            unfinished.noteChanged(record);
        }
        return paused.size();
    }
}
