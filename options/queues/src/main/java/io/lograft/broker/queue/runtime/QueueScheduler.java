package io.lograft.broker.queue.runtime;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.queue.QueueClockReading;
import io.lograft.broker.queue.QueueDeliverySettings;
import io.lograft.broker.queue.QueueReports;
import io.lograft.broker.replica.runtime.ReplicaReadBounds;
import io.lograft.broker.replica.runtime.ReplicaRuntime;
import io.lograft.broker.service.PartitionLeaderLookup;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import io.lograft.model.PartitionId;
import io.lograft.proto.v1.QueuePartitionReport;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Schedules the work of one queue for all partitions that this broker leads. It works in rounds: each expires
 * acquisition locks (leases), serves waiting consumers and starts writes. All events of one event loop iteration
 * trigger a single round, so a busy queue batches its writes. A scheduler exists only while it has partitions or
 * waiting consumers.
 *
 * <p>All these partitions share one loop, so one request takes records from several of them under one limit, without
 * locks. The price is that a single queue uses one core of each broker.
 *
 * <p>Owned by: the queue's loop, except for {@link #execute} and {@link #wake}.
 */
final class QueueScheduler {
    /** Also bounds how late a jump of the wall clock is noticed. */
    private static final long ROUND_MS_MAX = 1_000;

    private final QueueContext context;
    private final String name;
    private final EventLoop loop;
    private final Map<PartitionId, QueuePartitionLeadership> partitions = new LinkedHashMap<>();
    private final WaitingQueueWorkers waiting;
    private final AtomicBoolean isRoundScheduled = new AtomicBoolean();
    private long policyIndex = Long.MIN_VALUE;
    private QueueDeliverySettings policy;
    private long timerDueMs = Long.MAX_VALUE;

    private QueueScheduler(QueueContext context, String name) {
        this.context = context;
        this.name = name;
        this.loop = context.loopOf(name);
        this.waiting = new WaitingQueueWorkers(this, loop);
    }

    /** Runs work with the scheduler of this queue, on its loop. Any thread. */
    static void execute(QueueContext context, String name, Consumer<QueueScheduler> work) {
        context.loopOf(name).execute(() -> work.accept(of(context, name)));
    }

    /** Returns the queue's scheduler, creating it if needed, and schedules a round. Call it on the queue's loop. */
    static QueueScheduler of(QueueContext context, String name) {
        QueueScheduler queue = context.schedulers().computeIfAbsent(name, absent -> new QueueScheduler(context, name));
        queue.wake();
        return queue;
    }

    String name() {
        return name;
    }

    WaitingQueueWorkers waiting() {
        return waiting;
    }

    QueueClockReading time() {
        return new QueueClockReading(loop.clock().nowMs(), loop.clock().wallMs());
    }

    QueueDeliverySettings policy() {
        ClusterImage image = context.image().get();
        if (image.index() != policyIndex) {
            policy = context.settings().policy(image, name);
            policyIndex = image.index();
        }
        return policy;
    }

    /** The partition, if this broker leads it; otherwise tells why not. */
    Optional<QueuePartitionLeadership> find(PartitionId id, Consumer<Failure> refused) {
        QueuePartitionLeadership known = partitions.get(id);
        if (known != null && !known.isOver()) {
            return Optional.of(known);
        }
        ReplicaRuntime replica = context.local().intakes().partitions().find(id).orElse(null);
        ReplicaReadBounds view = replica == null ? null : replica.view();
        if (view == null || !view.isLeader()) {
            PartitionLeaderLookup.NotLeaderError notLeader =
                    context.local().intakes().leaderLookup().notLeaderError(id);
            refused.accept(new Failure(notLeader.code(), notLeader.message()));
            return Optional.empty();
        }
        QueuePartitionLeadership created =
                new QueuePartitionLeadership(context, name, replica, view.leaderEpoch(), this::wake);
        partitions.put(id, created);
        return Optional.of(created);
    }

    /** Runs work on the partition's state once that is loaded. See {@link QueuePartitionLeadership#whenLoaded}. */
    void withState(
            PartitionId id,
            boolean starts,
            BiConsumer<QueuePartitionRuntime, QueueClockReading> work,
            Consumer<Failure> refused) {
        find(id, refused).ifPresent(partition -> {
            partition.use(starts, time());
            partition.whenLoaded(
                    loaded -> {
                        QueueClockReading time = time();
                        loaded.tick(policy(), time);
                        work.accept(loaded, time);
                    },
                    refused);
        });
    }

    /** The queue reads the partition. If this broker does not lead it, the store will remind the one that does. */
    void remind(PartitionId id) {
        find(id, notLeader -> {}).ifPresent(partition -> partition.remind(time()));
    }

    /** Returns the status of a partition that was just found to have no state. */
    QueuePartitionReport statusBeforeStart(PartitionId id) {
        return Optional.ofNullable(partitions.get(id))
                .flatMap(term -> term.statusBeforeStart(time()))
                .orElse(QueueReports.NOT_STARTED);
    }

    void release(WorkerSessionRuntime worker) {
        QueueClockReading time = time();
        partitions
                .values()
                .forEach(partition -> partition.current().ifPresent(loaded -> loaded.core.release(worker, time)));
    }

    /** Drops what is loaded of a partition, as its stored state is replaced. */
    void drop(PartitionId id) {
        QueuePartitionLeadership known = partitions.remove(id);
        if (known != null && !known.isOver()) {
            known.end(ErrorCode.NOT_LEADER, "it was reset or deleted");
        }
    }

    List<QueueMetrics.Sample> samples() {
        QueueClockReading time = time();
        return partitions.values().stream()
                .filter(partition -> !partition.isOver())
                .flatMap(partition -> partition.sample(time).stream())
                .toList();
    }

    /** Schedules a round. Callable from any thread. */
    void wake() {
        if (isRoundScheduled.compareAndSet(false, true)) {
            loop.execute(this::round);
        }
    }

    private void round() {
        isRoundScheduled.set(false);
        QueueClockReading time = time();
        partitions.values().removeIf(QueuePartitionLeadership::isOver);
        partitions.values().forEach(partition -> partition.current().ifPresent(loaded -> loaded.tick(policy(), time)));
        long nextInMs = Math.min(ROUND_MS_MAX, waiting.serve(time));
        for (QueuePartitionLeadership partition : partitions.values()) {
            if (partition.current().isPresent()) {
                nextInMs = Math.min(nextInMs, partition.current().get().flush(policy(), time));
                partition.unloadIfIdle(time);
            } else {
                partition.reloadIfOutdated(time);
            }
        }
        if (partitions.isEmpty() && waiting.isEmpty()) {
            context.schedulers().remove(name, this);
        } else if (time.nowMs() + nextInMs < timerDueMs) {
            long dueMs = time.nowMs() + nextInMs;
            timerDueMs = dueMs;
            loop.schedule(nextInMs, () -> timerFired(dueMs));
        }
    }

    private void timerFired(long dueMs) {
        if (dueMs == timerDueMs) {
            timerDueMs = Long.MAX_VALUE;
            wake();
        }
    }
}
