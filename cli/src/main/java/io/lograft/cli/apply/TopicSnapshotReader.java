package io.lograft.cli.apply;

import io.lograft.cli.apply.model.ClusterSnapshot;
import io.lograft.client.Admin;
import io.lograft.client.TopicDescription;
import io.lograft.client.TopicSettingsDescription;
import io.lograft.model.ErrorCode;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Reads the topics of a {@link ClusterSnapshot}, with what they inherit at each broker. */
final class TopicSnapshotReader {
    private static final String OF_TOPIC = "topic";
    private static final Set<String> COPYING_STATES = Set.of("mirroring", "stopping");

    private final Admin admin;
    private final List<TopicDescription> visible;
    private final Predicate<TopicDescription> needsSources;
    private final TopicSettingsDescription described;
    private final Map<String, String> inherited = new HashMap<>();

    /**
     * Asks the brokers.
     *
     * @param needsSources the topics whose own settings must be told from the inherited ones
     * @param declared the names in the files, which need not exist
     */
    TopicSnapshotReader(
            Admin admin,
            List<TopicDescription> visible,
            Predicate<TopicDescription> needsSources,
            Set<String> declared) {
        this.admin = admin;
        this.visible = visible;
        this.needsSources = needsSources.and(topic -> !topic.isInternal());
        Set<String> names = new TreeSet<>(declared);
        visible.stream().filter(this.needsSources).forEach(topic -> names.add(topic.name()));
        described = admin.operations().describeTopicSettings(names);
        for (TopicSettingsDescription.Broker broker : described.brokers()) {
            broker.defaults().forEach((key, one) -> one.value().ifPresent(value -> inherited.putIfAbsent(key, value)));
        }
    }

    Set<String> restorableTopics() {
        return described.restorableTopics();
    }

    /** Returns what topics inherit at each broker. */
    List<TopicSettingsDescription.Broker> brokers() {
        return described.brokers();
    }

    /** Throws LograftException if the user may not describe the settings of a topic that needs its sources. */
    SortedMap<String, ClusterSnapshot.Topic> topics() {
        SortedMap<String, ClusterSnapshot.Topic> topics = new TreeMap<>();
        for (TopicDescription topic : visible) {
            TopicSettingsDescription.Topic own = described.topics().get(topic.name());
            if (own != null) {
                topics.put(topic.name(), topic(topic, own, inherited));
            } else if (needsSources.test(topic)) {
                askAlone(topic).ifPresent(found -> topics.put(topic.name(), found));
            } else {
                topics.put(topic.name(), topic(topic, settings(topic, topic.configs(), Optional.empty()), Map.of()));
            }
        }
        return topics;
    }

    /** Gets the denial, or a topic that is newer than the description. Returns empty if it was deleted a moment ago. */
    private Optional<ClusterSnapshot.Topic> askAlone(TopicDescription topic) {
        return ClusterSnapshotReader.unless(
                        ErrorCode.UNKNOWN_TOPIC, () -> admin.operations().topicSettings(topic.name()))
                .map(settings -> {
                    Map<String, String> own = new TreeMap<>();
                    Map<String, String> others = new TreeMap<>();
                    settings.forEach(
                            one -> (one.source().equals(OF_TOPIC) ? own : others).put(one.name(), one.value()));
                    Optional<String> mirror = Optional.ofNullable(others.get("mirror.state"))
                            .filter(COPYING_STATES::contains)
                            .map(_ -> others.getOrDefault("mirror.name", ""));
                    return topic(topic, settings(topic, own, mirror), others);
                });
    }

    private static TopicSettingsDescription.Topic settings(
            TopicDescription topic, Map<String, String> own, Optional<String> mirror) {
        int replicaCount = topic.partitions().stream()
                .mapToInt(partition -> partition.settledReplicas().size())
                .max()
                .orElse(0);
        return new TopicSettingsDescription.Topic(own, replicaCount, mirror);
    }

    private static ClusterSnapshot.Topic topic(
            TopicDescription topic, TopicSettingsDescription.Topic own, Map<String, String> inherited) {
        return new ClusterSnapshot.Topic(
                topic.name(),
                topic.id(),
                topic.partitions().size(),
                own.wantedReplicaCount(),
                topic.isInternal(),
                own.mirror(),
                own.settings(),
                inherited);
    }
}
