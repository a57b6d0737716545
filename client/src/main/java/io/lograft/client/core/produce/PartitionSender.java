package io.lograft.client.core.produce;

import io.lograft.client.core.ClientInvariants;
import io.lograft.model.Backoff;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import java.util.ArrayDeque;
import java.util.List;

/**
 * The producer's state machine for one partition. It sends batches to the leader in order, and retries until they are
 * acknowledged.
 *
 * <p>Either all unacknowledged batches are outstanding at the leader, or none is. After any error all are resent, in
 * order and with the same sequences, so an idempotent producer keeps its order and creates no duplicates. A batch that
 * fails permanently would leave a sequence gap, so later batches continue under a new producer identity (id and epoch).
 * A batch that may have been written is <em>uncertain</em>, and is never sent under another identity. If it fails, so
 * do all batches sent after it.
 *
 * <p>A transaction has one identity. A failed batch fails all other batches of the partition, until the next
 * transaction supplies its identity.
 *
 * <p>A batch that is rejected as too large is split into two halves, which keep its sequences.
 *
 * <p>A named producer deduplicates across restarts under a name that the application chose, and its batches carry their
 * own identity and sequences. Full batches are pipelined while the leader accepts them as new; otherwise one is in
 * flight at a time. The leader rejects a batch that is partly in its log, is too large, or has an invalid record. That
 * batch is halved until each part is new, a duplicate, or a single record. If a batch fails for another reason, the
 * application may resend it, so the sender stops (see {@link NamedProducerFailureTracker}). A batch with sequence gaps
 * is split into parts without gaps, until a leader reports that all brokers support gaps.
 *
 * <p>A batch is sent when nothing is in flight, when it is full, or after the linger time. So batches grow while the
 * brokers are busy. With a minimum linger they also wait when nothing is in flight, as long as the buffer has room.
 * Owned by: client loop.
 *
 * <p>The partitions of a producer linger together. With a timer for each, keyed records would leave one by one, and
 * each would cost a request, a push to the followers and an fsync. There is no option against this, because a batch
 * that leaves early shares a request that is sent anyway.
 */
public final class PartitionSender {
    private static final int NO_LEADER = -1;
    private static final int FAILURES_TO_SUSPECT = 4;

    private final TopicPartition partition;
    private final PartitionSenderConfig config;
    private final ProducerBatchSource source;

    /** Oldest first. Invariants: none is completed, and those in flight come before those that are not. */
    private final ArrayDeque<ProducerBatch> unacknowledged = new ArrayDeque<>();

    private int leader = NO_LEADER;
    private int leaderEpoch = -1;
    private ProducerIdentity identity;
    private boolean isIdentityRequested;
    private int nextSequence;
    private int failures;
    private long throttledMs = Long.MIN_VALUE;
    private long bufferFullMs = Long.MIN_VALUE;
    private long blockedUntilMs = Long.MIN_VALUE;
    private long armedMs = Long.MAX_VALUE;
    private long correlationCount;
    private Failure stoppedBy;

    /** Null unless an invariant is broken. From then on every record fails with this, even in a new transaction. */
    private Failure violation;

    /** A named producer's last sequence in the log. The next field is the last one that was skipped. */
    private long lastWritten;

    private long lastSkipped = ProducedRecordCallback.NO_SEQUENCE;
    /** True if all brokers support batches with sequence gaps. */
    private boolean supportsGaps;

    /** True if a named producer's last batch was new, and no resent batch is still pending. */
    private boolean isPipelining;

    public PartitionSender(TopicPartition partition, PartitionSenderConfig config, ProducerBatchSource source) {
        this.partition = partition;
        this.config = config;
        this.source = source;
    }

    /** Handles an event, and adds the resulting actions to {@code effects}. */
    public void on(PartitionSenderEvent event, long nowMs, List<PartitionSenderEffect> effects) {
        if (violation != null) {
            failSource(Long.MAX_VALUE, violation, effects);
            return;
        }
        handle(event, nowMs, effects);
        violation = findViolation();
        if (violation != null) {
            // A batch that left now could be written out of order.
            effects.removeIf(effect ->
                    effect instanceof PartitionSenderEffect.Send send && unacknowledged.contains(send.batch()));
            failAll(violation, effects);
            failSource(Long.MAX_VALUE, violation, effects);
            effects.add(new PartitionSenderEffect.Stop(violation));
        }
    }

