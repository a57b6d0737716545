package io.lograft.cli.migration.files;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The defaults for topics that were set on the running brokers of a Kafka, by {@code kafka-configs.sh}. Pure. */
final class BrokerDefaults {
    /** The name under which settings of all brokers stand. */
    private static final String ALL = "";

    /** Kafka gives itself a default for min.insync.replicas, which is left out since it would weaken the one here. */
    private static final Map<String, String> TOPIC_KEYS = Map.ofEntries(
            Map.entry("log.retention.ms", "retention.ms"),
            Map.entry("log.retention.bytes", "retention.bytes"),
            Map.entry("log.cleanup.policy", "cleanup.policy"),
            Map.entry("log.cleaner.delete.retention.ms", "delete.retention.ms"),
            Map.entry("log.cleaner.min.compaction.lag.ms", "min.compaction.lag.ms"),
            Map.entry("log.cleaner.max.compaction.lag.ms", "max.compaction.lag.ms"),
            Map.entry("log.cleaner.min.cleanable.ratio", "min.cleanable.dirty.ratio"),
            Map.entry("log.segment.bytes", "segment.bytes"),
            Map.entry("log.roll.ms", "segment.ms"),
            Map.entry("log.message.timestamp.type", "message.timestamp.type"),
            Map.entry("log.message.timestamp.before.max.ms", "message.timestamp.before.max.ms"),
            Map.entry("log.message.timestamp.after.max.ms", "message.timestamp.after.max.ms"),
            Map.entry("message.max.bytes", "max.message.bytes"),
            Map.entry("compression.type", "compression.type"));

    private final Set<String> brokers = new HashSet<>();
    /** By the broker's key, then by the broker. */
    private final Map<String, Map<String, String>> values = new TreeMap<>();

    void register(int brokerId) {
        brokers.add(Integer.toString(brokerId));
    }

    void unregister(int brokerId) {
        brokers.remove(Integer.toString(brokerId));
    }

    /** A null value removes the setting. */
    void set(String broker, String key, String value) {
        if (TOPIC_KEYS.containsKey(key)) {
            values.computeIfAbsent(key, first -> new HashMap<>()).compute(broker, (name, former) -> value);
        }
    }

    /** By the keys of topics. Where brokers differ, the value for all brokers counts. */
    Map<String, String> ofTopics() {
        Map<String, String> defaults = new TreeMap<>();
        values.forEach((key, byBroker) -> {
            Set<String> held = held(byBroker);
            defaults.compute(
                    TOPIC_KEYS.get(key),
                    (name, none) -> held.size() == 1 ? held.iterator().next() : byBroker.get(ALL));
        });
        return defaults;
    }

    /** The keys in which brokers differ. */
    List<String> disputed() {
        List<String> keys = new ArrayList<>(values.keySet());
        keys.removeIf(key -> held(values.get(key)).size() <= 1);
        return keys;
    }

    /** Contains null if a broker goes by its file. */
    private Set<String> held(Map<String, String> byBroker) {
        Set<String> held = new HashSet<>();
        brokers.forEach(broker -> held.add(byBroker.getOrDefault(broker, byBroker.get(ALL))));
        return held;
    }
}
