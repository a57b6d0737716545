package io.lograft.cli.local;

import io.lograft.cli.CliFailure;
import io.lograft.model.Amount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/**
 * What a local cluster's directory records for later commands.
 *
 * @param layout has the Kafka ports that were asked for
 * @param listeners the listeners that were chosen when all brokers were last started together
 */
record LocalClusterState(LocalClusterLayout layout, LocalListeners listeners) {
    private static final String STATE_FILE = "cluster.properties";
    private static final String KAFKA_PORT = "kafka.port";
    private static final String USED_KAFKA_PORT = "kafka.port.used";
    private static final String USED_LISTENERS = "listeners.used";

    /** Reads the state, or returns empty if the directory holds no cluster. */
    static Optional<LocalClusterState> read(Path directory) throws IOException {
        Path file = directory.resolve(STATE_FILE);
        Properties properties = new Properties();
        try (var reader = Files.newBufferedReader(file)) {
            properties.load(reader);
        } catch (NoSuchFileException e) {
            return Optional.empty();
        }
        try {
            int brokerCount = Integer.parseInt(properties.getProperty("brokers", ""));
            int port = Integer.parseInt(properties.getProperty("port", ""));
            String kafkaPort =
                    properties.getProperty(KAFKA_PORT, Integer.toString(LocalClusterPorts.DEFAULT_KAFKA_BASE));
            // Versions up to 0.7.0 did not record what they used.
            LocalListeners used = LocalListeners.usual(layoutOf(
                    directory,
                    brokerCount,
                    port,
                    Integer.parseInt(properties.getProperty(USED_KAFKA_PORT, kafkaPort))));
            return Optional.of(new LocalClusterState(
                    layoutOf(directory, brokerCount, port, Integer.parseInt(kafkaPort)),
                    properties.containsKey(USED_LISTENERS)
                            ? used.only(properties.getProperty(USED_LISTENERS))
                            : used.onlyConfigured()));
        } catch (NumberFormatException e) {
            throw new CliFailure("STORAGE_ERROR", file + " is damaged: " + e.getMessage());
        }
    }

    static LocalClusterLayout layoutOf(Path directory, int brokerCount, int port, int kafkaPort) {
        try {
            return new LocalClusterLayout(
                    directory.toAbsolutePath().normalize(), new LocalClusterPorts(port, kafkaPort), brokerCount);
        } catch (IllegalArgumentException e) {
            throw new CliFailure("INVALID_CONFIG", e.getMessage());
        }
    }

    void write() throws IOException {
        Files.createDirectories(layout.directory());
        Files.write(
                layout.directory().resolve(STATE_FILE),
                List.of(
                        "brokers=" + layout.brokerCount(),
                        "port=" + layout.ports().base(),
                        KAFKA_PORT + "=" + layout.ports().kafkaBase(),
                        USED_KAFKA_PORT + "=" + listeners.layout().ports().kafkaBase(),
                        USED_LISTENERS + "=" + listeners.schemes()));
    }

    /** Fails unless the cluster has this number of brokers and this port. 0 stands for any. */
    void checkIs(int brokerCount, int port) {
        if (brokerCount != 0 && brokerCount != layout.brokerCount()) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    "the cluster in " + layout.directory() + " has " + Amount.of(layout.brokerCount(), "broker")
                            + ", not " + brokerCount + "; use another --dir, or delete the directory");
        }
        if (port != 0 && port != layout.ports().base()) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    "the cluster in " + layout.directory() + " has port "
                            + layout.ports().base() + ", not " + port + "; use another --dir, or delete the directory");
        }
    }
}
