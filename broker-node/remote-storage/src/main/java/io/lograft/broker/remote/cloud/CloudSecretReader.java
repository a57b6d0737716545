package io.lograft.broker.remote.cloud;

import io.lograft.model.SettingsText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads a store's keys and tokens from files and variables. No message quotes their content. */
public final class CloudSecretReader {
    private static final int BYTES_MAX = 64 << 10;

    private CloudSecretReader() {}

    public static String read(Path file) throws IOException {
        try (InputStream bytes = Files.newInputStream(file)) {
            return SettingsText.lenient(bytes.readNBytes(BYTES_MAX));
        }
    }

    /** Returns the wanted names and their values from a directory with one file for each, as Kubernetes mounts a secret. */
    public static List<Map.Entry<String, String>> readDirectory(Path directory, Predicate<String> isWanted)
            throws IOException {
        List<Map.Entry<String, String>> values = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                // Notepad adds this ending.
                String name = file.getFileName().toString().replaceFirst("\\.txt$", "");
                if (isWanted.test(name)) {
                    values.add(Map.entry(name, read(file)));
                }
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
