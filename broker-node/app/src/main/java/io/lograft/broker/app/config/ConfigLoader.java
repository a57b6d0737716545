package io.lograft.broker.app.config;

import io.lograft.broker.group.GroupMemberTimeouts;
import io.lograft.broker.text.SettingValueChecks;
import io.lograft.metadata.setting.GroupSettingTable;
import io.lograft.metadata.setting.OperationsSettingTable;
import io.lograft.metadata.setting.QueueSettingTable;
import io.lograft.metadata.setting.Setting;
import io.lograft.model.SettingUnit;
import io.lograft.model.SettingValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Collects the settings for a {@link BrokerConfig}: a properties file, then the environment ({@code LOGRAFT_} and the
 * key in capitals with {@code _} for {@code .}), then {@code --set KEY=VALUE}; the last wins. The
 * {@link KafkaEnvironmentVariables} supply the settings that none of these three sources sets.
 *
 * <p>Bad settings lead to a {@link ConfigException} that names all faults at once, each with its key and the allowed
 * values.
 */
public final class ConfigLoader {
    private static final String ENVIRONMENT_PREFIX = "LOGRAFT_";
    private static final String HOME_VARIABLE = "LOGRAFT_HOME";

    /** Variables that are not configuration keys: they steer the launcher and the commands. */
    private static final Set<String> OTHER_VARIABLES = Set.of(
            "LOGRAFT_BOOTSTRAP",
            "LOGRAFT_SECURITY",
            "LOGRAFT_PROFILE",
            "LOGRAFT_RACK",
            HOME_VARIABLE,
            "LOGRAFT_VERSION",
            "LOGRAFT_JAVA_HOME",
            "LOGRAFT_JAVA_OPTS",
            "LOGRAFT_HEAP_OPTS",
            "LOGRAFT_BUILD",
            "LOGRAFT_AOT");

    /** Variables that Kubernetes and Docker links set for a service that is called "lograft". */
    private static final Pattern SERVICE_LINK = Pattern.compile(
            "LOGRAFT_([A-Z0-9_]+_)?(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT(_\\d+_(TCP|UDP)(_(PROTO|PORT|ADDR))?)?)");

    private static final Map<String, Setting<?>> KEYS = BrokerConfigKeys.ALL;

    private static final Set<Setting<?>> PATHS = Set.of(
            BrokerConfigKeys.LOG_DIRS,
            BrokerConfigKeys.METADATA_DIR,
            SecurityConfigParser.DIRECTORY,
            SecurityConfigParser.AUDIT_FILE,
            SaslConfigParser.KEYTAB);

    private final Map<String, String> environment;
    private final Map<String, SettingValue> settings = new HashMap<>();
    private final List<ConfigException.Fault> faults = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Set<String> ignored = new TreeSet<>();
    /** Settings of Kafka that cannot be used. */
    private int unusableKafkaCount;

    private boolean isPlaintextMeant;

    private ConfigLoader(Map<String, String> environment) {
        this.environment = environment;
    }

    /** Returns only the configuration from {@link #read}. */
    public static BrokerConfig load(Optional<Path> file, Map<String, String> environment, List<String> sets)
            throws ConfigException {
        return read(file, environment, sets).config();
    }

    /**
     * Reads and checks the configuration. Touches the disk only to read {@code file} and to see whether
     * directories exist.
     *
     * @param file properties file, absent for none
     * @param environment the process environment
     * @param sets {@code KEY=VALUE} of each {@code --set}, in order
     */
    public static LoadedBrokerConfig read(Optional<Path> file, Map<String, String> environment, List<String> sets)
            throws ConfigException {
        ConfigLoader loader = new ConfigLoader(environment);
        if (file.isPresent()) {
            loader.readFile(file.get());
        }
        loader.readEnvironment();
        loader.readSets(sets);
        loader.readKafkaVariables(file.isPresent());
        return loader.finish();
    }

    /** Reads and checks the configuration from a Kafka {@code server.properties} and the environment. */
    public static LoadedBrokerConfig read(KafkaServerProperties file, Map<String, String> environment)
            throws ConfigException {
        ConfigLoader loader = new ConfigLoader(environment);
        file.settings().forEach((name, text) -> loader.put(name, name, loader.withHome(text), file.origin()));
        loader.readEnvironment();
        file.settings().forEach((name, text) -> {
            if (file.overridden().contains(name)) {
                loader.put(name, name, loader.withHome(text), "--override");
            }
        });
        loader.notes.addAll(file.notes());
        loader.refuseUnlessWaived(file.unsupported(), file.origin());
        // Kafka's own script does not read them, and neither may the process in the background.
        String variables = OperationsSettingTable.READS_KAFKA_VARIABLES.key();
        loader.put(variables, variables, "false", file.origin());
        loader.isPlaintextMeant = true;
        return loader.finish();
    }

