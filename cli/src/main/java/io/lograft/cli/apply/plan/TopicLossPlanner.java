package io.lograft.cli.apply.plan;

import io.lograft.cli.apply.model.ClusterSnapshot;
import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.client.TopicSettingsDescription;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.SettingTable;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds what a change of a topic's settings can delete, and keeps the steps around it from deleting more. */
final class TopicLossPlanner {
    private final ClusterSnapshot cluster;
    private final ClusterSettingsPlanner.Change defaults;
    private final ApplyPlanBuilder plan;
    private final InheritedSettings before;
    private final InheritedSettings meanwhile;
    private final InheritedSettings after;

    TopicLossPlanner(ClusterSnapshot cluster, ClusterSettingsPlanner.Change defaults, ApplyPlanBuilder plan) {
        this.cluster = cluster;
        this.defaults = defaults;
        this.plan = plan;
        this.before = new InheritedSettings(cluster.brokers());
        this.meanwhile = new InheritedSettings(cluster.brokers(), defaults.early());
        this.after = new InheritedSettings(cluster.brokers(), defaults.whole());
    }

    /** Returns what a new topic inherits at the end of the run. */
    Map<String, String> defaultsOfNewTopic() {
        return after.usual();
    }

    /** Returns what the topic can lose by the end of the run, and adds a step if it could lose more on the way. */
    List<String> plan(ClusterSnapshot.Topic topic, SettingsDifference change) {
        Map<String, String> own = new HashMap<>(topic.own());
        own.keySet().removeAll(change.remove());
        own.putAll(change.set());
        boolean isWorseMeanwhile = cluster.brokers().stream()
                .map(TopicSettingsDescription.Broker::id)
                .anyMatch(broker -> Stream.of(before.at(broker, topic.own()), after.at(broker, own))
                        .noneMatch(end -> RecordLossRules.ofTopic(end, meanwhile.at(broker, own))
                                .isEmpty()));
        if (isWorseMeanwhile) {
            suspendLateDefaults(own);
        }
        return before.losses(broker -> RecordLossRules.ofTopic(before.at(broker, topic.own()), after.at(broker, own)));
    }

    /**
     * Returns what a queue's own dead-letter topic can lose when a broker fits it to the queue's sources. That broker
     * raises the limits that the topic has there, which may still be below those at another broker.
     */
    List<String> ofFitting(String name, Map<String, String> own) {
        List<Map<String, String>> atBrokers = cluster.brokers().stream()
                .map(broker -> meanwhile.at(broker.id(), own))
                .toList();
        if (atBrokers.stream()
                .map(RetentionSettingTable.CLEANUP_POLICY::ofTopic)
                .anyMatch(policy -> !policy.orElse(Set.of()).contains(RetentionSettingTable.DELETE))) {
            return List.of("the records of " + name + " beyond its retention, as it gets cleanup.policy: delete");
        }
        return Stream.of(
                        RetentionSettingTable.RETENTION_MS.topicKey(), RetentionSettingTable.RETENTION_BYTES.topicKey())
                .filter(key -> atBrokers.stream()
                        .map(values -> values.get(key))
                        .anyMatch(value -> value == null
                                || !value.equals(atBrokers.getFirst().get(key))))
                .map(key -> "the records of " + name + " beyond the " + key
                        + " of its sources, as the brokers' defaults may differ")
                .toList();
    }

    /**
     * A default that can delete records changes after the topics, but its former value may keep even fewer of them. An
     * earlier step then replaces that value with one that keeps all records.
     */
    private void suspendLateDefaults(Map<String, String> own) {
        Map<String, String> suspended = new TreeMap<>();
        RecordLossRules.VALUES_THAT_KEEP_ALL.forEach((topicKey, keepsAll) -> {
            String key = SettingTable.ofTopics().get(topicKey).key();
            if (!own.containsKey(topicKey)
                    && defaults.whole().keys().anyMatch(key::equals)
                    && defaults.early().keys().noneMatch(key::equals)) {
                suspended.put(key, keepsAll);
            }
        });
        if (!suspended.isEmpty()) {
            SettingsDifference change = SettingsDifference.toReach(DeclaredSettings.CLUSTER, suspended, Map.of());
            plan.addOnce(
                    ApplyPlanBuilder.Phase.HARMLESS_SETTINGS,
                    ApplyStep.of(
                                    new ApplyChange.AlterSettings(suspended, Set.of()),
                                    "keep all records until the topics are changed")
                            .withDetails(change.details(cluster.settings().effective())));
        }
    }
}
