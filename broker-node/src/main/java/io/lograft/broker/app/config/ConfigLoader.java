package io.lograft.broker.app.config;

import io.lograft.broker.app.config.ConfigReading.Setting;
import io.lograft.broker.group.GroupSettings;
import io.lograft.broker.log.config.CleanupConfig;
import io.lograft.broker.log.config.CompactionConfig;
import io.lograft.broker.log.config.LogConfig;
import io.lograft.broker.log.config.RetentionConfig;
import io.lograft.broker.log.config.TailConfig;
import io.lograft.broker.produce.CompressionRules;
import io.lograft.broker.produce.ProduceRules;
import io.lograft.broker.produce.TimestampRules;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.metadata.ratis.QuorumTimings;
import io.lograft.metadata.ratis.VoterAddress;
import io.lograft.model.BrokerId;
import io.lograft.model.SettingUnit;
import io.lograft.record.Compression;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Puts a {@link BrokerConfig} together: a properties file, then the environment ({@code LOGRAFT_} and the key in
 * capitals with {@code _} for {@code .}), then {@code --set KEY=VALUE}; the last wins.
 *
 * <p>What it cannot take is a {@link ConfigException} that names all faults at once, each with its key and what is allowed.
 */
public final class ConfigLoader {
    static final String ENVIRONMENT_PREFIX = "LOGRAFT_";

    /** Variables that are not configuration keys: they steer the launcher and the commands. */
    private static final Set<String> OTHER_VARIABLES = Set.of(
            "LOGRAFT_BOOTSTRAP",
            "LOGRAFT_SECURITY",
            "LOGRAFT_HOME",
            "LOGRAFT_VERSION",
            "LOGRAFT_JAVA_HOME",
            "LOGRAFT_JAVA_OPTS",
            "LOGRAFT_HEAP_OPTS",
            "LOGRAFT_BUILD",
            "LOGRAFT_AOT");

    /** What Kubernetes and Docker links set for a service that is called "lograft". */
    private static final Pattern SERVICE_LINK = Pattern.compile(
            "LOGRAFT_([A-Z0-9_]+_)?(SERVICE_HOST|SERVICE_PORT(_.*)?|PORT(_\\d+_(TCP|UDP)(_(PROTO|PORT|ADDR))?)?)");

    private static final Map<String, ConfigKey<?>> KEYS =
            ConfigKeys.ALL.stream().collect(Collectors.toUnmodifiableMap(ConfigKey::name, key -> key));

    private static final Set<ConfigKey<?>> PATHS =
            Set.of(ConfigKeys.LOG_DIRS, ConfigKeys.METADATA_DIR, SecurityKeys.DIRECTORY, SecurityKeys.AUDIT_FILE);

    private final Map<String, String> environment;
    private final Map<String, Setting> settings = new HashMap<>();
    private final List<ConfigException.Fault> faults = new ArrayList<>();
    private final List<String> notes = new ArrayList<>();
    private final Set<String> passedOver = new TreeSet<>();
    /** Settings of Kafka that cannot be used. */
    private int kafkas;

    private boolean isKafkaFile;

    private ConfigLoader(Map<String, String> environment) {
        this.environment = environment;
    }

    /** The configuration alone; see {@link #read}. */
    public static BrokerConfig load(Optional<Path> file, Map<String, String> environment, List<String> sets)
            throws ConfigException {
        return read(file, environment, sets).config();
    }

    /**
     * Reads and checks the configuration. Of what is on disk it reads {@code file}, and looks whether directories exist.
     *
     * @param file properties file, absent for none
     * @param environment the process environment
     * @param sets {@code KEY=VALUE} of each {@code --set}, in order
     */
    public static ConfigReading read(Optional<Path> file, Map<String, String> environment, List<String> sets)
            throws ConfigException {
        ConfigLoader loader = new ConfigLoader(environment);
        if (file.isPresent()) {
            loader.readFile(file.get());
        }
        loader.readEnvironment();
        loader.readSets(sets);
        return loader.finish();
    }