    /** Returns the broken invariant, or null. It checks only the ends of the queue, to take constant time. */
    private Failure findViolation() {
        ProducerBatch oldest = unacknowledged.peekFirst();
        if (oldest == null) {
            return null;
        }
        if (oldest.isDone()) {
            return ClientInvariants.violation("a completed batch of " + partition + " could be sent again");
        }
        if (!oldest.isOutstanding && unacknowledged.getLast().isOutstanding) {
            return ClientInvariants.violation("a batch of " + partition + " overtakes an earlier one");
        }
        return null;
    }

    private void handle(PartitionSenderEvent event, long nowMs, List<PartitionSenderEffect> effects) {
        if (event instanceof PartitionSenderEvent.LeaderIs leaderIs) {
            onLeader(leaderIs);
        } else if (event instanceof PartitionSenderEvent.Acknowledged acknowledged) {
            onAcknowledged(acknowledged, effects);
        } else if (event instanceof PartitionSenderEvent.Refused refused) {
            onRefused(refused, nowMs, effects);
        } else if (event instanceof PartitionSenderEvent.Throttled throttled && throttled.broker() == leader) {
            throttledMs = nowMs;
        } else if (event instanceof PartitionSenderEvent.BufferFull) {
            bufferFullMs = nowMs;
        } else if (event instanceof PartitionSenderEvent.GapsSupported) {
            supportsGaps = true;
        } else if (event instanceof PartitionSenderEvent.StreamBroken broken) {
            onStreamBroken(broken, nowMs, effects);
        } else if (event instanceof PartitionSenderEvent.IdentityGranted granted) {
            identity = granted.identity();
            isIdentityRequested = false;
            nextSequence = 0;
            stoppedBy = null;
        } else if (event instanceof PartitionSenderEvent.TopicGone gone) {
            end(gone.failure(), effects);
        } else if (event instanceof PartitionSenderEvent.Aborted aborted) {
            end(aborted.failure(), effects);
        }
        if (nowMs >= armedMs) {
            armedMs = Long.MAX_VALUE;
        }
        if (stoppedBy != null) {
            failSource(Long.MAX_VALUE, stoppedBy, effects);
        }
        expire(nowMs, effects);
        pump(nowMs, event instanceof PartitionSenderEvent.OtherLingerEnded, effects);
        arm(nowMs, effects);
    }

    /** Batches that were sent at least once and are not acknowledged, oldest first. */
    public List<ProducerBatch> unacknowledged() {
        return List.copyOf(unacknowledged);
    }

    /** Returns why the oldest batch is not acknowledged yet, or null if no reason is known. */
    public Failure blockedReason() {
        ProducerBatch head = unacknowledged.peek();
        if (head != null && head.lastRefusal != null) {
            return head.lastRefusal;
        }
        boolean hasWork = head != null || source.oldestMs() != ProducerBatchSource.NONE;
        return hasWork && leader == NO_LEADER
                ? new Failure(ErrorCode.LEADER_NOT_AVAILABLE, "partition " + partition + " has no leader")
                : null;
    }

    /**
     * Whether a {@link PartitionSenderEffect.WakeAt} with this time stands for the end of the waiting records' linger.
     */
    public boolean endsLingerAt(long timeMs) {
        return lingersUntilMs() == timeMs;
    }

    /** Returns true if all brokers are known to support batches with sequence gaps. */
    public boolean supportsGaps() {
        return supportsGaps;
    }

    private void onLeader(PartitionSenderEvent.LeaderIs now) {
        if (now.broker() == leader && now.epoch() == leaderEpoch) {
            return;
        }
        if (now.epoch() < leaderEpoch) {
            return;
        }
        leader = now.broker();
        leaderEpoch = now.epoch();
        if (leader != NO_LEADER) {
            // A new leader may learn of its role a moment after the client, which must not cost a long pause.
            failures = 0;
            markAllForResend(true);
            blockedUntilMs = Long.MIN_VALUE;
        }
    }

