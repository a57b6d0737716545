package io.lograft.cli.migration;

import java.util.Map;
import java.util.SortedMap;

/**
 * A topic of a Kafka.
 *
 * @param partitions those that have files, by number
 * @param settings that differ from the files of Kafka's brokers; none from a Kafka with ZooKeeper, which kept them
 *     there
 */
record SourceTopic(
        String name,
        int partitionCount,
        SortedMap<Integer, PartitionSource> partitions,
        Map<String, String> settings) {}
