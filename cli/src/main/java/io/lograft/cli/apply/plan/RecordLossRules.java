package io.lograft.cli.apply.plan;

import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.Setting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the changes of settings that can delete records. Values are plain and stand under their topic keys. A value is
 * unknown if it comes from the file of a broker that is down. It then is the same before and after, and otherwise is
 * taken for the worst one.
 */
final class RecordLossRules {
    private static final String POLICY = RetentionSettingTable.CLEANUP_POLICY.topicKey();
    private static final String REMOTE = RemoteStorageSettingTable.REMOTE_STORAGE.topicKey();
    private static final String DELETES_REMOTE = RemoteStorageSettingTable.REMOTE_DELETE_ON_DISABLE.topicKey();

    /** A lower value of each keeps fewer records under its cleanup policy. */
    private static final List<Limit> LIMITS = List.of(
            new Limit(RetentionSettingTable.RETENTION_MS, RetentionSettingTable.DELETE, "records older than"),
            new Limit(
                    RetentionSettingTable.RETENTION_BYTES,
                    RetentionSettingTable.DELETE,
                    "a partition's oldest records beyond"),
            new Limit(
                    RetentionSettingTable.CLEANER_LAG_MIN,
                    RetentionSettingTable.COMPACT,
                    "overwritten records older than"),
            new Limit(
                    RetentionSettingTable.CLEANER_TOMBSTONES, RetentionSettingTable.COMPACT, "tombstones older than"));

    /** For each setting that a topic can inherit and that can delete records, a value that deletes none. */
    static final Map<String, String> VALUES_THAT_KEEP_ALL = Stream.concat(
                    Stream.of(Map.entry(POLICY, "")),
                    LIMITS.stream()
                            .map(limit -> Map.entry(
                                    limit.setting().topicKey(),
                                    limit.setting().allows("-1") ? "-1" : Long.toString(Long.MAX_VALUE))))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private record Limit(Setting<Long> setting, String policy, String deleted) {
        long in(Map<String, String> values, long ifUnknown) {
            return Optional.ofNullable(values.get(setting.topicKey()))
                    .map(setting::read)
                    .map(value -> value < 0 ? Long.MAX_VALUE : value)
                    .orElse(ifUnknown);
        }

        String loss(Map<String, String> after) {
            String key = setting.topicKey();
            return deleted + " "
                    + (after.containsKey(key)
                            ? DeclaredSettings.TOPIC.readable(key, after.get(key))
                            : "the unknown default of " + key);
        }
    }

    private RecordLossRules() {}

    /** Returns what a topic can lose if its effective settings change like this. */
    static List<String> ofTopic(Map<String, String> before, Map<String, String> after) {
        List<String> losses = new ArrayList<>();
        Set<String> was = policy(before, Set.of());
        Set<String> will = policy(after, Set.of(RetentionSettingTable.DELETE, RetentionSettingTable.COMPACT));
        if (Objects.equals(before.get(POLICY), after.get(POLICY))) {
            was.addAll(will);
        }
        if (will.contains(RetentionSettingTable.COMPACT) && !was.contains(RetentionSettingTable.COMPACT)) {
            losses.add("all but the newest record of each key");
            will.remove(RetentionSettingTable.COMPACT);
        }
        for (Limit limit : LIMITS) {
            long former = was.contains(limit.policy()) ? limit.in(before, Long.MAX_VALUE) : Long.MAX_VALUE;
            String key = limit.setting().topicKey();
            boolean isSame = was.contains(limit.policy()) && Objects.equals(before.get(key), after.get(key));
            if (!isSame && will.contains(limit.policy()) && limit.in(after, -1) < former) {
                losses.add(limit.loss(after));
            }
        }
        boolean mayHaveUploads = isOn(before, REMOTE) || !isOn(before, DELETES_REMOTE);
        if (mayHaveUploads && !isOn(after, REMOTE) && isOn(after, DELETES_REMOTE)) {
            losses.add("the records that are only in remote storage");
        }
        return losses;
    }

    /** Returns what the topics that inherit a setting can lose if its default changes. They may have any policy. */
    static List<String> ofDefault(Setting<?> setting, Optional<String> before, Optional<String> after) {
        if (before.equals(after)) {
            return List.of();
        }
        String key = setting.topicKey();
        Map<String, String> was = before.map(value -> Map.of(key, value)).orElse(Map.of());
        Map<String, String> will = after.map(value -> Map.of(key, value)).orElse(Map.of());
        List<String> losses = new ArrayList<>();
        if (key.equals(POLICY)) {
            Set<String> added = policy(will, Set.of(RetentionSettingTable.DELETE, RetentionSettingTable.COMPACT));
            added.removeAll(policy(was, Set.of()));
            added.forEach(word -> losses.add(
                    word.equals(RetentionSettingTable.COMPACT)
                            ? "all but the newest record of each key"
                            : "records beyond the retention"));
        }
        LIMITS.stream()
                .filter(limit -> limit.setting().topicKey().equals(key))
                .filter(limit -> limit.in(will, -1) < limit.in(was, Long.MAX_VALUE))
                .forEach(limit -> losses.add(limit.loss(will)));
        return losses.stream()
                .map(loss -> loss + ", in each topic without its own " + key)
                .toList();
    }

    private static Set<String> policy(Map<String, String> values, Set<String> ifUnknown) {
        return new TreeSet<>(
                RetentionSettingTable.CLEANUP_POLICY.ofTopic(values).orElse(ifUnknown));
    }

    private static boolean isOn(Map<String, String> values, String key) {
        return Boolean.parseBoolean(values.get(key));
    }
}