    /** The shipped {@code server.properties} has its data in the installation, which the launcher names. */
    private String withHome(String text) {
        String start = "${" + HOME_VARIABLE + "}";
        String home = environment.getOrDefault(HOME_VARIABLE, "");
        return text.startsWith(start) && !home.isEmpty() ? home + text.substring(start.length()) : text;
    }

    /** The user did not write the installation's path, which may have any name. */
    private String belowHome(String paths) {
        String home = environment.getOrDefault(HOME_VARIABLE, "");
        String rest = home.startsWith("/") && paths.startsWith(home + "/") ? paths.substring(home.length()) : paths;
        return SettingValueChecks.faultOfPaths(rest, path -> false).isEmpty() ? rest : paths;
    }

    private void readFile(Path file) throws ConfigException {
        PropertiesFile found = PropertiesFile.read(file);
        if (found.isEmpty()) {
            notes.add(file + " is empty; all settings have their defaults");
        }
        found.settings().forEach((name, text) -> put(name, name, text, file.toString()));
        for (String name : found.repeated()) {
            if (KEYS.containsKey(name)) {
                notes.add(name + " appears in " + file + " more than once; the last one counts, "
                        + found.settings().get(name));
            }
        }
    }

    private void readEnvironment() {
        new TreeMap<>(environment).forEach((name, text) -> {
            // An empty variable counts as unset, because compose files pass ${NAME:-} that way.
            if (name.startsWith(ENVIRONMENT_PREFIX) && !text.isBlank() && !OTHER_VARIABLES.contains(name)) {
                String key = name.substring(ENVIRONMENT_PREFIX.length())
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '.');
                if (KEYS.containsKey(key) || !SERVICE_LINK.matcher(name).matches()) {
                    put(key, name, text, "the environment");
                }
            }
        });
    }

    private void readKafkaVariables(boolean hasFile) throws ConfigException {
        Map<String, String> own = new HashMap<>();
        settings.forEach((key, setting) -> own.put(key, setting.text().strip()));
        KafkaEnvironmentVariables variables =
                KafkaEnvironmentVariables.read(environment, own, hasFile, LocalMachineProbe.real());
        variables.settings().forEach((key, text) -> put(key, key, text, KafkaEnvironmentVariables.ORIGIN));
        notes.addAll(variables.notes());
        isPlaintextMeant = variables.namesListeners();
        refuseUnlessWaived(variables.unsupported(), KafkaEnvironmentVariables.ORIGIN);
    }

    /**
     * Records an error for each unsupported Kafka setting that no Lograft setting waives. Call it after all sources are
     * read.
     */
    private void refuseUnlessWaived(List<UnsupportedKafkaSetting> lines, String origin) {
        lines.stream()
                .filter(line -> line.waivedBy().filter(settings::containsKey).isEmpty())
                .forEach(line -> faults.add(line.fault(origin)));
    }

    static String variableOf(String key) {
        return ENVIRONMENT_PREFIX + key.toUpperCase(Locale.ROOT).replace('.', '_');
    }

    static boolean isPath(String key) {
        return PATHS.stream().anyMatch(path -> path.key().equals(key));
    }

    private void readSets(List<String> sets) throws ConfigException {
        for (String set : sets) {
            int equals = set.indexOf('=');
            if (equals < 1) {
                throw new ConfigException("--set " + set + " is not KEY=VALUE");
            }
            String name = set.substring(0, equals).strip();
            put(name, name, set.substring(equals + 1), "--set");
        }
    }

    /**
     * Takes a setting, or records its fault.
     *
     * @param written the name as it is written
     */
    private void put(String name, String written, String text, String origin) {
        Optional<String> warning = IneffectiveSettings.warning(name, text);
        warning.ifPresent(reason -> notes.add(written + " from " + origin + " " + reason));
        if (KEYS.containsKey(name)) {
            if (text.isBlank() && !KEYS.get(name).values().hasEmptyValue()) {
                settings.remove(name);
            } else {
                settings.put(name, new SettingValue(text, origin));
            }
            return;
        }
        if (warning.isPresent()) {
            return;
        }
        Optional<KafkaSettingMappings.Row> kafka = KafkaSettingMappings.find(name, text);
        if (kafka.isPresent() && (kafka.get().isIgnored() || text.isBlank())) {
            ignored.add(written);
        } else if (kafka.isPresent()) {
            // The value may be a password, so no message has it.
            unusableKafkaCount++;
            String advice = kafka.get().advice(text);
            faults.add(new ConfigException.Fault(
                    written, written + " from " + origin + " is a setting of Kafka; " + advice, advice, false));
        } else {
            String advice = ConfigKeySuggester.nearest(name, KEYS.keySet())
                    .map(near -> "did you mean " + near + "?")
                    .orElse("config/broker.properties lists the keys");
            faults.add(new ConfigException.Fault(
                    written,
                    "unknown key " + written + " from " + origin + "; " + advice,
                    "unknown; " + advice,
                    false));
        }
    }

    /**
     * Adds notes if a group's session timeout was clamped, or if it limits the heartbeat interval. A group with a
     * longer session still gets the configured interval.
     */
    private void reconcileGroupTimeouts(int consumerSessionMs, Map<String, String> changes) throws ConfigException {
        BrokerConfigValues values = new BrokerConfigValues(settings);
        String key = GroupSettingTable.CONSUMER_SESSION.key();
        if (values.optional(GroupSettingTable.CONSUMER_SESSION)
                .filter(ms -> ms != consumerSessionMs)
                .isPresent()) {
            SettingValue given = settings.get(key);
            notes.add(key + "=" + given.text() + " from " + given.origin() + " is changed to " + consumerSessionMs
                    + ", to be between group.min.session.timeout.ms and group.max.session.timeout.ms");
            settings.put(key, new SettingValue(Integer.toString(consumerSessionMs), given.origin()));
            changes.put(key, Integer.toString(consumerSessionMs));
        }
        noteSlowHeartbeat(values, GroupSettingTable.CONSUMER_HEARTBEAT, consumerSessionMs);
        noteSlowHeartbeat(values, QueueSettingTable.SHARE_HEARTBEAT, values.value(QueueSettingTable.SHARE_SESSION));
    }

    private void noteSlowHeartbeat(BrokerConfigValues values, Setting<Integer> heartbeat, int sessionMs)
            throws ConfigException {
        int mostMs = sessionMs / GroupMemberTimeouts.HEARTBEATS_PER_SESSION;
        values.optional(heartbeat)
                .filter(ms -> ms > mostMs)
                .ifPresent(
                        ms -> notes.add(heartbeat.key() + "=" + ms + " is more than a third of the session timeout, so"
                                + " members send a heartbeat every " + mostMs + " ms"));
    }

    private LoadedBrokerConfig finish() throws ConfigException {
        SortedMap<String, String> changes = new TreeMap<>();
        for (Setting<?> key : KEYS.values()) {
            SettingValue setting = settings.get(key.key());
            if (setting == null) {
                continue;
            }
            try {
                String text = checkedText(key, setting);
                Object value = BrokerConfigValues.read(key, new SettingValue(text, setting.origin()));
                if (key.isAdjusted(text)) {
                    notes.add(key.key() + "=" + text + " from " + setting.origin() + " is changed to " + key.plain(text)
                            + ", the nearest value that Lograft supports");
                    text = key.plain(text);
                }
                settings.put(key.key(), new SettingValue(text, setting.origin()));
                if (!key.defaultText().map(key::read).equals(Optional.of(value))) {
                    changes.put(key.key(), text);
                }
            } catch (ConfigException e) {
                faults.addAll(e.faults());
            }
        }
        if (!faults.isEmpty()) {
            throw new ConfigException(
                    faults,
                    unusableKafkaCount > 1
                            ? "bin/kafka-server-start.sh accepts the file of a Kafka broker unchanged"
                            : "");
        }
        if (!ignored.isEmpty()) {
            notes.add("ignored, because Lograft does not need these Kafka settings: " + String.join(", ", ignored));
        }
        KafkaEnvironmentVariables.noteOnOthers(environment).ifPresent(notes::add);
        BrokerConfig config = new BrokerConfigBuilder(new BrokerConfigValues(settings), isPlaintextMeant).build();
        if (config.metadata().voters().size() % 2 == 0) {
            notes.add("an even number of voters survives no more failures than one voter fewer");
        }
        reconcileGroupTimeouts(config.groups().settings().consumerSessionMs(), changes);
        Map<String, String> derived = DerivedSettingDefaults.of(config);
        Map<String, SettingValue> all = new HashMap<>(settings);
        KEYS.forEach((name, key) -> all.putIfAbsent(
                name,
                new SettingValue(derived.getOrDefault(name, key.defaultText().orElse("")), "default")));
        return new LoadedBrokerConfig(config, changes, notes, all);
    }

    /** Returns a setting's text, unless that has the syntax of a shell. */
    private String checkedText(Setting<?> key, SettingValue setting) throws ConfigException {
        String written = setting.text().strip();
        String text = key.equals(SaslConfigParser.KEYTAB) ? SaslConfigParser.withoutKeytabType(written) : written;
        Optional<String> fault = PATHS.contains(key)
                ? SettingValueChecks.faultOfPaths(belowHome(text), LocalMachineProbe.real()::exists)
                : SettingValueChecks.faultOf(text);
        if (fault.isPresent()) {
            throw BrokerConfigValues.refusal(
                    key, new SettingValue(written, setting.origin()), " (" + fault.get() + ")", key.allowed());
        }
        SettingUnit.secondsNote(key.key(), text).ifPresent(notes::add);
        return text;
    }
}
