package io.lograft.cli.local;

import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.config.ConfigLoader;
import io.lograft.cli.CliFailure;
import io.lograft.cli.security.CertificateAuthorityDirectory;
import io.lograft.metadata.setting.SettingTable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Computes the directories, addresses and broker configurations of a {@code local start} cluster. Brokers are numbered
 * from 1, and the first ones, at most five, are voters.
 *
 * @param directory the cluster's root directory; absolute
 * @param ports its ports
 * @param brokerCount number of brokers
 */
record LocalClusterLayout(Path directory, LocalClusterPorts ports, int brokerCount) {
    static final int BROKERS_MAX = 50;
    private static final int VOTERS_MAX = 5;
    private static final String HOST = "127.0.0.1";

    LocalClusterLayout {
        if (brokerCount < 1 || brokerCount > BROKERS_MAX) {
            throw new IllegalArgumentException(brokerCount + " brokers are not in 1.." + BROKERS_MAX);
        }
        if (!ports.holds(brokerCount)) {
            throw new IllegalArgumentException(
                    brokerCount + " brokers from port " + ports.base() + " on need ports above 65535");
        }
        if (!directory.isAbsolute()) {
            throw new IllegalArgumentException(directory + " is not absolute");
        }
    }

    List<Integer> brokerIds() {
        return IntStream.rangeClosed(1, brokerCount).boxed().toList();
    }

    /** Directory of one broker: its configuration, its output and its data. */
    Path home(int brokerId) {
        return directory.resolve("broker-" + brokerId);
    }

    CertificateAuthorityDirectory security() {
        return new CertificateAuthorityDirectory(directory.resolve("security"));
    }

    /** File with a line KEY=VALUE for each setting of remote storage, if the cluster has one. */
    Path remoteStorageFile() {
        return directory.resolve("remote-storage.settings");
    }

