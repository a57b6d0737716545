package io.lograft.metadata.control;

import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingSection;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.TopicSettingTable;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.regex.Pattern;

/** Validates the names and settings of topics, and defines the limits on partitions and replicas. */
public final class TopicNameAndConfigValidator {
    /** More partitions in one topic are refused. */
    public static final int PARTITIONS_MAX = 10_000;

    /**
     * More replicas of one partition, with those that a reassignment adds, are refused: leaders keep sets of 64 bits.
     */
    public static final int REPLICAS_MAX = 64;

    /** Longest name of a topic. */
    public static final int NAME_CHARS_MAX = 249;

    private static final Pattern NAME = Pattern.compile("[a-zA-Z0-9._-]+");

    private TopicNameAndConfigValidator() {}

    /** Returns a refusal if the topic name is invalid. */
    public static Optional<MetadataCommandReply> checkName(String name) {
        boolean legal = NAME.matcher(name).matches()
                && name.length() <= NAME_CHARS_MAX
                && !name.equals(".")
                && !name.equals("..");
        return legal
                ? Optional.empty()
                : Optional.of(MetadataCommandReply.refused(
                        ErrorCode.INVALID_TOPIC_NAME,
                        "'" + abbreviate(name) + "' is not a valid topic name: 1 to " + NAME_CHARS_MAX
                                + " of ASCII letters, digits, '.', '_' and '-', not \".\" or \"..\""));
    }

    /** The refusal of the first setting that is unknown or has a value that is not allowed. */
    public static Optional<MetadataCommandReply> checkConfigs(SortedMap<String, String> configs, int metadataVersion) {
        for (Map.Entry<String, String> config : configs.entrySet()) {
            Setting<?> setting = SettingTable.ofTopics().get(config.getKey());
            if (setting == null) {
                return Optional.of(unknown(config.getKey()));
            }
            String name = "topic setting " + config.getKey();
            Optional<MetadataCommandReply> refusal =
                    checkValue(name, setting, config.getValue()).or(() -> checkKey(setting, metadataVersion));
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return Optional.empty();
    }

    /** Returns a refusal if the value is not allowed. {@code name} identifies the setting in the message. */
    static Optional<MetadataCommandReply> checkValue(String name, Setting<?> setting, String value) {
        return setting.allows(value)
                ? Optional.empty()
                : Optional.of(MetadataCommandReply.refused(
                        ErrorCode.INVALID_CONFIG,
                        name + " is '" + abbreviate(value) + "', allowed is " + setting.allowed()));
    }

    private static Optional<MetadataCommandReply> checkKey(Setting<?> setting, int metadataVersion) {
        String name = "topic setting " + setting.topicKey();
        return missingFeature(setting, metadataVersion)
                .map(feature -> tooNew(name, feature.version(), metadataVersion));
    }

    /** Returns the feature that a topic setting waits for at this version. */
    public static Optional<Feature> missingFeature(Setting<?> setting, int metadataVersion) {
        return Optional.of(Feature.UNCONFIRMED_CHANGELOGS)
                .filter(feature -> setting.equals(TopicSettingTable.UNCONFIRMED_CHANGELOG)
                        && !feature.isSupportedAt(metadataVersion));
    }

    static MetadataCommandReply tooNew(String what, int neededVersion, int metadataVersion) {
        return MetadataCommandReply.refused(
                ErrorCode.INVALID_CONFIG,
                what + " needs metadata version " + neededVersion + ", and the cluster has " + metadataVersion
                        + ". Once all brokers run this version: lograft metadata upgrade");
    }

    /** Returns a refusal for the first key that is unknown or needs a later metadata version. */
    static Optional<MetadataCommandReply> checkKeys(SortedSet<String> keys, int metadataVersion) {
        return keys.stream()
                .map(key -> SettingTable.ofTopics().containsKey(key)
                        ? checkKey(SettingTable.ofTopics().get(key), metadataVersion)
                        : Optional.of(unknown(key)))
                .flatMap(Optional::stream)
                .findFirst();
    }

    private static MetadataCommandReply unknown(String key) {
        List<String> effective = SettingTable.ofTopics().values().stream()
                .filter(setting -> setting.section() != SettingSection.COMPATIBILITY)
                .map(Setting::topicKey)
                .toList();
        return MetadataCommandReply.refused(
                ErrorCode.INVALID_CONFIG,
                "unknown topic setting '" + abbreviate(key) + "'; known are " + String.join(", ", effective));
    }

    /** Shortens a client's text for use in an error message. */
    public static String abbreviate(String text) {
        int charsMax = 64;
        return text.length() <= charsMax
                ? text
                : String.format(Locale.ROOT, "%s... (%d characters)", text.substring(0, charsMax), text.length());
    }
}
