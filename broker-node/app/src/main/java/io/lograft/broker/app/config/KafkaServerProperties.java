package io.lograft.broker.app.config;

import io.lograft.broker.text.JaasEntry;
import io.lograft.broker.text.SettingValueChecks;
import io.lograft.metadata.setting.NetworkSettingTable;
import io.lograft.metadata.setting.ProducedRecordSettingTable;
import io.lograft.metadata.setting.QuorumSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.StorageSettingTable;
import io.lograft.model.BrokerId;
import io.lograft.model.SettingValue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * A Kafka broker's {@code server.properties}, translated into Lograft's settings. Settings with an equivalent are used,
 * and the others are reported once and ignored. The start fails for an invalid value, or for an unsupported setting
 * that the safety of the data depends on.
 *
 * <p>Only {@code kafka-server-start.sh} reads a file this leniently. In a file written for Lograft, a setting without
 * effect is a mistake, and each is reported.
 *
 * @param settings the settings under Lograft's keys
 * @param notes one-line notes for the operator
 * @param unsupported the settings that fail the start, unless a setting elsewhere in the configuration waives them
 * @param origin the file, for messages about its values
 * @param overridden the keys set on the command line, which take precedence over the environment
 */
public record KafkaServerProperties(
        SortedMap<String, String> settings,
        List<String> notes,
        List<UnsupportedKafkaSetting> unsupported,
        String origin,
        Set<String> overridden) {
    /**
     * The only accepted values of settings whose guarantee Lograft could not keep. Other unsupported settings just get
     * a note.
     */
    private static final Map<String, String> REQUIRED_VALUES = Map.of(
            "alter.config.policy.class.name", "",
            "authorizer.class.name", "",
            "create.topic.policy.class.name", "",
            "security.inter.broker.protocol", "PLAINTEXT");

    private static final String DIRECTORIES = StorageConfig.DIRECTORIES_KEY;
    private static final String METADATA = MetadataQuorumConfig.DIRECTORY_KEY;

    public KafkaServerProperties {
        notes = List.copyOf(notes);
        unsupported = List.copyOf(unsupported);
    }

    /**
     * Reads a file.
     *
     * @param overrides {@code KEY=VALUE} of each {@code --override}, which win
     */
    public static KafkaServerProperties read(Path file, List<String> overrides, LocalMachineProbe machine)
            throws ConfigException {
        Map<String, String> kafka = new TreeMap<>(PropertiesFile.read(file).settings());
        Set<String> overridden = new TreeSet<>();
        for (String override : overrides) {
            int equals = override.indexOf('=');
            if (equals < 1) {
                throw new ConfigException("--override " + override + " is not KEY=VALUE");
            }
            String name = override.substring(0, equals).strip();
            kafka.put(name, override.substring(equals + 1));
            overridden.add(name);
        }
        kafka.replaceAll((name, value) -> value.strip());
        kafka.entrySet()
                .removeIf(setting -> setting.getValue().isEmpty()
                        && !setting.getKey().equals(RetentionSettingTable.CLEANUP_POLICY.key()));
        if (kafka.isEmpty()) {
            throw new ConfigException(
                    file + " has no settings; a Kafka broker's file has at least node.id and listeners");
        }
        KafkaServerProperties translated = translate(kafka, file.toString(), machine);
        return new KafkaServerProperties(
                translated.settings, translated.notes, translated.unsupported, translated.origin, keys(overridden));
    }

    /** Returns the Lograft keys that are derived from these Kafka keys. */
    private static Set<String> keys(Set<String> kafka) {
        Set<String> keys = new TreeSet<>();
        for (String name : kafka) {
            if (KafkaListenerTranslator.SETTINGS.contains(name)) {
                keys.addAll(KafkaListenerTranslator.KEYS);
            } else {
                keys.add(KafkaSettingMappings.find(name, "")
                        .map(KafkaSettingMappings.Row::key)
                        .orElse(name));
            }
        }
        return keys;
    }

    static KafkaServerProperties translate(Map<String, String> written, String origin, LocalMachineProbe machine)
            throws ConfigException {
        List<String> notes = new ArrayList<>();
        checkValues(written, origin, machine);
        Map<String, String> kafka = new TreeMap<>(written);
        // Kafka keeps records for ever at any negative retention.
        kafka.replaceAll((name, value) -> name.startsWith("log.retention.") && value.matches("-[0-9]+") ? "-1" : value);
        KafkaSecurityConfigTranslator.Outcome security = KafkaSecurityConfigTranslator.translate(kafka);
        kafka.keySet().removeIf(name -> security.read().contains(name) && !BrokerConfigKeys.ALL.containsKey(name));
        checkRequiredValues(kafka, origin);
        if (kafka.containsKey("node.id")
                && !kafka.get("node.id")
                        .equals(kafka.getOrDefault(NetworkSettingTable.BROKER_ID.key(), kafka.get("node.id")))) {
            throw new ConfigException("node.id and broker.id from " + origin + " are not the same; for the id "
                    + kafka.get(NetworkSettingTable.BROKER_ID.key()) + ", write node.id="
                    + kafka.get(NetworkSettingTable.BROKER_ID.key()) + " and remove broker.id");
        }
        RemainingSettings remaining = new RemainingSettings();
        kafka.keySet().stream()
                .filter(name -> !KafkaListenerTranslator.SETTINGS.contains(name))
                .forEach(name -> {
                    remaining.take(name, kafka.get(name));
                });
        remaining.takeTopicKeys();
        SortedMap<String, String> settings = remaining.settings;
        // A value may have been read from a listener's own settings, which win over the broker's in Kafka.
        security.settings()
                .forEach((key, value) -> settings.merge(
                        key,
                        value,
                        (given, derived) -> KafkaSecurityConfigTranslator.SAME_NAMES.contains(key) ? derived : given));
        // Kafka has its metadata among the logs, unless told otherwise.
        Optional.ofNullable(settings.get(DIRECTORIES))
                .ifPresent(logs -> settings.putIfAbsent(METADATA, firstDirectory(logs)));
        BrokerId self = BrokerConfigValues.read(
                BrokerConfigKeys.BROKER_ID,
                new SettingValue(
                        settings.getOrDefault(
                                BrokerConfigKeys.BROKER_ID.key(),
                                BrokerConfigKeys.BROKER_ID.defaultText().orElseThrow()),
                        origin));
        try {
            KafkaListenerTranslator.Outcome listeners =
                    KafkaListenerTranslator.of(kafka, self, diskState(settings, machine), machine);
            settings.putAll(listeners.settings());
            notes.addAll(listeners.notes());
        } catch (IllegalArgumentException wrong) {
            throw new ConfigException(origin + ": " + wrong.getMessage());
        }
        notes.addAll(security.notes());
        notes.addAll(remaining.notes());
        return new KafkaServerProperties(settings, notes, security.unsupported(), origin, Set.of());
    }

    /**
     * Refuses quotes and comments, which Kafka takes as part of a value. Passwords and the settings of plugins may have
     * them, and are not used.
     */
    static void checkValues(Map<String, String> kafka, String origin, LocalMachineProbe machine)
            throws ConfigException {
        List<ConfigException.Fault> faults = new ArrayList<>();
        kafka.forEach((name, value) -> {
            Optional<KafkaSettingMappings.Row> row = KafkaSettingMappings.find(name, value);
            if (ConfigLoader.isPath(row.map(KafkaSettingMappings.Row::key).orElse(name))
                    && SettingValueChecks.arePresent(value, machine::exists)) {
                return;
            }
            boolean isKnown = BrokerConfigKeys.ALL.containsKey(name)
                    || KafkaListenerTranslator.SETTINGS.contains(name)
                    || row.isPresent();
            if (isKnown && !JaasEntry.isSetting(name) && !name.matches(".*(password|secret|\\.key)")) {
                SettingValueChecks.faultOf(value)
                        .ifPresent(fault -> faults.add(new ConfigException.Fault(
                                name, name + " from " + origin + " cannot be used: " + fault, fault, false)));
            }
        });
        if (!faults.isEmpty()) {
            throw new ConfigException(faults);
        }
    }

    private static String firstDirectory(String directories) {
        return directories.split(",", -1)[0].strip();
    }

    private static void checkRequiredValues(Map<String, String> kafka, String origin) throws ConfigException {
        for (Map.Entry<String, String> promise : REQUIRED_VALUES.entrySet()) {
            String value = kafka.getOrDefault(promise.getKey(), promise.getValue());
            if (!value.equalsIgnoreCase(promise.getValue())) {
                throw new ConfigException(promise.getKey() + " from " + origin + " cannot be kept; "
                        + KafkaSettingMappings.find(promise.getKey(), value)
                                .orElseThrow()
                                .advice(value));
            }
        }
    }

    private static KafkaListenerTranslator.DiskState diskState(
            Map<String, String> settings, LocalMachineProbe machine) {
        String logs = firstDirectory(settings.getOrDefault(
                DIRECTORIES, StorageSettingTable.LOG_DIRS.defaultText().orElseThrow()));
        String metadata = settings.getOrDefault(
                METADATA, QuorumSettingTable.METADATA_DIR.defaultText().orElseThrow());
        String voters = metadata.equals(logs) ? metadata + "/metadata" : metadata;
        return new KafkaListenerTranslator.DiskState(
                machine.exists(logs + "/meta.properties"), machine.exists(voters + "/meta.properties"));
    }

    /** Translates, one by one, the settings that are not about addresses or the quorum. */
    private static final class RemainingSettings {
        private final NavigableMap<String, String> settings = new TreeMap<>();
        private final SortedMap<String, String> topicKeys = new TreeMap<>();
        private final List<String> remarks = new ArrayList<>();
        private final SortedSet<String> tuning = new TreeSet<>();
        private final SortedSet<String> unknown = new TreeSet<>();
        private final Map<String, List<String>> byReason = new LinkedHashMap<>();

        private void take(String name, String value) {
            // The loader gives the warning.
            if (BrokerConfigKeys.ALL.containsKey(name) || IneffectiveSettings.has(name, value)) {
                settings.put(name, value);
                return;
            }
            Optional<KafkaSettingMappings.Row> found = KafkaSettingMappings.find(name, value);
            if (found.isEmpty()) {
                unknown.add(name);
            } else if (found.get().isIgnored()) {
                tuning.add(name);
            } else if (found.get().key().isEmpty()) {
                byReason.computeIfAbsent(found.get().advice(), reason -> new ArrayList<>())
                        .add(name);
            } else if (SettingTable.ofTopics().containsKey(name)
                    && found.get()
                            .key()
                            .equals(SettingTable.ofTopics().get(name).key())) {
                topicKeys.put(name, value);
            } else {
                translated(name, value, found.get()).forEach(settings::putIfAbsent);
            }
        }

        /**
         * Kafka ignores a topic's key in a broker's file, although its writer meant something by it. It is used, unless
         * retention would then delete records that Kafka keeps.
         */
        private void takeTopicKeys() {
            topicKeys.forEach((name, value) -> {
                String key = SettingTable.ofTopics().get(name).key();
                boolean isUsed = !deletesSooner(key, value) && settings.putIfAbsent(key, value) == null;
                remarks.add(name + " is a topic's key, which Kafka ignores in a broker's file; it is "
                        + (isUsed ? "used" : "ignored") + " here. The broker's key is " + key);
            });
        }

        private boolean deletesSooner(String key, String value) {
            if (!key.equals(RetentionSettingTable.RETENTION_MS.key())) {
                return key.equals(RetentionSettingTable.RETENTION_BYTES.key());
            }
            Setting<Integer> hours = RetentionSettingTable.RETENTION_HOURS;
            String millis = RetentionSettingTable.RETENTION_MS.plainIfUnderstood(value);
            String limit = hours.plainIfUnderstood(
                    settings.getOrDefault(hours.key(), hours.defaultText().orElseThrow()));
            if (!RetentionSettingTable.RETENTION_MS.allows(millis) || !hours.allows(limit) || millis.equals("-1")) {
                return false; // The loader reports a bad value.
            }
            return limit.equals("-1")
                    || Long.parseLong(millis)
                            < Duration.ofHours(Long.parseLong(limit)).toMillis();
        }

        /** A value under Lograft's own key wins over a translated one. */
        private static Map<String, String> translated(String name, String value, KafkaSettingMappings.Row row) {
            return switch (name) {
                case "replica.selector.class" -> Map.of(row.key(), "rack");
                case "log.retention.minutes" -> Map.of(row.key(), value.startsWith("-") ? value : value + "min");
                case "log.message.timestamp.difference.max.ms", "message.timestamp.difference.max.ms" ->
                    Map.of(
                            ProducedRecordSettingTable.TIMESTAMP_BEFORE_MAX.key(),
                            value,
                            ProducedRecordSettingTable.TIMESTAMP_AFTER_MAX.key(),
                            value);
                default -> Map.of(row.key(), value);
            };
        }

        private List<String> notes() {
            List<String> notes = new ArrayList<>(remarks);
            byReason.forEach((reason, names) -> notes.add("ignored " + String.join(", ", names) + ": " + reason));
            if (!unknown.isEmpty()) {
                notes.add("ignored, because neither Kafka nor Lograft knows them: " + String.join(", ", unknown));
            }
            if (!tuning.isEmpty()) {
                notes.add("ignored, because Lograft does not need these Kafka settings: " + String.join(", ", tuning));
            }
            return notes;
        }
    }
}
