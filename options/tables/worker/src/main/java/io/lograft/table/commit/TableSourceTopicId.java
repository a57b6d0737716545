package io.lograft.table.commit;

/**
 * Identifies an Iceberg table's source topic by cluster id and topic id, because the table's stored offsets are valid
 * only for that exact topic. A recreated topic has a new topic id, and a restored cluster has a new cluster id.
 */
public record TableSourceTopicId(String clusterId, String topicId) {
    @Override
    public String toString() {
        return "topic id " + topicId + " in cluster " + clusterId;
    }
}