    private void onAcknowledged(PartitionSenderEvent.Acknowledged event, List<PartitionSenderEffect> effects) {
        if (unacknowledged.remove(event.batch())) {
            failures = 0;
            lastWritten = Math.max(lastWritten, event.batch().lastSequence());
            isPipelining = !event.ack().isDuplicate() && (isPipelining || unacknowledged.isEmpty());
            effects.add(new PartitionSenderEffect.Acknowledge(event.batch(), event.ack()));
        }
    }

    private void onStreamBroken(
            PartitionSenderEvent.StreamBroken event, long nowMs, List<PartitionSenderEffect> effects) {
        ProducerBatch head = unacknowledged.peek();
        if (event.broker() != leader || head == null || !head.isOutstanding) {
            return;
        }
        head.lastRefusal = event.failure();
        markAllForResend(true);
        backOff(nowMs, effects);
    }

    private void onRefused(PartitionSenderEvent.Refused event, long nowMs, List<PartitionSenderEffect> effects) {
        ProducerBatch batch = event.batch();
        if (batch.isDone() || batch.correlationId != event.correlationId() || !batch.isOutstanding) {
            return; // An answer to a copy that another one has taken the place of.
        }
        ErrorCode code = event.failure().code();
        boolean isFirst = batch == unacknowledged.peek();
        batch.lastRefusal = event.failure();
        markOthersUncertain(batch);
        if (code == ErrorCode.DUPLICATE_SEQUENCE) {
            onAcknowledged(
                    new PartitionSenderEvent.Acknowledged(batch, ProducerBatchAck.withoutOffset(partition)), effects);
        } else if (batch.recordCount() > 1 && (isFixedBySplitting(batch, code) || hasValidRecords(event))) {
            markAllForResend(false);
            replaceByHalves(batch);
        } else if (code == ErrorCode.UNKNOWN_PRODUCER && isForgotten(batch)) {
            markAllForResend(false);
            batch.previousSequence = 0;
        } else if (code.isRetriable() || !isFirst) {
            markAllForResend(leavesOutcomeOpen(code));
            backOff(nowMs, effects);
        } else if (isSequenceError(code) && !batch.isUncertain && !config.isNamed() && !isInTransaction()) {
            markAllForResend(false);
            renewIdentity();
        } else {
            giveUp(batch, event.failure(), effects);
        }
    }

    /**
     * Returns true if the partition has expired this named producer after acknowledging its previous batch. The batch
     * must then be sent as a first one.
     */
    private boolean isForgotten(ProducerBatch batch) {
        return config.isNamed() && batch.previousSequence != 0 && batch.previousSequence == lastWritten;
    }

    /**
     * Marks the outstanding batches that may be written although this one is rejected. A rejection can overtake the
     * acknowledgements of earlier batches, which wait for replicas. Later batches leave no sequence gap if an earlier
     * copy of the rejected one was written.
     */
    private void markOthersUncertain(ProducerBatch refused) {
        for (ProducerBatch batch : unacknowledged) {
            if (batch == refused && !refused.isUncertain) {
                return;
            }
            batch.isUncertain |= batch.isOutstanding;
        }
    }

    private void replaceByHalves(ProducerBatch batch) {
        List<ProducerBatch> all = List.copyOf(unacknowledged);
        unacknowledged.clear();
        for (ProducerBatch each : all) {
            unacknowledged.addAll(each == batch ? batch.halves() : List.of(each));
        }
    }

    /** Marks all unacknowledged batches to be resent. */
    private void markAllForResend(boolean mayBeWritten) {
        isPipelining = false;
        for (ProducerBatch batch : unacknowledged) {
            batch.isUncertain |= batch.isOutstanding && mayBeWritten;
            batch.isOutstanding = false;
        }
    }

