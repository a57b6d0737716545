package io.lograft.metadata.control;

import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand.AlterSettings;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.image.TopicImage;
import io.lograft.metadata.setting.BalanceSettingTable;
import io.lograft.metadata.setting.HealthSettingTable;
import io.lograft.metadata.setting.KafkaCompatibilitySettingTable;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.metadata.setting.ReplicationSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.TopicPolicySettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Validates and applies changes to the dynamic settings of brokers and groups in the metadata, and resolves the
 * effective value of a setting.
 */
public final class DynamicSettings {
    private static final Set<String> RATES =
            Set.of(ReplicationSettingTable.LEADER_RATE.key(), ReplicationSettingTable.FOLLOWER_RATE.key());

    private DynamicSettings() {}

    /** Returns the owner's dynamic settings that act as defaults for this topic, under their topic keys. */
    private static SortedMap<String, String> topicDefaults(ClusterImage image, TopicImage topic, SettingsOwner owner) {
        // Dynamic defaults do not apply to internal topics.
        return topic.internal() ? new TreeMap<>() : topicDefaults(image, owner);
    }

    /** Returns the owner's dynamic settings that act as defaults for non-internal topics, under their topic keys. */
    public static SortedMap<String, String> topicDefaults(ClusterImage image, SettingsOwner owner) {
        SortedMap<String, String> defaults = new TreeMap<>();
        image.settings(owner).forEach((key, value) -> {
            Setting<?> setting = SettingTable.ofBrokers().get(key);
            if (setting != null && !setting.topicKey().isEmpty()) {
                defaults.put(setting.topicKey(), value);
            }
        });
        return defaults;
    }

    /** The settings that the metadata give a topic on one broker. A missing one is as in that broker's file. */
    public static SortedMap<String, String> effective(ClusterImage image, TopicImage topic, BrokerId broker) {
        SortedMap<String, String> effective = topicDefaults(image, topic, SettingsOwner.ALL_BROKERS);
        effective.putAll(topicDefaults(image, topic, SettingsOwner.broker(broker)));
        effective.putAll(topic.configs());
        return effective;
    }

    /**
     * Returns the throttle for a reassignment that specifies none, or 0 for no limit. It is the lowest rate set for any
     * broker, because the brokers involved are not known in advance.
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

    /** A group's own value of a setting; empty if the broker's value applies. */
    public static <T> Optional<T> ofGroup(ClusterImage image, String groupId, Setting<T> setting) {
        return setting.ofGroup(image.settings(SettingsOwner.group(groupId)));
    }

    static MetadataCommandResult alter(ClusterImage image, AlterSettings command) {
        Optional<MetadataCommandReply> refusal = check(image, command);
        if (refusal.isPresent()) {
            return new MetadataCommandResult(List.of(), refusal.get());
        }
        SortedMap<String, String> present = image.settings(command.owner());
        NavigableMap<String, String> altered = new TreeMap<>(present);
        altered.putAll(command.set());
        command.remove().forEach(altered::remove);
        if (command.validateOnly() || altered.equals(present)) {
            return new MetadataCommandResult(List.of(), MetadataCommandReply.OK);
        }
        MetadataRecord record = altered.isEmpty()
                ? new MetadataRecord.RemoveSettingsRecord(command.owner())
                : new MetadataRecord.SettingsRecord(command.owner(), altered);
        List<MetadataRecord> records = new ArrayList<>(List.of(record));
        if (image.supports(Feature.REASSIGNMENT_RETHROTTLE)
                && RATES.stream().anyMatch(rate -> !Objects.equals(present.get(rate), altered.get(rate)))) {
            records.addAll(ReassignmentCommandHandler.rethrottle(
                    image,
                    joiningBytesPerSecond(image),
                    joiningBytesPerSecond(image.apply(image.index() + 1, List.of(record)))));
        }
        return new MetadataCommandResult(records, MetadataCommandReply.OK);
    }

