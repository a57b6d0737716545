package io.lograft.broker.remote.format;

import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * Preserves a topic's retention and compaction settings across backup and restore. The effective values, including the
 * brokers' defaults, are stored in each partition's manifest in remote storage. So a restore into brokers with other
 * defaults deletes nothing. Pure.
 */
public final class BackedUpRetentionSettings {
    private static final String POLICY = RetentionSettingTable.CLEANUP_POLICY.topicKey();

    /** A greater value keeps more, and a negative one keeps all. */
    private static final List<Map.Entry<Setting<Long>, ToLongFunction<CleanupConfig>>> LIMITS = List.of(
            Map.entry(
                    RetentionSettingTable.RETENTION_MS,
                    cleanup -> cleanup.configuredRetention().ms()),
            Map.entry(
                    RetentionSettingTable.RETENTION_BYTES,
                    cleanup -> cleanup.configuredRetention().bytes()),
            Map.entry(
                    RetentionSettingTable.CLEANER_LAG_MIN,
                    cleanup -> cleanup.compaction().lagMinMs()),
            Map.entry(
                    RetentionSettingTable.CLEANER_TOMBSTONES,
                    cleanup -> cleanup.compaction().tombstoneMs()));

    private BackedUpRetentionSettings() {}

    /** Returns the topic's settings, with the effective retention values added where it sets none. */
    public static SortedMap<String, String> withDefaults(Map<String, String> own, CleanupConfig cleanup) {
        List<String> policy = new ArrayList<>();
        if (cleanup.compacts()) {
            policy.add(RetentionSettingTable.COMPACT);
        }
        if (cleanup.deletes()) {
            policy.add(RetentionSettingTable.DELETE);
        }
        SortedMap<String, String> all = new TreeMap<>(own);
        all.putIfAbsent(POLICY, String.join(",", policy));
        LIMITS.forEach(limit -> all.putIfAbsent(
                limit.getKey().topicKey(), Long.toString(limit.getValue().applyAsLong(cleanup))));
        return all;
    }

    /** The saved values without which a topic with the present, {@link #withDefaults} ones could lose records. */
    public static SortedMap<String, String> requiredOverrides(Map<String, String> present, Map<String, String> saved) {
        SortedMap<String, String> needed = new TreeMap<>();
        Setting<Set<String>> policy = RetentionSettingTable.CLEANUP_POLICY;
        if (saved.containsKey(POLICY) && !policy.ofTopic(saved).equals(policy.ofTopic(present))) {
            needed.put(POLICY, saved.get(POLICY));
        }
        LIMITS.stream()
                .map(Map.Entry::getKey)
                .forEach(limit -> limit.ofTopic(saved)
                        .filter(former -> Long.compareUnsigned(
                                        former, limit.ofTopic(present).orElseThrow())
                                > 0)
                        .ifPresent(former -> needed.put(limit.topicKey(), former.toString())));
        return needed;
    }
}
