package io.lograft.metadata.placement;

import java.util.HashMap;
import java.util.Map;

/** Counts each broker's replicas, per topic and in total, while a reassignment is planned. */
final class BrokerReplicaCounts {
    private final Map<Integer, Integer> all = new HashMap<>();
    private final Map<String, Map<Integer, Integer>> ofTopic = new HashMap<>();

    void add(String topic, int broker, int more) {
        all.merge(broker, more, Integer::sum);
        ofTopic.computeIfAbsent(topic, name -> new HashMap<>()).merge(broker, more, Integer::sum);
    }

    int total(int broker) {
        return all.getOrDefault(broker, 0);
    }

    int of(String topic, int broker) {
        return ofTopic.getOrDefault(topic, Map.of()).getOrDefault(broker, 0);
    }
}
