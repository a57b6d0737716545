package io.lograft.metadata.control;

import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommand.AlterSettings;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.MetadataRecord;
import io.lograft.metadata.command.SettingsOwner;
import io.lograft.metadata.image.ClusterImage;
import io.lograft.metadata.setting.EarliestResetPeriod;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.metadata.setting.ReplicationSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Validates and applies changes to the dynamic settings of brokers and groups in the metadata.
 * {@link SettingLayers} reads them.
 */
public final class DynamicSettings {
    private static final Set<String> RATES =
            Set.of(ReplicationSettingTable.LEADER_RATE.key(), ReplicationSettingTable.FOLLOWER_RATE.key());

    private DynamicSettings() {}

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

    /**
     * Returns the record that begins an {@link EarliestResetPeriod} for these topics, and keeps one that still runs.
     * There is none for the time 0.
     */
    static List<MetadataRecord> beginEarliestReset(ClusterImage image, long wallMs, Set<String> topics) {
        if (wallMs == 0 || topics.isEmpty() || !image.supports(Feature.EARLIEST_RESET)) {
            return List.of();
        }
        return beginEarliestReset(image, wallMs, EarliestResetPeriod.from(wallMs, topics));
    }

    /** Returns the record that begins this period, and keeps one that still runs. */
    static List<MetadataRecord> beginEarliestReset(ClusterImage image, long wallMs, EarliestResetPeriod begun) {
        SortedMap<String, String> settings = new TreeMap<>(image.settings(SettingsOwner.ALL_BROKERS));
        settings.put(
                GroupSettingTable.EARLIEST_RESET.key(),
                begun.including(image.earliestReset(wallMs)).toString());
        return List.of(new MetadataRecord.SettingsRecord(SettingsOwner.ALL_BROKERS, settings));
    }

    /** Returns true for a key under which a broker copies a value from its file into the metadata. */
    public static boolean isAnnounced(String key) {
        return announced(key).isPresent();
    }

    private static Optional<Setting<?>> announced(String key) {
        return DurabilityDefaults.ofFileKey(key)
                .or(() -> Optional.<Setting<?>>ofNullable(
                                SettingTable.ofBrokers().get(key))
                        .filter(Setting::isAnnounced));
    }

    static MetadataCommandResult alter(
            ClusterImage image, AlterSettings command, PartitionChangeBuilder.Factory drafts) {
        Optional<MetadataCommandReply> refusal = check(image, command);
        if (refusal.isPresent()) {
            return new MetadataCommandResult(List.of(), refusal.get());
        }
        SortedMap<String, String> present = image.settings(command.owner());
        NavigableMap<String, String> altered = new TreeMap<>(present);
        altered.putAll(command.set());
        // Kafka's older call replaces all settings, and would remove the values of the files too.
        command.remove().stream()
                .filter(key -> DurabilityDefaults.ofFileKey(key).isEmpty())
                .forEach(altered::remove);
        Optional<String> fault = ConnectionLimitSettings.fault(altered);
        if (fault.isPresent()) {
            return MetadataCommandResult.refused(ErrorCode.INVALID_CONFIG, fault.get());
        }
        if (altered.equals(present)) {
            return new MetadataCommandResult(List.of(), MetadataCommandReply.OK);
        }
        MetadataRecord record = altered.isEmpty()
                ? new MetadataRecord.RemoveSettingsRecord(command.owner())
                : new MetadataRecord.SettingsRecord(command.owner(), altered);
        List<MetadataRecord> records = new ArrayList<>(List.of(record));
        Optional<String> lockOut = ConnectionLimitSettings.changesAddresses(command)
                ? ConnectionLimitSettings.lockOut(image.apply(image.index() + 1, records), setting -> Optional.empty())
                : Optional.empty();
        if (lockOut.isPresent()) {
            return MetadataCommandResult.refused(ErrorCode.INVALID_CONFIG, lockOut.get());
        }
        if (RATES.stream().anyMatch(rate -> !Objects.equals(present.get(rate), altered.get(rate)))) {
            records.addAll(ReassignmentCommandHandler.rethrottle(
                    image,
                    joiningBytesPerSecond(image),
                    joiningBytesPerSecond(image.apply(image.index() + 1, List.of(record))),
                    drafts));
        }
        MetadataCommandResult result = DurabilityDefaults.propagate(image, records, drafts);
        return command.validateOnly() ? new MetadataCommandResult(List.of(), result.reply()) : result;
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
        return command.set().entrySet().stream()
                .map(setting -> refusal(owner.kind(), setting.getKey(), setting.getValue(), image.metadataVersion()))
                .flatMap(Optional::stream)
                .findFirst();
    }

    /** Returns why the quorum refuses this plain value at this metadata version; empty if it takes the value. */
    public static Optional<MetadataCommandReply> refusal(
            SettingsOwner.Kind kind, String key, String value, int version) {
        Optional<Setting<?>> announced = announced(key).filter(any -> kind == SettingsOwner.Kind.BROKER);
        Setting<?> setting = announced.orElseGet(() -> changeable(kind).get(key));
        if (setting == null) {
            return Optional.of(MetadataCommandReply.refused(ErrorCode.INVALID_CONFIG, unknown(kind, key)));
        }
        if (kind == SettingsOwner.Kind.BROKER && announced.isEmpty() && isOnlyForAllBrokers(setting)) {
            return Optional.of(MetadataCommandReply.refused(
                    ErrorCode.INVALID_CONFIG, key + " can only be changed for all brokers"));
        }
        return missingFeature(setting, version)
                .map(feature -> TopicNameAndConfigValidator.tooNew("this change of " + key, feature.version(), version))
                .or(() -> TopicNameAndConfigValidator.checkValue(key, setting, value));
    }

    /** Returns true for a setting that changes at run time, but not for a single broker. */
    public static boolean isOnlyForAllBrokers(Setting<?> setting) {
        return setting.change() == Setting.Change.FOR_ALL_BROKERS
                || setting.equals(GroupSettingTable.EARLIEST_RESET)
                || setting.equals(RetentionSettingTable.DELETIONS_PAUSED)
                || setting.equals(OperationsSettingTable.SCHEMA_IDS_PAUSED)
                || setting.equals(RetentionSettingTable.UNCONFIRMED_METADATA);
    }

    /** Returns the feature that a change of this setting of a broker or group waits for at this version. */
    public static Optional<Feature> missingFeature(Setting<?> setting, int metadataVersion) {
        return AlterSettings.featureOf(setting.key()).filter(feature -> !feature.isSupportedAt(metadataVersion));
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
        if (kind == SettingsOwner.Kind.GROUP) {
            return "a group has no " + setting + ", only "
                    + String.join(", ", changeable(kind).keySet());
        }
        String refusal = setting + " cannot be changed while brokers run";
        Optional<Setting<?>> inPlace = changeable(kind).values().stream()
                .filter(other -> !key.isEmpty()
                        && (other.topicKey().equals(key) || other.keys().hours().equals(key)))
                .findFirst();
        if (inPlace.isPresent()) {
            return refusal + "; change " + inPlace.get().key() + " instead";
        }
        return SettingTable.ofBrokers().containsKey(key)
                ? refusal + "; set it in each broker's file"
                : refusal + ", because Lograft's brokers do not have it; lograft broker config lists their settings";
    }
}
