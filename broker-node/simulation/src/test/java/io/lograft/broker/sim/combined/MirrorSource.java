package io.lograft.broker.sim.combined;

import io.lograft.access.AccessRule;
import io.lograft.broker.mirror.ModelSource;
import io.lograft.broker.mirror.SourceClusterMetadata;
import io.lograft.broker.sim.world.SimWorld;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import io.lograft.record.Compression;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The cluster that a mirror copies, with its clients. A producer writes an input topic. A stage reads that, writes an
 * output topic, and commits its offset together with its output. Another producer holds transactions open in the output.
 */
final class MirrorSource {
    static final String CLUSTER_ID = "source";
    static final int BROKER = 1;
    static final String INPUT_PREFIX = "remote-in-";

    final TopicPartition input;
    final TopicPartition output;
    final String group;

    /** A queue that is always as far as the stage. */
    final String queue;

    /** A group and a queue that read the output here, and also move to the other cluster. */
    final String movedGroup;

    final String movedQueue;
    final Set<AccessRule> rules = new LinkedHashSet<>();
    final MirroredInput removal;

    /** The offsets of the input that a fetch has found deleted, each with the offset of that fetch. */
    final Map<Long, Long> skippedFrom = new TreeMap<>();

    /** The topics that have {@code read.only=true}. */
    final SortedSet<String> frozen = new TreeSet<>();

    private final CombinedCluster cluster;
    private final SimWorld world;
    private final SortedMap<TopicPartition, ModelSource> logs = new TreeMap<>();

    /** For each offset that the stage has committed, the end of the output that it has written up to then. */
    private final NavigableMap<Long, Long> outputEnds = new TreeMap<>();

    private final SortedMap<Long, String> purged = new TreeMap<>();

    private int leaderEpoch;
    private long downUntilMs;
    private boolean isTransactionOpen;

    /** The names differ in each cluster of a run, as a restore brings the earlier copies back. */
    MirrorSource(CombinedCluster cluster, MirroredInput removal) {
        this.removal = removal;
        this.cluster = cluster;
        this.world = cluster.run().world();
        this.input = new TopicPartition(INPUT_PREFIX + cluster.number(), 0);
        this.output = new TopicPartition("remote-out-" + cluster.number(), 0);
        this.group = "remote-stage-" + cluster.number();
        this.queue = "remote-queue-" + cluster.number();
        this.movedGroup = "remote-moved-group-" + cluster.number();
        this.movedQueue = "remote-moved-queue-" + cluster.number();
        logs.put(input, new ModelSource(0));
        logs.put(output, new ModelSource(0));
    }

    void begin() {
        work();
        cluster.after(world.between(0, 4_000), this::holdTransaction);
        cluster.after(world.between(2_000, 10_000), this::suffer);
    }

    /** The clients never stop by themselves, so only a freeze lets a promotion succeed. */
    private void work() {
        if (takesRecords(input)) {
            logs.get(input).write(world.between(1, 3), Compression.NONE);
        }
        long read = logs.get(input).end();
        if (takesRecords(output) && read > committed().orElse(0L) && world.chance(0.7)) {
            if (isTransactionOpen) {
                logs.get(output).write(1, Compression.NONE);
            } else {
                logs.get(output).writeInTransaction(1);
                logs.get(output).endTransaction(Outcome.COMMIT);
            }
            outputEnds.put(read, logs.get(output).end());
            if (removal.isPurged() && world.chance(0.3)) {
                cluster.after(world.between(0, 1_500), () -> purgeBelow(read));
            }
        }
        cluster.after(world.between(100, 700), this::work);
    }

    private void purgeBelow(long offset) {
        if (isUp()) {
            purged.putAll(logs.get(input).visible().headMap(offset));
            logs.get(input).deleteBelow(offset);
        }
    }

    private void holdTransaction() {
        if (takesRecords(output)) {
            isTransactionOpen = true;
            logs.get(output).writeInTransaction(1);
        }
        cluster.after(world.between(100, world.chance(0.5) ? 8_000 : 1_000), () -> {
            // As in a Lograft, a read-only topic still takes markers.
            if (!isGone()) {
                logs.get(output).endTransaction(world.chance(0.5) ? Outcome.COMMIT : Outcome.ABORT);
                isTransactionOpen = false;
            }
            cluster.after(world.between(500, 6_000), this::holdTransaction);
        });
    }

    private void suffer() {
        if (!cluster.isHealed() && !isGone()) {
            downUntilMs = world.nowMs() + world.between(0, 2_500);
            leaderEpoch++;
            logs.values().forEach(ModelSource::electLeader);
            cluster.after(world.between(3_000, 12_000), this::suffer);
        }
    }

    /** For ever. */
    void die() {
        downUntilMs = Long.MAX_VALUE;
    }

    boolean isGone() {
        return downUntilMs == Long.MAX_VALUE;
    }

    boolean isUp() {
        return world.nowMs() >= downUntilMs;
    }

    private boolean takesRecords(TopicPartition partition) {
        return isUp() && !frozen.contains(partition.topic());
    }

    SourceClusterMetadata view() {
        SortedMap<String, SourceClusterMetadata.Topic> topics = new TreeMap<>();
        for (TopicPartition partition : logs.keySet()) {
            topics.put(
                    partition.topic(),
                    new SourceClusterMetadata.Topic(
                            partition.topic(),
                            new TopicId(2, topics.size() + 1L),
                            false,
                            List.of(new SourceClusterMetadata.Leader(BROKER, leaderEpoch))));
        }
        return new SourceClusterMetadata(CLUSTER_ID, List.of(BROKER), topics, new TreeMap<>());
    }

    List<TopicPartition> partitions() {
        return new ArrayList<>(logs.keySet());
    }

    ModelSource log(TopicPartition partition) {
        return logs.get(partition);
    }

    /** The stage's offset in the input. */
    Optional<Long> committed() {
        return outputEnds.isEmpty() ? Optional.empty() : Optional.of(outputEnds.lastKey());
    }

    /** The committed records of a partition, with those that were deleted. */
    SortedMap<Long, String> written(TopicPartition partition) {
        SortedMap<Long, String> written = log(partition).visible();
        written.putAll(partition.equals(input) ? purged : Map.of());
        return written;
    }

    /** Returns true if the result of an input record lies below this offset of the output. */
    boolean hasResult(long inputOffset, long outputEnd) {
        Map.Entry<Long, Long> commit = outputEnds.higherEntry(inputOffset);
        return commit != null && commit.getValue() <= outputEnd;
    }
}
