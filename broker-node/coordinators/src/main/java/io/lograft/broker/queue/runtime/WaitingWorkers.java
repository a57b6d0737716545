package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.queue.Acquired;
import io.lograft.broker.queue.Allowance;
import io.lograft.broker.queue.Company;
import io.lograft.broker.queue.Demand;
import io.lograft.broker.queue.Grant;
import io.lograft.broker.queue.QueueTime;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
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
final class WaitingWorkers {
    /** How long a worker that was notified of work is expected to fetch it. */
    private static final long NOTICE_MS = 50;

    /** A waiting request. One for zero records only looks for partitions that have work. */
    private static final class Wait {
        final WorkerSession worker;
        final Demand demand;
        final CompletableFuture<List<Acquired>> answer;
        EventLoop.Timer timer;

        /** There are records for it, once the leader has proved that it still leads. */
        boolean awaitsProof;

        Wait(WorkerSession worker, Demand demand, CompletableFuture<List<Acquired>> answer) {
            this.worker = worker;
            this.demand = demand;
            this.answer = answer;
        }
    }

    private final QueueScheduler queue;
    private final EventLoop loop;
    private final Map<WorkerSession, Wait> waits = new LinkedHashMap<>();

    /** The workers that were notified of work, and until when they are expected; the earliest first. */
    private final LinkedHashMap<WorkerSession, Long> told = new LinkedHashMap<>();

    /** The partitions that have nothing more to give in this round. */
    private final Set<PartitionId> dry = new HashSet<>();

    WaitingWorkers(QueueScheduler queue, EventLoop loop) {
        this.queue = queue;
        this.loop = loop;
    }

    boolean isEmpty() {
        return waits.isEmpty();
    }

    /** The call is served in the next round, after those that wait already. */
    void add(WorkerSession worker, Demand demand, CompletableFuture<List<Acquired>> answer) {
        end(worker);
        waits.put(worker, new Wait(worker, demand, answer));
    }

    /** Ends the worker's call without records. */
    void end(WorkerSession worker) {
        told.remove(worker);
        Wait wait = waits.remove(worker);
        if (wait == null) {
            return;
        }
        // A call that does not wait gets its one try, even if the worker's next call comes in the same turn.
        boolean isUntried = wait.timer == null && wait.demand.waitMs() <= 0 && !worker.isClosed();
        dry.clear();
        finish(wait, isUntried ? gather(wait, queue.time()) : List.of());
    }

    private static void finish(Wait wait, List<Acquired> answer) {
        if (wait.timer != null) {
            wait.timer.cancel();
        }
        wait.answer.complete(answer);
    }

    /** Returns in how many milliseconds it has to run again, even if nothing happens. */
    long serve(QueueTime time) {
        dry.clear();
        told.values().removeIf(untilMs -> untilMs <= time.nowMs());
        for (Wait wait : List.copyOf(waits.values())) {
            List<Acquired> answer = wait.worker.isClosed() ? List.of() : gather(wait, time);
            // A call that does not wait for records still waits for a proof, or it would find a queue empty that is
            // not.
            long waitMs = wait.demand.waitMs() <= 0 && wait.awaitsProof ? StateWriter.PROOF_MS : wait.demand.waitMs();
            if (!answer.isEmpty() || waitMs <= 0) {
                waits.remove(wait.worker);
                finish(wait, answer);
            } else if (wait.timer == null) {
                wait.timer = loop.schedule(Math.min(waitMs, Integer.MAX_VALUE), () -> end(wait.worker));
            }
        }
        return told.isEmpty() ? Long.MAX_VALUE : told.firstEntry().getValue() - time.nowMs();
    }

    private List<Acquired> gather(Wait wait, QueueTime time) {
        Demand demand = wait.demand;
        List<Acquired> answer = new ArrayList<>();
        int records = 0;
        long bytes = 0;
        wait.awaitsProof = false;
        // Each call begins at another partition, so that a busy one does not starve the rest.
        int first = wait.worker.nextTurn();
        for (int i = 0; i < demand.partitions().size(); i++) {
            PartitionId id =
                    demand.partitions().get((first + i) % demand.partitions().size());
            QueuePartitionRuntime loaded = dry.contains(id) ? null : serving(id, time, answer);
            if (loaded == null) {
                continue;
            }
            if (!loaded.writer.isProven(time.nowMs())) {
                wait.awaitsProof |= proveForWork(id, loaded, time);
            } else if (demand.recordsMax() == 0) {
                notice(id, loaded, time, answer);
            } else if (records < demand.recordsMax() && (records == 0 || bytes < demand.bytesMax())) {
                Allowance allowance = Allowance.of(demand)
                        .minus(records, bytes)
                        .withOtherWorkers(Math.max(0, waits.size() - 1) + told.size());
                Grant grant = loaded.core.acquire(wait.worker, allowance, time);
                if (grant.spans().isEmpty() && !grant.wantsIdleWorker()) {
                    boolean takesAny = demand.company() == Company.UNKNOWN || demand.company() == Company.SHARED;
                    noteEmpty(id, loaded, records == 0 && takesAny);
                    continue;
                }
                Acquired acquired = new Acquired(
                        id,
                        ErrorCode.NONE,
                        "",
                        grant.batches(),
                        grant.spans(),
                        queue.policy().leaseMs(),
                        grant.wantsIdleWorker());
                answer.add(acquired);
                loaded.countSent(acquired.sizeBytes());
                records = grant.isSuspect() ? Integer.MAX_VALUE : records + acquired.recordCount();
                bytes += acquired.sizeBytes();
            }
        }
        if (demand.recordsMax() == 0 && !answer.isEmpty()) {
            told.putLast(wait.worker, time.nowMs() + NOTICE_MS);
        }
        return answer;
    }

    /** Returns the loaded partition, or null if it cannot lease records now. Adds any error to the response. */
    private QueuePartitionRuntime serving(PartitionId id, QueueTime time, List<Acquired> answer) {
        Consumer<Failure> refuse = why -> answer.add(Acquired.refused(id, why.code(), why.message()));
        LeaderTerm term = queue.find(id, refuse).orElse(null);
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
    private boolean proveForWork(PartitionId id, QueuePartitionRuntime loaded, QueueTime time) {
        if (loaded.core.available(1, time) == 0) {
            noteEmpty(id, loaded, true);
            return false;
        }
        loaded.writer.prove();
        return true;
    }

    private void notice(PartitionId id, QueuePartitionRuntime loaded, QueueTime time, List<Acquired> answer) {
        if (loaded.core.available(told.size() + 1, time) > told.size()) {
            answer.add(new Acquired(id, ErrorCode.NONE, "", List.of(), List.of(), 0));
        } else {
            noteEmpty(id, loaded, true);
        }
    }

    /** {@code isForAll} is false if the partition may only have had nothing that fits into this answer. */
    private void noteEmpty(PartitionId id, QueuePartitionRuntime loaded, boolean isForAll) {
        if (isForAll) {
            dry.add(id);
        }
        if (loaded.core.isCutShort()) {
            queue.wake();
        }
    }
}
