package io.lograft.broker.sim.queue;

import io.lograft.broker.queue.QueueAcquireRequest;
import io.lograft.broker.queue.QueueAcquireResult;
import io.lograft.broker.queue.QueueOffsetRange;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.QueueSettlement.Kind;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.broker.queue.WorkerIsolation;
import io.lograft.broker.sim.Mutation;
import io.lograft.broker.sim.SimClientLink;
import io.lograft.broker.sim.SimClientLink.Arrival;
import io.lograft.broker.sim.SimCluster;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.queue.SimQueueHost.Session;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.model.ErrorCode;
import io.lograft.model.PartitionId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A worker of one partition of the queue. It accepts, retries and rejects records, and renews its leases. Until the
 * faults heal it may also die with its records, stall beyond their lease, and answer twice.
 */
final class SimQueueWorker {
    /** Longer than a run, whatever its clocks do. */
    private static final long STUCK_PAUSE_MS = 365 * 86_400_000L;

    private record Connection(SimProcess process, long number) {}

    private final SimCluster cluster;
    private final SimWorld world;
    private final SimQueues run;
    private final PartitionId partition;
    private final String member;
    private final QueueWorkerKind kind;
    private final SimClientLink link;
    private final Map<Connection, Session> sessions = new HashMap<>();
    /** Null before the first request has arrived. */
    private Session newest;

    private boolean isGone;

    /** What it says with its next request. It holds nothing then, so it never has to drain. */
    private WorkerIsolation workerIsolation;

