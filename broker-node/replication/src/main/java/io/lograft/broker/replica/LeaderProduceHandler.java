package io.lograft.broker.replica;

import io.lograft.broker.log.state.PartitionProducerStatus;
import io.lograft.broker.log.state.SequenceCheckResult;
import io.lograft.broker.replica.PendingProduceRequests.Pending;
import io.lograft.model.Amount;
import io.lograft.model.EpochStart;
import io.lograft.model.ErrorCode;
import io.lograft.record.BatchHeader;
import java.util.List;
import java.util.stream.Stream;

/**
 * Handles produced batches on a partition leader: checks them, appends them, and completes their requests. Owned by:
 * partition loop.
 */
final class LeaderProduceHandler {
    /** Far below a producer's request timeout, after which it would retry and so write its records twice. */
    private static final long READABLE_WAIT_MAX_MS = 1_000;

    private final ReadOnlyReplicaLog log;
    private final ReplicaSettings settings;
    private final HighWatermark highWatermark;
    private final LeadershipTransferTrigger transferTrigger;
    private final FollowerTracker followers;
    private final PendingProduceRequests pending;
    /** Requests with acks=1 that wait until their records can be read. None fails for lack of the commit. */
    private final PendingProduceRequests unreadable;

    private final int leaderEpoch;

    private PartitionLeaderAndIsr configuration;
    /** The request whose batch the newest append effect carries. */
    private long appendingRequestId;

    LeaderProduceHandler(
            ReadOnlyReplicaLog log,
            ReplicaSettings settings,
            HighWatermark highWatermark,
            LeadershipTransferTrigger transferTrigger,
            FollowerTracker followers) {
        this.log = log;
        this.settings = settings;
        this.highWatermark = highWatermark;
        this.transferTrigger = transferTrigger;
        this.followers = followers;
        this.pending = new PendingProduceRequests(settings.pendingRequestsMax());
        this.unreadable = new PendingProduceRequests(settings.pendingRequestsMax());
        this.configuration = followers.configuration();
        this.leaderEpoch = configuration.leaderEpoch();
    }

    /** Takes a newer configuration of the same leader epoch. */
    void configure(PartitionLeaderAndIsr newer, List<ReplicaEffect> effects) {
        configuration = newer;
        if (!commitsAlone()) {
            acknowledgeUnreadable(effects);
        }
        if (newer.isrSize() < newer.minimum()) {
            pending.drain(request -> refuse(
                    request.requestId,
                    ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                    "offset " + request.baseOffset + " was appended, but " + smallIsr(),
                    effects));
        }
    }

    /** Fails the requests with acks=1 that wait for their fsync, because their batches may never have been written. */
    void storageFailed(String reason, List<ReplicaEffect> effects) {
        unreadable.drain(request -> refuse(request.requestId, ErrorCode.STORAGE_ERROR, reason, effects));
    }

    /** Fails the waiting requests with {@code OUTCOME_UNKNOWN} and the next leader's id, when the leadership ends. */
    void depose(PartitionLeaderAndIsr newest, List<ReplicaEffect> effects) {
        configuration = newest;
        acknowledgeUnreadable(effects);
        pending.drain(request -> refuse(
                request.requestId,
                ErrorCode.OUTCOME_UNKNOWN,
                "offset " + request.baseOffset + " was appended, but leader epoch " + leaderEpoch
                        + " ended before it was committed",
                effects));
    }

    void produced(ReplicaEvent.Produced event, long nowMs, List<ReplicaEffect> effects) {
        if (event.atOffset() != ReplicaEvent.Produced.AT_LOG_END && event.atOffset() != log.logEndOffset()) {
            refuse(
                    event.requestId(),
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "the batch belongs at offset " + event.atOffset() + ", but the log ends at " + log.logEndOffset(),
                    effects);
            return;
        }
        switch (checkSequence(event)) {
            case SequenceCheckResult.New fresh -> append(event, nowMs, effects);
            case SequenceCheckResult.Duplicate duplicate
            when waitsUntilReadable(event) -> completeWhenReadable(event, duplicate, nowMs, effects);
            case SequenceCheckResult.Duplicate duplicate -> completeDuplicate(event, duplicate, effects);
            case SequenceCheckResult.Refused refused ->
                refuse(event.requestId(), refused.code(), refused.message(), effects);
        }
    }

