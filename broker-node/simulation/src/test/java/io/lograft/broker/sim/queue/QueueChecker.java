package io.lograft.broker.sim.queue;

import io.lograft.broker.queue.QueueAcquireResult;
import io.lograft.broker.queue.QueueLeasedRange;
import io.lograft.broker.queue.QueueOffsetRange;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.QueueSettlement.Kind;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.broker.queue.WorkerIsolation;
import io.lograft.broker.sim.SimCluster;
import io.lograft.broker.sim.queue.SimQueueHost.Session;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Checks the promises of a queue. It sees each request when it reaches a broker, and each answer when it leaves, so it
 * does not depend on what the network does with them.
 */
public final class QueueChecker {
    /** What has happened to one committed record. */
    private static final class Fate {
        final long offset;
        final QueuedRecord record;
        /** Null if the record was never leased, or its worker has settled it. */
        Session holder;
        /** The holder, and the later sessions of its worker that may have taken the lease over. It ends with any of them. */
        final List<Session> leaseSessions = new ArrayList<>();

        int leasedInEpoch;
        int leaseMs;
        long leaseEndMs;
        int deliveryCount;
        /** Settlements without an answer, which may take effect at any moment. */
        int unansweredCount;

        int confirmedRetryCount;
        long notBeforeMs;
        /** The latest leader that may have stored an acceptance, or -1. */
        int acceptedInEpoch = -1;
        /** ACCEPT or REJECT; null until one is confirmed. */
        Kind confirmed;
        /** A later record of its key that began without it, or null. */
        Fate overtakenBy;

        boolean hasDeadLetter;

        Fate(long offset, QueuedRecord record) {
            this.offset = offset;
            this.record = record;
            this.notBeforeMs = record.dueMs();
        }

        @Override
        public String toString() {
            return "offset " + offset + " " + record;
        }
    }

    private static final class Key {
        /** Those without a delay that no later record has passed yet, in order. */
        final Deque<Fate> unpassed = new ArrayDeque<>();
        /** Those of its last delivery. */
        final List<Fate> leased = new ArrayList<>();

        long lastOffset;
    }

    private static final class Partition {
        final Map<Long, Fate> fates = new TreeMap<>();
        final Map<String, Key> keys = new HashMap<>();
        /** The log start at the first delivery. Records below it may have been gone before the queue started. */
        long startedBy = Long.MAX_VALUE;
    }

    private final SimCluster cluster;
    private final SimWorld world;
    private final boolean isOrdered;
    private final Map<PartitionId, Partition> partitions = new HashMap<>();
    private final Map<String, Fate> byId = new HashMap<>();
    private int attemptsMax = Integer.MAX_VALUE;
    private boolean isSuspended;
    private boolean doPausesCount = true;

