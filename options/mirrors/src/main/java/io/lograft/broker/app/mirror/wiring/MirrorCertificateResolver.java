package io.lograft.broker.app.mirror.wiring;

import io.lograft.broker.kafka.source.KafkaClientConfigParser;
import io.lograft.metadata.command.Mirror;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Finds the trust store and the key store that a mirror's {@code client.properties} names.
 */
record MirrorCertificateResolver(Mirror.Source source, Path directory, Map<String, String> settings) {
    /** Updates the settings in place. */
    void resolve() {
        if (!settings.getOrDefault("security.protocol", "").endsWith("SSL")) {
            return;
        }
        for (String key : List.of("ssl.truststore.location", "ssl.keystore.location")) {
            if (isPath(key)) {
                settings.put(key, find(key).toString());
            }
        }
    }

    /** Kafka's client fills in placeholders later. */
    private boolean isPath(String key) {
        String value = settings.getOrDefault(key, "");
        return !value.isEmpty() && !value.contains("${");
    }

    /** A relative path begins in the client file's directory, or else in the broker's working directory. */
    private Path find(String key) {
        String path = settings.get(key);
        try {
            for (Path file : List.of(directory.resolve(path), Path.of(path))) {
                if (Files.isRegularFile(file)) {
                    return file.toAbsolutePath();
                }
            }
        } catch (InvalidPathException malformed) {
            throw KafkaClientConfigParser.refusal(source, key + " is not a path");
        }
        // The value is not quoted, because people also paste the key itself there.
        throw KafkaClientConfigParser.refusal(
                source,
                key + " names no file on this broker. Put the file into mirror.config.dir, and give only its name");
    }
}