    /** The same for a file of Kafka's. */
    public static ConfigReading read(KafkaServerFile file, Map<String, String> environment) throws ConfigException {
        ConfigLoader loader = new ConfigLoader(environment);
        file.settings().forEach((name, text) -> loader.put(name, name, text, file.origin()));
        loader.readEnvironment();
        file.settings().forEach((name, text) -> {
            if (file.overridden().contains(name)) {
                loader.put(name, name, text, "--override");
            }
        });
        loader.notes.addAll(file.notes());
        loader.isKafkaFile = true;
        return loader.finish();
    }

    private void readFile(Path file) throws ConfigException {
        PropertiesFile found = PropertiesFile.read(file);
        if (found.isEmpty()) {
            notes.add(file + " is empty; all settings have their defaults");
        }
        found.settings().forEach((name, text) -> put(name, name, text, file.toString()));
        for (String name : found.repeated()) {
            if (KEYS.containsKey(name)) {
                notes.add(name + " stands in " + file + " more than once; the last one counts, "
                        + found.settings().get(name));
            }
        }
    }

    private void readEnvironment() {
        Map<String, String> names = new HashMap<>();
        ConfigKeys.ALL.forEach(key -> names.put(key.environmentName(), key.name()));
        new TreeMap<>(environment).forEach((name, text) -> {
            // A variable that is empty is one that was not set: compose files pass on ${NAME:-} so.
            if (name.startsWith(ENVIRONMENT_PREFIX) && !text.isBlank() && !OTHER_VARIABLES.contains(name)) {
                String dotted = name.substring(ENVIRONMENT_PREFIX.length())
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '.');
                String key = names.getOrDefault(name, dotted);
                if (KEYS.containsKey(key) || !SERVICE_LINK.matcher(name).matches()) {
                    put(key, name, text, "the environment");
                }
            }
        });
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
     * Takes a setting, or notes what is wrong with it.
     *
     * @param written the name as it is written
     */
    private void put(String name, String written, String text, String origin) {
        if (KEYS.containsKey(name)) {
            if (text.isBlank()) {
                settings.remove(name);
            } else {
                settings.put(name, new Setting(text, origin));
            }
            return;
        }
        Optional<KafkaSettings.Row> kafka = KafkaSettings.find(name, text);
        if (kafka.isPresent() && (kafka.get().isPassedOver() || text.isBlank())) {
            passedOver.add(written);
        } else if (kafka.isPresent()) {
            // The value may be a password, so no message has it.
            kafkas++;
            String advice = kafka.get().advice(text);
            faults.add(new ConfigException.Fault(
                    written, written + " from " + origin + " is a setting of Kafka; " + advice, advice));
        } else {
            String advice = KeyNames.nearest(name, KEYS.keySet())
                    .map(near -> "did you mean " + near + "?")
                    .orElse("config/broker.properties lists all keys");
            faults.add(new ConfigException.Fault(
                    written, "unknown key " + written + " from " + origin + "; " + advice, "unknown; " + advice));
        }
    }

    private ConfigReading finish() throws ConfigException {
        SortedMap<String, String> changes = new TreeMap<>();
        for (ConfigKey<?> key : ConfigKeys.ALL) {
            Setting setting = settings.get(key.name());
            if (setting == null) {
                continue;
            }
            try {
                String text = value(key, setting);
                settings.put(key.name(), new Setting(text, setting.origin()));
                Object value = key.parse(text, setting.origin());
                if (key.defaultText() == null || !value.equals(key.parse(key.defaultText(), "the default"))) {
                    changes.put(key.name(), text);
                }
            } catch (ConfigException e) {
                faults.addAll(e.faults());
            }
        }
        if (!faults.isEmpty()) {
            throw new ConfigException(
                    faults, kafkas > 1 ? "bin/kafka-server-start.sh takes the file of a Kafka broker as it is" : "");
        }
        if (!passedOver.isEmpty()) {
            notes.add("passed over, as a Lograft broker does without these settings of Kafka: "
                    + String.join(", ", passedOver));
        }
        Map<String, Setting> all = new HashMap<>(settings);
        ConfigKeys.ALL.forEach(key ->
                all.putIfAbsent(key.name(), new Setting(Objects.toString(key.defaultText(), ""), "default")));
        return new ConfigReading(build(), changes, notes, all);
    }

