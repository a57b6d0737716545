package io.lograft.metadata.control;

import io.lograft.metadata.command.BrokerKeys;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.MetadataCommand.AlterSettings;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.model.ErrorCode;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Settings of brokers and groups that are changed while they run: their names and allowed values. */
public final class RuntimeSettings {
    /** The most that a leader sends, in bytes per second, to replicas that join by a reassignment. */
    static final String LEADER_RATE = "leader.replication.throttled.rate";

    /** The most that a broker receives for them. */
    static final String FOLLOWER_RATE = "follower.replication.throttled.rate";

    /** How long a member of a group is missed before it counts as gone, in milliseconds. */
    public static final String GROUP_SESSION_MS = "consumer.session.timeout.ms";

    private static final Set<String> RATES = Set.of(LEADER_RATE, FOLLOWER_RATE);
    private static final List<String> BROKER_KEYS =
            List.of(LEADER_RATE, FOLLOWER_RATE, BrokerKeys.LOGGING_LEVEL, BrokerKeys.LOGGING_FORMAT);
    private static final List<String> GROUP_KEYS = List.of(GROUP_SESSION_MS);
    private static final SortedMap<String, String> TOPIC_DEFAULTS = topicDefaults();

    private RuntimeSettings() {}

    private static SortedMap<String, String> topicDefaults() {
        SortedMap<String, String> keys = new TreeMap<>();
        keys.put("compression.type", "compression.type");
        keys.put("log.cleaner.delete.retention.ms", "delete.retention.ms");
        keys.put("log.cleaner.max.compaction.lag.ms", "max.compaction.lag.ms");
        keys.put("log.cleaner.min.cleanable.ratio", "min.cleanable.dirty.ratio");
        keys.put("log.cleaner.min.compaction.lag.ms", "min.compaction.lag.ms");
        keys.put("log.cleanup.policy", "cleanup.policy");
        keys.put("log.index.interval.bytes", "index.interval.bytes");
        keys.put("log.retention.bytes", "retention.bytes");
        keys.put("log.retention.ms", "retention.ms");
        keys.put("log.roll.ms", "segment.ms");
        keys.put("log.segment.bytes", "segment.bytes");
        keys.put("message.max.bytes", "max.message.bytes");
        keys.put("message.timestamp.type", "message.timestamp.type");
        return Collections.unmodifiableSortedMap(keys);
    }

    /** Settings of all brokers that hold for topics without one of their own, each with the topic's name for it. */
    public static SortedMap<String, String> topicKeys() {
        return TOPIC_DEFAULTS;
    }

    /** The settings of all brokers that hold for this topic where it has nothing of its own, by the topic's names. */
    public static SortedMap<String, String> ofAllBrokers(ClusterImage image, TopicImage topic) {
        SortedMap<String, String> defaults = new TreeMap<>();
        // The brokers' own topics are as the brokers need them.
        if (!topic.internal()) {
            image.settings(SettingsOwner.ALL_BROKERS).forEach((key, value) -> {
                if (TOPIC_DEFAULTS.containsKey(key)) {
                    defaults.put(TOPIC_DEFAULTS.get(key), value);
                }
            });
        }
        return defaults;
    }

    /** The settings that a topic has by itself or by those of all brokers; a missing one is as in a broker's file. */
    public static SortedMap<String, String> effective(ClusterImage image, TopicImage topic) {
        SortedMap<String, String> effective = ofAllBrokers(image, topic);
        effective.putAll(topic.configs());
        return effective;
    }

    /**
     * The most that a leader sends to replicas that join by a reassignment, where the request names no limit: the least
     * that is set for any broker, as the brokers of a move are not known before it; 0 for no limit.
     */
    public static long joiningBytesPerSecond(ClusterImage image) {
        return Stream.concat(
                        Stream.of(SettingsOwner.ALL_BROKERS),
                        image.brokers().keySet().stream().map(SettingsOwner::broker))
                .flatMap(owner -> image.settings(owner).entrySet().stream())
                .filter(setting -> RATES.contains(setting.getKey()))
                .mapToLong(setting -> Long.parseLong(setting.getValue()))
                .min()
                .orElse(0);
    }

