package io.lograft.metadata.command;

import io.lograft.model.OffsetGaps;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * How a topic has grown, and still has to.
 *
 * @param wantedReplicaCount of a topic that was made while brokers were down; 0 once it has as many
 * @param partitionsAddedMs when partitions were added, by the first number of each addition
 * @param offsetGaps by the partition's number. Partitions that were added after the last gap are left out
 * @param renamedEpochs each partition's first leader epoch after the last restore under another name. Partitions that
 *     were added later are left out
 */
public record TopicGrowth(
        int wantedReplicaCount,
        SortedMap<Integer, Long> partitionsAddedMs,
        List<OffsetGaps> offsetGaps,
        List<Integer> renamedEpochs) {
    /** The topic is as it was made, and stays so. */
    public static final TopicGrowth NONE = new TopicGrowth(0, new TreeMap<>(), List.of(), List.of());

    public TopicGrowth {
        partitionsAddedMs = Collections.unmodifiableSortedMap(new TreeMap<>(partitionsAddedMs));
        offsetGaps = List.copyOf(offsetGaps);
        renamedEpochs = List.copyOf(renamedEpochs);
    }

    public TopicGrowth withWantedReplicas(int replicaCount) {
        return new TopicGrowth(replicaCount, partitionsAddedMs, offsetGaps, renamedEpochs);
    }

    public TopicGrowth withAddition(int firstPartition, long timeMs) {
        SortedMap<Integer, Long> added = new TreeMap<>(partitionsAddedMs);
        added.put(firstPartition, timeMs);
        return new TopicGrowth(wantedReplicaCount, added, offsetGaps, renamedEpochs);
    }

    public OffsetGaps gapsOf(int partition) {
        return partition >= 0 && partition < offsetGaps.size() ? offsetGaps.get(partition) : OffsetGaps.NONE;
    }

    /** Needs {@link Feature#OFFSET_JUMPS}. A partition skips its gap when its next leader epoch begins. */
    public TopicGrowth withGaps(int partitionCount, IntFunction<OffsetGaps> ofPartition) {
        return new TopicGrowth(
                wantedReplicaCount,
                partitionsAddedMs,
                IntStream.range(0, partitionCount).mapToObj(ofPartition).toList(),
                renamedEpochs);
    }

    /** 0 if the partition has always had its topic's present name. */
    public int renamedEpochOf(int partition) {
        return partition < renamedEpochs.size() ? renamedEpochs.get(partition) : 0;
    }

    /** Needs {@link Feature#RENAMED_EPOCHS}. */
    public TopicGrowth renamedIn(List<Integer> epochs) {
        return new TopicGrowth(wantedReplicaCount, partitionsAddedMs, offsetGaps, epochs);
    }
}