    /** What was meant by the text of a setting; notes where that is not what is written. */
    private String value(ConfigKey<?> key, Setting setting) throws ConfigException {
        String written = setting.text().strip();
        boolean isPath = PATHS.contains(key);
        String meant;
        try {
            meant = isPath
                    ? new WrittenValue(environment, path -> Files.exists(Path.of(path))).paths(written)
                    : WrittenValue.plain(written);
        } catch (IllegalArgumentException e) {
            throw key.refusal(written, setting.origin(), " (" + e.getMessage() + ")", key.allowed());
        }
        if (!meant.equals(written)) {
            notes.add(key.name() + " from " + setting.origin() + " is read as " + meant);
        } else if (isPath && !WrittenValue.plain(written).equals(written)) {
            notes.add(key.name() + " from " + setting.origin()
                    + " is taken literally, as there are directories of that name: " + written);
        }
        SettingUnit.secondsNote(key.name(), meant).ifPresent(notes::add);
        return meant;
    }

    private BrokerConfig build() throws ConfigException {
        BrokerId brokerId = value(ConfigKeys.BROKER_ID);
        NetworkConfig network = network();
        return new BrokerConfig(
                brokerId,
                network,
                metadata(brokerId, network),
                topics(),
                storage(),
                liveness(),
                groups(),
                operations(),
                SecurityKeys.read(this, isKafkaFile));
    }

    private OperationsConfig operations() throws ConfigException {
        return new OperationsConfig(
                optional(ConfigKeys.RACK).orElse(""),
                value(ConfigKeys.LOGGING_LEVEL),
                value(ConfigKeys.LOGGING_FORMAT),
                value(ConfigKeys.HAS_CONSOLE));
    }

    private NetworkConfig network() throws ConfigException {
        Listeners listeners = value(ConfigKeys.LISTENERS);
        HostPort grpc = listeners.grpc();
        Optional<HostPort> given = optional(ConfigKeys.ADVERTISED_ADDRESS);
        HostPort advertised = given.isPresent() ? given.get() : new HostPort(reachableHost(grpc), grpc.port());
        return new NetworkConfig(grpc, listeners.raft(), listeners.http(), advertised, kafka(listeners.kafka()));
    }

    private KafkaConfig kafka(List<HostPort> addresses) throws ConfigException {
        Optional<List<HostPort>> advertised = optional(ConfigKeys.ADVERTISED_LISTENERS);
        require(
                advertised.isEmpty() || advertised.get().size() == addresses.size(),
                ConfigKeys.ADVERTISED_LISTENERS,
                "one address for each kafka:// listener, which are " + addresses.size());
        List<KafkaConfig.Listener> listeners = new ArrayList<>();
        for (int i = 0; i < addresses.size(); i++) {
            HostPort address = addresses.get(i);
            listeners.add(new KafkaConfig.Listener(
                    address,
                    advertised.isPresent()
                            ? advertised.get().get(i)
                            : new HostPort(reachableHost(address), address.port())));
        }
        return new KafkaConfig(listeners, isChosen(ConfigKeys.LISTENERS), value(ConfigKeys.CREATES_TOPICS));
    }

