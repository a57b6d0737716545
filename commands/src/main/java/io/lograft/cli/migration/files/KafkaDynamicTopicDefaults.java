package io.lograft.cli.migration.files;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Collects the topic defaults, such as {@code log.retention.ms}, that were set as dynamic broker configs in a Kafka
 * cluster, for the {@code kafka import} command. Does no I/O.
 */
final class KafkaDynamicTopicDefaults {
    /** The resource name of cluster-wide settings. */
    private static final String ALL = "";

    /**
     * Maps broker keys to topic keys. It omits min.insync.replicas, because the default that Kafka sets by itself would
     * weaken Lograft's.
     */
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
    /** The values by setting name, and then by broker id. */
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

    /** Returns the defaults under their topic-level keys. If brokers differ, the cluster-wide value applies. */
    Map<String, String> ofTopics() {
        Map<String, String> defaults = new TreeMap<>();
        values.forEach((key, byBroker) -> {
            Set<String> held = effectiveValues(byBroker);
            defaults.compute(
                    TOPIC_KEYS.get(key),
                    (name, none) -> held.size() == 1 ? held.iterator().next() : byBroker.get(ALL));
        });
        return defaults;
    }

    /** The keys in which brokers differ. */
    List<String> conflictingKeys() {
        List<String> keys = new ArrayList<>(values.keySet());
        keys.removeIf(key -> effectiveValues(values.get(key)).size() <= 1);
        return keys;
    }

    /** Returns the distinct values in effect on the brokers. Null means that a broker uses its configuration file. */
    private Set<String> effectiveValues(Map<String, String> byBroker) {
        Set<String> held = new HashSet<>();
        brokers.forEach(broker -> held.add(byBroker.getOrDefault(broker, byBroker.get(ALL))));
        return held;
    }
}
