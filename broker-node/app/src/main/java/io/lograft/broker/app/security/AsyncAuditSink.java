package io.lograft.broker.app.security;

import ch.qos.logback.core.AsyncAppenderBase;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.ContextBase;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.encoder.EchoEncoder;
import io.lograft.broker.access.AuditSink;
import io.lograft.broker.app.config.ConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Writes audit lines to the audit file or standard output, on its own thread. The broker's logging level and format do
 * not affect them.
 */
final class AsyncAuditSink implements AuditSink, AutoCloseable {
    /** With this many lines queued, callers block instead of dropping lines. */
    private static final int WAITING_LINES_MAX = 16_384;

    private static final long FILE_BYTES_MAX = 100L << 20;

    /** It must not be rotated, and cannot be opened if it is a socket, as under systemd. */
    private static final Path STANDARD_OUTPUT = Path.of("/dev/stdout");

    private final ContextBase context = new ContextBase();
    private final AsyncAppenderBase<Runnable> queue = new AsyncAppenderBase<>();
    private final Optional<AuditLogFileWriter> files;
    private final Consumer<String> output;
    private volatile Thread writer;

    AsyncAuditSink(Path file) throws ConfigException {
        this(file, FILE_BYTES_MAX);
    }

    AsyncAuditSink(Path file, long fileBytesMax) throws ConfigException {
        files = file.equals(STANDARD_OUTPUT) ? Optional.empty() : Optional.of(open(file, fileBytesMax));
        output = files.<Consumer<String>>map(open -> open::write).orElseGet(this::console);
        queue.setContext(context);
        queue.setQueueSize(WAITING_LINES_MAX);
        Steps steps = new Steps();
        steps.setContext(context);
        steps.start();
        queue.addAppender(steps);
        queue.start();
    }

    /** Runs the queue's steps on its thread. */
    private final class Steps extends UnsynchronizedAppenderBase<Runnable> {
        @Override
        protected void append(Runnable step) {
            writer = Thread.currentThread();
            step.run();
        }

        @Override
        public void stop() {
            super.stop();
            files.ifPresent(AuditLogFileWriter::flush);
            files.ifPresent(AuditLogFileWriter::close);
        }
    }

    private static AuditLogFileWriter open(Path file, long fileBytesMax) throws ConfigException {
        try {
            return new AuditLogFileWriter(
                    file,
                    fileBytesMax,
                    line -> LoggerFactory.getLogger(AsyncAuditSink.class).error("audit: {}", line));
        } catch (IOException failed) {
            throw new ConfigException("security.audit.file=" + file + " cannot be written: " + failed.getMessage());
        }
    }

    private Consumer<String> console() {
        ConsoleAppender<String> console = new ConsoleAppender<>();
        console.setContext(context);
        console.setEncoder(new EchoEncoder<>());
        console.start();
        return console::doAppend;
    }

    /** Tries again to write the lines that a full or broken disk has refused. */
    void retry() {
        if (queue.getRemainingCapacity() > WAITING_LINES_MAX / 2) {
            files.ifPresent(open -> queue.doAppend(open::flush));
        }
    }

    @Override
    public void write(String line) {
        if (Thread.currentThread().equals(writer)) {
            // A stage of whenWritten runs on the queue's own thread, which must not wait for room in the queue.
            output.accept(line);
        } else {
            queue.doAppend(() -> output.accept(line));
        }
    }

    @Override
    public CompletableFuture<Void> whenWritten() {
        CompletableFuture<Void> written = new CompletableFuture<>();
        queue.doAppend(() -> written.complete(null));
        return written;
    }

    @Override
    public void close() {
        queue.stop();
    }
}
