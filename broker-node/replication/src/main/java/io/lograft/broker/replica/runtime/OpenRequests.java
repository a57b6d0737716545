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
 * Keeps the batches and callbacks of requests until the replica, which sees only ids and headers, has answered them.
 * Owned by: partition loop.
 */
final class OpenRequests {
    private final ReplicaContext partition;
    private final BrokerMetrics metrics;
    private final Map<Long, ProduceWork> batches = new HashMap<>();
    private final Map<Long, Consumer<ReplicaEffect.CompleteDeletion>> deletions = new HashMap<>();
    /** Of batches that got their time from the broker. */
    private final Map<Long, Long> appendTimesMs = new HashMap<>();

    private long lastId;
    private long refusalCount;
    private boolean isStopped;

    OpenRequests(ReplicaContext partition) {
        this.partition = partition;
        this.metrics = partition.ports().metrics();
    }

    void produce(ProduceWork work) {
        if (isStopped) {
            turnAway(work);
            return;
        }
        batches.put(++lastId, work);
        partition.on(new ReplicaEvent.Produced(
                lastId,
                work.header(),
                work.acks(),
                deadlineMs(work.timeoutMs()),
                work.clientLeaderEpoch(),
                work.sequences(),
                work.atOffset(),
                work.transaction()));
    }

    /** The replica refuses a batch that it does not append at once, so the next batch is never offered in its place. */
    void produceTogether(List<ProduceWork> works) {
        long refusalsBefore = refusalCount;
        for (ProduceWork work : works) {
            if (refusalCount == refusalsBefore) {
                produce(work);
            } else {
                refuse(work, ErrorCode.OFFSET_OUT_OF_RANGE, "the batch before this one was refused");
            }
        }
    }

    void delete(long beforeOffset, long timeoutMs, Consumer<ReplicaEffect.CompleteDeletion> answer) {
        if (isStopped) {
            answer.accept(refusedDeletion(ErrorCode.NOT_LEADER, partition.name() + " is no longer here"));
            return;
        }
        deletions.put(++lastId, answer);
        partition.on(new ReplicaEvent.DeletionRequested(lastId, beforeOffset, deadlineMs(timeoutMs)));
    }

    private long deadlineMs(long timeoutMs) {
        return partition.loop().clock().nowMs() + timeoutMs;
    }

    ProduceWork work(long requestId) {
        return batches.get(requestId);
    }

    /** The time is -1 where the batch kept the client's. */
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
        ProduceWork work = batches.remove(complete.requestId());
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
        partition.turns().touched(work.stream());
    }

    /** The replica has failed. The answer behind a failed append was dropped with it, and is given here. */
    void failed(String reason) {
        batches.values().forEach(work -> refuse(work, ErrorCode.OUTCOME_UNKNOWN, partition.name() + ": " + reason));
        batches.clear();
    }

    /** Answers the open batches in the replica's place. It may still append them, and its own answers reach nobody. */
    void giveUp(String reason) {
        batches.replaceAll((id, work) -> {
            ProduceWork copy = work.withoutClient();
            refuse(work, ErrorCode.OUTCOME_UNKNOWN, partition.name() + ": " + reason);
            return copy;
        });
    }

    void turnAway(ProduceWork work) {
        refuse(work, ErrorCode.NOT_LEADER, partition.name() + " is no longer here");
    }

    /** Answers all open requests, and refuses later ones. */
    void stop() {
        isStopped = true;
        String stopped = "the replica of " + partition.name() + " stopped before ";
        batches.values().forEach(work -> refuse(work, ErrorCode.OUTCOME_UNKNOWN, stopped + "the outcome was known"));
        batches.clear();
        deletions
                .values()
                .forEach(
                        answer -> answer.accept(refusedDeletion(ErrorCode.OUTCOME_UNKNOWN, stopped + "all had heard")));
        deletions.clear();
    }

    void refuse(ProduceWork work, ErrorCode code, String message) {
        refuse(work, new Failure(code, message));
    }

    void refuse(ProduceWork work, Failure failure) {
        work.reply().complete(new ProduceOutcome.Refused(failure), -1);
        partition.turns().touched(work.stream());
    }

    static ReplicaEffect.CompleteDeletion refusedDeletion(ErrorCode code, String message) {
        return new ReplicaEffect.CompleteDeletion(-1, code, message, -1);
    }
}
