package io.lograft.client.core.queue;

import io.lograft.client.core.ClientInvariants;
import io.lograft.client.core.ClientMetadataSnapshot;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The state machine of an SDK queue worker, without I/O. {@code QueueWorkerRuntime} passes it the events of the
 * application and the partition leaders, and calls {@link #poll} when {@link #needsPoll} is true, after a leader's
 * message, and at {@link #nextPollMs}.
 *
 * <ul>
 *   <li>The worker requests as many records as the application waits for, plus what {@link QueuePrefetchEstimator}
 *       allows.
 *   <li>In a queue that is ordered by key, records with the same key are processed one at a time. If one is not
 *       acknowledged, the later ones are released untried.
 *   <li>A record whose processing has not started soon after its arrival is released untried, so that another worker
 *       can take it.
 *   <li>Settlements (acknowledge, retry, reject or release) linger briefly for batching, unless the worker is idle.
 *   <li>A record that may crash its worker runs alone. See {@link PoisonRecordIsolator}.
 * </ul>
 */
public final class QueueWorkerCore<R extends QueueWorkerLease> {
    static final Failure DELIVERED_AGAIN = lost("the record was delivered again");
    static final long UNBEGUN_MS_MAX = 500;
    static final long LINGER_MS = 2;

    private static final Failure EXPIRED = lost("the lease has expired");
    private static final Failure NOT_HELD =
            lost("the lease has ended, or the settlement was stored before a failure and could not be confirmed");
    private static final int LINGERING_MAX = 250;
    private static final long SWEEP_MS = 25;
    private static final long PREFETCH_BYTES_MAX = 16 << 20;

    private final LeaseTracker<R> held = new LeaseTracker<>();
    private final QueueSettlementOutbox<R> outbox = new QueueSettlementOutbox<>(held);
    private final QueueCreditAllocator credit = new QueueCreditAllocator();
    private final PoisonRecordIsolator isolator = new PoisonRecordIsolator();
    private final QueuePrefetchEstimator prefetch;
    private final int recordsMax;
    private final int firstTurn;
    private List<QueueWorkerEffect<R>> effects = new ArrayList<>();
    private Map<PartitionId, ClientMetadataSnapshot.Partition> leaders = Map.of();
    private int wanted;
    private boolean autoRenews;
    private boolean isStopping;
    private int lingering;
    private long flushMs = Long.MAX_VALUE;
    private boolean isFlushTimed;
    private long sweepMs = Long.MIN_VALUE;

    /**
     * Creates a worker without partitions.
     *
     * @param recordsMax limits one grant of credit, and half the prefetch
     * @param firstTurn any number, which chooses the leader that is asked first. It must differ among workers, because
     *     one that ends after a single record, as an HTTP request does, asks no further leader.
     */
    public QueueWorkerCore(int recordsMax, int firstTurn) {
        this.firstTurn = firstTurn;
        this.recordsMax = recordsMax;
        this.prefetch = new QueuePrefetchEstimator(2 * recordsMax);
    }

    private static Failure lost(String why) {
        return new Failure(ErrorCode.LEASE_LOST, why);
    }

    // ---- the application

    /** The application waits for this many more records, or for fewer if the number is negative. */
    public void addDemand(int more) {
        wanted += more;
    }

    /** Turns on the automatic renewal of running records' leases. */
    public void enableAutoRenew() {
        autoRenews = true;
    }

    /** Begins a record; null if none is ready. */
    public R next(long nowMs) {
        for (R record = held.firstReady(); record != null; record = held.firstReady()) {
            if (nowMs < record.leaseEndMs) {
                held.begin(record);
                record.sinceMs = nowMs;
                return record;
            }
            // The process was stalled, and another worker may have the key by now.
            lose(record, EXPIRED, nowMs);
        }
        return null;
    }

    /** Applies the application's settlement. Returns false if the record is already settled or lost. */
    public boolean settle(R record, QueueWorkerDecision decision, long nowMs) {
        if (record.state != QueueWorkerLease.State.RUNNING) {
            return false;
        }
        switch (decision.kind()) {
            case RENEW -> renew(record, nowMs);
            case ACK -> {
                prefetch.finished(nowMs - record.sinceMs, nowMs);
                held.finish(record);
                enqueueSettlement(record, decision, nowMs);
            }
            case RETRY, REJECT, UNTRIED -> withdraw(record, decision, nowMs);
        }
        return true;
    }

    private void renew(R record, long nowMs) {
        if (!record.isRenewing) {
            record.isRenewing = true;
            enqueueSettlement(record, QueueWorkerDecision.RENEW, nowMs);
        }
    }

    private void withdraw(R record, QueueWorkerDecision decision, long nowMs) {
        held.withdraw(record).forEach(later -> enqueueSettlement(later, QueueWorkerDecision.UNTRIED, nowMs));
        enqueueSettlement(record, decision, nowMs);
    }

    private void enqueueSettlement(R record, QueueWorkerDecision decision, long nowMs) {
        outbox.add(record, decision);
        lingering++;
        flushMs = Math.min(flushMs, nowMs + LINGER_MS);
    }

    private void lose(R record, Failure why, long nowMs) {
        if (record.isHeld()) {
            held.withdraw(record).forEach(later -> enqueueSettlement(later, QueueWorkerDecision.UNTRIED, nowMs));
            record.state = QueueWorkerLease.State.LOST;
            effects.add(new QueueWorkerEffect.Ended<>(record, why));
        }
    }

    /** Takes no more records, and gives back those that have not begun. */
    public void stop(long nowMs) {
        isStopping = true;
        held.all().forEach(record -> releaseIfNotStarted(record, nowMs));
    }

    private void releaseIfNotStarted(R record, long nowMs) {
        if (record.isHeld() && record.state != QueueWorkerLease.State.RUNNING) {
            withdraw(record, QueueWorkerDecision.UNTRIED, nowMs);
        }
    }

    /** Ends every record with this failure. */
    public void abandon(Failure why, long nowMs) {
        isStopping = true;
        leaders.keySet().forEach(partition -> abandon(partition, why, nowMs));
        leaders = Map.of();
        credit.assign(List.of());
        isolator.forget(isolator.leader());
    }

    private void abandon(PartitionId partition, Failure why, long nowMs) {
        held.of(partition).forEach(record -> lose(record, why, nowMs));
        outbox.abandon(partition).stream()
                .filter(entry -> !entry.isRenewal())
                .forEach(entry -> effects.add(new QueueWorkerEffect.Ended<>(entry.record(), why)));
    }

    // ---- the leaders

    /** Sets the current partitions of the worker's topics, with their leaders. */
    public void assign(Map<PartitionId, ClientMetadataSnapshot.Partition> now, long nowMs) {
        leaders.forEach((partition, before) -> {
            if (!now.containsKey(partition)) {
                abandon(partition, new Failure(ErrorCode.UNKNOWN_TOPIC, "the record's topic was deleted"), nowMs);
            } else if (!now.get(partition).equals(before)) {
                outbox.startOver(partition);
            }
        });
        leaders = Map.copyOf(now);
        List<Integer> brokers = now.values().stream()
                .map(ClientMetadataSnapshot.Partition::leader)
                .filter(leader -> leader >= 0)
                .distinct()
                .sorted()
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.rotate(brokers, firstTurn);
        credit.assign(brokers);
        if (!credit.knows(isolator.leader())) {
            isolator.forget(isolator.leader());
        }
    }

    /**
     * The flags in a leader's response.
     *
     * @param hasFailed true if a partition could not be served
     * @param wantsIdleWorker true if a record waits for a worker that runs nothing beside it
     */
    public record ResponseFlags(boolean hasFailed, boolean wantsIdleWorker) {}

    /**
     * Handles a leader's response to a credit grant.
     *
     * @param unusable leased records that the shell could not read
     */
    public void taken(int leader, List<R> records, List<R> unusable, ResponseFlags flags, long nowMs) {
        records.forEach(record -> arrived(leader, record, isStopping, nowMs));
        unusable.forEach(record -> arrived(leader, record, true, nowMs));
        boolean wantsIdleWorker = flags.wantsIdleWorker() && credit.knows(leader);
        isolator.onResponse(leader, !records.isEmpty(), wantsIdleWorker, nowMs);
        if (records.isEmpty() && !wantsIdleWorker && (flags.hasFailed() || !unusable.isEmpty())) {
            credit.failed(leader, nowMs);
        } else {
            credit.onResponse(leader, !records.isEmpty() || wantsIdleWorker);
        }
    }

    private void arrived(int leader, R record, boolean goesBack, long nowMs) {
        R earlier = held.at(record.partition, record.offset);
        if (earlier != null) {
            lose(earlier, DELIVERED_AGAIN, nowMs);
        }
        record.sinceMs = nowMs;
        record.leaseEndMs = nowMs + record.terms.leaseMs();
        held.add(record);
        if (goesBack) {
            withdraw(record, QueueWorkerDecision.UNTRIED, nowMs);
        }
        ClientMetadataSnapshot.Partition led = leaders.get(record.partition);
        if (led == null) {
            abandon(record.partition, new Failure(ErrorCode.UNKNOWN_TOPIC, "the record's topic was deleted"), nowMs);
        } else if (led.leader() != leader) {
            outbox.startOver(record.partition);
        }
    }

    public void hasWork(int leader) {
        credit.hasWork(leader);
    }

    /** Handles a leader's response to settlements. {@code failure} is null if they are stored. */
    public void settled(long number, Failure failure, List<LeasedOffsetRange> lost, long nowMs) {
        QueueSettlementOutbox.Sent<R> sent = outbox.takeSent(number);
        if (sent == null) {
            return;
        }
        if (failure != null && failure.code().isRetriable()) {
            outbox.sendAgain(sent, nowMs);
            return;
        }
        Function<R, Failure> failureOf =
                record -> failure == null && LeasedOffsetRange.contain(lost, record.offset) ? NOT_HELD : failure;
        sent.reclaimed().forEach(record -> extend(record, failureOf.apply(record), nowMs));
        for (QueueSettlementOutbox.Entry<R> entry : sent.entries()) {
            R record = entry.record();
            if (entry.isRenewal()) {
                record.isRenewing = false;
                extend(record, failureOf.apply(record), nowMs);
            } else {
                effects.add(new QueueWorkerEffect.Ended<>(record, failureOf.apply(record)));
            }
        }
    }

    private void extend(R record, Failure failure, long nowMs) {
        if (failure != null) {
            lose(record, failure, nowMs);
        } else if (record.isHeld()) {
            record.leaseEndMs = nowMs + record.terms.leaseMs();
            effects.add(new QueueWorkerEffect.Renewed<>(record));
        }
    }

    /**
     * Handles a leader's notice of expired leases. Ignores a former leader, because the leases may have been reclaimed.
     */
    public void expired(int leader, PartitionId partition, List<LeasedOffsetRange> offsets, long nowMs) {
        if (leaders.containsKey(partition) && leaders.get(partition).leader() == leader) {
            held.of(partition).stream()
                    .filter(record -> LeasedOffsetRange.contain(offsets, record.offset))
                    .forEach(record -> lose(record, EXPIRED, nowMs));
        }
    }

    /** The session with a leader has ended, which has released its leases there. */
    public void disconnected(int leader, long nowMs) {
        credit.failed(leader, nowMs);
        isolator.forget(leader);
        leaders.forEach((partition, led) -> {
            if (led.leader() == leader) {
                outbox.startOverLater(partition, nowMs);
            }
        });
    }

    // ---- the shell

    /** Returns the broken invariant, or null. With wrong counts a worker could wait forever, so the shell stops it. */
    public Failure findViolation() {
        if (!held.hasConsistentCounts()) {
            return ClientInvariants.violation("a worker has miscounted its records");
        }
        if (credit.outstanding() < 0) {
            return ClientInvariants.violation("a worker has taken back more credit than it has granted");
        }
        return null;
    }

    public boolean needsPoll(long nowMs) {
        return !effects.isEmpty()
                || (lingering > 0 && (!isFlushTimed || isFlushDue(nowMs)))
                || (free(nowMs) > 0 && credit.hasTaker(nowMs))
                || (isolator.isIsolating() && isolator.due(workerState(), nowMs) != null);
    }

    /** Returns the effects that are due. A leader's settlements come before its credit. */
    public List<QueueWorkerEffect<R>> poll(long nowMs) {
        if (nowMs >= sweepMs) {
            sweepMs = nowMs + SWEEP_MS;
            held.all().forEach(record -> sweep(record, nowMs));
        }
        List<QueueWorkerEffect<R>> grants = grants(nowMs);
        if (lingering == 0 || isFlushDue(nowMs) || !grants.isEmpty()) {
            outbox.flush(leaders, nowMs, effects);
            lingering = 0;
            flushMs = Long.MAX_VALUE;
        }
        isFlushTimed = lingering > 0;
        effects.addAll(grants);
        List<QueueWorkerEffect<R>> due = effects;
        effects = new ArrayList<>();
        return due;
    }

    private List<QueueWorkerEffect<R>> grants(long nowMs) {
        List<QueueWorkerEffect<R>> grants = new ArrayList<>();
        isolator.update(workerState(), nowMs);
        QueueWorkerEffect.WorkerIsolation isolation = isolator.due(workerState(), nowMs);
        if (isolation != null) {
            isolator.onRequestSent(isolation, nowMs);
            credit.grantOne(isolator.leader());
            grants.add(new QueueWorkerEffect.Grant<>(isolator.leader(), 1, isolation));
        }
        credit.grant(free(nowMs), nowMs)
                .forEach((leader, records) -> grants.add(
                        new QueueWorkerEffect.Grant<>(leader, records, QueueWorkerEffect.WorkerIsolation.SHARED)));
        return grants;
    }

    private PoisonRecordIsolator.WorkerState workerState() {
        boolean isIdle = held.runningCount() + held.unbegunCount() + credit.outstanding() == 0;
        return new PoisonRecordIsolator.WorkerState(isIdle, outbox.isConfirmed(), wanted > 0 && !isStopping);
    }

    private void sweep(R record, long nowMs) {
        int leaseMs = record.terms.leaseMs();
        if (nowMs >= record.leaseEndMs) {
            lose(record, EXPIRED, nowMs);
        } else if (record.state != QueueWorkerLease.State.RUNNING) {
            if (nowMs - record.sinceMs >= Math.min(UNBEGUN_MS_MAX, leaseMs / 3)) {
                releaseIfNotStarted(record, nowMs);
            }
        } else if (autoRenews && record.terms.isRenewable() && record.leaseEndMs - nowMs < leaseMs * 2L / 3) {
            renew(record, nowMs);
        }
    }

    private boolean isFlushDue(long nowMs) {
        return nowMs >= flushMs || lingering >= LINGERING_MAX || held.runningCount() + held.readyCount() == 0;
    }

    /**
     * Returns how many records to request. Records that wait for their key occupy no application slot, so they count
     * only against the prefetch.
     */
    private int free(long nowMs) {
        if (isStopping || isolator.isIsolating()) {
            return 0;
        }
        int ahead = held.unbegunBytes() < PREFETCH_BYTES_MAX ? prefetch.records(nowMs) : 0;
        int forPlaces = wanted - held.readyCount() - credit.outstanding();
        int forPrefetch = ahead - held.unbegunCount() - credit.outstanding();
        // Refilling half the prefetch at a time gives large responses.
        int free = forPlaces > 0 || 2 * forPrefetch >= ahead ? Math.max(forPlaces, forPrefetch) : 0;
        return Math.max(0, Math.min(free, recordsMax));
    }

    /** Returns when to poll next, or {@link Long#MAX_VALUE} if only an event can create work. */
    public long nextPollMs(long nowMs) {
        boolean isBusy = held.runningCount() + held.unbegunCount() > 0
                || outbox.hasWaiting()
                || credit.hasBackoff(nowMs)
                || isolator.isIsolating();
        return Math.min(flushMs, isBusy ? sweepMs : Long.MAX_VALUE);
    }

    public boolean hasReady() {
        return held.readyCount() > 0;
    }

    /**
     * Returns true while the worker wants records: it has allowed a leader to send some (credit), or would do so now.
     */
    public boolean isRequesting(long nowMs) {
        return credit.outstanding() > 0
                || (!isStopping && (isolator.isIsolating() ? workerState().isIdle() : credit.hasTaker(nowMs)));
    }

    /** Returns true if the leaders have responded to all of this worker's settlements. */
    public boolean isConfirmed() {
        return outbox.isConfirmed();
    }
}