    private MetadataConfig metadata(BrokerId brokerId, NetworkConfig network) throws ConfigException {
        Optional<List<VoterAddress>> given = optional(ConfigKeys.METADATA_VOTERS);
        int raftPort = network.raft().port();
        List<VoterAddress> voters = given.isPresent()
                ? given.get()
                : List.of(new VoterAddress(
                        brokerId,
                        reachableHost(network.raft()),
                        raftPort,
                        network.advertised().port()));
        for (VoterAddress voter : voters) {
            require(
                    !voter.broker().equals(brokerId) || voter.raftPort() == raftPort,
                    ConfigKeys.METADATA_VOTERS,
                    "for this broker (" + brokerId.value() + ") the port of its raft:// listener, " + raftPort);
        }
        QuorumTimings usual = voters.size() == 1 ? QuorumTimings.single() : QuorumTimings.several();
        int min = optional(ConfigKeys.ELECTION_TIMEOUT_MIN).orElse(usual.electionMinMs());
        int max = optional(ConfigKeys.ELECTION_TIMEOUT_MAX).orElse(Math.max(2 * min, usual.electionMaxMs()));
        require(max > min, ConfigKeys.ELECTION_TIMEOUT_MAX, "above metadata.election.timeout.min.ms (" + min + ")");
        QuorumTimings timings = new QuorumTimings(
                min,
                max,
                Math.min(min, usual.firstElectionMinMs()),
                usual.firstElectionMaxMs(),
                usual.submitTimeoutMs(),
                usual.noOpPeriodMs(),
                usual.snapshotPeriodMs());
        return new MetadataConfig(value(ConfigKeys.METADATA_DIR), voters, timings);
    }

    private TopicDefaults topics() throws ConfigException {
        return new TopicDefaults(
                value(ConfigKeys.NUM_PARTITIONS),
                value(ConfigKeys.REPLICATION_FACTOR),
                value(ConfigKeys.MIN_INSYNC_REPLICAS),
                value(ConfigKeys.FLUSH_MODE));
    }

    private StorageConfig storage() throws ConfigException {
        int segmentBytesMax = value(ConfigKeys.SEGMENT_BYTES);
        // May be above the size of a segment: a batch that is so large has a segment to itself.
        int messageBytesMax = value(ConfigKeys.MESSAGE_BYTES_MAX);
        LogConfig log = new LogConfig(
                segmentBytesMax,
                Duration.ofMillis(millisOrHours(ConfigKeys.ROLL_MS, ConfigKeys.ROLL_HOURS)),
                value(ConfigKeys.INDEX_INTERVAL_BYTES),
                TailConfig.DEFAULTS,
                value(ConfigKeys.PRODUCER_EXPIRY),
                value(ConfigKeys.TIMESTAMP_TYPE),
                cleanup());
        int cores = Runtime.getRuntime().availableProcessors();
        return new StorageConfig(
                value(ConfigKeys.LOG_DIRS),
                log,
                produce(messageBytesMax),
                optional(ConfigKeys.RECOVERY_THREADS).orElse(cores),
                optional(ConfigKeys.OPEN_FILES_MAX),
                new UpkeepConfig(
                        value(ConfigKeys.RETENTION_CHECK_INTERVAL),
                        cleaner(),
                        value(ConfigKeys.MOVE_BYTES_PER_SECOND)));
    }

    private ProduceRules produce(int messageBytesMax) throws ConfigException {
        return new ProduceRules(
                messageBytesMax,
                new CompressionRules(
                        value(ConfigKeys.COMPRESSION_TYPE),
                        Map.of(
                                Compression.GZIP, value(ConfigKeys.GZIP_LEVEL),
                                Compression.LZ4, value(ConfigKeys.LZ4_LEVEL),
                                Compression.ZSTD, value(ConfigKeys.ZSTD_LEVEL))),
                new TimestampRules(value(ConfigKeys.TIMESTAMP_BEFORE_MAX), value(ConfigKeys.TIMESTAMP_AFTER_MAX)));
    }

    private CleanupConfig cleanup() throws ConfigException {
        RetentionConfig retention = new RetentionConfig(
                millisOrHours(ConfigKeys.RETENTION_MS, ConfigKeys.RETENTION_HOURS), value(ConfigKeys.RETENTION_BYTES));
        CompactionConfig compaction = new CompactionConfig(
                value(ConfigKeys.CLEANER_RATIO),
                value(ConfigKeys.CLEANER_LAG_MIN),
                value(ConfigKeys.CLEANER_LAG_MAX),
                value(ConfigKeys.CLEANER_TOMBSTONES));
        Set<String> policies = value(ConfigKeys.CLEANUP_POLICY);
        return new CleanupConfig(policies.contains("delete"), policies.contains("compact"), retention, compaction);
    }

