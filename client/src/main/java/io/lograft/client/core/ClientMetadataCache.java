package io.lograft.client.core;

import io.lograft.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Caches the newest cluster metadata that the SDK has received. It ignores older updates, and replaces a partition's
 * leader only by one of a later epoch. It keeps the first cluster id, and rejects any other. Owned by: client loop; its
 * views may be shared with any thread.
 */
public final class ClientMetadataCache {

    /** The outcome of an update. */
    public enum Outcome {
        APPLIED,
        /** The update is older than the cached state; its broker lags behind. */
        STALE,
        /** The update comes from another cluster. */
        OTHER_CLUSTER
    }

    private ClientMetadataSnapshot view = ClientMetadataSnapshot.EMPTY;

    public ClientMetadataSnapshot view() {
        return view;
    }

    /**
     * Applies an update from the metadata subscription. Unless it is the first, it adds one event to {@code replaced}
     * for each name that stands for another incarnation now.
     */
    public Outcome apply(ClientMetadataUpdate update, List<TopicReplaced> replaced) {
        if (!view.isEmpty() && !view.clusterId().equals(update.clusterId())) {
            return Outcome.OTHER_CLUSTER;
        }
        if (update.index() < view.index()) {
            return Outcome.STALE;
        }
        Map<Integer, ClientMetadataSnapshot.Broker> brokers =
                update.isFull() ? new HashMap<>() : new HashMap<>(view.brokers());
        update.brokers().forEach(broker -> brokers.put(broker.id(), broker));
        update.removedBrokers().forEach(brokers::remove);
        Map<String, ClientMetadataSnapshot.Topic> topics = new HashMap<>(view.topics());
        if (update.isFull()) {
            // A hidden topic stays cached. Its producers and consumers get authorization errors, and continue once they
            // have permission again.
            topics.values()
                    .removeIf(topic -> !update.hiddenMarks().contains(topic.id().mark()));
        }
        update.removedTopics().forEach(topics::remove);
        update.topics().forEach(topic -> topics.put(topic.name(), newest(topic)));
        ClientMetadataSnapshot before = view;
        view = new ClientMetadataSnapshot(update.clusterId(), update.index(), update.controllerId(), brokers, topics);
        if (!before.isEmpty()) {
            addReplacements(before, update, replaced);
        }
        return Outcome.APPLIED;
    }

    private void addReplacements(
            ClientMetadataSnapshot before, ClientMetadataUpdate update, List<TopicReplaced> replaced) {
        Set<String> names =
                new LinkedHashSet<>(update.isFull() ? before.topics().keySet() : update.removedTopics());
        update.topics().forEach(topic -> names.add(topic.name()));
        for (String name : names) {
            if (!Objects.equals(before.incarnationOf(name), view.incarnationOf(name))) {
                replaced.add(new TopicReplaced(name, before.incarnationOf(name), view.incarnationOf(name)));
            }
        }
    }

    /**
     * Applies the leader hint of a broker that refused a request as not the leader.
     *
     * @param broker the leader, with its address; null where the partition has none
     * @return true if the view changed
     */
    public boolean applyHint(TopicId topicId, int partition, ClientMetadataSnapshot.Broker broker, int leaderEpoch) {
        ClientMetadataSnapshot.Topic topic = view.topic(topicId).orElse(null);
        if (topic == null
                || partition >= topic.partitions().size()
                || topic.partitions().get(partition).leaderEpoch() >= leaderEpoch) {
            return false;
        }
        List<ClientMetadataSnapshot.Partition> partitions = new ArrayList<>(topic.partitions());
        partitions.set(
                partition,
                new ClientMetadataSnapshot.Partition(
                        broker == null ? -1 : broker.id(),
                        leaderEpoch,
                        List.of(),
                        partitions.get(partition).gaps()));
        Map<String, ClientMetadataSnapshot.Topic> topics = new HashMap<>(view.topics());
        topics.put(
                topic.name(),
                new ClientMetadataSnapshot.Topic(
                        topic.name(), topic.incarnation(), List.copyOf(partitions), topic.partitionsAddedMs()));
        Map<Integer, ClientMetadataSnapshot.Broker> brokers = new HashMap<>(view.brokers());
        if (broker != null) {
            brokers.putIfAbsent(broker.id(), broker);
        }
        view = new ClientMetadataSnapshot(view.clusterId(), view.index(), view.controllerId(), brokers, topics);
        return true;
    }

    /**
     * Returns the topic. If it is the cached one, it keeps its incarnation, and each partition of a later leader epoch.
     */
    private ClientMetadataSnapshot.Topic newest(ClientMetadataSnapshot.Topic topic) {
        ClientMetadataSnapshot.Topic known = view.topics().get(topic.name());
        if (known == null
                || !known.id().equals(topic.id())
                || known.incarnation().number() != topic.incarnation().number()) {
            return topic;
        }
        List<ClientMetadataSnapshot.Partition> partitions = new ArrayList<>(topic.partitions());
        int both = Math.min(partitions.size(), known.partitions().size());
        for (int i = 0; i < both; i++) {
            if (known.partitions().get(i).leaderEpoch() > partitions.get(i).leaderEpoch()) {
                partitions.set(i, known.partitions().get(i));
            }
        }
        return new ClientMetadataSnapshot.Topic(
                topic.name(), known.incarnation(), List.copyOf(partitions), topic.partitionsAddedMs());
    }
}
