package io.lograft.broker.sim.queue;

import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.queue.QueuePartitionAdminOperation;
import io.lograft.broker.queue.QueueReports;
import io.lograft.broker.sim.Mutation;
import io.lograft.broker.sim.SimBatch;
import io.lograft.broker.sim.SimClientLink;
import io.lograft.broker.sim.SimCluster;
import io.lograft.broker.sim.SimMachine;
import io.lograft.broker.sim.world.Invariant;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.broker.sim.world.SimulationFailure;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.model.ErrorCode;
import io.lograft.model.InternalTopic;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicId;
import io.lograft.proto.v1.QueuePartitionReport;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The workload of a queue: its settings and topics, its workers, and an operator who watches it. In most runs one key
 * fails until the cluster has come to rest, and all other keys must be finished by then. Then the key is fixed.
 */
public final class SimQueues {
    static final String QUEUE = "work";
    public static final PartitionId DEAD_LETTERS = new PartitionId(new TopicId(1, 103), 0);

    private static final TopicId STATE_TOPIC = new TopicId(1, 101);
    private static final String DEAD_LETTER_TOPIC = "dlq.work";
    private static final String STUCK_KEY = "k0";

    private final SimCluster cluster;
    private final SimWorld world;
    private final Mutation mutation;
    private final boolean isOrdered;
    private final boolean hasLittleMemory;
    private final double mishapChance;
    private final double failureChance;
    private final int workerCount;
    private final QueueChecker checker;
    /** The records of each batch, by its payload. */
    private final Map<String, List<QueuedRecord>> sent = new HashMap<>();

    private final Map<PartitionId, List<SimQueueWorker>> workers = new TreeMap<>();
    private final Map<PartitionId, QueuePartitionReport> statuses = new HashMap<>();
    private boolean hasStuckKey;
    private boolean isMended;

    public SimQueues(SimCluster cluster) {
        this.cluster = cluster;
        this.world = cluster.world();
        this.mutation = cluster.mutation();
        boolean isPlanted = mutation != Mutation.NONE;
        this.isOrdered = isPlanted ? !mutation.concernsUnorderedQueues() : world.chance(0.75);
        this.hasLittleMemory = isPlanted ? mutation == Mutation.SCAN_STOPS_AT_A_WINDOW : world.chance(0.2);
        // Without order each record of the stuck key takes memory, and at that limit the scan is meant to stop.
        this.hasStuckKey = isPlanted || ((isOrdered || !hasLittleMemory) && world.chance(0.7));
        this.mishapChance = world.between(1, 6) / 100.0;
        this.failureChance = world.between(1, 15) / 100.0;
        this.workerCount = world.between(2, 4);
        this.checker = new QueueChecker(cluster, isOrdered);
    }

    // ---- the beginning

    /** Those of the store and of the dead letters. */
    public List<PartitionId> partitions() {
        return List.of(new PartitionId(STATE_TOPIC, 0), new PartitionId(STATE_TOPIC, 1), DEAD_LETTERS);
    }

    /** Returns false if that is not possible yet. */
    public boolean create() {
        Map<String, String> deadLetters = Map.of(
                "errors.deadletterqueue.group.enable", "true",
                "cleanup.policy", "delete",
                "retention.ms", "-1",
                "retention.bytes", "-1");
        return (exists(STATE_TOPIC) || cluster.createTopic(STATE_TOPIC, InternalTopic.QUEUES.topicName(), 2, true))
                && (exists(DEAD_LETTERS.topic())
                        || cluster.createTopic(DEAD_LETTERS.topic(), DEAD_LETTER_TOPIC, 1, false, deadLetters))
                && cluster.quorum()
                        .administer(new MetadataCommand.AlterSettings(
                                SettingsOwner.group(QUEUE), new TreeMap<>(settings()), new TreeSet<>(), false))
                        .filter(MetadataCommandReply::isOk)
                        .isPresent();
    }

    private boolean exists(TopicId topic) {
        return cluster.quorum().image().topic(topic).isPresent();
    }

    private Map<String, String> settings() {
        return Map.of(
                "share.auto.offset.reset",
                "earliest",
                "share.order",
                isOrdered ? "key" : "none",
                "share.delay.enable",
                Boolean.toString(mutation != Mutation.DELAYS_IGNORED),
                "share.record.lock.duration.ms",
                Integer.toString(world.between(300, 2_000)),
                "share.delivery.count.limit",
                Integer.toString(checker.limitAttempts(world.between(2, 6))),
                "share.retry.backoff.ms",
                Integer.toString(world.chance(0.3) ? 0 : world.between(1, 200)),
                "share.retry.backoff.max.ms",
                "1000",
                "share.partition.max.record.locks",
                world.chance(0.2) ? "40" : "2000",
                "share.partition.max.open.records",
                hasLittleMemory ? "100" : "1000000",
                "errors.deadletterqueue.topic.name",
                DEAD_LETTER_TOPIC);
    }

