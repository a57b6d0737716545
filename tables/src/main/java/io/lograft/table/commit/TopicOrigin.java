package io.lograft.table.commit;

/** The topic in which offsets have their meaning. A recreated topic has another id, and so has a restored cluster. */
public record TopicOrigin(String clusterId, String topicId) {
    @Override
    public String toString() {
        return "topic id " + topicId + " in cluster " + clusterId;
    }
}