    private CleanerConfig cleaner() throws ConfigException {
        Optional<Long> bytesPerSecondMax = optional(ConfigKeys.CLEANER_BYTES_PER_SECOND);
        return new CleanerConfig(
                value(ConfigKeys.CLEANER_MAP_BYTES),
                value(ConfigKeys.CLEANER_BUFFER_BYTES),
                bytesPerSecondMax.isPresent() ? bytesPerSecondMax.get() : Double.MAX_VALUE,
                value(ConfigKeys.CLEANER_BACKOFF));
    }

    private LivenessConfig liveness() throws ConfigException {
        Duration heartbeat = value(ConfigKeys.HEARTBEAT_INTERVAL);
        Duration session = value(ConfigKeys.SESSION_TIMEOUT);
        require(
                session.compareTo(heartbeat.multipliedBy(2)) >= 0,
                ConfigKeys.SESSION_TIMEOUT,
                "at least twice broker.heartbeat.interval.ms (" + heartbeat.toMillis() + ")");
        return new LivenessConfig(
                heartbeat, session, value(ConfigKeys.DISCONNECT_GRACE), value(ConfigKeys.REPLICA_LAG_MAX));
    }

    private GroupConfig groups() throws ConfigException {
        int sessionMin = value(ConfigKeys.GROUP_SESSION_MIN);
        int sessionMax = value(ConfigKeys.GROUP_SESSION_MAX);
        require(
                sessionMax >= sessionMin,
                ConfigKeys.GROUP_SESSION_MAX,
                "at least group.min.session.timeout.ms (" + sessionMin + ")");
        GroupSettings standard = GroupSettings.DEFAULT;
        GroupSettings settings = new GroupSettings(
                sessionMin,
                sessionMax,
                Math.clamp(standard.sessionMsDefault(), sessionMin, sessionMax),
                standard.rebalanceMsDefault(),
                value(ConfigKeys.GROUP_INITIAL_DELAY),
                value(ConfigKeys.GROUP_MEMBERS_MAX),
                value(ConfigKeys.OFFSET_METADATA_BYTES_MAX),
                Duration.ofMinutes(value(ConfigKeys.OFFSETS_RETENTION_MINUTES)).toMillis());
        return new GroupConfig(
                settings,
                value(ConfigKeys.OFFSETS_PARTITIONS),
                value(ConfigKeys.OFFSETS_REPLICATION),
                value(ConfigKeys.OFFSETS_SEGMENT_BYTES));
    }

    /** Milliseconds where they are given, else hours; -1 hours are -1. */
    private long millisOrHours(ConfigKey<Long> millis, ConfigKey<Long> hours) throws ConfigException {
        Optional<Long> given = optional(millis);
        long whole = value(hours);
        return given.orElse(whole < 0 ? -1 : Duration.ofHours(whole).toMillis());
    }

    <T> T value(ConfigKey<T> key) throws ConfigException {
        Optional<T> given = optional(key);
        return given.isPresent() ? given.get() : key.parse(key.defaultText(), "the default");
    }

    <T> Optional<T> optional(ConfigKey<T> key) throws ConfigException {
        Setting setting = settings.get(key.name());
        return setting == null ? Optional.empty() : Optional.of(key.parse(setting.text(), setting.origin()));
    }

    /** Whether somebody has set another value than the default. */
    private boolean isChosen(ConfigKey<?> key) {
        Setting setting = settings.get(key.name());
        return setting != null && !setting.text().equals(key.defaultText());
    }

    void require(boolean holds, ConfigKey<?> key, String allowed) throws ConfigException {
        if (!holds) {
            Setting setting = settings.getOrDefault(
                    key.name(), new Setting(key.defaultText() == null ? "(none)" : key.defaultText(), "the default"));
            throw key.refusal(setting.text(), setting.origin(), "", allowed);
        }
    }

    /** A name under which others reach a listener: its own, or this machine's where it listens everywhere. */
    private static String reachableHost(HostPort listener) {
        if (!listener.isAllInterfaces()) {
            return listener.host();
        }
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException e) {
            return "localhost"; // A machine that does not know its own name is not reached under it either.
        }
    }
}
