package io.lograft.client.tls;

import io.lograft.model.NotUtf8Exception;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supplies a password or token from the first line of a file. It rereads the file each time, so that the secret can be
 * rotated. Thread-safe.
 */
public final class SecretFile implements Supplier<String> {
    public static final String USER = "user";
    public static final String PASSWORD = "password";
    public static final String TOKEN = "token";

    private static final Logger LOG = LoggerFactory.getLogger(SecretFile.class);

    private final Path file;
    private volatile String last;

    /** Reads the file, and throws if its first line is missing or empty. */
    public SecretFile(Path file) throws IOException {
        this.file = file;
        this.last = read(file);
    }

    /** Returns the first line. It reads the file only once, so it also works for a pipe. */
    public static String read(Path file) throws IOException {
        return text(file)
                .lines()
                .findFirst()
                .filter(line -> !line.isEmpty())
                .orElseThrow(() -> new IOException("the first line of " + file + " is empty"));
    }

    private static String text(Path file) throws IOException {
        try {
            return Pem.text(file);
        } catch (IOException unreadable) {
            throw unreadable.getCause() instanceof NotUtf8Exception
                    ? new IOException(file + " is not UTF-8 text; save it as UTF-8", unreadable.getCause())
                    : unreadable;
        }
    }

    @Override
    public String get() {
        try {
            last = read(file);
        } catch (IOException beingWritten) {
            LOG.warn("keeping the file's previous content: {}", beingWritten.getMessage());
        }
        return last;
    }
}
