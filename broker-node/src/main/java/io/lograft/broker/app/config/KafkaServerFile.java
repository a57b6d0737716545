package io.lograft.broker.app.config;

import io.lograft.metadata.setting.SettingTable;
import io.lograft.model.BrokerId;
import java.nio.file.Path;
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
 * The {@code server.properties} of a Kafka broker as the configuration of one here. Settings with an equivalent are
 * used; the others are named once and ignored. A value that is wrong, or on which the safety of the data depends, stops
 * the start.
 *
 * <p>Only {@code kafka-server-start.sh} reads such a file so. In a file written for Lograft a setting without effect is
 * a mistake, and each is reported.
 *
 * @param settings by the names here
 * @param notes a line each
 * @param origin the file, for messages about its values
 * @param overridden settings that the command line gives, over which the environment does not win
 */
public record KafkaServerFile(
        SortedMap<String, String> settings, List<String> notes, String origin, Set<String> overridden) {
    /** Settings whose guarantee Lograft would not keep; for any other a note is enough. */
    private static final Map<String, String> PROMISES = Map.of(
            "authorizer.class.name", "",
            "security.inter.broker.protocol", "PLAINTEXT");

    private static final String DIRECTORIES = StorageConfig.DIRECTORIES_KEY;
    private static final String METADATA = MetadataConfig.DIRECTORY_KEY;

    public KafkaServerFile {
        notes = List.copyOf(notes);
    }

    /**
     * Reads a file.
     *
     * @param overrides {@code KEY=VALUE} of each {@code --override}, which win
     */
    public static KafkaServerFile read(Path file, List<String> overrides, OwnMachine machine) throws ConfigException {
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
                .removeIf(setting ->
                        setting.getValue().isEmpty() && !setting.getKey().equals(SettingTable.CLEANUP_POLICY.key()));
        KafkaServerFile translated = translate(kafka, file.toString(), machine);
        return new KafkaServerFile(translated.settings, translated.notes, translated.origin, keys(overridden));
    }

    /** Which settings here follow from these of Kafka. */
    private static Set<String> keys(Set<String> kafka) {
        Set<String> keys = new TreeSet<>();
        for (String name : kafka) {
            if (KafkaAddresses.SETTINGS.contains(name)) {
                keys.addAll(KafkaAddresses.KEYS);
            } else {
                keys.add(
                        KafkaSettings.find(name, "").map(KafkaSettings.Row::key).orElse(name));
            }
        }
        return keys;
    }

    static KafkaServerFile translate(Map<String, String> kafka, String origin, OwnMachine machine)
            throws ConfigException {
        checkPromises(kafka, origin);
        if (kafka.containsKey("node.id")
                && !kafka.get("node.id")
                        .equals(kafka.getOrDefault(SettingTable.BROKER_ID.key(), kafka.get("node.id")))) {
            throw new ConfigException(
                    "node.id and broker.id from " + origin + " are not the same; leave broker.id out");
        }
        Rest rest = new Rest();
        kafka.keySet().stream()
                .filter(name -> !KafkaAddresses.SETTINGS.contains(name))
                .forEach(name -> {
                    rest.take(name, kafka.get(name));
                });
        SortedMap<String, String> settings = rest.settings;
        // Kafka has its metadata among the logs, unless told otherwise.
        Optional.ofNullable(settings.get(DIRECTORIES))
                .ifPresent(logs -> settings.putIfAbsent(METADATA, logs.split(",", -1)[0].strip()));
        try {
            BrokerId self = new BrokerId(Integer.parseInt(settings.getOrDefault(SettingTable.BROKER_ID.key(), "1")));
            settings.putAll(KafkaAddresses.of(kafka, self, past(settings, machine), machine));
        } catch (NumberFormatException notNumber) {
            settings.putIfAbsent(SettingTable.BROKER_ID.key(), "1"); // The loader reports the bad value.
        } catch (IllegalArgumentException wrong) {
            throw new ConfigException(origin + ": " + wrong.getMessage());
        }
        return new KafkaServerFile(settings, rest.notes(), origin, Set.of());
    }

    private static void checkPromises(Map<String, String> kafka, String origin) throws ConfigException {
        for (Map.Entry<String, String> promise : PROMISES.entrySet()) {
            String value = kafka.getOrDefault(promise.getKey(), promise.getValue());
            if (!value.equalsIgnoreCase(promise.getValue())) {
                throw new ConfigException(promise.getKey() + " from " + origin + " cannot be kept; "
                        + KafkaSettings.find(promise.getKey(), value)
                                .orElseThrow()
                                .advice(value));
            }
        }
    }

    private static KafkaAddresses.Past past(Map<String, String> settings, OwnMachine machine) {
        String logs = settings.getOrDefault(
                        DIRECTORIES, SettingTable.LOG_DIRS.defaultText().orElseThrow())
                .split(",", -1)[0]
                .strip();
        String metadata = settings.getOrDefault(
                METADATA, SettingTable.METADATA_DIR.defaultText().orElseThrow());
        String voters = metadata.equals(logs) ? metadata + "/metadata" : metadata;
        return new KafkaAddresses.Past(
                machine.exists(logs + "/meta.properties"), machine.exists(voters + "/meta.properties"));
    }

    /** The settings that are about neither places nor the cluster, each by itself. */
    private static final class Rest {
        private final NavigableMap<String, String> settings = new TreeMap<>();
        private final SortedSet<String> tuning = new TreeSet<>();
        private final SortedSet<String> unknown = new TreeSet<>();
        private final Map<String, List<String>> byReason = new LinkedHashMap<>();

        private void take(String name, String value) {
            if (ConfigKeys.ALL.containsKey(name)) {
                settings.put(name, value);
                return;
            }
            Optional<KafkaSettings.Row> found = KafkaSettings.find(name, value);
            if (found.isEmpty()) {
                unknown.add(name);
            } else if (found.get().isPassedOver()) {
                tuning.add(name);
            } else if (found.get().key().isEmpty()) {
                byReason.computeIfAbsent(found.get().advice(), reason -> new ArrayList<>())
                        .add(name);
            } else {
                translated(name, value, found.get()).forEach(settings::putIfAbsent);
            }
        }

        /** A value under Lograft's own key wins over a translated one. */
        private static Map<String, String> translated(String name, String value, KafkaSettings.Row row) {
            return switch (name) {
                case "log.retention.minutes" -> Map.of(row.key(), value.startsWith("-") ? value : value + "min");
                case "log.message.timestamp.difference.max.ms", "message.timestamp.difference.max.ms" ->
                    Map.of(
                            SettingTable.TIMESTAMP_BEFORE_MAX.key(),
                            value,
                            SettingTable.TIMESTAMP_AFTER_MAX.key(),
                            value);
                default -> Map.of(row.key(), value);
            };
        }

        private List<String> notes() {
            List<String> notes = new ArrayList<>();
            byReason.forEach((reason, names) -> notes.add("passed over " + String.join(", ", names) + ": " + reason));
            if (!unknown.isEmpty()) {
                notes.add("passed over, as neither Kafka nor Lograft knows them: " + String.join(", ", unknown));
            }
            if (!tuning.isEmpty()) {
                notes.add("passed over, as a Lograft broker does without these settings of Kafka: "
                        + String.join(", ", tuning));
            }
            return notes;
        }
    }
}
