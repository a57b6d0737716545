package io.lograft.metadata.command;

import io.lograft.model.OffsetGaps;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Extra metadata about a topic's history: replicas that it still lacks, when partitions were added, skipped offset
 * ranges, renames and restores.
 *
 * @param wantedReplicaCount the intended replication factor of a topic that was created with fewer replicas because
 *     brokers were down; 0 once the topic has them all
 * @param partitionsAddedMs the time of each increase of the partition count, keyed by the number of the first new
 *     partition
 * @param offsetGaps the offset ranges that each partition has skipped after a restore or failover, to avoid reusing the
 *     offsets of lost records. Indexed by partition number; partitions that were added after the last gap are omitted
 * @param renamedEpochs for a topic that was restored under another name, or after another topic had its name: each
 *     partition's first leader epoch since then. Partitions that were added later are omitted
 * @param resumedMs when the topic last came back with records, by its own restore or its cluster's; 0 if it never has
 * @param incarnation how often the topic was restored after a deletion, or renamed. It keeps its id then, so clients
 *     need this number to notice the change
 * @param losslessEpoch the leader epoch that its last restore has skipped, if no restore has lost records; 0 otherwise.
 *     Replication treats it as unclean, but people are not told so
 */
public record TopicGrowth(
        int wantedReplicaCount,
        SortedMap<Integer, Long> partitionsAddedMs,
        List<OffsetGaps> offsetGaps,
        List<Integer> renamedEpochs,
        long resumedMs,
        int incarnation,
        int losslessEpoch) {
    /** The value for a topic that is unchanged since its creation and lacks no replicas. */
    public static final TopicGrowth NONE = new TopicGrowth(0, new TreeMap<>(), List.of(), List.of(), 0, 0, 0);

    public TopicGrowth {
        partitionsAddedMs = Collections.unmodifiableSortedMap(new TreeMap<>(partitionsAddedMs));
        offsetGaps = List.copyOf(offsetGaps);
        renamedEpochs = List.copyOf(renamedEpochs);
    }

    public TopicGrowth withWantedReplicas(int replicaCount) {
        return new TopicGrowth(
                replicaCount, partitionsAddedMs, offsetGaps, renamedEpochs, resumedMs, incarnation, losslessEpoch);
    }

    public TopicGrowth withAddition(int firstPartition, long timeMs) {
        SortedMap<Integer, Long> added = new TreeMap<>(partitionsAddedMs);
        added.put(firstPartition, timeMs);
        return new TopicGrowth(
                wantedReplicaCount, added, offsetGaps, renamedEpochs, resumedMs, incarnation, losslessEpoch);
    }

    public OffsetGaps gapsOf(int partition) {
        return partition >= 0 && partition < offsetGaps.size() ? offsetGaps.get(partition) : OffsetGaps.NONE;
    }

    /** A partition skips its gap when its next leader epoch begins. */
    public TopicGrowth withGaps(int partitionCount, IntFunction<OffsetGaps> ofPartition) {
        return new TopicGrowth(
                wantedReplicaCount,
                partitionsAddedMs,
                IntStream.range(0, partitionCount).mapToObj(ofPartition).toList(),
                renamedEpochs,
                resumedMs,
                incarnation,
                losslessEpoch);
    }

    /** 0 if the partition has always had its topic's present name. */
    public int renamedEpochOf(int partition) {
        return partition < renamedEpochs.size() ? renamedEpochs.get(partition) : 0;
    }

    public TopicGrowth withRenamedEpochs(List<Integer> epochs) {
        return new TopicGrowth(
                wantedReplicaCount, partitionsAddedMs, offsetGaps, epochs, resumedMs, incarnation, losslessEpoch);
    }

    public TopicGrowth resumedAt(long timeMs) {
        return new TopicGrowth(
                wantedReplicaCount, partitionsAddedMs, offsetGaps, renamedEpochs, timeMs, incarnation, losslessEpoch);
    }

    public TopicGrowth inNextIncarnation() {
        return new TopicGrowth(
                wantedReplicaCount,
                partitionsAddedMs,
                offsetGaps,
                renamedEpochs,
                resumedMs,
                incarnation + 1,
                losslessEpoch);
    }

    public TopicGrowth withLosslessEpoch(int epoch) {
        return new TopicGrowth(
                wantedReplicaCount, partitionsAddedMs, offsetGaps, renamedEpochs, resumedMs, incarnation, epoch);
    }

    /** Returns true if a partition's last unclean epoch only shows a restore that has lost nothing. */
    public boolean isLossless(int lastUncleanEpoch) {
        return losslessEpoch > 0 && lastUncleanEpoch == losslessEpoch;
    }
}
