package io.lograft.broker.app.config;

import io.lograft.metadata.setting.NetworkSettingTable;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.metadata.setting.QuorumSettingTable;
import io.lograft.metadata.setting.RetentionSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.metadata.setting.SettingSection;
import io.lograft.metadata.setting.SettingTable;
import io.lograft.metadata.setting.StorageSettingTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The broker settings read from the environment variables of Kafka's container images, such as
 * {@code KAFKA_NUM_PARTITIONS} or {@code KAFKA_CFG_NUM_PARTITIONS}. They are translated like a
 * {@link KafkaServerProperties}, and settings given in Lograft's own form take precedence. A variable that is not a
 * broker setting belongs to a tool or client, and is only listed in a note.
 *
 * <p>Versions up to 0.2.0 ignored these variables. An upgrade must not change addresses or retention, so a broker with
 * data from such a version, or with a properties file, reads the variables only if that is explicitly enabled.
 * {@code docker/image/kafka-setup} follows the same rules when it drops the image's defaults.
 *
 * @param settings the settings under Lograft's keys
 * @param namesListeners true if the variables define the listeners, which may then run without security
 */
record KafkaEnvironmentVariables(
        SortedMap<String, String> settings,
        List<String> notes,
        List<UnsupportedKafkaSetting> unsupported,
        boolean namesListeners) {
    static final String ORIGIN = "the KAFKA_ variables";

    private static final Pattern PREFIX = Pattern.compile("^KAFKA_(CFG_)?");
    private static final Pattern READ_ELSEWHERE = Pattern.compile("KAFKA_(OPTS|HOME|TLS_\\w+_CLIENT_AUTH)");
    private static final Set<String> WITHOUT_PREFIX = Set.of(
            "CLUSTER_ID", "JMX_PORT", "EXTRA_ARGS", "LOG_DIR", "HOSTNAME_COMMAND", "BROKER_ID_COMMAND", "RACK_COMMAND");
    private static final String LISTENERS = NetworkSettingTable.LISTENERS.key();
    private static final String ADVERTISED = NetworkSettingTable.ADVERTISED_LISTENERS.key();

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

    /**
     * Reads the variables, if they are meant for this broker.
     *
     * @param own the values from Lograft's own sources, by key
     * @param hasFile the broker was started with a properties file
     */
    static KafkaEnvironmentVariables read(
            Map<String, String> environment, Map<String, String> own, boolean hasFile, LocalMachineProbe machine)
            throws ConfigException {
        Map<String, String> kafka = brokerSettings(environment);
        String enabled = own.getOrDefault(OperationsSettingTable.READS_KAFKA_VARIABLES.key(), "");
        if (kafka.isEmpty() || enabled.equalsIgnoreCase("false")) {
            return new KafkaEnvironmentVariables(new TreeMap<>(), List.of(), List.of(), false);
        }
        List<String> directories = directories(own);
        boolean hasData = directories.stream().anyMatch(logs -> machine.exists(logs + "/meta.properties"));
        boolean hasOlderData = hasData
                && directories.stream().noneMatch(logs -> machine.exists(logs + "/" + StorageConfig.VARIABLES_MARK));
        if (enabled.isEmpty() && (hasFile || hasOlderData)) {
            String note = "ignored in " + ORIGIN + ", as this broker has "
                    + (hasFile ? "a file of its own" : "the data of a version that ignored them") + ": "
                    + String.join(", ", kafka.keySet()) + ". To use them, set "
                    + OperationsSettingTable.READS_KAFKA_VARIABLES.key() + "=true";
            return new KafkaEnvironmentVariables(new TreeMap<>(), List.of(note), List.of(), false);
        }
        boolean isBroker = OF_A_BROKER.stream().anyMatch(kafka::containsKey);
        if (isBroker) {
            // A listener in quotes would not be seen to ask for security.
            KafkaServerProperties.checkValues(kafka, ORIGIN, machine);
        }
        boolean setsAddresses = isBroker && ownAddresses(own).isEmpty();
        List<String> notes = new ArrayList<>();
        if (isBroker && !setsAddresses && new ListenerSecurityProtocols(kafka).asksForSecurity()) {
            notes.add(overruleSecureListeners(kafka, own));
        }
        boolean hasSasl = setsAddresses && new ListenerSecurityProtocols(kafka).hasSasl();
        if (hasSasl) {
            BitnamiSaslTranslator bitnami = new BitnamiSaslTranslator(environment);
            bitnami.settings().forEach(kafka::putIfAbsent);
            notes.addAll(bitnami.notes());
        }
        // Without these, the clients of a listener with SASL would have other names or rights than in Kafka.
        Set<String> ofListeners = hasSasl ? KafkaSecurityConfigTranslator.SAME_NAMES : Set.of();
        List<String> ignored = kafka.keySet().stream()
                .filter(name -> KafkaListenerTranslator.SETTINGS.contains(name)
                        ? !setsAddresses
                        : isSetIn(own, keyOf(name))
                                || isTopicKey(name)
                                || (isAboutSecurity(name) && !ofListeners.contains(name))
                                // Data must not be left behind because a variable names another directory.
                                || (hasData && ConfigLoader.isPath(keyOf(name))))
                .toList();
        ignored.forEach(kafka::remove);
        if (!ignored.isEmpty()) {
            notes.add("ignored in " + ORIGIN + ", as Lograft's own settings or existing data override them, or they are"
                    + " about a client, a topic or security: " + String.join(", ", ignored));
        }
        return translate(kafka, notes, own, setsAddresses, machine);
    }

    private static List<String> ownAddresses(Map<String, String> own) {
        return KafkaListenerTranslator.KEYS.stream()
                .filter(own::containsKey)
                .sorted()
                .toList();
    }

    /**
     * An address in Lograft's form overrides listeners that ask for TLS or SASL. That must not leave the broker open. A
     * secure broker starts, as it did in version 0.3.0, unless an authorizer shows that the variables are meant to secure it.
     *
     * @return a note for the operator
     */
    private static String overruleSecureListeners(Map<String, String> kafka, Map<String, String> own)
            throws ConfigException {
        String line = new ListenerSecurityProtocols(kafka).line();
        String addresses = ownAddresses(own).stream()
                .map(key -> key + " (" + ConfigLoader.variableOf(key) + ")")
                .collect(Collectors.joining(", "));
        String fix = "its TLS and SASL would be ignored beside Lograft's own " + addresses + "; write all addresses as"
                + " KAFKA_ variables, or remove those variables and set security.dir (docs/sign-in/sasl.md)";
        if (!own.containsKey(SecurityConfigParser.DIRECTORY.key())
                || kafka.containsKey(KafkaSecurityConfigTranslator.AUTHORIZER)) {
            throw new ConfigException(List.of(new UnsupportedKafkaSetting(line, fix, Optional.empty()).fault(ORIGIN)));
        }
        return line + " from " + ORIGIN + " is ignored beside Lograft's own " + addresses
                + ", so only Lograft's settings say how clients sign in";
    }

    private static KafkaEnvironmentVariables translate(
            Map<String, String> kafka,
            List<String> notes,
            Map<String, String> own,
            boolean setsAddresses,
            LocalMachineProbe machine)
            throws ConfigException {
        if (kafka.isEmpty()) {
            return new KafkaEnvironmentVariables(new TreeMap<>(), notes, List.of(), false);
        }
        notes.add("read from " + ORIGIN + ": " + String.join(", ", kafka.keySet()));
        boolean namesListeners = kafka.containsKey(LISTENERS) || kafka.containsKey(ADVERTISED);
        if (kafka.containsKey(ADVERTISED)) {
            // Confluent's image listens on all interfaces at the advertised ports.
            kafka.putIfAbsent(LISTENERS, kafka.get(ADVERTISED).replaceAll("://[^,]*:", "://:"));
        }
        for (Setting<?> context : List.of(NetworkSettingTable.BROKER_ID, QuorumSettingTable.METADATA_VOTERS)) {
            Optional.ofNullable(own.get(context.key())).ifPresent(value -> kafka.put(context.key(), value));
        }
        KafkaServerProperties translated = KafkaServerProperties.translate(kafka, ORIGIN, machine);
        SortedMap<String, String> settings = new TreeMap<>(translated.settings());
        settings.keySet()
                .removeIf(
                        key -> own.containsKey(key) || (!setsAddresses && KafkaListenerTranslator.KEYS.contains(key)));
        notes.addAll(translated.notes());
        return new KafkaEnvironmentVariables(settings, notes, translated.unsupported(), namesListeners);
    }

    /**
     * Returns the broker settings under their Kafka keys. If two variables map to one key, Bitnami's {@code CFG_} form
     * wins.
     */
    private static Map<String, String> brokerSettings(Map<String, String> environment) {
        Map<String, String> kafka = new TreeMap<>();
        environment.forEach((variable, value) -> {
            if (!variable.startsWith("KAFKA_")
                    || SERVICE_LINK.matcher(variable + "=" + value).matches()) {
                return;
            }
            String name = nameOf(variable);
            boolean isSet = !value.isBlank() || name.equals(RetentionSettingTable.CLEANUP_POLICY.key());
            if (isSetting(name, value) && isSet && (variable.startsWith("KAFKA_CFG_") || !kafka.containsKey(name))) {
                kafka.put(name, value.strip());
            }
        });
        return kafka;
    }

    private static String nameOf(String variable) {
        return PREFIX.matcher(variable)
                .replaceFirst("")
                .toLowerCase(Locale.ROOT)
                .replace('_', '.');
    }

    private static boolean isSetting(String name, String value) {
        return BrokerConfigKeys.ALL.containsKey(name)
                || KafkaSettingMappings.find(name, value).isPresent();
    }

    /** Names the variables that are no settings, but on which a user of Kafka's images or scripts may rely. */
    static Optional<String> noteOnOthers(Map<String, String> environment) {
        List<String> names = new ArrayList<>();
        new TreeMap<>(environment).forEach((variable, value) -> {
            boolean isOther = variable.startsWith("KAFKA_")
                    ? !isSetting(nameOf(variable), value)
                            && !READ_ELSEWHERE.matcher(variable).matches()
                    : WITHOUT_PREFIX.contains(variable);
            if (isOther
                    && !value.isBlank()
                    && !SERVICE_LINK.matcher(variable + "=" + value).matches()) {
                names.add(variable);
            }
        });
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("these variables are ignored, as they are no settings of a broker: "
                        + String.join(", ", names));
    }

    /** The log directories by Lograft's own sources. */
    private static List<String> directories(Map<String, String> own) {
        return List.of(own.getOrDefault(
                        StorageSettingTable.LOG_DIRS.key(),
                        StorageSettingTable.LOG_DIRS.defaultText().orElseThrow())
                .split(" *, *"));
    }

    /** A time in milliseconds would override the broker's own time in hours. */
    private static boolean isSetIn(Map<String, String> own, String key) {
        return own.containsKey(key) || own.containsKey(key.replaceFirst("\\.ms$", ".hours"));
    }

    /** Unless the variables open a listener with SASL, only Lograft's own sources decide who has access. */
    private static boolean isAboutSecurity(String name) {
        Setting<?> setting = BrokerConfigKeys.ALL.get(name);
        return setting != null && setting.section() == SettingSection.SECURITY;
    }

    private static String keyOf(String name) {
        return KafkaSettingMappings.find(name, "")
                .map(KafkaSettingMappings.Row::key)
                .orElse(name);
    }

    private static boolean isTopicKey(String name) {
        Setting<?> setting = SettingTable.ofTopics().get(name);
        return setting != null && !setting.key().equals(name);
    }
}
