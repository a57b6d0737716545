package io.lograft.broker.app.config;

import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The settings in the variables of Kafka's images, {@code KAFKA_NUM_PARTITIONS} or {@code KAFKA_CFG_NUM_PARTITIONS}.
 * They mean what they mean in a {@link KafkaServerFile}, and fill in what Lograft's own sources leave open. A variable
 * that names no setting of a Kafka broker belongs to a tool or a client, and is not read.
 *
 * @param settings by the keys here
 * @param namesListeners the variables say where to listen, which they can only do in plaintext
 */
record KafkaVariables(SortedMap<String, String> settings, List<String> notes, boolean namesListeners) {
    static final String ORIGIN = "the KAFKA_ variables";

    private static final Pattern PREFIX = Pattern.compile("^KAFKA_(CFG_)?");
    private static final String LISTENERS = SettingTable.LISTENERS.key();
    private static final String ADVERTISED = SettingTable.ADVERTISED_LISTENERS.key();

    /** Kubernetes and Docker links set such variables for a service whose name begins with "kafka". */
    private static final Pattern SERVICE_LINK =
            Pattern.compile(".*_(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT_\\d+_[A-Z_]+)=.*|.*_PORT=(tcp|udp|sctp)://.*");

    /** Without one of these, the other variables about addresses are most likely those of a client. */
    private static final Set<String> OF_A_BROKER = Set.of(
            LISTENERS,
            ADVERTISED,
            "advertised.host.name",
            "controller.quorum.voters",
            "controller.quorum.bootstrap.servers");

    /** {@code own}: the values from Lograft's own sources, by key. */
    static KafkaVariables read(Map<String, String> environment, Map<String, String> own, OwnMachine machine)
            throws ConfigException {
        Map<String, String> kafka = brokerSettings(environment);
        boolean setsAddresses =
                !own.containsKey(LISTENERS) && OF_A_BROKER.stream().anyMatch(kafka::containsKey);
        // Data must not be left behind because a variable names another directory.
        String logs = own.getOrDefault(
                SettingTable.LOG_DIRS.key(), SettingTable.LOG_DIRS.defaultText().orElseThrow());
        boolean hasData = machine.exists(logs.split(",", -1)[0].strip() + "/meta.properties");
        List<String> ignored = kafka.keySet().stream()
                .filter(name -> KafkaAddresses.SETTINGS.contains(name)
                        ? !setsAddresses
                        : own.containsKey(keyOf(name))
                                || isTopicKey(name)
                                || (hasData && ConfigLoader.isPath(keyOf(name))))
                .toList();
        ignored.forEach(kafka::remove);
        List<String> notes = new ArrayList<>();
        if (!ignored.isEmpty()) {
            notes.add("ignored in " + ORIGIN + ", as Lograft's own settings or existing data override them, or they are"
                    + " those of a client or topic: " + String.join(", ", ignored));
        }
        if (kafka.isEmpty()) {
            return new KafkaVariables(new TreeMap<>(), notes, false);
        }
        notes.add("read from " + ORIGIN + ": " + String.join(", ", kafka.keySet()));
        boolean namesListeners = kafka.containsKey(LISTENERS) || kafka.containsKey(ADVERTISED);
        if (kafka.containsKey(ADVERTISED)) {
            // Confluent's image listens on all interfaces at the advertised ports.
            kafka.putIfAbsent(LISTENERS, kafka.get(ADVERTISED).replaceAll("://[^,]*:", "://:"));
        }
        for (Setting<?> context : List.of(SettingTable.BROKER_ID, SettingTable.METADATA_VOTERS)) {
            Optional.ofNullable(own.get(context.key())).ifPresent(value -> kafka.put(context.key(), value));
        }
        KafkaServerFile translated = KafkaServerFile.translate(kafka, ORIGIN, machine);
        SortedMap<String, String> settings = new TreeMap<>(translated.settings());
        settings.keySet()
                .removeIf(key -> own.containsKey(key) || (!setsAddresses && KafkaAddresses.KEYS.contains(key)));
        notes.addAll(translated.notes());
        return new KafkaVariables(settings, notes, namesListeners);
    }

    /** By Kafka's keys. Of two variables for one key, Bitnami's with {@code CFG_} counts. */
    private static Map<String, String> brokerSettings(Map<String, String> environment) {
        Map<String, String> kafka = new TreeMap<>();
        environment.forEach((variable, value) -> {
            if (!variable.startsWith("KAFKA_")
                    || SERVICE_LINK.matcher(variable + "=" + value).matches()) {
                return;
            }
            String name = PREFIX.matcher(variable)
                    .replaceFirst("")
                    .toLowerCase(Locale.ROOT)
                    .replace('_', '.');
            boolean isKnown = ConfigKeys.ALL.containsKey(name)
                    || KafkaSettings.find(name, value).isPresent();
            boolean isSet = !value.isBlank() || name.equals(SettingTable.CLEANUP_POLICY.key());
            if (isKnown && isSet && (variable.startsWith("KAFKA_CFG_") || !kafka.containsKey(name))) {
                kafka.put(name, value.strip());
            }
        });
        return kafka;
    }

    private static String keyOf(String name) {
        return KafkaSettings.find(name, "").map(KafkaSettings.Row::key).orElse(name);
    }

    private static boolean isTopicKey(String name) {
        Setting<?> setting = SettingTable.ofTopics().get(name);
        return setting != null && !setting.key().equals(name);
    }
}