    QueueChecker(SimCluster cluster, boolean isOrdered) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.isOrdered = isOrdered;
    }

    /** An unclean election may have lost records, state or dead letters, so the queue only has to come to rest. */
    public void suspend() {
        isSuspended = true;
    }

    /** Notes the queue's number of attempts, and returns it. */
    int limitAttempts(int count) {
        attemptsMax = count;
        return count;
    }

    void pausesEnd() {
        doPausesCount = false;
    }

    private Partition partition(PartitionId id) {
        return partitions.computeIfAbsent(id, fresh -> new Partition());
    }

    void committed(PartitionId id, long baseOffset, List<QueuedRecord> records) {
        Partition partition = partition(id);
        for (int i = 0; i < records.size(); i++) {
            Fate fate = new Fate(baseOffset + i, records.get(i));
            partition.fates.put(fate.offset, fate);
            byId.put(fate.record.id(), fate);
            Key key = partition.keys.computeIfAbsent(fate.record.key(), fresh -> new Key());
            key.lastOffset = fate.offset;
            if (fate.record.dueMs() == 0) {
                key.unpassed.add(fate);
            }
        }
    }

    // ---- deliveries

    static long[] offsets(QueueAcquireResult acquired) {
        return acquired.ranges().stream()
                .flatMapToLong(span -> LongStream.rangeClosed(span.first(), span.last()))
                .toArray();
    }

    void delivered(Session session, WorkerIsolation workerIsolation, QueueAcquireResult acquired) {
        world.trace(() -> session + " gets " + acquired.ranges());
        if (isSuspended) {
            return;
        }
        Partition partition = partition(session.partition);
        partition.startedBy = Math.min(partition.startedBy, cluster.checker().logStart(session.partition));
        Map<Long, QueuedRecord> contents = QueuedRecord.decode(acquired.batches());
        Set<Key> begun = new HashSet<>();
        for (QueueLeasedRange span : acquired.ranges()) {
            for (long offset = span.first(); offset <= span.last(); offset++) {
                Fate fate = partition.fates.get(offset);
                if (fate == null || !fate.record.equals(contents.get(offset))) {
                    fail(Invariant.P4, session + " gets " + contents.get(offset) + " for " + fate);
                    return;
                }
                checkRecord(session, fate, span.attempt());
                if (workerIsolation == WorkerIsolation.SHARED && span.attempt() >= attemptsMax) {
                    checkMayHaveCompany(session, fate);
                }
                if (isOrdered && fate.record.key() != null) {
                    checkKey(session, fate, begun);
                }
                lease(session, fate, acquired.leaseMs());
            }
        }
    }

    private void checkRecord(Session session, Fate fate, int attempt) {
        require(
                fate.confirmed == null,
                Invariant.SETTLED_IS_FINAL,
                () -> session + " gets " + fate + " after its " + fate.confirmed + " was confirmed");
        require(
                attempt > fate.confirmedRetryCount,
                Invariant.SETTLED_IS_FINAL,
                () -> session + " gets attempt " + attempt + " of " + fate + " after " + fate.confirmedRetryCount
                        + " confirmed retries");
        long earlyMs = (doPausesCount ? fate.notBeforeMs : fate.record.dueMs()) - cluster.latestWallMs();
        require(earlyMs <= 0, Invariant.NOTHING_EARLY, () -> session + " gets " + fate + " " + earlyMs + " ms early");
        requireFree(session, fate);
    }

    /** A new leader does not know how the attempt before has ended. */
    private void checkMayHaveCompany(Session session, Fate fate) {
        boolean wasAbandoned =
                fate.holder != null && fate.unansweredCount == 0 && fate.leasedInEpoch == session.leaderEpoch();
        require(
                !wasAbandoned,
                Invariant.LAST_ATTEMPT_ALONE,
                () -> session + " may run other records beside the last attempt of " + fate + ", which was lost with "
                        + fate.holder);
    }

    /** A lease ends with its leader, and the worker may still be running then. */
    private void requireFree(Session session, Fate fate) {
        boolean isHeld = fate.holder != null
                && fate.leaseSessions.stream().noneMatch(Session::isClosed)
                && fate.unansweredCount == 0
                && fate.leasedInEpoch == session.leaderEpoch()
                && world.nowMs() < fate.leaseEndMs;
        require(!isHeld, Invariant.ONE_WORKER, () -> session + " is served while " + fate.holder + " holds " + fate);
    }

    private void checkKey(Session session, Fate fate, Set<Key> begun) {
        Key key = partition(session.partition).keys.get(fate.record.key());
        require(
                fate.overtakenBy == null,
                Invariant.KEYS_IN_ORDER,
                () -> session + " gets " + fate + " after " + fate.overtakenBy);
        if (begun.add(key)) {
            key.leased.forEach(earlier -> requireFree(session, earlier));
            key.leased.clear();
        } else {
            require(
                    session.kind == QueueWorkerKind.NATIVE,
                    Invariant.KEYS_IN_ORDER,
                    () -> session + " cannot keep order, and gets " + fate + " with " + key.leased);
        }
        key.leased.add(fate);
        while (key.leased.size() == 1 && !key.unpassed.isEmpty() && key.unpassed.peek().offset < fate.offset) {
            Fate earlier = key.unpassed.poll();
            // The next leader may still have a record that this one has deleted or compacted.
            boolean isGone = isDeleted(session.partition, earlier) || isCompacted(session.partition, earlier);
            earlier.overtakenBy = isGone ? null : fate;
        }
    }

    private void lease(Session session, Fate fate, int leaseMs) {
        fate.holder = session;
        fate.leaseSessions.clear();
        fate.leaseSessions.add(session);
        fate.leasedInEpoch = session.leaderEpoch();
        fate.leaseMs = leaseMs;
        fate.leaseEndMs = world.nowMs() + leaseMs;
        fate.deliveryCount++;
        if (fate.unansweredCount == 0 && fate.acceptedInEpoch <= fate.leasedInEpoch) {
            fate.acceptedInEpoch = -1;
        }
    }

    // ---- settlements

    /** Returns what must be told the answer. Settlements of records that a suspended checker does not know are ignored. */
    Consumer<QueueSettleResult> settling(Session session, List<QueueSettlement> settlements) {
        world.trace(() -> session + " settles "
                + settlements.stream()
                        .map(one -> one.first() + " " + one.kind())
                        .toList());
        List<Consumer<QueueSettleResult>> steps = new ArrayList<>();
        for (QueueSettlement settlement : isSuspended ? List.<QueueSettlement>of() : settlements) {
            for (long offset = settlement.first(); offset <= settlement.last(); offset++) {
                steps.add(settling(
                        session, settlement, partition(session.partition).fates.get(offset)));
            }
        }
        return answer -> {
            world.trace(() -> session + " is told of offsets from "
                    + settlements.getFirst().first() + ": " + answer);
            steps.forEach(step -> step.accept(answer));
        };
    }

    private Consumer<QueueSettleResult> settling(Session session, QueueSettlement settlement, Fate fate) {
        long askedAtMs = world.nowMs();
        int deliveryCount = fate.deliveryCount;
        fate.unansweredCount++;
        if (settlement.kind() == Kind.RENEW) {
            mayTakeOver(session, fate);
        }
        noteAcceptance(session, settlement, fate);
        return answer -> {
            fate.unansweredCount--;
            noteAcceptance(session, settlement, fate);
            if (settlement.kind() != Kind.RENEW && fate.holder != null && fate.holder.member.equals(session.member)) {
                fate.holder = null;
            }
            if (answer.error() == ErrorCode.NONE
                    && answer.lost().stream()
                            .noneMatch(lost -> lost.first() <= fate.offset && fate.offset <= lost.last())) {
                confirm(settlement, fate, askedAtMs, deliveryCount == fate.deliveryCount);
            }
        };
    }

    void reclaiming(Session session, List<QueueOffsetRange> spans) {
        for (QueueOffsetRange span : isSuspended ? List.<QueueOffsetRange>of() : spans) {
            for (long offset = span.first(); offset <= span.last(); offset++) {
                mayTakeOver(session, partition(session.partition).fates.get(offset));
            }
        }
    }

    private static void mayTakeOver(Session session, Fate fate) {
        if (fate.holder != null && fate.holder.member.equals(session.member)) {
            fate.leaseSessions.add(session);
        }
    }

    private static void noteAcceptance(Session session, QueueSettlement settlement, Fate fate) {
        if (settlement.kind() == Kind.ACCEPT) {
            fate.acceptedInEpoch = Math.max(fate.acceptedInEpoch, Math.max(0, session.leaderEpoch()));
        }
    }

    /** {@code isOfLastDelivery} is false if the record was delivered again before the answer. */
    private void confirm(QueueSettlement settlement, Fate fate, long askedAtMs, boolean isOfLastDelivery) {
        switch (settlement.kind()) {
            case ACCEPT, REJECT -> fate.confirmed = settlement.kind();
            case RETRY -> {
                fate.confirmedRetryCount += isOfLastDelivery ? 1 : 0;
                if (isOfLastDelivery && settlement.pauseMs() > 0) {
                    long askedWallMs = cluster.earliestWallMs() - (world.nowMs() - askedAtMs);
                    fate.notBeforeMs = askedWallMs + settlement.pauseMs();
                }
            }
            case RENEW -> fate.leaseEndMs = Math.max(fate.leaseEndMs, askedAtMs + fate.leaseMs);
            case UNTRIED -> {}
        }
    }

    // ---- at rest

    /** How many records of these keys may be unfinished. */
    long unfinishedCount(PartitionId id, Predicate<String> keys) {
        return isSuspended
                ? Long.MAX_VALUE
                : partition(id).fates.values().stream()
                        .filter(fate -> fate.confirmed == null && keys.test(fate.record.key()))
                        .count();
    }

    void verifyDeadLetters(Collection<QueuedRecord> letters, boolean mayHaveExpired) {
        for (QueuedRecord letter : isSuspended ? List.<QueuedRecord>of() : letters) {
            Fate fate = byId.get(letter.id());
            if (fate == null
                    || !fate.record.equals(letter)
                    || (fate.deliveryCount == 0 && !mayHaveExpired)
                    || fate.hasDeadLetter) {
                throw Invariant.ONE_DEAD_LETTER.broken(
                        "the letter " + letter + " is the second of " + fate + ", or no copy of a delivered record");
            }
            if (fate.confirmed == Kind.ACCEPT) {
                throw Invariant.SETTLED_IS_FINAL.broken(fate + " was accepted, and has a dead letter");
            }
            fate.hasDeadLetter = true;
        }
    }

    /** After {@link #verifyDeadLetters}. */
    void verifyFinished(PartitionId id, long expiredCount) {
        long lostCount = 0;
        for (Fate fate : isSuspended ? List.<Fate>of() : partition(id).fates.values()) {
            boolean isAccepted = fate.acceptedInEpoch >= 0 && fate.confirmed != Kind.REJECT;
            if (isAccepted || fate.hasDeadLetter || isCompacted(id, fate)) {
                continue;
            }
            if (!isDeleted(id, fate)) {
                throw Invariant.DELIVERED_UNTIL_DONE.broken(
                        fate + " is neither accepted nor dead after " + fate.deliveryCount + " deliveries");
            }
            lostCount += fate.offset >= partition(id).startedBy ? 1 : 0;
        }
        if (lostCount > expiredCount) {
            throw Invariant.DELIVERED_UNTIL_DONE.broken(cluster.nameOf(id) + " has deleted " + lostCount
                    + " unfinished records, and counts " + expiredCount + " as expired");
        }
    }

    private boolean isDeleted(PartitionId id, Fate fate) {
        return fate.offset < cluster.checker().logStart(id);
    }

    /** True if a replica may have removed it. */
    private boolean isCompacted(PartitionId id, Fate fate) {
        return fate.offset < cluster.compactions().compactedBelow(id)
                && (fate.record.value() == null
                        || fate.offset < partition(id).keys.get(fate.record.key()).lastOffset);
    }

    public long confirmedCount() {
        return byId.values().stream().filter(fate -> fate.confirmed != null).count();
    }

    public long deadLetterCount() {
        return byId.values().stream().filter(fate -> fate.hasDeadLetter).count();
    }

    private void require(boolean holds, Invariant invariant, Supplier<String> details) {
        if (!holds) {
            fail(invariant, details.get());
        }
    }

    /** A step of its own, as the future of the answer would swallow the failure. */
    private void fail(Invariant invariant, String details) {
        world.after(0, () -> {
            throw invariant.broken(details);
        });
    }
}
