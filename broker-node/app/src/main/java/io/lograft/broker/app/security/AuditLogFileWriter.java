package io.lograft.broker.app.security;

import io.lograft.broker.app.logging.StdoutFileRotator;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and rotates the audit log's files. While writes fail, each line goes to a fallback destination, and is also
 * buffered for a retry. Owned by: the audit thread.
 */
final class AuditLogFileWriter implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AuditLogFileWriter.class);
    private static final int OLD_FILES = 9;
    private static final int WAITING_BYTES_MAX = 4 << 20;

    private final Path file;
    private final long fileBytesMax;
    private final Consumer<String> fallback;
    private final Deque<byte[]> waiting = new ArrayDeque<>();
    private int waitingBytes;
    private long leftOutCount;
    private long sizeBytes;
    private boolean isFailing;

    /** Null after a failure. It is no channel, because an interrupt would close that. */
    private FileOutputStream output;

    AuditLogFileWriter(Path file, long fileBytesMax, Consumer<String> fallback) throws IOException {
        this.file = file;
        this.fileBytesMax = fileBytesMax;
        this.fallback = fallback;
        Files.createDirectories(file.toAbsolutePath().getParent());
        open();
    }

    private void open() throws IOException {
        output = new FileOutputStream(file.toFile(), true);
        sizeBytes = Files.size(file);
    }

    void write(String line) {
        if (waitingBytes < WAITING_BYTES_MAX) {
            waiting.addLast((line + "\n").getBytes(StandardCharsets.UTF_8));
            waitingBytes += waiting.getLast().length;
        } else {
            leftOutCount++;
        }
        if (!isFailing) {
            flush();
        }
        if (isFailing) {
            fallback.accept(line);
        }
    }

    /** Tries to write the lines that wait. */
    void flush() {
        try {
            while (!waiting.isEmpty()) {
                append(waiting.getFirst());
                waitingBytes -= waiting.removeFirst().length;
            }
            if (isFailing) {
                LOG.warn("{} is written again; {} lines are only in the broker's log", file, leftOutCount);
            }
            isFailing = false;
            leftOutCount = 0;
        } catch (IOException failed) {
            if (!isFailing) {
                LOG.error("{} cannot be written, so its lines go to the broker's log: {}", file, failed.toString());
            }
            isFailing = true;
            close();
        }
    }

    private void append(byte[] line) throws IOException {
        if (output == null) {
            open();
        }
        if (sizeBytes >= fileBytesMax) {
            close();
            StdoutFileRotator.shift(file, file, OLD_FILES);
            open();
        }
        long before = file.toFile().length();
        try {
            output.write(line);
        } catch (IOException failed) {
            // A full disk may have taken a part of the line.
            if (Files.size(file) > before) {
                output.getChannel().truncate(before);
            }
            throw failed;
        }
        sizeBytes = before + line.length;
    }

    @Override
    public void close() {
        try {
            if (output != null) {
                output.close();
            }
        } catch (IOException failed) {
            LOG.warn("{} cannot be closed: {}", file, failed.toString());
        }
        output = null;
    }
}
