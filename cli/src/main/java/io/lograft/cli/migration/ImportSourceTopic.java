package io.lograft.cli.migration;

import java.util.Map;
import java.util.SortedMap;

/**
 * A topic that {@code kafka import} found in Kafka's log directories.
 *
 * @param partitions those that have files, by number
 * @param settings those that override the brokers' configuration files; empty for a Kafka that kept them in ZooKeeper
 */
record ImportSourceTopic(
        String name,
        int partitionCount,
        SortedMap<Integer, ImportSourcePartition> partitions,
        Map<String, String> settings) {}