    private void backOff(long nowMs, List<PartitionSenderEffect> effects) {
        failures++;
        blockedUntilMs = nowMs + Backoff.REQUESTS.delayMs(failures);
        if (failures % FAILURES_TO_SUSPECT == 0) {
            effects.add(new PartitionSenderEffect.SuspectBroker(leader));
        }
    }

    private boolean isInTransaction() {
        return identity != null && identity.isTransactional();
    }

    private void renewIdentity() {
        identity = null;
    }

    /** Fails a batch, and any later batches that can no longer be written safely. */
    private void giveUp(ProducerBatch batch, Failure failure, List<PartitionSenderEffect> effects) {
        markAllForResend(false);
        if (config.isNamed()
                && NamedProducerFailureTracker.blocksLaterRecords(failure.code(), batch.hasExplicitTimestamp())) {
            stop(failure, effects);
            return;
        }
        if (isInTransaction() || (batch.isUncertain && !config.isNamed())) {
            failAll(failure, effects);
            return;
        }
        boolean isLast = batch == unacknowledged.peekLast();
        unacknowledged.remove(batch);
        lastSkipped = batch.lastSequence();
        effects.add(new PartitionSenderEffect.Fail(batch, failure));
        if (isLast && batch.identity != null && batch.identity.equals(identity)) {
            nextSequence = batch.baseSequence;
        } else {
            renewIdentity();
        }
    }

    private void end(Failure failure, List<PartitionSenderEffect> effects) {
        if (config.isNamed() && (!unacknowledged.isEmpty() || source.oldestMs() != ProducerBatchSource.NONE)) {
            stop(failure, effects);
        } else {
            failAll(failure, effects);
            failSource(Long.MAX_VALUE, failure, effects);
        }
    }

    private void stop(Failure cause, List<PartitionSenderEffect> effects) {
        ProducerBatch first = unacknowledged.isEmpty() ? source.take(true) : unacknowledged.peek();
        stoppedBy = NamedProducerFailureTracker.explain(cause, partition, first.firstSequence());
        if (unacknowledged.isEmpty()) {
            effects.add(new PartitionSenderEffect.Fail(first, stoppedBy));
        }
        failAll(stoppedBy, effects);
        failSource(Long.MAX_VALUE, stoppedBy, effects);
        effects.add(new PartitionSenderEffect.Stop(stoppedBy));
    }

    private void failAll(Failure failure, List<PartitionSenderEffect> effects) {
        if (unacknowledged.isEmpty()) {
            return;
        }
        for (ProducerBatch batch : unacknowledged) {
            effects.add(new PartitionSenderEffect.Fail(batch, failure));
        }
        unacknowledged.clear();
        if (isInTransaction()) {
            stoppedBy = failure;
            failSource(Long.MAX_VALUE, failure, effects);
        } else {
            renewIdentity();
        }
    }

    private void failSource(long createdBeforeMs, Failure failure, List<PartitionSenderEffect> effects) {
        while (source.oldestMs() < createdBeforeMs) {
            ProducerBatch batch = source.take(true);
            if (batch == null) {
                return;
            }
            effects.add(new PartitionSenderEffect.Fail(batch, failure));
        }
    }

    private void expire(long nowMs, List<PartitionSenderEffect> effects) {
        long cutoffMs = nowMs - config.deliveryTimeoutMs();
        if (throttledMs > cutoffMs) {
            return;
        }
        if (config.isNamed()) {
            ProducerBatch head = unacknowledged.peek();
            if ((head == null ? source.oldestMs() : head.createdMs()) <= cutoffMs) {
                Failure failure = expired(head == null ? null : head.lastRefusal);
                // BUSY tells the caller that the batch is not written.
                boolean isInDoubt = head != null && (head.isOutstanding || head.isUncertain);
                stop(
                        isInDoubt && failure.code() == ErrorCode.BUSY
                                ? failure.withCode(ErrorCode.REQUEST_TIMED_OUT)
                                : failure,
                        effects);
            }
            return;
        }
        while (!unacknowledged.isEmpty() && unacknowledged.peek().createdMs() <= cutoffMs) {
            ProducerBatch head = unacknowledged.peek();
            head.isUncertain |= head.isOutstanding;
            giveUp(head, expired(head.lastRefusal), effects);
        }
        if (source.oldestMs() <= cutoffMs) {
            failSource(cutoffMs + 1, expired(null), effects);
        }
    }

