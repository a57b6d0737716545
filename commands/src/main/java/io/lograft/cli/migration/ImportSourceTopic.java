package io.lograft.cli.migration;

import io.lograft.model.TopicId;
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
        Map<String, String> settings) {

    /** Returns true if Lograft wrote all the files for the topic with this id. */
    boolean hasId(TopicId id) {
        return partitions.values().stream()
                .allMatch(partition -> partition.best().copy().topicId().equals(id.toString()));
    }
}
