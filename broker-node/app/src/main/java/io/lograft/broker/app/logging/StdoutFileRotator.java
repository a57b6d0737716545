package io.lograft.broker.app.logging;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rotates the file to which a background broker's standard output is redirected. A process cannot reopen its standard
 * output, which also gets the JVM's crash messages. So the file is copied and then truncated, like logrotate's
 * copytruncate. It is open for appending, so the next line lands at its start.
 */
public final class StdoutFileRotator {
    /** The system property by which the starting process names the file. */
    public static final String FILE_PROPERTY = "lograft.output";

    static final int OLD_FILES = 4;

    private static final Logger LOG = LoggerFactory.getLogger(StdoutFileRotator.class);
    private static final long BYTES_MAX = 20L << 20;
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(5);

    private final Path file;
    private final long bytesMax;
    private final Object writersLock;

    /** No line is written while {@code writersLock} is held. */
    StdoutFileRotator(Path file, long bytesMax, Object writersLock) {
        this.file = file;
        this.bytesMax = bytesMax;
        this.writersLock = writersLock;
    }

    /** Does nothing in a broker whose output goes elsewhere. */
    public static void startIfInBackground() {
        String file = System.getProperty(FILE_PROPERTY);
        if (file != null) {
            StdoutFileRotator rotation = new StdoutFileRotator(Path.of(file), BYTES_MAX, System.out);
            Thread.ofPlatform().name("log rotation").daemon().start(rotation::keepRotating);
        }
    }

    private void keepRotating() {
        boolean isFailing = false;
        try {
            while (true) {
                Thread.sleep(CHECK_INTERVAL);
                try {
                    rotateIfLarge();
                    isFailing = false;
                } catch (IOException failed) {
                    if (!isFailing) {
                        LOG.warn("cannot rotate {}: {}", file, failed.toString());
                    }
                    isFailing = true;
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** If the copy fails, as on a full disk, all files stay as they are. */
    void rotateIfLarge() throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) < bytesMax) {
            return;
        }
        Path copy = sibling(file, "tmp");
        try (FileChannel output = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            // Most is copied without the lock, so that threads that log wait only for the last lines.
            Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
            try (FileChannel rest = FileChannel.open(copy, StandardOpenOption.APPEND)) {
                synchronized (writersLock) {
                    for (long at = rest.size(); at < output.size(); ) {
                        at += output.transferTo(at, output.size() - at, rest);
                    }
                    shift(file, copy, OLD_FILES);
                    output.truncate(0);
                }
            }
        } finally {
            Files.deleteIfExists(copy);
        }
    }

    /** Makes {@code newest} the file's old version 1, and numbers the others up. The oldest is replaced. */
    public static void shift(Path file, Path newest, int oldFiles) throws IOException {
        for (int number = oldFiles; number >= 1; number--) {
            Path younger = number == 1 ? newest : sibling(file, Integer.toString(number - 1));
            if (Files.exists(younger)) {
                Files.move(younger, sibling(file, Integer.toString(number)), StandardCopyOption.ATOMIC_MOVE);
            }
        }
    }

    private static Path sibling(Path file, String suffix) {
        return file.resolveSibling(file.getFileName() + "." + suffix);
    }
}
