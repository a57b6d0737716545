package io.lograft.broker.app.security;

import ch.qos.logback.core.AsyncAppenderBase;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.ContextBase;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.encoder.EchoEncoder;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.RollingPolicyBase;
import ch.qos.logback.core.rolling.RolloverFailure;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.status.Status;
import ch.qos.logback.core.status.StatusListener;
import ch.qos.logback.core.util.Duration;
import ch.qos.logback.core.util.FileSize;
import io.lograft.broker.access.AuditSink;
import io.lograft.broker.app.config.ConfigException;
import io.lograft.broker.app.logging.OutputRotation;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.slf4j.LoggerFactory;

/**
 * Where the lines of the audit go: as they are, whatever level and format the log has. Written by a thread of its own.
 */
final class AuditOutput implements AuditSink, AutoCloseable {
    /** Behind so many the broker waits for the disk; no line is dropped for that. */
    private static final int WAITING_LINES_MAX = 16_384;

    private static final long FILE_BYTES_MAX = 100L << 20;
    private static final int OLD_FILES = 9;

    /** It must not be rotated, and cannot be opened if it is a socket, as under systemd. */
    private static final Path STANDARD_OUTPUT = Path.of("/dev/stdout");

    private final ContextBase context = new ContextBase();
    private final AsyncAppenderBase<Runnable> queue = new AsyncAppenderBase<>();
    private final OutputStreamAppender<String> output;
    private volatile Thread writer;

    AuditOutput(Path file) throws ConfigException {
        this(file, FILE_BYTES_MAX);
    }

    AuditOutput(Path file, long fileBytesMax) throws ConfigException {
        output = file.equals(STANDARD_OUTPUT) ? new ConsoleAppender<>() : rolling(file, fileBytesMax);
        output.setContext(context);
        output.setEncoder(new EchoEncoder<>());
        output.start();
        if (!output.isStarted()) {
            throw new ConfigException("security.audit.file=" + file + " cannot be written");
        }
        context.getStatusManager().add((StatusListener) status -> {
            if (status.getLevel() == Status.ERROR) {
                LoggerFactory.getLogger(AuditOutput.class).error("the audit log loses lines: {}", status);
            }
        });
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
            output.stop();
        }
    }

    private OutputStreamAppender<String> rolling(Path file, long fileBytesMax) {
        RollingFileAppender<String> files = new RollingFileAppender<>();
        files.setContext(context);
        files.setFile(file.toString());
        NumberedFiles names = new NumberedFiles(file);
        names.setContext(context);
        names.setParent(files);
        names.start();
        SizeBasedTriggeringPolicy<String> size = new SizeBasedTriggeringPolicy<>();
        size.setContext(context);
        size.setMaxFileSize(new FileSize(fileBytesMax));
        // By default the size is looked at once a minute, in which a flood could write any amount.
        size.setCheckIncrement(new Duration(0));
        size.start();
        files.setRollingPolicy(names);
        files.setTriggeringPolicy(size);
        return files;
    }

    /** Logback's own policy reads the path as a pattern, and fails in a directory with a percent sign in its name. */
    private static final class NumberedFiles extends RollingPolicyBase {
        private final Path file;

        NumberedFiles(Path file) {
            this.file = file;
        }

        @Override
        public String getActiveFileName() {
            return file.toString();
        }

        @Override
        public void rollover() {
            try {
                OutputRotation.shift(file, file, OLD_FILES);
            } catch (IOException failed) {
                throw new RolloverFailure("cannot rotate " + file, failed);
            }
        }
    }

    @Override
    public void write(String line) {
        if (Thread.currentThread().equals(writer)) {
            // A stage of whenWritten runs on the queue's own thread, which must not wait for room in the queue.
            output.doAppend(line);
        } else {
            queue.doAppend(() -> output.doAppend(line));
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
