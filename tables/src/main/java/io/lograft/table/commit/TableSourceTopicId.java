package io.lograft.table.commit;

/**
 * Identifies an Iceberg table's source topic by cluster id and topic id, because offsets are valid only there. A
 * recreated topic has another id, and so has a restored cluster.
 */
public record TableSourceTopicId(String clusterId, String topicId) {
    @Override
    public String toString() {
        return "topic id " + topicId + " in cluster " + clusterId;
    }
}
