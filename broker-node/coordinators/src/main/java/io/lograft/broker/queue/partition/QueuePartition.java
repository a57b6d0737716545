package io.lograft.broker.queue.partition;

import io.lograft.broker.queue.Allowance;
import io.lograft.broker.queue.ChosenLetters;
import io.lograft.broker.queue.DeadLetter;
import io.lograft.broker.queue.DeadRecord;
import io.lograft.broker.queue.Grant;
import io.lograft.broker.queue.Holdup;
import io.lograft.broker.queue.KeyHashes;
import io.lograft.broker.queue.LeaseHolder;
import io.lograft.broker.queue.Letter;
import io.lograft.broker.queue.LetterProgress;
import io.lograft.broker.queue.LettersTaken;
import io.lograft.broker.queue.OffsetSpan;
import io.lograft.broker.queue.QueueCommand;
import io.lograft.broker.queue.QueuePolicy;
import io.lograft.broker.queue.QueueReport;
import io.lograft.broker.queue.QueueStatus;
import io.lograft.broker.queue.QueueTime;
import io.lograft.broker.queue.Settled;
import io.lograft.broker.queue.Settlement;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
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
 * The state machine of one queue partition at its leader, like Kafka's {@code SharePartition}. It decides which worker
 * gets which record, and what is persisted.
 *
 * <p>Its shell calls {@link #tick} before anything else that happens at a new time. Afterwards it takes a
 * {@link #beginWrite write} if one is due, and the {@link #nextDeadLetters dead letters}. Pure, and owned by one
 * thread.
 */
public final class QueuePartition {
    private static final int WRITE_BYTES = 1 << 20;
    private static final int RECLAIM_STEPS_MAX = 256;

    private final QueueLog log;
    private final UnstoredChanges changes = new UnstoredChanges();
    private final Unfinished unfinished;
    private final Leases leases = new Leases();
    private final LogScan scan;
    private final Expiry expiry;
    private final DeadLetters deadLetters;
    private final Settling settling;
    private final Explanation explanation;
    private final Reopening reopening;
    private final RedrivenLetters redriven;
    private QueuePolicy policy;
    private long memoryRecordsMax = Long.MAX_VALUE;

    /** Counts calls of {@link #supply}, so that each source of records comes first in turn. */
    private int turn;

    private boolean isCutShort;

    /** Records that left their leases in changes that are not stored yet, and how many of them the running write has. */
    private int unstoredCount;

    private int writingCount;

    /** Loads persisted state. Throws as {@link QueueHead#decode} does. */
    public QueuePartition(QueueLog log, QueuePolicy policy, QueueHead head, SortedMap<Long, ByteBuffer> pages) {
        this.log = log;
        unfinished = new Unfinished(changes, head.deadCount(), head.expiredCount());
        scan = new LogScan(log, unfinished, changes, head);
        expiry = new Expiry(unfinished, changes, scan);
        deadLetters = new DeadLetters(log, unfinished, changes, () -> this.policy, head);
        settling = new Settling(log, unfinished, leases, deadLetters, () -> this.policy);
        explanation = new Explanation(log, unfinished, scan);
        reopening = new Reopening(log, unfinished, changes, scan);
        redriven = new RedrivenLetters(unfinished, reopening);
        configure(policy, Long.MAX_VALUE);
        pages.forEach((number, bytes) -> PageCodec.decode(number, bytes.duplicate(), unfinished));
        changes.forget();
    }

    /** Sets the queue's settings, and how many open records the broker has memory for. */
    public void configure(QueuePolicy newer, long recordsMax) {
        policy = newer;
        memoryRecordsMax = recordsMax;
        scan.openMax = (int) Math.min(newer.openMax(), recordsMax);
    }

    /** Forgets the offsets from this one on: an unclean election has removed their records, and others will get them. */
    public void cutAt(long offset) {
        if (offset >= scan.next) {
            return;
        }
        scan.next = offset;
        scan.lastEpoch = -1;
        for (OpenRecord record = unfinished.records().from(offset);
                record != null;
                record = unfinished.records().from(offset)) {
            // Only the same write as the head's keeps a later leader from finding them open above the scan.
            changes.scanned(record.offset);
            unfinished.finish(record);
        }
        unfinished.lanes().searching(offset, KeyLane.NOT_BEHIND).forEach(lane -> scan.searched(lane, offset));
        changes.await();
    }

    /** Ends the leases whose time is up, and returns their offsets by holder. Counts what retention has deleted. */
    public Map<LeaseHolder, List<OffsetSpan>> tick(QueueTime time) {
        expiry.advanceToStartOf(log);
        if (leases.nextEndMs() > time.nowMs()) {
            return Map.of();
        }
        List<OpenRecord> ended = leases.ended(time.nowMs());
        Map<LeaseHolder, List<OffsetSpan>> lost = new LinkedHashMap<>();
        for (OpenRecord record : ended) {
            OffsetSpan.append(
                    lost.computeIfAbsent(record.lease.holder, holder -> new ArrayList<>()),
                    record.offset,
                    record.offset);
        }
        settling.takeBack(ended, "its lease ran out", time.wallMs());
        unstoredCount += ended.size();
        return lost;
    }

    /** In how many milliseconds a lease ends or a record becomes due; Long.MAX_VALUE for never. */
    public long nextEventInMs(QueueTime time) {
        long leaseEndMs = leases.nextEndMs();
        long dueMs = unfinished.nextDueMs();
        return Math.min(
                leaseEndMs == Long.MAX_VALUE ? leaseEndMs : leaseEndMs - time.nowMs(),
                dueMs == Long.MAX_VALUE || dueMs <= time.wallMs() ? Long.MAX_VALUE : dueMs - time.wallMs());
    }

    /** Leases records to a worker. */
    public Grant acquire(LeaseHolder holder, Allowance allowance, QueueTime time) {
        int wanted = Math.min(allowance.recordsMax(), leaseRoom());
        int readyCount = available(wanted, time);
        if (readyCount == 0) {
            return Grant.NONE;
        }
        Allowance within = allowance.withRecordsMax(wanted);
        Leases.Lease lease = leases.begin(holder, policy.leaseMs(), time);
        Grant grant = new Picking(
                        log, unfinished, leases, lease, within, policy.retries().attemptsMax())
                .pick(time.wallMs());
        // Compaction had removed the records that seemed ready, and there may be more behind them.
        isCutShort |= grant.spans().isEmpty() && unfinished.readyCount() < readyCount;
        return grant;
    }

    /** Makes about this many records ready, and tells how many of them could be leased now. */
    public int available(int wanted, QueueTime time) {
        int room = Math.min(wanted, leaseRoom());
        isCutShort = false;
        return room > 0 && supply(room, time.wallMs()) ? Math.min(room, unfinished.readyCount()) : 0;
    }

    /** True if the last search for records stopped only to let other work run, and should be repeated at once. */
    public boolean isCutShort() {
        return isCutShort;
    }

    /** Work that the store has not confirmed would be repeated after a failover, so it has the same limit as leases. */
    private int leaseRoom() {
        return unstoredCount > policy.leasesMax() ? 0 : Math.max(0, policy.leasesMax() - leasedCount());
    }

    public int leasedCount() {
        return unfinished.records().count(OpenRecord.State.LEASED);
    }

    /** Returns false while nothing may be leased. */
    private boolean supply(int wanted, long wallMs) {
        if (!expiry.advanceToStartOf(log) || !scan.follow(policy.rules(), wallMs)) {
            return false;
        }
        turn = (turn + 1) % 2;
        // A refill comes first in any case: without it the scan would run on, and leave ever more keys behind.
        isCutShort = scan.refill(wallMs);
        if (turn == 0) {
            isCutShort |= scan.scan(wanted, wallMs);
        }
        unfinished.wakeDue(wanted, LogScan.BUDGET, wallMs);
        if (turn != 0) {
            isCutShort |= scan.scan(wanted, wallMs);
        }
        isCutShort |= unfinished.readyCount() < wanted && unfinished.nextDueMs() <= wallMs;
        return true;
    }

    /** Applies a worker's settlements. The response must wait for {@link #awaitedChange}. */
    public Settled settle(LeaseHolder holder, List<Settlement> settlements, QueueTime time) {
        int before = leasedCount();
        Settled settled = settling.settle(holder, settlements, time);
        unstoredCount += changes.isUrgent() ? before - leasedCount() : 0;
        return settled;
    }

    /** Leases the records that the worker had from a former leader, if no other worker has got them since. */
    public Settled reclaim(LeaseHolder holder, List<OffsetSpan> spans, QueueTime time) {
        Optional<Settled> malformed = Settling.checkSpans(spans);
        if (malformed.isPresent() || spans.isEmpty()) {
            return malformed.orElse(Settled.OK);
        }
        if (!supply(1, time.wallMs())) {
            return new Settled(ErrorCode.NONE, "", spans);
        }
        // A delivery is not stored, so the former leader may have scanned further than this one knows.
        boolean isMore = true;
        for (int step = 0; step < RECLAIM_STEPS_MAX && isMore; step++) {
            long before = scan.next;
            if (before <= spans.getLast().last()) {
                scan.scan(unfinished.readyCount() + LogScan.BUDGET, time.wallMs());
            }
            isMore = scan.refill(time.wallMs()) || scan.next > before;
        }
        Leases.Lease lease = leases.begin(holder, policy.leaseMs(), time);
        List<OffsetSpan> lost = new ArrayList<>();
        spans.forEach(span -> settling.visit(span, record -> reclaim(record, lease, time.wallMs()), lost));
        return new Settled(ErrorCode.NONE, "", lost);
    }

    private boolean reclaim(OpenRecord record, Leases.Lease lease, long wallMs) {
        boolean waits = record.state() == OpenRecord.State.PAUSED || record.state() == OpenRecord.State.DELAYED;
        if (waits && record.dueMs <= wallMs) {
            unfinished.wake(record);
        }
        KeyLane lane = record.lane;
        boolean followsOwn =
                lane != null && lane.leasedCount > 0 && lease.holder.equals(lane.holder) && lane.next() == record;
        if ((record.state() == OpenRecord.State.READY || followsOwn) && leasedCount() < policy.leasesMax()) {
            unfinished.lease(record, lease.holder);
        } else if (!Settling.isHeld(record, lease.holder)) {
            return false;
        }
        leases.add(lease, record);
        return true;
    }

    /** Takes back the records of a session that has ended. */
    public void release(LeaseHolder holder, QueueTime time) {
        List<OpenRecord> held = leases.heldBy(holder);
        settling.takeBack(held, "its worker left without settling it", time.wallMs());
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

    /** True if a write would save a later leader some scanning. */
    public boolean hasChanges() {
        return !changes.isEmpty();
    }

    /** Takes the next write. There is one at a time, and it is repeated unchanged until it is {@link #stored}. */
    public StateWrite beginWrite() {
        SortedMap<Long, byte[]> pages = new TreeMap<>();
        long change = changes.take(page -> PageCodec.encode(page, unfinished), WRITE_BYTES, pages);
        writingCount = unstoredCount;
        QueueHead head = new QueueHead(
                scan.next,
                scan.lastEpoch,
                scan.rules,
                deadLetters.lastSequence,
                unfinished.deadCount(),
                unfinished.expiredCount(),
                deadLetters.partition);
        return new StateWrite(head, pages, redriven.places(), change);
    }

    public void stored(StateWrite write) {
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
    public int giveUpBelow(long offset, QueueTime time) {
        return !policy.deadLetterTopic().isEmpty() && supply(1, time.wallMs())
                ? expiry.giveUpBelow(offset, deadLetters, time.wallMs())
                : 0;
    }

    /** Returns the offset below which every record is finished. */
    public long startOffset() {
        return explanation.startOffset();
    }

    /** Loads the persisted {@link StateWrite#redriven} progress. */
    public void loadRedriven(Map<PartitionId, LetterProgress> stored) {
        redriven.load(stored);
    }

    /**
     * Offers the records of dead letters again, with no attempt counted. The response must wait for
     * {@link #awaitedChange}. Returns empty, and changes nothing, if a record cannot be read or opened yet.
     *
     * @param letters in their order in the partition {@code from}, with none of this partition left out
     */
    public Optional<LettersTaken> redrive(
            PartitionId from, List<Letter> letters, DeadRecord.Origin origin, QueueTime time) {
        supply(1, time.wallMs());
        return redriven.take(from, letters, origin, time.wallMs());
    }

    /**
     * Returns false if the partition would have to track more than {@link LetterProgress#CHOSEN_MAX} individually
     * redriven dead letters.
     */
    public boolean canRemember(ChosenLetters chosen) {
        return redriven.canRemember(chosen);
    }

    /**
     * Redrives only the selected dead letters. Unlike {@link #redrive}, it leaves those before and between them for
     * later. Call {@link #canRemember} first.
     */
    public Optional<LettersTaken> redriveChosen(ChosenLetters chosen, DeadRecord.Origin origin, QueueTime time) {
        supply(1, time.wallMs());
        return redriven.take(chosen, origin, time.wallMs());
    }

    /** Returns the number of open records plus the number of keys that are behind. */
    public int openCount() {
        return unfinished.size();
    }

    /**
     * Returns the partition's status. {@code outerObstacle} is the shell's reason why the partition is blocked, or
     * empty.
     */
    public QueueStatus status(String outerObstacle, QueueTime time) {
        // Markers and empty batches at the scan's place are no lag.
        supply(1, time.wallMs());
        return explanation.status(outerObstacle.isEmpty() ? obstacle() : outerObstacle, time.wallMs());
    }

    private String obstacle() {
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
    public QueueReport run(QueueCommand command, String outerObstacle, QueueTime time) {
        Optional<ByteBuffer> key = switch (command) {
            case QueueCommand.Explain explain -> explain.key();
            case QueueCommand.Retry retry -> retry.key();
            default -> Optional.empty();
        };
        supply(1, time.wallMs());
        if (key.isPresent() && !unfinished.isOrdered()) {
            return QueueReport.refused(ErrorCode.INVALID_REQUEST, "only a queue with share.order=key tracks keys");
        }
        long keyHash = key.map(KeyHashes::of).orElse(KeyHashes.UNKNOWN);
        Predicate<OpenRecord> isAsked = record -> key.isEmpty() || record.keyHash == keyHash;
        long changedCount = switch (command) {
            case QueueCommand.Retry retry -> endPauses(isAsked);
            case QueueCommand.Redrive redrive -> reopening.reopen(redrive.offsets(), time.wallMs());
            default -> 0;
        };
        if (changedCount < 0) {
            return QueueReport.refused(
                    ErrorCode.BUSY,
                    outerObstacle.isEmpty() ? "the records cannot be read or stored yet" : outerObstacle);
        }
        List<Holdup> holdups = command instanceof QueueCommand.Explain ? explanation.holdups(isAsked, time) : List.of();
        return new QueueReport(ErrorCode.NONE, "", status(outerObstacle, time), holdups, changedCount);
    }

    private long endPauses(Predicate<OpenRecord> isAsked) {
        List<OpenRecord> paused = unfinished
                .due(Long.MAX_VALUE)
                .filter(record -> record.state() == OpenRecord.State.PAUSED && isAsked.test(record))
                .toList();
        for (OpenRecord record : paused) {
            unfinished.wake(record);
            unfinished.noteChanged(record);
        }
        return paused.size();
    }
}
