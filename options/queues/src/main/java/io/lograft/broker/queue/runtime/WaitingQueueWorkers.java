package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.queue.AcquireLimits;
import io.lograft.broker.queue.QueueAcquireRequest;
import io.lograft.broker.queue.QueueAcquireResult;
import io.lograft.broker.queue.QueueClockReading;
import io.lograft.broker.queue.QueueLeaseGrant;
import io.lograft.broker.queue.WorkerIsolation;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Holds the workers' long-polling acquire requests for one queue. It serves them in arrival order, so that workers take
 * turns and one record wakes one worker.
 *
 * <p>Owned by: the queue's loop.
 */
final class WaitingQueueWorkers {
    /** How long a worker that was notified of work is expected to fetch it. */
    private static final long NOTICE_MS = 50;

    /** How often a damaged range ends the wait of a worker. Some clients repeat a failed request without a pause. */
    private static final long DAMAGE_REPORT_MS = 1_000;

    /** A waiting request. One for zero records only looks for partitions that have work. */
    private static final class PendingAcquire {
        final WorkerSessionRuntime worker;
        final QueueAcquireRequest demand;
        final CompletableFuture<List<QueueAcquireResult>> response;
        EventLoop.Timer timer;

        /** There are records for it, once the leader has proved that it still leads. */
        boolean awaitsProof;

        PendingAcquire(
                WorkerSessionRuntime worker,
                QueueAcquireRequest demand,
                CompletableFuture<List<QueueAcquireResult>> response) {
            this.worker = worker;
            this.demand = demand;
            this.response = response;
        }
    }

    private final QueueScheduler queue;
    private final EventLoop loop;
    private final Map<WorkerSessionRuntime, PendingAcquire> waits = new LinkedHashMap<>();

    /** The workers that were notified of work, and until when they are expected; the earliest first. */
    private final LinkedHashMap<WorkerSessionRuntime, Long> notified = new LinkedHashMap<>();

    /** The partitions that have nothing more to give in this round. */
    private final Set<PartitionId> exhausted = new HashSet<>();

    /** The errors of the partitions that had nothing to give in this round because of a damaged range. */
    private final Map<PartitionId, Failure> damaged = new HashMap<>();

    WaitingQueueWorkers(QueueScheduler queue, EventLoop loop) {
        this.queue = queue;
        this.loop = loop;
    }

    boolean isEmpty() {
        return waits.isEmpty();
    }

    /** The call is served in the next round, after those that wait already. */
    void add(
            WorkerSessionRuntime worker,
            QueueAcquireRequest demand,
            CompletableFuture<List<QueueAcquireResult>> response) {
        end(worker);
        waits.put(worker, new PendingAcquire(worker, demand, response));
    }

    /** Ends the worker's call without records. */
    void end(WorkerSessionRuntime worker) {
        notified.remove(worker);
        PendingAcquire wait = waits.remove(worker);
        if (wait == null) {
            return;
        }
        // A call that does not wait gets its one try, even if the worker's next call comes in the same turn.
        boolean isUntried = wait.timer == null && wait.demand.waitMs() <= 0 && !worker.isClosed();
        exhausted.clear();
        damaged.clear();
        finish(wait, isUntried ? gather(wait, queue.time()) : List.of());
    }

    private static void finish(PendingAcquire wait, List<QueueAcquireResult> response) {
        if (wait.timer != null) {
            wait.timer.cancel();
        }
        wait.response.complete(response);
    }

    /** Returns in how many milliseconds it has to run again, even if nothing happens. */
    long serve(QueueClockReading time) {
        exhausted.clear();
        damaged.clear();
        notified.values().removeIf(untilMs -> untilMs <= time.nowMs());
        for (PendingAcquire wait : List.copyOf(waits.values())) {
            List<QueueAcquireResult> response = wait.worker.isClosed() ? List.of() : gather(wait, time);
            // A call that does not wait for records still waits for a proof, or it would find a queue empty that is
            // not.
            long waitMs = wait.demand.waitMs() <= 0 && wait.awaitsProof
                    ? QueueStateWriter.LEADERSHIP_PROOF_MS
                    : wait.demand.waitMs();
            if (!response.isEmpty() || waitMs <= 0) {
                waits.remove(wait.worker);
                finish(wait, response);
            } else if (wait.timer == null) {
                wait.timer = loop.schedule(Math.min(waitMs, Integer.MAX_VALUE), () -> end(wait.worker));
            }
        }
        long idleMs = damaged.isEmpty() ? Long.MAX_VALUE : DAMAGE_REPORT_MS;
        return notified.isEmpty() ? idleMs : notified.firstEntry().getValue() - time.nowMs();
    }