    private Failure expired(Failure last) {
        String prefix = "partition " + partition + " acknowledged nothing for " + config.deliveryTimeoutMs() + " ms: ";
        if (last != null) {
            return last.withPrefix(prefix + last.code() + ": ");
        }
        return new Failure(
                ErrorCode.REQUEST_TIMED_OUT, prefix + (leader == NO_LEADER ? "it has no leader" : "no answer came"));
    }

    private void pump(long nowMs, boolean isOtherLingerEnded, List<PartitionSenderEffect> effects) {
        boolean hasWork = !unacknowledged.isEmpty() || source.oldestMs() != ProducerBatchSource.NONE;
        // A record may have arrived since a stopped sender failed the waiting ones. Its wake-up fails it too.
        if (!hasWork || stoppedBy != null || leader == NO_LEADER || nowMs < blockedUntilMs) {
            return;
        }
        if (config.isIdempotent() && identity == null) {
            requestIdentity(effects);
            return;
        }
        if (config.isNamed()) {
            sendNamed(nowMs, isOtherLingerEnded, effects);
            return;
        }
        int room = inFlightMax();
        for (ProducerBatch batch : unacknowledged) {
            if (room-- > 0 && !batch.isOutstanding) {
                send(batch, nowMs, effects);
            }
        }
        while (unacknowledged.size() < inFlightMax()) {
            ProducerBatch batch = source.take(mayTakeOpen(nowMs, isOtherLingerEnded));
            if (batch == null) {
                return;
            }
            if (config.expectsAcks()) {
                unacknowledged.add(batch);
            }
            send(batch, nowMs, effects);
        }
    }

    private void sendNamed(long nowMs, boolean isOtherLingerEnded, List<PartitionSenderEffect> effects) {
        if (unacknowledged.isEmpty()) {
            ProducerBatch next = source.take(mayTakeOpen(nowMs, isOtherLingerEnded));
            if (next == null) {
                return;
            }
            unacknowledged.add(next);
        }
        if (!unacknowledged.peek().isOutstanding) {
            while (!supportsGaps && unacknowledged.peek().hasSequenceGaps()) {
                replaceByHalves(unacknowledged.peek());
            }
            send(unacknowledged.peek(), nowMs, effects);
        }
        // Each batch names the one before it, and the leader refuses it if that one is missing.
        while (isPipelining && supportsGaps && unacknowledged.size() < config.inFlightMax() && source.hasClosed()) {
            ProducerBatch next = source.take(false);
            unacknowledged.add(next);
            send(next, nowMs, effects);
        }
    }

    private int inFlightMax() {
        return config.isIdempotent() || !config.expectsAcks() ? config.inFlightMax() : 1;
    }

    private boolean mayTakeOpen(long nowMs, boolean isOtherLingerEnded) {
        boolean hasOnlyMinLinger = unacknowledged.isEmpty() || config.lingerMs() <= config.lingerMinMs();
        return lingersUntilMs() <= nowMs || (isOtherLingerEnded && hasOnlyMinLinger);
    }

    /** When the oldest waiting records may leave in a batch that is not full; never while there are none. */
    private long lingersUntilMs() {
        long oldestMs = source.oldestMs();
        long lingerMinMs = oldestMs <= bufferFullMs ? 0 : config.lingerMinMs();
        long lingerMs = Math.max(lingerMinMs, unacknowledged.isEmpty() ? 0 : config.lingerMs());
        return oldestMs == ProducerBatchSource.NONE ? Long.MAX_VALUE : oldestMs + lingerMs;
    }

    private void requestIdentity(List<PartitionSenderEffect> effects) {
        if (!isIdentityRequested) {
            isIdentityRequested = true;
            effects.add(new PartitionSenderEffect.RequestIdentity());
        }
    }