    /** Whether the batch is new, a retry, or out of order. */
    SequenceCheckResult checkSequence(ReplicaEvent.Produced event) {
        long renamedOffset = renamedOffset();
        if (renamedOffset > 0 && continuesTransactionFromBelow(event.header(), renamedOffset)) {
            // Its retries cannot be recognized, so it could commit a record twice.
            return new SequenceCheckResult.Refused(
                    ErrorCode.INVALID_TRANSACTION_STATE,
                    "the topic was deleted and restored during this transaction; abort the transaction");
        }
        return log.checkSequence(event.header(), event.options().sequences(), renamedOffset);
    }

    private boolean continuesTransactionFromBelow(BatchHeader batch, long offset) {
        if (!batch.isTransactional() || batch.isControl()) {
            return false;
        }
        PartitionProducerStatus producer = log.producer(batch.producerId());
        return producer.isOpen() && producer.epoch() == batch.producerEpoch() && producer.openOffset() < offset;
    }

    /**
     * Where the records begin that were written under the topic's present name. A client starts at sequence 0 for a name
     * that is new to it, so what it wrote under the former one must not make its batches count as retries.
     */
    private long renamedOffset() {
        if (configuration.renamedEpoch() == 0) {
            return 0;
        }
        return Stream.concat(log.remote().epochs().stream(), log.epochs().stream())
                .filter(start -> start.epoch() >= configuration.renamedEpoch())
                .mapToLong(EpochStart::startOffset)
                .min()
                .orElse(log.logEndOffset());
    }

    private void append(ReplicaEvent.Produced event, long nowMs, List<ReplicaEffect> effects) {
        BatchHeader header = event.header();
        if (event.options().acks() == RequiredAcks.ALL) {
            if (configuration.isrSize() < configuration.minimum()) {
                refuse(event.requestId(), ErrorCode.NOT_ENOUGH_REPLICAS, smallIsr(), effects);
                return;
            }
            if (pending.isFull()) {
                refuse(event.requestId(), ErrorCode.BUSY, busy(), effects);
                return;
            }
        }
        if (unreadable.isFull()) {
            // Before the append, because its failure drops the effects that follow it.
            acknowledgeUnreadable(effects);
        }
        long baseOffset = log.logEndOffset();
        long nextOffset = baseOffset + header.lastOffsetDelta() + 1;
        for (FollowerProgress follower : followers.all()) {
            if (follower != null) {
                follower.lag().leaderAppends(baseOffset, nowMs);
            }
        }
        transferTrigger.leaderAppends(nowMs);
        appendingRequestId = event.requestId();
        effects.add(new ReplicaEffect.Append(event.requestId(), baseOffset, leaderEpoch));
        if (event.options().acks() == RequiredAcks.ALL) {
            pending.add(new Pending(event.requestId(), baseOffset, nextOffset, event.deadlineMs(), false));
        } else if (waitsUntilReadable(event)) {
            unreadable.addInOrder(
                    new Pending(event.requestId(), baseOffset, nextOffset, readableDeadlineMs(event, nowMs), false));
        } else {
            // The batch is in the log by the time this effect runs, although the log does not show it yet.
            acknowledge(event.requestId(), baseOffset, 1, 0, false, effects);
        }
    }

    private boolean waitsUntilReadable(ReplicaEvent.Produced event) {
        return event.options().acks() == RequiredAcks.LEADER_READABLE && commitsAlone();
    }

    private static long readableDeadlineMs(ReplicaEvent.Produced event, long nowMs) {
        return Math.min(event.deadlineMs(), nowMs + READABLE_WAIT_MAX_MS);
    }

    /**
     * Returns true if a commit needs only this leader's fsync. Even with acks=1, a record can then be read as soon as it is
     * acknowledged, and survives a kill of the process. Applications rely on both, as they do with Kafka.
     */
    private boolean commitsAlone() {
        return configuration.isrSize() == 1 && configuration.minimum() <= 1;
    }

    /** Ends the wait of all requests with acks=1, so that no later acknowledgement overtakes theirs. */
    private void acknowledgeUnreadable(List<ReplicaEffect> effects) {
        unreadable.drain(
                request -> acknowledge(request.requestId, request.baseOffset, 1, 0, request.duplicate, effects));
    }

    /** Completes a duplicate batch with acks=1, which waits for its fsync and for the requests before it. */
    private void completeWhenReadable(
            ReplicaEvent.Produced event,
            SequenceCheckResult.Duplicate duplicate,
            long nowMs,
            List<ReplicaEffect> effects) {
        if (unreadable.isFull()) {
            acknowledgeUnreadable(effects);
        }
        long deadlineMs = readableDeadlineMs(event, nowMs);
        unreadable.addInOrder(
                new Pending(event.requestId(), duplicate.firstOffset(), duplicate.lastOffset() + 1, deadlineMs, true));
        acknowledgeCommitted(unreadable, effects);
    }