    private List<QueueAcquireResult> gather(PendingAcquire wait, QueueClockReading time) {
        QueueAcquireRequest demand = wait.demand;
        List<QueueAcquireResult> response = new ArrayList<>();
        int records = 0;
        long bytes = 0;
        wait.awaitsProof = false;
        // Each call begins at another partition, so that a busy one does not starve the rest.
        int first = wait.worker.nextTurn();
        for (int i = 0; i < demand.partitions().size(); i++) {
            PartitionId id =
                    demand.partitions().get((first + i) % demand.partitions().size());
            QueuePartitionRuntime loaded = exhausted.contains(id) ? null : serving(id, time, response);
            if (loaded == null) {
                continue;
            }
            if (!loaded.writer.isLeadershipProven(time.nowMs())) {
                wait.awaitsProof |= proveForWork(id, loaded, time);
            } else if (demand.recordsMax() == 0) {
                notice(id, loaded, time, response);
            } else if (records < demand.recordsMax() && (records == 0 || bytes < demand.bytesMax())) {
                AcquireLimits limits = AcquireLimits.of(demand)
                        .minus(records, bytes)
                        .withOtherWorkers(Math.max(0, waits.size() - 1) + notified.size());
                QueueLeaseGrant grant = loaded.core.acquire(wait.worker, limits, time);
                if (grant.ranges().isEmpty() && !grant.wantsIdleWorker()) {
                    boolean takesAny = demand.workerIsolation() == WorkerIsolation.UNKNOWN
                            || demand.workerIsolation() == WorkerIsolation.SHARED;
                    noteEmpty(id, loaded, records == 0 && takesAny);
                    continue;
                }
                QueueAcquireResult acquired = new QueueAcquireResult(
                        id,
                        new Failure(ErrorCode.NONE, ""),
                        grant.batches(),
                        grant.ranges(),
                        queue.policy().leaseMs(),
                        grant.wantsIdleWorker());
                response.add(acquired);
                loaded.countSent(acquired.sizeBytes());
                records = grant.isSuspect() ? Integer.MAX_VALUE : records + acquired.recordCount();
                bytes += acquired.sizeBytes();
            }
        }
        if (!damaged.isEmpty()) {
            reportDamage(wait, time, response);
        }
        if (demand.recordsMax() == 0 && !response.isEmpty()) {
            notified.putLast(wait.worker, time.nowMs() + NOTICE_MS);
        }
        return response;
    }

    /** Adds the errors of damaged partitions, if the response is sent anyway or the worker has not had them recently. */
    private void reportDamage(PendingAcquire wait, QueueClockReading time, List<QueueAcquireResult> response) {
        if (response.isEmpty() && time.nowMs() < wait.worker.nextDamageReportMs) {
            return;
        }
        for (PartitionId id : wait.demand.partitions()) {
            if (damaged.containsKey(id)
                    && response.stream().noneMatch(part -> part.partition().equals(id))) {
                response.add(QueueAcquireResult.refused(id, damaged.get(id)));
                // A worker that only looks for work gets the error when it asks for records.
                if (wait.demand.recordsMax() > 0) {
                    wait.worker.nextDamageReportMs = time.nowMs() + DAMAGE_REPORT_MS;
                }
            }
        }
    }

    /** Returns the loaded partition, or null if it cannot lease records now. Adds any error to the response. */
    private QueuePartitionRuntime serving(PartitionId id, QueueClockReading time, List<QueueAcquireResult> response) {
        Consumer<Failure> refuse = why -> response.add(QueueAcquireResult.refused(id, why.code(), why.message()));
        QueuePartitionLeadership term = queue.find(id, refuse).orElse(null);
        if (term == null) {
            return null;
        }
        if (term.partition.topicPartition().topic().equals(queue.policy().deadLetterTopic())) {
            refuse.accept(new Failure(ErrorCode.INVALID_REQUEST, term + ": a queue cannot read its own dead letters"));
            return null;
        }
        term.use(true, time);
        term.refusal().ifPresent(refuse);
        return term.current().filter(loaded -> !loaded.awaitsReclaims(time)).orElse(null);
    }

    /** Returns false if there is no work, so that an idle queue writes nothing. */
    private boolean proveForWork(PartitionId id, QueuePartitionRuntime loaded, QueueClockReading time) {
        if (loaded.core.available(1, time) == 0) {
            noteEmpty(id, loaded, true);
            return false;
        }
        loaded.writer.proveLeadership();
        return true;
    }

    private void notice(
            PartitionId id, QueuePartitionRuntime loaded, QueueClockReading time, List<QueueAcquireResult> response) {
        int available = loaded.core.available(notified.size() + 1, time);
        if (available > notified.size()) {
            response.add(new QueueAcquireResult(id, new Failure(ErrorCode.NONE, ""), List.of(), List.of(), 0, false));
        } else {
            // The workers that were notified of these records ask for them later in the same round.
            noteEmpty(id, loaded, available == 0);
        }
    }

    /** {@code isForAll} is false if the partition may still have records for another call. */
    private void noteEmpty(PartitionId id, QueuePartitionRuntime loaded, boolean isForAll) {
        loaded.damage().ifPresent(failure -> damaged.put(id, failure));
        if (isForAll) {
            exhausted.add(id);
        }
        if (loaded.core.isCutShort()) {
            queue.wake();
        }
    }
}
