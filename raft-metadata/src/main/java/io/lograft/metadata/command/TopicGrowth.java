package io.lograft.metadata.command;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How a topic has grown, and still has to.
 *
 * @param wantedReplicaCount of a topic that was made while brokers were down; 0 once it has as many
 * @param partitionsAddedMs when partitions were added, by the first number of each addition
 */
public record TopicGrowth(int wantedReplicaCount, SortedMap<Integer, Long> partitionsAddedMs) {
    /** The topic is as it was made, and stays so. */
    public static final TopicGrowth NONE = new TopicGrowth(0, new TreeMap<>());

    public TopicGrowth {
        partitionsAddedMs = Collections.unmodifiableSortedMap(new TreeMap<>(partitionsAddedMs));
    }

    public TopicGrowth withWantedReplicas(int replicaCount) {
        return new TopicGrowth(replicaCount, partitionsAddedMs);
    }

    public TopicGrowth withAddition(int firstPartition, long timeMs) {
        SortedMap<Integer, Long> added = new TreeMap<>(partitionsAddedMs);
        added.put(firstPartition, timeMs);
        return new TopicGrowth(wantedReplicaCount, added);
    }
}
