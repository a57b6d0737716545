package io.lograft.client.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The first line of a file that may be renewed, such as a token. Safe for use by several threads. */
public final class SecretFile implements Supplier<String> {
    public static final String USER = "user";
    public static final String PASSWORD = "password";
    public static final String TOKEN = "token";

    private static final Logger LOG = LoggerFactory.getLogger(SecretFile.class);

    private final Path file;
    private volatile String last;

    /** Throws where the file has no such line. */
    public SecretFile(Path file) throws IOException {
        this.file = file;
        this.last = read(file);
    }

    /** Reads once, as a pipe can be read. */
    public static String read(Path file) throws IOException {
        return Pem.text(file)
                .lines()
                .findFirst()
                .filter(line -> !line.isEmpty())
                .orElseThrow(() -> new IOException("the first line of " + file + " is empty"));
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