    private void send(ProducerBatch batch, long nowMs, List<PartitionSenderEffect> effects) {
        if (config.isIdempotent() && !identity.equals(batch.identity)) {
            batch.stamp(identity, nextSequence);
            nextSequence = (nextSequence + batch.recordCount()) & Integer.MAX_VALUE;
        }
        if (batch.previousSequence == lastSkipped && lastWritten < batch.firstSequence()) {
            batch.previousSequence = lastWritten;
        }
        batch.isOutstanding = true;
        batch.sentMs = nowMs;
        batch.correlationId = correlationCount++;
        effects.add(new PartitionSenderEffect.Send(batch, leader, leaderEpoch));
        if (!config.expectsAcks()) {
            effects.add(new PartitionSenderEffect.Acknowledge(batch, ProducerBatchAck.withoutOffset(partition)));
        }
    }

    /** Asks to be woken at the next deadline. */
    private void arm(long nowMs, List<PartitionSenderEffect> effects) {
        long wakeMs = Long.MAX_VALUE;
        long sourceMs = source.oldestMs();
        ProducerBatch head = unacknowledged.peek();
        if (head == null && sourceMs == ProducerBatchSource.NONE) {
            return;
        }
        wakeMs = Math.min(
                wakeMs, Math.max(throttledMs, head == null ? sourceMs : head.createdMs()) + config.deliveryTimeoutMs());
        if (leader != NO_LEADER && nowMs < blockedUntilMs) {
            wakeMs = Math.min(wakeMs, blockedUntilMs);
        }
        if (head != null && head.isOutstanding) {
            long silentSinceMs = Math.max(throttledMs, head.sentMs);
            if (nowMs - silentSinceMs >= config.suspectAfterMs()) {
                effects.add(new PartitionSenderEffect.SuspectBroker(leader));
                wakeMs = Math.min(wakeMs, nowMs + config.suspectAfterMs());
            } else {
                wakeMs = Math.min(wakeMs, silentSinceMs + config.suspectAfterMs());
            }
        }
        long dueMs = lingersUntilMs();
        // Records that are due already wait for an answer, a leader or an identity, each of which comes as an event.
        if (dueMs > nowMs && unacknowledged.size() < inFlightMax()) {
            wakeMs = Math.min(wakeMs, dueMs);
        }
        if (wakeMs < armedMs) {
            armedMs = wakeMs;
            effects.add(new PartitionSenderEffect.WakeAt(wakeMs));
        }
    }

    /** The sequence does not fit the broker's producer state; nothing was appended. */
    private static boolean isSequenceError(ErrorCode code) {
        return code == ErrorCode.OUT_OF_ORDER_SEQUENCE || code == ErrorCode.UNKNOWN_PRODUCER;
    }

    /**
     * Returns true if splitting the batch may fix this error. Unless the producer is named, an uncertain batch is not
     * split, because only the whole batch is recognized as a duplicate.
     */
    private boolean isFixedBySplitting(ProducerBatch batch, ErrorCode code) {
        return config.isNamed()
                ? !NamedProducerFailureTracker.blocksLaterRecords(code)
                : code == ErrorCode.RECORD_TOO_LARGE && !batch.isUncertain;
    }

    /**
     * Returns true if the batch should be split to save its valid records. In the simple API, the invalid one may be
     * another client's.
     */
    private boolean hasValidRecords(PartitionSenderEvent.Refused event) {
        ProducerBatch batch = event.batch();
        return event.blamedCount() > 0
                && event.blamedCount() < batch.recordCount()
                && !batch.isUncertain
                && !config.isNamed()
                && !isInTransaction();
    }

    private static boolean leavesOutcomeOpen(ErrorCode code) {
        return switch (code) {
            case OUTCOME_UNKNOWN, REQUEST_TIMED_OUT, NOT_ENOUGH_REPLICAS_AFTER_APPEND, UNAVAILABLE, STORAGE_ERROR ->
                true;
            default -> false;
        };
    }
}
