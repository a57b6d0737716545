package io.lograft.client.core;

import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Caches the newest cluster metadata that the SDK has received. It ignores older updates, and replaces a partition's
 * leader only by one of a later epoch. It keeps the first cluster id, and rejects any other. Owned by: client loop; its
 * views may be shared with any thread.
 */
public final class MetadataCache {

    /** The outcome of an update. */
    public enum Outcome {
        APPLIED,
        /** The update is older than the cached state; its broker lags behind. */
        STALE,
        /** The update comes from another cluster. */
        OTHER_CLUSTER
    }

    private ClusterView view = ClusterView.EMPTY;

    public ClusterView view() {
        return view;
    }

    /** Applies an update from the metadata subscription. */
    public Outcome apply(MetadataUpdate update) {
        if (!view.isEmpty() && !view.clusterId().equals(update.clusterId())) {
            return Outcome.OTHER_CLUSTER;
        }
        if (update.index() < view.index()) {
            return Outcome.STALE;
        }
        Map<Integer, ClusterView.Broker> brokers = update.isFull() ? new HashMap<>() : new HashMap<>(view.brokers());
        update.brokers().forEach(broker -> brokers.put(broker.id(), broker));
        update.removedBrokers().forEach(brokers::remove);
        Map<String, ClusterView.Topic> topics = new HashMap<>(view.topics());
        if (update.isFull()) {
            // A hidden topic stays cached. Its producers and consumers get authorization errors, and continue once they
            // have permission again.
            topics.values()
                    .removeIf(topic -> !update.hiddenMarks().contains(topic.id().mark()));
        }
        update.removedTopics().forEach(topics::remove);
        update.topics().forEach(topic -> topics.put(topic.name(), newest(topic)));
        view = new ClusterView(update.clusterId(), update.index(), update.controllerId(), brokers, topics);
        return Outcome.APPLIED;
    }

    /**
     * Applies the leader hint of a broker that refused a request as not the leader.
     *
     * @param broker the leader, with its address; null where the partition has none
     * @return true if the view changed
     */
    public boolean applyHint(TopicId topicId, int partition, ClusterView.Broker broker, int leaderEpoch) {
        ClusterView.Topic topic = view.topic(topicId).orElse(null);
        if (topic == null
                || partition >= topic.partitions().size()
                || topic.partitions().get(partition).leaderEpoch() >= leaderEpoch) {
            return false;
        }
        List<ClusterView.Partition> partitions = new ArrayList<>(topic.partitions());
        partitions.set(
                partition,
                new ClusterView.Partition(
                        broker == null ? -1 : broker.id(),
                        leaderEpoch,
                        List.of(),
                        partitions.get(partition).gaps()));
        Map<String, ClusterView.Topic> topics = new HashMap<>(view.topics());
        topics.put(
                topic.name(),
                new ClusterView.Topic(topic.name(), topicId, List.copyOf(partitions), topic.partitionsAddedMs()));
        Map<Integer, ClusterView.Broker> brokers = new HashMap<>(view.brokers());
        if (broker != null) {
            brokers.putIfAbsent(broker.id(), broker);
        }
        view = new ClusterView(view.clusterId(), view.index(), view.controllerId(), brokers, topics);
        return true;
    }

    /** Returns the topic, keeping each cached partition that has a later leader epoch. */
    private ClusterView.Topic newest(ClusterView.Topic topic) {
        ClusterView.Topic known = view.topics().get(topic.name());
        if (known == null || !known.id().equals(topic.id())) {
            return topic;
        }
        List<ClusterView.Partition> partitions = new ArrayList<>(topic.partitions());
        int both = Math.min(partitions.size(), known.partitions().size());
        for (int i = 0; i < both; i++) {
            if (known.partitions().get(i).leaderEpoch() > partitions.get(i).leaderEpoch()) {
                partitions.set(i, known.partitions().get(i));
            }
        }
        return new ClusterView.Topic(topic.name(), topic.id(), List.copyOf(partitions), topic.partitionsAddedMs());
    }
}
