package io.lograft.broker.service;

import io.lograft.model.SettingUnit;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Settings of a topic from the way people write them ({@code 7d}, {@code 10GB}, {@code -1} for no limit, nothing for
 * the default) to the plain values that metadata commands carry. The conversion comes before the command is made,
 * because each voter decides a command by itself, and one of an earlier version knows plain values only. A value that
 * is not understood stays as it is, for the quorum to refuse. Pure.
 */
final class TopicSettings {
    private static final String NO_LIMIT = "-1";

    /** Upper limits for which the quorum has no word for none. */
    private static final Set<String> LIMITS = Set.of(
            "max.compaction.lag.ms", "message.timestamp.after.max.ms", "message.timestamp.before.max.ms", "segment.ms");

    private static final Set<String> LOWER_CASE = Set.of("cleanup.policy", "compression.type", "flush.mode");

    /** Kafka's settings that tune its inside. A move knows by itself which replicas to throttle. */
    private static final Set<String> WITHOUT_MEANING = Set.of(
            "file.delete.delay.ms",
            "follower.replication.throttled.replicas",
            "leader.replication.throttled.replicas",
            "local.retention.bytes",
            "local.retention.ms",
            "message.downconversion.enable",
            "message.format.version",
            "preallocate",
            "segment.index.bytes",
            "segment.jitter.ms");

    /** Kafka's settings with the one value that holds here anyway; another would promise a missing feature. */
    private static final Map<String, String> FIXED = Map.of(
            "message.timestamp.difference.max.ms", Long.toString(Long.MAX_VALUE),
            "remote.log.copy.disable", "false",
            "remote.log.delete.on.disable", "false",
            "remote.storage.enable", "false",
            "unclean.leader.election.enable", "false");

    /** Kafka's bounds on unflushed records, which flush.mode=commit keeps whatever they are. */
    private static final Set<String> FLUSH_BOUNDS = Set.of("flush.messages", "flush.ms");

    private TopicSettings() {}

    /** True for a setting of Kafka that no topic keeps here. */
    static boolean isKafkaOnly(String key) {
        return WITHOUT_MEANING.contains(key) || FIXED.containsKey(key) || FLUSH_BOUNDS.contains(key);
    }

    static boolean isPassedOver(String key, String value) {
        return isKafkaOnly(key) && FIXED.getOrDefault(key, value).equalsIgnoreCase(value);
    }

    /** The values, without those that are empty or passed over. */
    static SortedMap<String, String> plain(Map<String, String> written) {
        SortedMap<String, String> plain = new TreeMap<>();
        written.forEach((key, value) -> {
            if (FLUSH_BOUNDS.contains(key) && !value.isBlank() && !value.equals(Long.toString(Long.MAX_VALUE))) {
                plain.putIfAbsent("flush.mode", "commit");
            } else if (!value.isBlank() && !isPassedOver(key, value.strip())) {
                plain.put(key, plain(key, value.strip()));
            }
        });
        return plain;
    }

    /** Settings with an empty value, for which the default is to hold. */
    static SortedSet<String> emptied(Map<String, String> written) {
        SortedSet<String> emptied = new TreeSet<>();
        written.forEach((key, value) -> {
            if (value.isBlank()) {
                emptied.add(key);
            }
        });
        return emptied;
    }

    private static String plain(String key, String value) {
        if (LIMITS.contains(key) && value.equals(NO_LIMIT)) {
            return Long.toString(Long.MAX_VALUE);
        }
        if (LOWER_CASE.contains(key)) {
            return value.toLowerCase(Locale.ROOT);
        }
        SettingUnit unit = SettingUnit.of(key);
        if (unit == SettingUnit.COUNT) {
            return value;
        }
        try {
            return Long.toString(unit.parse(value));
        } catch (IllegalArgumentException notUnderstood) {
            return value;
        }
    }
}