    /** How long the members of a group are missed before they count as gone; 0 where that is as for all groups. */
    public static int groupSessionMs(ClusterImage image, String groupId) {
        return Integer.parseInt(image.settings(SettingsOwner.group(groupId)).getOrDefault(GROUP_SESSION_MS, "0"));
    }

    static Decision alter(ClusterImage image, AlterSettings command) {
        Optional<Decision> refusal = check(image, command);
        if (refusal.isPresent()) {
            return refusal.get();
        }
        SortedMap<String, String> present = image.settings(command.owner());
        NavigableMap<String, String> altered = new TreeMap<>(present);
        altered.putAll(command.set());
        command.remove().forEach(altered::remove);
        if (command.validateOnly() || altered.equals(present)) {
            return new Decision(List.of(), CommandReply.OK);
        }
        MetadataRecord record = altered.isEmpty()
                ? new MetadataRecord.RemoveSettingsRecord(command.owner())
                : new MetadataRecord.SettingsRecord(command.owner(), altered);
        return new Decision(List.of(record), CommandReply.OK);
    }

    private static Optional<Decision> check(ClusterImage image, AlterSettings command) {
        SettingsOwner owner = command.owner();
        boolean isKnown = owner.kind() != SettingsOwner.Kind.BROKER
                || image.brokers().keySet().stream()
                        .anyMatch(broker -> SettingsOwner.broker(broker).equals(owner));
        if (!isKnown) {
            return refused(
                    ErrorCode.UNKNOWN_BROKER, "no broker has registered as " + TopicRules.abbreviate(owner.name()));
        }
        for (Map.Entry<String, String> setting : command.set().entrySet()) {
            Optional<Decision> refusal = check(owner, setting.getKey(), setting.getValue());
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return Optional.empty();
    }

    private static Optional<Decision> check(SettingsOwner owner, String key, String value) {
        if (owner.kind() == SettingsOwner.Kind.ALL_BROKERS && TOPIC_DEFAULTS.containsKey(key)) {
            return TopicRules.checkConfigs(new TreeMap<>(Map.of(TOPIC_DEFAULTS.get(key), value)))
                    .map(refusal -> new Decision(List.of(), refusal));
        }
        List<String> known = owner.kind() == SettingsOwner.Kind.GROUP ? GROUP_KEYS : BROKER_KEYS;
        boolean isRack = owner.kind() == SettingsOwner.Kind.BROKER && key.equals(BrokerKeys.RACK);
        if (!known.contains(key) && !isRack) {
            return refused(ErrorCode.INVALID_CONFIG, unknown(owner, key, known));
        }
        Optional<BrokerKeys.Rule> rule = BrokerKeys.rule(key);
        if (rule.isPresent()) {
            return rule.get().allows(value)
                    ? Optional.empty()
                    : refused(
                            ErrorCode.INVALID_CONFIG,
                            key + " is '" + TopicRules.abbreviate(value) + "', allowed is "
                                    + rule.get().allowed());
        }
        long max = owner.kind() == SettingsOwner.Kind.GROUP ? Integer.MAX_VALUE : Long.MAX_VALUE;
        return isAmount(value, max)
                ? Optional.empty()
                : refused(
                        ErrorCode.INVALID_CONFIG,
                        key + " is '" + TopicRules.abbreviate(value) + "', allowed is a number from 1 to " + max);
    }

    private static String unknown(SettingsOwner owner, String key, List<String> known) {
        String setting = "setting '" + TopicRules.abbreviate(key) + "'";
        return switch (owner.kind()) {
            case GROUP -> "a group has no " + setting + ", only " + String.join(", ", known);
            case BROKER ->
                setting + " cannot be changed for one running broker, only " + String.join(", ", known)
                        + "; others are set for all brokers, or in the broker's file";
            case ALL_BROKERS ->
                setting + " cannot be changed while brokers run, only " + String.join(", ", known) + ", "
                        + String.join(", ", TOPIC_DEFAULTS.keySet()) + "; others are set in each broker's file";
        };
    }

    private static boolean isAmount(String value, long max) {
        try {
            long amount = Long.parseLong(value);
            return amount > 0 && amount <= max;
        } catch (NumberFormatException notANumber) {
            return false;
        }
    }

    private static Optional<Decision> refused(ErrorCode code, String message) {
        return Optional.of(Decision.refused(code, message));
    }
}
