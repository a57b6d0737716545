package io.lograft.cli.migration;

import java.util.Map;
import java.util.SortedMap;

/**
 * A topic that {@code kafka import} found in Kafka's log directories.
 *
 * @param partitions the partitions that have files, by partition number
 * @param settings the settings that override the brokers' configuration files; empty if Kafka kept them in ZooKeeper
 */
record ImportSourceTopic(
        String name,
        int partitionCount,
        SortedMap<Integer, ImportSourcePartition> partitions,
        Map<String, String> settings) {}
