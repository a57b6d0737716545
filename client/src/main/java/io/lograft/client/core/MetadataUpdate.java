package io.lograft.client.core;

import java.util.List;
import java.util.Set;

/**
 * A full or incremental metadata update that a broker pushes to the SDK.
 *
 * @param index index of the change that it brings the client to
 * @param isFull true: it holds everything; false: only changes
 * @param removedBrokers ids
 * @param removedTopics names
 */
public record MetadataUpdate(
        long index,
        boolean isFull,
        String clusterId,
        int controllerId,
        List<ClusterView.Broker> brokers,
        List<Integer> removedBrokers,
        List<ClusterView.Topic> topics,
        List<String> removedTopics,
        Set<Long> hiddenMarks) {
    /** Creates an update without hidden topics. */
    public MetadataUpdate(
            long index,
            boolean isFull,
            String clusterId,
            int controllerId,
            List<ClusterView.Broker> brokers,
            List<Integer> removedBrokers,
            List<ClusterView.Topic> topics,
            List<String> removedTopics) {
        this(index, isFull, clusterId, controllerId, brokers, removedBrokers, topics, removedTopics, Set.of());
    }
}