    SimQueueWorker(SimCluster cluster, SimQueues run, PartitionId partition) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.run = run;
        this.partition = partition;
        this.member = "w" + cluster.freshClient();
        this.kind = world.chance(0.5) ? QueueWorkerKind.KAFKA : QueueWorkerKind.NATIVE;
        // Runs with a planted mistake keep the workers that their seeds were found with.
        this.workerIsolation = kind == QueueWorkerKind.NATIVE && cluster.mutation() == Mutation.NONE
                ? WorkerIsolation.SHARED
                : WorkerIsolation.UNKNOWN;
        this.link = run.link(partition);
        if (world.chance(0.6)) {
            link.stayUntilClosed();
        }
        world.after(world.between(0, 100), this::ask);
    }

    boolean isGone() {
        return isGone;
    }

    // ---- records

    private void ask() {
        if (cluster.partitionImage(partition).isEmpty() || isMishap(0.1)) {
            die();
            return;
        }
        int waitMs = world.between(0, world.chance(0.9) ? 90 : 1_000);
        if (kind == QueueWorkerKind.NATIVE && world.chance(0.5)) {
            call(session -> session.awaitWork(waitMs), notice -> acquire(0));
        } else {
            acquire(waitMs);
        }
    }

    private void acquire(int waitMs) {
        QueueAcquireRequest demand = new QueueAcquireRequest(
                List.of(partition),
                world.between(1, world.chance(0.3) ? 5 : 100),
                world.chance(0.1) ? world.between(1, 1_000) : 1 << 20,
                world.chance(0.5),
                workerIsolation == WorkerIsolation.ALONE ? 0 : waitMs,
                workerIsolation);
        workerIsolation = workerIsolation == WorkerIsolation.ALONE ? WorkerIsolation.SHARED : workerIsolation;
        call(
                session -> session.acquire(demand),
                answer ->
                        answer.stream().flatMap(List::stream).findFirst().ifPresentOrElse(this::work, this::askLater));
    }

    private void askLater() {
        world.after(world.between(0, 200), this::ask);
    }

    private void work(QueueAcquireResult acquired) {
        if (acquired.error() != ErrorCode.NONE) {
            link.close();
            askLater();
            return;
        }
        workerIsolation = acquired.wantsIdleWorker() ? WorkerIsolation.ALONE : workerIsolation;
        if (acquired.ranges().isEmpty()) {
            ask();
            return;
        }
        if (isMishap(0.3)) {
            die();
            return;
        }
        List<QueueSettlement> outcomes = decide(acquired);
        int leaseMs = acquired.leaseMs();
        if (isMishap(1)) {
            world.after(world.between(leaseMs / 2, 2 * leaseMs), () -> finish(outcomes));
        } else if (world.chance(0.02)) {
            List<QueueSettlement> renewals = acquired.ranges().stream()
                    .map(span ->
                            new QueueSettlement(span.first(), span.last(), Kind.RENEW, QueueSettlement.BY_POLICY, ""))
                    .toList();
            world.after(
                    leaseMs / 2,
                    () -> call(
                            session -> session.settle(renewals),
                            renewed -> world.after(2 * leaseMs / 3, () -> finish(outcomes))));
        } else {
            world.after(world.between(0, 30), () -> finish(outcomes));
        }
    }

    /** Once a record has failed, the later ones of its key are not begun. */
    private List<QueueSettlement> decide(QueueAcquireResult acquired) {
        Map<Long, QueuedRecord> records = QueuedRecord.decode(acquired.batches());
        Set<String> failedKeys = new HashSet<>();
        List<QueueSettlement> outcomes = new ArrayList<>();
        for (long offset : QueueChecker.offsets(acquired)) {
            String key = records.get(offset).key();
            QueueSettlement outcome = failedKeys.contains(key)
                    ? new QueueSettlement(offset, offset, Kind.UNTRIED, QueueSettlement.BY_POLICY, "")
                    : handle(offset, key);
            if (outcome.kind() != Kind.ACCEPT && key != null && run.isOrdered()) {
                failedKeys.add(key);
            }
            outcomes.add(outcome);
        }
        return outcomes;
    }

    private QueueSettlement handle(long offset, String key) {
        if (run.isStuck(key)) {
            return new QueueSettlement(offset, offset, Kind.RETRY, STUCK_PAUSE_MS, "its key is stuck");
        }
        if (!world.chance(run.failureChance())) {
            return new QueueSettlement(offset, offset, Kind.ACCEPT, QueueSettlement.BY_POLICY, "");
        }
        long pauseMs = kind == QueueWorkerKind.NATIVE && world.chance(0.3)
                ? world.between(0, 1_000)
                : QueueSettlement.BY_POLICY;
        return new QueueSettlement(
                offset, offset, world.chance(0.2) ? Kind.REJECT : Kind.RETRY, pauseMs, "it has failed");
    }

    // ---- settlements

    private void finish(List<QueueSettlement> outcomes) {
        if (isMishap(1)) {
            world.after(world.between(0, 2_000), () -> call(session -> session.settle(outcomes), again -> {}));
        }
        call(session -> session.settle(outcomes), answer -> {
            boolean isInDoubt = answer.map(QueueSettleResult::error)
                    .map(ErrorCode::isRetriable)
                    .orElse(true);
            if (isInDoubt && kind == QueueWorkerKind.NATIVE) {
                world.after(world.between(0, 500), () -> takeToNewLeader(outcomes));
            } else {
                ask();
            }
        });
    }

    private void takeToNewLeader(List<QueueSettlement> outcomes) {
        List<QueueOffsetRange> spans = outcomes.stream()
                .map(outcome -> new QueueOffsetRange(outcome.first(), outcome.last()))
                .toList();
        call(
                session -> session.reclaim(spans),
                reclaimed -> call(session -> session.settle(outcomes), answer -> ask()));
    }

    // ---- its connection

    private <R> void call(Function<Session, CompletableFuture<R>> request, Consumer<Optional<R>> answer) {
        if (!isGone) {
            link.send(at -> request.apply(sessionOf(at)), answer);
        }
    }

    private Session sessionOf(Arrival at) {
        Session session = sessions.computeIfAbsent(new Connection(at.process(), at.connection()), fresh -> {
            hangUp();
            newest = at.process().queues().new Session(member, kind, partition);
            return newest;
        });
        // A late request of an earlier connection has ended this one.
        if (session.isClosed()) {
            link.close();
        }
        return session;
    }

    /** The broker may notice it only when the worker has a new session, or after its leases have ended. */
    private void hangUp() {
        if (newest != null) {
            world.after(world.between(0, world.chance(0.7) ? 20 : 4_000), newest::close);
        }
    }

    private void die() {
        world.trace(() -> member + " dies");
        isGone = true;
        hangUp();
    }

    private boolean isMishap(double weight) {
        return !cluster.isHealed() && world.chance(weight * run.mishapChance());
    }
}