    /** Replaces the workers that die, and gives new partitions theirs. */
    public void supervise() {
        for (PartitionId partition : cluster.userPartitions()) {
            if (workers.putIfAbsent(partition, new ArrayList<>()) == null) {
                watch(partition, link(partition));
            }
            List<SimQueueWorker> ofPartition = workers.get(partition);
            ofPartition.removeIf(SimQueueWorker::isGone);
            if (ofPartition.size() < workerCount) {
                ofPartition.add(new SimQueueWorker(cluster, this, partition));
            }
        }
        world.after(world.between(50, 300), this::supervise);
    }

    SimClientLink link(PartitionId partition) {
        return new SimClientLink(cluster, partition, mishapChance / 4);
    }

    // ---- records

    public ByteBuffer encode(long producerId, int baseSequence, int count, String payload) {
        List<QueuedRecord> records = sent.computeIfAbsent(
                payload, first -> QueuedRecord.of(payload, count, SimMachine.rightTimeMs(world), cluster.workload()));
        return QueuedRecord.encode(
                records, BatchOptions.idempotent(Compression.NONE, producerId, (short) 0, baseSequence));
    }

    public void committed(PartitionId partition, SimBatch batch) {
        checker.committed(partition, batch.header().baseOffset(), sent.get(batch.payload()));
    }

    boolean isStuck(String key) {
        // One key alone would seldom fill a window.
        boolean isOneOfMany = mutation == Mutation.SCAN_STOPS_AT_A_WINDOW && key != null && key.length() == 2;
        return hasStuckKey && (STUCK_KEY.equals(key) || isOneOfMany);
    }

    // ---- the operator

    private void watch(PartitionId partition, SimClientLink link) {
        QueuePartitionAdminOperation command = isMended
                ? new QueuePartitionAdminOperation.Retry(Optional.empty())
                : world.chance(0.5)
                        ? new QueuePartitionAdminOperation.Describe()
                        : new QueuePartitionAdminOperation.Explain(Optional.empty());
        link.send(at -> at.process().queues().command(partition, command), answer -> {
            world.trace(() -> "the queue on " + cluster.nameOf(partition) + ": "
                    + answer.map(told -> told.message() + told.status()));
            statuses.remove(partition);
            answer.filter(report -> report.error() == ErrorCode.NONE)
                    .ifPresent(report -> statuses.put(partition, report.status()));
            if (cluster.partitionImage(partition).isPresent()) {
                world.after(world.between(100, cluster.isHealed() ? 500 : 3_000), () -> watch(partition, link));
            }
        });
    }

    // ---- the end

    /** The stuck key works again, and the operator ends its pause. */
    public void fixKey() {
        hasStuckKey = false;
        isMended = true;
        statuses.clear();
        checker.pausesEnd();
    }

    /** What is still open, if the partitions are at rest. */
    public Optional<SimulationFailure> unrest() {
        for (PartitionId partition : cluster.userPartitions()) {
            QueuePartitionReport status = statuses.getOrDefault(partition, QueueReports.NOT_STARTED);
            long stuckCount = hasStuckKey ? checker.unfinishedCount(partition, this::isStuck) : 0;
            if (status.getEndOffset() < cluster.checker().committedEnd(partition)
                    || QueueReports.lag(status) > Math.min(stuckCount, status.getWaiting() + status.getBehind())) {
                return Optional.of((hasStuckKey ? Invariant.NOTHING_HELD_UP : Invariant.NOTHING_OPEN)
                        .broken(cluster.nameOf(partition) + " has " + status + ", and " + stuckCount
                                + " records of the stuck key"));
            }
        }
        return Optional.empty();
    }

    public void verifyAtRest() {
        int leader = cluster.partitionImage(DEAD_LETTERS).orElseThrow().leader();
        checker.verifyDeadLetters(
                QueuedRecord.decode(cluster.process(leader)
                                .replica(DEAD_LETTERS)
                                .log()
                                .bytes())
                        .values(),
                !cluster.retention().equals(new RetentionConfig(-1, -1)));
        for (PartitionId partition : cluster.userPartitions()) {
            checker.verifyFinished(partition, statuses.get(partition).getExpired());
        }
    }

    // ---- parts

    public QueueChecker checker() {
        return checker;
    }

    boolean isOrdered() {
        return isOrdered;
    }

    double mishapChance() {
        return mishapChance;
    }

    double failureChance() {
        return cluster.isHealed() ? 0.01 : failureChance;
    }
}