    Map<String, String> remoteStorage() {
        try {
            return Files.readAllLines(remoteStorageFile()).stream()
                    .map(line -> line.split("=", 2))
                    .filter(pair -> pair.length == 2)
                    .collect(Collectors.toMap(
                            pair -> pair[0], pair -> pair[1], (first, last) -> last, LinkedHashMap::new));
        } catch (NoSuchFileException none) {
            return Map.of();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    Path configFile(int brokerId) {
        return home(brokerId).resolve("broker.properties");
    }

    Path logDirectory(int brokerId) {
        return home(brokerId).resolve("log");
    }

    /** File that the broker's output is appended to. */
    Path outputFile(int brokerId) {
        return home(brokerId).resolve("broker.out");
    }

    /** File with the process that was started last. */
    Path processFile(int brokerId) {
        return home(brokerId).resolve("process");
    }

    /** Where clients reach a broker. */
    String address(int brokerId) {
        return HOST + ":" + ports.grpc(brokerId);
    }

    /** Addresses of all brokers, for {@code --bootstrap}. */
    String bootstrap() {
        return brokerIds().stream().map(this::address).collect(Collectors.joining(","));
    }

    /** The listeners that a cluster can do without. */
    enum OptionalListener {
        KAFKA,
        REGISTRY,
        REST;

        String scheme() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The port of a broker's listener; empty if the layout has no room for it. */
    OptionalInt port(OptionalListener listener, int brokerId) {
        return switch (listener) {
            case KAFKA -> ports.kafka(brokerId);
            case REGISTRY -> ports.registry(brokerId, brokerCount);
            case REST -> ports.rest(brokerId, brokerCount);
        };
    }

    /** Where clients reach a broker's listener; empty if the layout has no room for it. */
    Optional<String> address(OptionalListener listener, int brokerId) {
        return port(listener, brokerId).stream()
                .mapToObj(port -> HOST + ":" + port)
                .findFirst();
    }

    LocalClusterLayout withKafkaBase(int kafkaBase) {
        return new LocalClusterLayout(directory, new LocalClusterPorts(ports.base(), kafkaBase), brokerCount);
    }

    /** Configuration of one broker; the keys are those of {@code config/broker.properties}. */
    Map<String, String> config(int brokerId, Set<OptionalListener> extras) {
        Map<String, String> config = new LinkedHashMap<>();
        config.put("broker.id", Integer.toString(brokerId));
        config.put(
                "listeners",
                String.format(
                                Locale.ROOT,
                                "grpc://%1$s:%2$d,raft://%1$s:%3$d,http://%1$s:%4$d",
                                HOST,
                                ports.grpc(brokerId),
                                ports.raft(brokerId),
                                ports.http(brokerId))
                        + extras.stream()
                                .sorted()
                                .flatMap(listener -> address(listener, brokerId).stream()
                                        .map(address -> "," + listener.scheme() + "://" + address))
                                .collect(Collectors.joining()));
        config.put("metadata.voters", voters());
        config.put("metadata.dir", home(brokerId).resolve("metadata").toString());
        config.put("log.dirs", logDirectory(brokerId).toString());
        config.putAll(remoteStorage());
        if (security().exists()) {
            config.put("security.dir", security().broker(brokerId).toString());
            config.put(
                    "security.audit.file", home(brokerId).resolve("audit.jsonl").toString());
        }
        return config;
    }

    /**
     * The configuration as the text of a properties file.
     *
     * @param former the text of the last start, whose other lines are kept
     */
    String configText(int brokerId, Set<OptionalListener> extras, String former) {
        List<String> ownComments = List.of(
                "# Broker " + brokerId + " of a cluster on this machine.",
                "# Each start rewrites these settings:",
                "# Add your own settings here. They are kept.");
        StringBuilder text = new StringBuilder(ownComments.get(0) + "\n" + ownComments.get(1) + "\n");
        config(brokerId, extras)
                .entrySet()
                .forEach(setting ->
                        text.append(LocalBrokerConfigEditor.line(setting)).append('\n'));
        text.append(ownComments.get(2)).append('\n');
        LocalBrokerConfigEditor.linesWithout(former, generatedKeys(brokerId)).stream()
                .filter(line -> !ownComments.contains(line))
                .forEach(line -> text.append(line).append('\n'));
        return text.toString();
    }

    /** The settings of {@code --set} by key. Throws unless a broker of this cluster would start with them. */
    Map<String, String> checked(List<String> sets) {
        Map<String, String> settings = new LinkedHashMap<>();
        for (String set : sets) {
            String[] pair = set.split("=", 2);
            String key = pair[0].strip();
            if (pair.length < 2) {
                throw new CliFailure("INVALID_CONFIG", "--set " + set + " is not KEY=VALUE");
            }
            if (generatedKeys(1).contains(SettingTable.brokerKey(key))) {
                throw new CliFailure(
                        "INVALID_CONFIG", "--set cannot change " + key + ", because local start sets it itself");
            }
            settings.put(key, pair[1]);
        }
        brokerIds().forEach(brokerId -> checkStart(brokerId, sets));
        return settings;
    }

    private void checkStart(int brokerId, List<String> sets) {
        // A path with a name like a$b is accepted only once the broker's directory exists.
        Stream<String> own = config(brokerId, Set.of(OptionalListener.values())).entrySet().stream()
                .map(setting -> setting.getKey() + "="
                        + (setting.getValue().startsWith(directory + "/")
                                ? directory.relativize(Path.of(setting.getValue()))
                                : setting.getValue()));
        try {
            ConfigLoader.load(
                    Optional.empty(),
                    Map.of(),
                    Stream.concat(own, sets.stream()).toList());
        } catch (ConfigException refused) {
            throw new CliFailure("INVALID_CONFIG", refused.getMessage());
        }
    }

    /** The keys of {@link #config}, and those that it may have had at an earlier start. */
    private Set<String> generatedKeys(int brokerId) {
        Set<String> keys = new HashSet<>(config(brokerId, Set.of()).keySet());
        keys.addAll(List.of("security.dir", "security.audit.file"));
        if (!remoteStorage().isEmpty()) {
            keys.addAll(List.of("remote.storage.endpoint", "remote.storage.region", "remote.storage.credentials"));
        }
        return keys;
    }

    /** An even number of voters survives no more failures than one less, so the number is odd. */
    private String voters() {
        int count = Math.min(VOTERS_MAX, brokerCount % 2 == 0 ? brokerCount - 1 : brokerCount);
        return IntStream.rangeClosed(1, count)
                .mapToObj(id -> id + "@" + HOST + ":" + ports.raft(id))
                .collect(Collectors.joining(","));
    }
}
