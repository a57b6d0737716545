package io.lograft.broker.sim.combined;

import io.lograft.broker.queue.QueueAcquireRequest;
import io.lograft.broker.queue.QueueAcquireResult;
import io.lograft.broker.queue.QueueSettleResult;
import io.lograft.broker.queue.QueueSettlement;
import io.lograft.broker.queue.QueueWorkerKind;
import io.lograft.broker.queue.WorkerIsolation;
import io.lograft.broker.queue.service.WorkerSession;
import io.lograft.broker.sim.SimProcess;
import io.lograft.broker.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A worker of the queue, which visits its partitions in turn. Until the faults heal it also retries, rejects and stalls. */
final class JobWorker {
    private final CombinedCluster cluster;
    private final SimWorld world;
    private final JobLedger jobs;
    private final String member;
    private final CombinedClient client;
    private final PlainProducer producer;
    private final Map<SimProcess, WorkerSession> sessions = new HashMap<>();
    private int turn;

    JobWorker(CombinedCluster cluster, JobLedger jobs, String member) {
        this.cluster = cluster;
        this.world = cluster.run().world();
        this.jobs = jobs;
        this.producer = new PlainProducer(cluster);
        this.member = member;
        this.client = new CombinedClient(cluster);
    }

    void next() {
        cluster.after(world.between(20, 500), () -> {
            List<Incarnation> partitions = cluster.partitions(CombinedTopics.JOBS);
            if (partitions.isEmpty()) {
                next();
            } else {
                acquire(partitions.get(turn++ % partitions.size()));
            }
        });
    }

    private WorkerSession session(CombinedBroker broker) {
        return sessions.computeIfAbsent(
                broker.process(),
                absent -> broker.queues()
                        .open(QueueWork.QUEUE, member, QueueWorkerKind.KAFKA, WorkerSession.Listener.NONE));
    }

    private void acquire(Incarnation partition) {
        QueueAcquireRequest demand = new QueueAcquireRequest(
                List.of(partition.id()), world.between(1, 20), 1 << 20, true, 50, WorkerIsolation.UNKNOWN);
        client.<List<SeenRecord>>toLeader(
                partition.id(),
                (broker, at) -> session(broker).acquire(demand).thenApply(answer -> delivered(broker, answer)),
                reply -> {
                    List<SeenRecord> records = reply.orElse(List.of());
                    if (records.isEmpty()) {
                        next();
                    } else {
                        boolean stalls = !cluster.isHealed() && world.chance(0.03);
                        cluster.after(world.between(0, stalls ? 3_000 : 50), () -> process(partition, records));
                    }
                });
    }

    /** A process that has lost its power may finish its step, but sends nothing. */
    private List<SeenRecord> delivered(CombinedBroker broker, List<QueueAcquireResult> answer) {
        List<SeenRecord> records = new ArrayList<>();
        for (QueueAcquireResult acquired : broker.process().isAlive() ? answer : List.<QueueAcquireResult>of()) {
            world.trace(() -> member + " at broker " + broker.process().id() + " gets " + acquired.ranges() + " "
                    + acquired.error() + " " + acquired.message());
            for (SeenRecord record : SeenRecord.in(acquired.batches(), header -> true)) {
                if (acquired.ranges().stream()
                        .anyMatch(span -> span.first() <= record.offset() && record.offset() <= span.last())) {
                    jobs.delivered(cluster, acquired.partition(), record);
                    records.add(record);
                }
            }
        }
        return records;
    }

    private void process(Incarnation partition, List<SeenRecord> records) {
        jobs.results().write(records, producer, isWritten -> {
            if (isWritten) {
                settle(partition, records);
            } else {
                next();
            }
        });
    }

    private void settle(Incarnation partition, List<SeenRecord> records) {
        List<QueueSettlement> settlements = new ArrayList<>();
        List<SeenRecord> accepted = new ArrayList<>();
        for (SeenRecord record : records) {
            QueueSettlement.Kind kind = verdict();
            settlements.add(new QueueSettlement(record.offset(), record.offset(), kind, QueueSettlement.BY_POLICY, ""));
            if (kind == QueueSettlement.Kind.ACCEPT) {
                jobs.accepted(record);
                accepted.add(record);
            } else if (kind == QueueSettlement.Kind.REJECT) {
                jobs.rejected(cluster, record);
            }
        }
        client.<QueueSettleResult>toLeader(
                partition.id(),
                (broker, at) -> cluster.has(partition)
                        ? session(broker).settle(partition.id(), settlements)
                        : new CompletableFuture<>(),
                reply -> {
                    world.trace(() -> member + " settles " + settlements + " in " + partition + " -> " + reply);
                    if (reply.equals(Optional.of(QueueSettleResult.OK))) {
                        accepted.forEach(record -> jobs.confirmed(cluster, record));
                    }
                    next();
                });
    }

    private QueueSettlement.Kind verdict() {
        if (cluster.isHealed() || world.chance(0.75)) {
            return QueueSettlement.Kind.ACCEPT;
        }
        return world.chance(0.5) ? QueueSettlement.Kind.REJECT : QueueSettlement.Kind.RETRY;
    }
}