    /** Completes a duplicate batch, which waits for the commit like the original (R7, P2). */
    private void completeDuplicate(
            ReplicaEvent.Produced event, SequenceCheckResult.Duplicate duplicate, List<ReplicaEffect> effects) {
        long nextOffset = duplicate.lastOffset() + 1;
        if (event.options().acks() != RequiredAcks.ALL || nextOffset <= highWatermark.offset()) {
            acknowledge(
                    event.requestId(),
                    duplicate.firstOffset(),
                    followers.holding(nextOffset),
                    followers.flushed(nextOffset),
                    true,
                    effects);
        } else if (configuration.isrSize() < configuration.minimum()) {
            refuse(event.requestId(), ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND, smallIsr(), effects);
        } else if (pending.isFull()) {
            refuse(event.requestId(), ErrorCode.BUSY, busy(), effects);
        } else {
            pending.add(new Pending(event.requestId(), duplicate.firstOffset(), nextOffset, event.deadlineMs(), true));
        }
    }

    /** Completes a duplicate marker once the whole log is committed, since the original's offset is unknown. */
    void completeWhenLogCommitted(ReplicaEvent.Produced event, List<ReplicaEffect> effects) {
        long lastOffset = log.logEndOffset() - 1;
        completeDuplicate(event, new SequenceCheckResult.Duplicate(lastOffset, lastOffset), effects);
    }

    /** The append of the newest request failed and the log is as it was. */
    void appendFailed(ReplicaEvent.AppendFailed event, List<ReplicaEffect> effects) {
        if (event.code() == ErrorCode.DISK_FULL) {
            transferTrigger.diskFull();
        }
        pending.removeIfLast(appendingRequestId);
        unreadable.removeIfLast(appendingRequestId);
        refuse(appendingRequestId, event.code(), event.message(), effects);
    }

    /** Acknowledges the requests below the high watermark, and refuses those whose time is over. */
    void completeDue(long nowMs, List<ReplicaEffect> effects) {
        acknowledgeCommitted(unreadable, effects);
        acknowledgeCommitted(pending, effects);
        if (nowMs >= unreadable.earliestDeadlineMs()) {
            unreadable.expire(
                    nowMs,
                    request -> acknowledge(request.requestId, request.baseOffset, 1, 0, request.duplicate, effects));
        }
        if (nowMs >= pending.earliestDeadlineMs()) {
            pending.expire(
                    nowMs,
                    request -> refuse(
                            request.requestId,
                            ErrorCode.REQUEST_TIMED_OUT,
                            "offset " + request.baseOffset + " was appended but not committed in time",
                            effects));
        }
    }

    private void acknowledgeCommitted(PendingProduceRequests requests, List<ReplicaEffect> effects) {
        if (!requests.isEmpty()) {
            requests.committed(
                    highWatermark.offset(),
                    request -> acknowledge(
                            request.requestId,
                            request.baseOffset,
                            followers.holding(request.nextOffset),
                            followers.flushed(request.nextOffset),
                            request.duplicate,
                            effects));
        }
    }

    long earliestDeadlineMs() {
        return Math.min(pending.earliestDeadlineMs(), unreadable.earliestDeadlineMs());
    }

    private String smallIsr() {
        return "the ISR has " + Amount.of(configuration.isrSize(), "member") + ", the minimum is "
                + configuration.minimum();
    }

    private String busy() {
        return settings.pendingRequestsMax() + " requests are already waiting for their commit";
    }

    private void acknowledge(
            long requestId, long baseOffset, int holding, int flushed, boolean duplicate, List<ReplicaEffect> effects) {
        if (log.isUnavailable(baseOffset)) {
            // The followers have acknowledged only a placeholder (P2).
            refuse(
                    requestId,
                    ErrorCode.OUTCOME_UNKNOWN,
                    "offset " + baseOffset + " was appended, but is damaged",
                    effects);
            return;
        }
        effects.add(new ReplicaEffect.Complete(
                requestId,
                new ProduceOutcome.Acknowledged(
                        baseOffset, leaderEpoch, log.firstOffset(), holding, flushed, duplicate)));
    }

    void refuse(long requestId, ErrorCode code, String message, List<ReplicaEffect> effects) {
        effects.add(new ReplicaEffect.Complete(
                requestId,
                new ProduceOutcome.Refused(code, message, configuration.leader(), configuration.leaderEpoch())));
    }
}