    private static Optional<MetadataCommandReply> check(ClusterImage image, AlterSettings command) {
        SettingsOwner owner = command.owner();
        boolean isKnown = owner.kind() != SettingsOwner.Kind.BROKER
                || image.brokers().keySet().stream()
                        .anyMatch(broker -> SettingsOwner.broker(broker).equals(owner));
        if (!isKnown) {
            return Optional.of(MetadataCommandReply.refused(
                    ErrorCode.UNKNOWN_BROKER,
                    "no broker has registered as " + TopicNameAndConfigValidator.abbreviate(owner.name())));
        }
        String pause = RetentionSettingTable.DELETIONS_PAUSED.key();
        if (owner.kind() == SettingsOwner.Kind.BROKER && command.set().containsKey(pause)) {
            return Optional.of(MetadataCommandReply.refused(
                    ErrorCode.INVALID_CONFIG, pause + " can only be changed for all brokers"));
        }
        return command.set().entrySet().stream()
                .map(setting -> check(owner.kind(), setting.getKey(), setting.getValue(), image.metadataVersion()))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static Optional<MetadataCommandReply> check(
            SettingsOwner.Kind kind, String key, String value, int version) {
        Setting<?> setting = Optional.<Setting<?>>ofNullable(
                        SettingTable.ofBrokers().get(key))
                .filter(announced -> kind == SettingsOwner.Kind.BROKER && announced.isAnnounced())
                .orElseGet(() -> changeable(kind).get(key));
        if (setting == null) {
            return Optional.of(MetadataCommandReply.refused(ErrorCode.INVALID_CONFIG, unknown(kind, key)));
        }
        Optional<Feature> missing = missingFeature(key, version);
        if (missing.isPresent()) {
            return Optional.of(TopicNameAndConfigValidator.tooNew(
                    "this change of " + key, missing.get().version(), version));
        }
        boolean isNew = switch (kind) {
            case GROUP -> setting.isNewInMetadata();
            case ALL_BROKERS -> setting.change() == Setting.Change.AT_RUN_TIME_WITH_KAFKA_PARITY;
            case BROKER ->
                setting.change() == Setting.Change.AT_RUN_TIME_WITH_KAFKA_PARITY
                        || !setting.topicKey().isEmpty()
                        || setting.isNewInMetadata();
        };
        return TopicNameAndConfigValidator.checkValue(key, setting, value, version)
                .or(() -> TopicNameAndConfigValidator.checkVersion("this change of " + key, isNew, version));
    }

    /** Returns the feature that a change of this setting of a broker or group waits for at this version. */
    public static Optional<Feature> missingFeature(String key, int metadataVersion) {
        return featureOf(key).filter(feature -> !feature.isSupportedAt(metadataVersion));
    }

    /** Returns the feature that a setting belongs to, if it is newer than {@link Feature#EXTENDED_SETTINGS}. */
    private static Optional<Feature> featureOf(String key) {
        if (HealthSettingTable.has(key)) {
            return Optional.of(Feature.BROKER_HEALTH);
        }
        if (TopicPolicySettingTable.has(key)) {
            return Optional.of(
                    TopicPolicySettingTable.isReservation(key) ? Feature.TOPIC_INCARNATIONS : Feature.TOPIC_POLICIES);
        }
        if (key.equals(QueueSettingTable.SHARE_DEAD_LETTER_EXPIRED.key())) {
            return Optional.of(Feature.DEAD_LETTERS_ON_EXPIRY);
        }
        if (key.equals(QueueSettingTable.SHARE_DEAD_LETTER_CHOOSER.key())) {
            return Optional.of(Feature.DEAD_LETTER_PRINCIPAL);
        }
        if (key.equals(RetentionSettingTable.DELETIONS_PAUSED.key())) {
            return Optional.of(Feature.PAUSED_DELETIONS);
        }
        if (KafkaCompatibilitySettingTable.isOfKafka44(key)) {
            return Optional.of(Feature.KAFKA_4_4_SETTINGS);
        }
        return BalanceSettingTable.has(key) ? Optional.of(Feature.HEALING) : Optional.empty();
    }

    private static SortedMap<String, Setting<?>> changeable(SettingsOwner.Kind kind) {
        if (kind == SettingsOwner.Kind.GROUP) {
            return SettingTable.ofGroups();
        }
        NavigableMap<String, Setting<?>> changeable = new TreeMap<>(SettingTable.ofBrokers());
        changeable.values().removeIf(setting -> !setting.changesAtRunTime());
        return changeable;
    }

    private static String unknown(SettingsOwner.Kind kind, String key) {
        String setting = "setting '" + TopicNameAndConfigValidator.abbreviate(key) + "'";
        String known = String.join(", ", changeable(kind).keySet());
        return kind == SettingsOwner.Kind.GROUP
                ? "a group has no " + setting + ", only " + known
                : setting + " cannot be changed while brokers run, only " + known
                        + "; others are set in each broker's file";
    }

    /**
     * The plain value of a broker's setting. Its own value in the metadata comes first, then that for all brokers, then
     * the one that it was started with, and then the default.
     */
    public static Optional<String> ofBroker(
            ClusterImage image,
            BrokerId broker,
            Setting<?> setting,
            Function<Setting<?>, Optional<String>> configured) {
        return Stream.of(SettingsOwner.broker(broker), SettingsOwner.ALL_BROKERS)
                .flatMap(owner -> Stream.ofNullable(image.settings(owner).get(setting.key())))
                .findFirst()
                .or(() -> configured.apply(setting))
                .or(setting::defaultText);
    }
}
