package io.lograft.client.core.produce;

import io.lograft.model.Backoff;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.TopicPartition;
import java.util.List;

/**
 * The producer's state machine for one partition. It sends batches to the leader in order, and retries until they are
 * acknowledged.
 *
 * <p>After any error, all unacknowledged batches are resent in order and with the same sequences, so a producer with
 * sequences keeps its order and creates no duplicates. A batch that is refused as too large is split into two halves,
 * which keep its sequences. {@link ProducerBatchState} lists the states of a batch. The {@link SendPolicy} of the kind
 * of producer assigns the sequences, and decides which other records fail with a batch.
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

    private final UnacknowledgedBatches unacknowledged;

    private SendPolicy policy;
    private int leader = NO_LEADER;
    private int leaderEpoch = -1;
    private int failures;
    private long throttledMs = Long.MIN_VALUE;
    private long bufferFullMs = Long.MIN_VALUE;
    private long blockedUntilMs = Long.MIN_VALUE;
    private long armedMs = Long.MAX_VALUE;
    private long correlationCount;

    /** Null unless a failure has stopped the sender. Then every record fails with this, until a new identity comes. */
    private Failure stoppedBy;

    /** Null unless an invariant is broken. From then on every record fails with this, even in a new transaction. */
    private Failure violation;

    /** The uncertain batches that have got new sequences because this leader lacks them. Another leader may have them. */
    private List<ProducerBatch> renumbered = List.of();

    /** True if all brokers support batches with sequence gaps. */
    private boolean supportsGaps;

    public PartitionSender(TopicPartition partition, PartitionSenderConfig config, ProducerBatchSource source) {
        this.partition = partition;
        this.config = config;
        this.source = source;
        this.unacknowledged = new UnacknowledgedBatches(partition);
        this.policy = SendPolicy.of(config);
    }

    /** Handles an event, and adds the resulting actions to {@code effects}. */
    public void on(PartitionSenderEvent event, long nowMs, List<PartitionSenderEffect> effects) {
        if (violation != null) {
            failSource(Long.MAX_VALUE, violation, effects);
            return;
        }
        handle(event, nowMs, effects);
        violation = unacknowledged.findViolation();
        if (violation != null) {
            // A batch that left now could be written out of order.
            effects.removeIf(effect ->
                    effect instanceof PartitionSenderEffect.Send send && unacknowledged.contains(send.batch()));
            failAll(violation, effects);
            failSource(Long.MAX_VALUE, violation, effects);
            effects.add(new PartitionSenderEffect.Stop(violation));
        }
    }

    private void handle(PartitionSenderEvent event, long nowMs, List<PartitionSenderEffect> effects) {
        switch (event) {
            case PartitionSenderEvent.LeaderIs leaderIs -> onLeader(leaderIs, effects);
            case PartitionSenderEvent.Acknowledged acknowledged ->
                onAcknowledged(acknowledged.batch(), acknowledged.ack(), effects);
            case PartitionSenderEvent.Refused refused -> onRefused(refused, nowMs, effects);
            case PartitionSenderEvent.Throttled throttled when throttled.broker() == leader -> throttledMs = nowMs;
            case PartitionSenderEvent.BufferFull _ -> bufferFullMs = nowMs;
            case PartitionSenderEvent.GapsSupported _ -> supportsGaps = true;
            case PartitionSenderEvent.StreamBroken broken -> onStreamBroken(broken, nowMs, effects);
            case PartitionSenderEvent.IdentityGranted granted -> {
                policy = policy.withIdentity(granted.identity());
                stoppedBy = null;
            }
            case PartitionSenderEvent.TopicGone gone -> end(gone.failure(), effects);
            case PartitionSenderEvent.Aborted aborted -> end(aborted.failure(), effects);
            case PartitionSenderEvent.Throttled _,
                    PartitionSenderEvent.Wake _,
                    PartitionSenderEvent.OtherLingerEnded _ -> {}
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
        return unacknowledged.toList();
    }

    /** Returns why the oldest batch is not acknowledged yet, or null if no reason is known. */
    public Failure blockedReason() {
        ProducerBatch head = unacknowledged.oldest();
        if (head != null && head.lastRefusal != null) {
            return head.lastRefusal;
        }
        return hasWork() && leader == NO_LEADER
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

    private boolean hasWork() {
        return !unacknowledged.isEmpty() || source.oldestMs() != ProducerBatchSource.NONE;
    }

    // ---- leaders and their answers

    private void onLeader(PartitionSenderEvent.LeaderIs now, List<PartitionSenderEffect> effects) {
        if (now.broker() == leader && now.epoch() == leaderEpoch) {
            return;
        }
        if (now.epoch() < leaderEpoch) {
            return; // The metadata comes from a broker that has not heard of the latest election.
        }
        leader = now.broker();
        leaderEpoch = now.epoch();
        if (renumbered.stream().anyMatch(unacknowledged::contains)) {
            failAll(
                    new Failure(
                            ErrorCode.OUTCOME_UNKNOWN,
                            "partition " + partition + " has lost acknowledged records, and changed its leader again"),
                    effects);
        }
        renumbered = List.of();
        if (leader != NO_LEADER) {
            // A new leader may learn of its role a moment after the client, which must not cost a long pause.
            failures = 0;
            blockedUntilMs = Long.MIN_VALUE;
            // The former leader may have replicated the batches in flight before it could answer.
            unacknowledged.markAllUncertain();
            resendAll();
        }
    }

    /**
     * Completes a batch, whichever of its copies is acknowledged. If the batch has been acknowledged, split or given up
     * since that copy was sent, nothing happens.
     */
    private void onAcknowledged(ProducerBatch batch, ProducerBatchAck ack, List<PartitionSenderEffect> effects) {
        if (unacknowledged.remove(batch)) {
            failures = 0;
            policy.acknowledged(batch, ack, unacknowledged.size());
            effects.add(new PartitionSenderEffect.Acknowledge(batch, ack));
        }
    }

    private void onStreamBroken(
            PartitionSenderEvent.StreamBroken event, long nowMs, List<PartitionSenderEffect> effects) {
        ProducerBatch head = unacknowledged.oldest();
        if (event.broker() != leader || head == null || !head.isInFlight()) {
            return; // A new leader or a refusal came first, so no answer is expected on that stream.
        }
        head.lastRefusal = event.failure();
        // The stream may have broken after the leader wrote the batches, and before it answered.
        unacknowledged.markAllUncertain();
        resendAll();
        backOff(nowMs, effects);
    }

    private void onRefused(PartitionSenderEvent.Refused event, long nowMs, List<PartitionSenderEffect> effects) {
        ProducerBatch batch = event.batch();
        if (!batch.isInFlight() || batch.correlationId != event.correlationId()) {
            // The first refusal makes the sender resend all batches, while the refusals of the others are still on
            // their way. Those say nothing about the copies that replace them.
            return;
        }
        ErrorCode code = event.failure().code();
        boolean isOldest = batch == unacknowledged.oldest();
        batch.lastRefusal = event.failure();
        unacknowledged.markUncertainDespite(batch);
        if (code == ErrorCode.DUPLICATE_SEQUENCE) {
            onAcknowledged(batch, ProducerBatchAck.withoutOffset(partition), effects);
        } else if (batch.recordCount() > 1 && policy.isFixedBySplitting(batch, code, event.blamedCount())) {
            resendAll();
            unacknowledged.split(batch);
        } else if (policy.isFixedByRestart(batch, code, isOldest)) {
            resendAll();
            policy.restartSequences(batch);
            if (code == ErrorCode.OUT_OF_ORDER_SEQUENCE) {
                renumbered = unacknowledged.toList().stream()
                        .filter(ProducerBatch::isUncertain)
                        .toList();
            }
        } else if (code.isRetriable() || !isOldest) {
            // Even a permanent refusal is retried if it has overtaken the answer to an earlier batch. Giving up could
            // change the identity while that batch is uncertain.
            if (leavesOutcomeOpen(code)) {
                unacknowledged.markAllUncertain();
            }
            resendAll();
            backOff(nowMs, effects);
        } else {
            giveUp(batch, event.failure(), effects);
        }
    }

    private static boolean leavesOutcomeOpen(ErrorCode code) {
        return switch (code) {
            case OUTCOME_UNKNOWN, REQUEST_TIMED_OUT, NOT_ENOUGH_REPLICAS_AFTER_APPEND, UNAVAILABLE, STORAGE_ERROR ->
                true;
            default -> false;
        };
    }

    /** Makes all batches wait to be resent. Those that may be written must be marked as uncertain first. */
    private void resendAll() {
        unacknowledged.markAllWaiting();
        policy.resending();
    }

    private void backOff(long nowMs, List<PartitionSenderEffect> effects) {
        failures++;
        blockedUntilMs = nowMs + Backoff.REQUESTS.delayMs(failures);
        if (failures % FAILURES_TO_SUSPECT == 0) {
            effects.add(new PartitionSenderEffect.SuspectBroker(leader));
        }
    }

    // ---- failures

    /** Fails a batch, and any later batches that can no longer be written safely. */
    private void giveUp(ProducerBatch batch, Failure failure, List<PartitionSenderEffect> effects) {
        resendAll();
        if (policy.failsAlone(batch, failure.code())) {
            policy.failedAlone(batch, batch == unacknowledged.newest());
            unacknowledged.remove(batch);
            effects.add(new PartitionSenderEffect.Fail(batch, failure));
        } else if (policy.afterFailure() == SendPolicy.AfterFailure.STOP) {
            stop(failure, effects);
        } else {
            failAll(failure, effects);
        }
    }

    /** Fails all records, because the topic is gone or the producer is closed. */
    private void end(Failure failure, List<PartitionSenderEffect> effects) {
        if (policy.afterFailure() == SendPolicy.AfterFailure.STOP && hasWork()) {
            stop(failure, effects);
        } else {
            failAll(failure, effects);
            failSource(Long.MAX_VALUE, failure, effects);
        }
    }

    /** Fails all records, of which there must be one, and tells the application from which sequence it must resend. */
    private void stop(Failure cause, List<PartitionSenderEffect> effects) {
        ProducerBatch first = unacknowledged.isEmpty() ? source.take(true) : unacknowledged.oldest();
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
        policy.failedAll();
        if (policy.afterFailure() == SendPolicy.AfterFailure.FAIL_TRANSACTION) {
            stoppedBy = failure;
            failSource(Long.MAX_VALUE, failure, effects);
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

    /** Fails the records whose delivery timeout has passed. */
    private void expire(long nowMs, List<PartitionSenderEffect> effects) {
        long cutoffMs = nowMs - config.deliveryTimeoutMs();
        if (throttledMs > cutoffMs) {
            return;
        }
        if (policy.afterFailure() == SendPolicy.AfterFailure.STOP) {
            stopIfExpired(cutoffMs, effects);
            return;
        }
        while (!unacknowledged.isEmpty() && unacknowledged.oldest().createdMs() <= cutoffMs) {
            ProducerBatch head = unacknowledged.oldest();
            // A timeout does not recall a request, so the leader may still write the batch.
            unacknowledged.markUncertain(head);
            giveUp(head, expired(head.lastRefusal), effects);
        }
        if (source.oldestMs() <= cutoffMs) {
            failSource(cutoffMs + 1, expired(null), effects);
        }
    }

    private void stopIfExpired(long cutoffMs, List<PartitionSenderEffect> effects) {
        ProducerBatch head = unacknowledged.oldest();
        if ((head == null ? source.oldestMs() : head.createdMs()) > cutoffMs) {
            return;
        }
        Failure failure = expired(head == null ? null : head.lastRefusal);
        // BUSY tells the caller that the batch is not written, but another copy than the refused one may be.
        boolean mayBeWritten = head != null && (head.isInFlight() || head.isUncertain());
        stop(
                mayBeWritten && failure.code() == ErrorCode.BUSY
                        ? failure.withCode(ErrorCode.REQUEST_TIMED_OUT)
                        : failure,
                effects);
    }

    private Failure expired(Failure last) {
        String prefix = "partition " + partition + " acknowledged nothing for " + config.deliveryTimeoutMs() + " ms: ";
        if (last != null) {
            return last.withPrefix(prefix + last.code() + ": ");
        }
        return new Failure(
                ErrorCode.REQUEST_TIMED_OUT, prefix + (leader == NO_LEADER ? "it has no leader" : "no answer came"));
    }

    // ---- sending

    /** Sends all batches that may leave now. */
    private void pump(long nowMs, boolean isOtherLingerEnded, List<PartitionSenderEffect> effects) {
        // A record may have arrived since a stopped sender failed the waiting ones. Its wake-up fails it too.
        if (!hasWork() || stoppedBy != null || leader == NO_LEADER || nowMs < blockedUntilMs) {
            return;
        }
        if (policy.awaitIdentity(effects)) {
            return;
        }
        if (!config.expectsAcks()) {
            sendWithoutAcks(nowMs, isOtherLingerEnded, effects);
            return;
        }
        takeBatches(nowMs, isOtherLingerEnded);
        if (!unacknowledged.isEmpty()) {
            splitAtSequenceGaps();
            sendWaiting(nowMs, effects);
            pipeline(nowMs, effects);
        }
    }

    private void sendWithoutAcks(long nowMs, boolean isOtherLingerEnded, List<PartitionSenderEffect> effects) {
        while (true) {
            ProducerBatch batch = source.take(mayTakeOpen(nowMs, isOtherLingerEnded));
            if (batch == null) {
                return;
            }
            send(batch, nowMs, effects);
            effects.add(new PartitionSenderEffect.Acknowledge(batch, ProducerBatchAck.withoutOffset(partition)));
        }
    }

    private void takeBatches(long nowMs, boolean isOtherLingerEnded) {
        while (unacknowledged.size() < policy.inFlightMax()) {
            ProducerBatch batch = source.take(mayTakeOpen(nowMs, isOtherLingerEnded));
            if (batch == null) {
                return;
            }
            unacknowledged.add(batch);
        }
    }

    /** Splits the oldest batch until it has no sequence gaps, unless all brokers are known to support them. */
    private void splitAtSequenceGaps() {
        while (!supportsGaps
                && !unacknowledged.oldest().isInFlight()
                && unacknowledged.oldest().hasSequenceGaps()) {
            unacknowledged.split(unacknowledged.oldest());
        }
    }

    /** Sends the waiting batches in order. After a split, there can be more of them than may be in flight. */
    private void sendWaiting(long nowMs, List<PartitionSenderEffect> effects) {
        int room = policy.inFlightMax();
        for (ProducerBatch batch : unacknowledged) {
            if (room-- > 0 && !batch.isInFlight()) {
                send(batch, nowMs, effects);
            }
        }
    }

    /**
     * Sends full batches behind those in flight. They are not split, so the brokers must support sequence gaps. Halves
     * from before that was known may still wait, and must leave first.
     */
    private void pipeline(long nowMs, List<PartitionSenderEffect> effects) {
        while (policy.isPipelining()
                && supportsGaps
                && unacknowledged.newest().isInFlight()
                && unacknowledged.size() < config.inFlightMax()
                && source.hasClosed()) {
            ProducerBatch next = source.take(false);
            unacknowledged.add(next);
            send(next, nowMs, effects);
        }
    }

    private void send(ProducerBatch batch, long nowMs, List<PartitionSenderEffect> effects) {
        policy.assignSequences(batch);
        unacknowledged.markSent(batch);
        batch.sentMs = nowMs;
        batch.correlationId = correlationCount++;
        effects.add(new PartitionSenderEffect.Send(batch, leader, leaderEpoch));
    }

    // ---- timers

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

    /** Asks to be woken at the next deadline. */
    private void arm(long nowMs, List<PartitionSenderEffect> effects) {
        long sourceMs = source.oldestMs();
        ProducerBatch head = unacknowledged.oldest();
        if (head == null && sourceMs == ProducerBatchSource.NONE) {
            return;
        }
        long wakeMs = Math.max(throttledMs, head == null ? sourceMs : head.createdMs()) + config.deliveryTimeoutMs();
        if (leader != NO_LEADER && nowMs < blockedUntilMs) {
            wakeMs = Math.min(wakeMs, blockedUntilMs);
        }
        if (head != null && head.isInFlight()) {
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
        if (dueMs > nowMs && unacknowledged.size() < policy.inFlightMax()) {
            wakeMs = Math.min(wakeMs, dueMs);
        }
        if (wakeMs < armedMs) {
            armedMs = wakeMs;
            effects.add(new PartitionSenderEffect.WakeAt(wakeMs));
        }
    }
}
