package io.lograft.broker.remote.cloud;

import io.lograft.model.NotUtf8Exception;
import io.lograft.model.Utf8Text;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads a store's keys and tokens from files and variables. No message quotes their content. */
public final class CloudSecretReader {
    private static final int BYTES_MAX = 64 << 10;

    private CloudSecretReader() {}

    public static String read(Path file) throws IOException {
        try (InputStream bytes = Files.newInputStream(file)) {
            return Utf8Text.decode(bytes.readNBytes(BYTES_MAX));
        }
    }

    /** Returns the values of those names that have a file in the directory, as Kubernetes mounts a secret. */
    public static Map<String, String> readDirectory(Path directory, List<String> names) throws IOException {
        Map<String, String> values = new HashMap<>();
        for (String name : names) {
            try {
                values.put(name, read(directory.resolve(name)).strip());
            } catch (NoSuchFileException absent) {
                // The caller knows which names it needs.
            } catch (NotUtf8Exception notText) {
                throw new IOException(name + ": " + notText.getMessage(), notText);
            }
        }
        return values;
    }

    /** Explains why a file could not be read. */
    public static String whyUnreadable(Path file, IOException failure) {
        return switch (failure) {
            case NoSuchFileException missing -> missing.getFile() + " does not exist";
            case AccessDeniedException denied -> "the broker's user may not read " + denied.getFile();
            default -> "cannot read " + file + ": " + failure.getMessage();
        };
    }

    /** Returns a variable's value. A blank one counts as not set. */
    public static Optional<String> variable(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name)).map(String::strip).filter(value -> !value.isEmpty());
    }
}
