package io.lograft.broker.replica.runtime;

import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.replica.ProduceOutcome;
import io.lograft.broker.replica.ReplicaEffect;
import io.lograft.broker.replica.ReplicaEvent;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * Holds a replica's pending produce and delete-records requests, with their batches and response callbacks. It passes
 * only request ids and details such as batch headers to the replica's state machine, and responds when the state
 * machine reports the outcome. Owned by: partition loop.
 */
final class PendingProduceAndDeleteTracker {
    private final ReplicaContext partition;
    private final BrokerMetrics metrics;
    private final Map<Long, ProduceBatchRequest> batches = new HashMap<>();
    private final Map<Long, Consumer<ReplicaEffect.CompleteDeletion>> deletions = new HashMap<>();
    /** The LogAppendTime of each request whose batch the broker has timestamped. */
    private final Map<Long, Long> appendTimesMs = new HashMap<>();

    private long lastId;
    private long refusalCount;
    private boolean isStopped;

    PendingProduceAndDeleteTracker(ReplicaContext partition) {
        this.partition = partition;
        this.metrics = partition.dependencies().metrics();
    }

    void produce(ProduceBatchRequest work) {
        if (isStopped) {
            refuseAsNotLeader(work);
            return;
        }
        batches.put(++lastId, work);
        partition.on(new ReplicaEvent.Produced(
                lastId, work.header(), work.options(), deadlineMs(work.options().timeoutMs()), work.atOffset()));
    }

    /**
     * Produces batches in order, and refuses all after the first refusal. The replica appends or refuses each at once,
     * so none can take another's offset.
     */
    void produceTogether(List<ProduceBatchRequest> works) {
        long refusalsBefore = refusalCount;
        for (ProduceBatchRequest work : works) {
            if (refusalCount == refusalsBefore) {
                produce(work);
            } else {
                refuse(work, ErrorCode.OFFSET_OUT_OF_RANGE, "the batch before this one was refused");
            }
        }
    }

    void delete(long beforeOffset, long timeoutMs, Consumer<ReplicaEffect.CompleteDeletion> callback) {
        if (isStopped) {
            callback.accept(refusedDeletion(ErrorCode.NOT_LEADER, partition.name() + " is no longer here"));
            return;
        }
        deletions.put(++lastId, callback);
        partition.on(new ReplicaEvent.DeletionRequested(lastId, beforeOffset, deadlineMs(timeoutMs)));
    }

    private long deadlineMs(long timeoutMs) {
        return partition.loop().clock().nowMs() + timeoutMs;
    }

    ProduceBatchRequest work(long requestId) {
        return batches.get(requestId);
    }

    /** Records a batch's LogAppendTime, which is -1 if it kept the client's timestamps. */
    void appended(long requestId, long logAppendTimeMs) {
        if (logAppendTimeMs >= 0) {
            appendTimesMs.put(requestId, logAppendTimeMs);
        }
    }

    void execute(ReplicaEffect.ToClient effect) {
        switch (effect) {
            case ReplicaEffect.Complete complete -> complete(complete);
            case ReplicaEffect.CompleteDeletion deletion ->
                deletions.remove(deletion.requestId()).accept(deletion);
        }
    }

    private void complete(ReplicaEffect.Complete complete) {
        ProduceBatchRequest work = batches.remove(complete.requestId());
        if (work == null) {
            throw new IllegalStateException(partition.name() + ": request " + complete.requestId()
                    + " was completed twice, now with " + complete.outcome());
        }
        switch (complete.outcome()) {
            case ProduceOutcome.Acknowledged acknowledged -> metrics.commitTook(System.nanoTime() - work.arrivedNs());
            case ProduceOutcome.Refused refused -> {
                refusalCount++;
                metrics.produceRefused(refused.code());
            }
        }
        work.reply()
                .complete(
                        complete.outcome(),
                        Objects.requireNonNullElse(appendTimesMs.remove(complete.requestId()), -1L));
        partition.loopContext().touched(work.stream());
    }

    /**
     * Fails all produce requests after the replica has failed, including one whose completion was dropped with a failed
     * append.
     */
    void failed(String reason) {
        batches.values().forEach(work -> refuse(work, ErrorCode.OUTCOME_UNKNOWN, partition.name() + ": " + reason));
        batches.clear();
    }

    /**
     * Fails all produce requests with {@code OUTCOME_UNKNOWN}. The replica may still append their batches, but its
     * results are discarded.
     */
    void failInFlight(String reason) {
        batches.replaceAll((id, work) -> {
            ProduceBatchRequest copy = work.withoutClient();
            refuse(work, ErrorCode.OUTCOME_UNKNOWN, partition.name() + ": " + reason);
            return copy;
        });
    }

    void refuseAsNotLeader(ProduceBatchRequest work) {
        refuse(work, ErrorCode.NOT_LEADER, partition.name() + " is no longer here");
    }

    /** Fails all in-flight requests, and refuses later ones. */
    void stop() {
        isStopped = true;
        String stopped = "the replica of " + partition.name() + " stopped before ";
        batches.values().forEach(work -> refuse(work, ErrorCode.OUTCOME_UNKNOWN, stopped + "the outcome was known"));
        batches.clear();
        deletions
                .values()
                .forEach(callback ->
                        callback.accept(refusedDeletion(ErrorCode.OUTCOME_UNKNOWN, stopped + "all had heard")));
        deletions.clear();
    }

    void refuse(ProduceBatchRequest work, ErrorCode code, String message) {
        refuse(work, new Failure(code, message));
    }

    void refuse(ProduceBatchRequest work, Failure failure) {
        work.reply().complete(new ProduceOutcome.Refused(failure), -1);
        partition.loopContext().touched(work.stream());
    }

    static ReplicaEffect.CompleteDeletion refusedDeletion(ErrorCode code, String message) {
        return new ReplicaEffect.CompleteDeletion(-1, code, message, -1);
    }
}
