package io.lograft.broker.app;

import ch.qos.logback.core.AsyncAppenderBase;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.ContextBase;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.EchoEncoder;
import ch.qos.logback.core.rolling.FixedWindowRollingPolicy;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeBasedTriggeringPolicy;
import ch.qos.logback.core.status.Status;
import ch.qos.logback.core.status.StatusListener;
import ch.qos.logback.core.util.FileSize;
import io.lograft.broker.app.config.ConfigException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.LoggerFactory;

/**
 * Where the lines of the audit go: as they are, whatever level and format the log has. Written by a thread of its own.
 */
final class AuditOutput implements Consumer<String>, AutoCloseable {
    /** Behind so many the broker waits for the disk; no line is dropped for that. */
    private static final int WAITING_LINES_MAX = 16_384;

    private static final String FILE_SIZE = "100MB";
    private static final int OLD_FILES = 9;

    private final ContextBase context = new ContextBase();
    private final AsyncAppenderBase<String> queue = new AsyncAppenderBase<>();

    /** To standard output without a file. */
    AuditOutput(Optional<Path> file) throws ConfigException {
        OutputStreamAppender<String> output = file.isPresent() ? rolling(file.get()) : new ConsoleAppender<>();
        output.setContext(context);
        output.setEncoder(new EchoEncoder<>());
        output.start();
        if (!output.isStarted()) {
            throw new ConfigException("security.audit.file=" + file.orElseThrow() + " cannot be written");
        }
        context.getStatusManager().add((StatusListener) status -> {
            if (status.getLevel() == Status.ERROR) {
                LoggerFactory.getLogger(AuditOutput.class).error("the audit log loses lines: {}", status);
            }
        });
        queue.setContext(context);
        queue.setQueueSize(WAITING_LINES_MAX);
        queue.addAppender(output);
        queue.start();
    }

    private OutputStreamAppender<String> rolling(Path file) {
        RollingFileAppender<String> output = new RollingFileAppender<>();
        output.setContext(context);
        output.setFile(file.toString());
        FixedWindowRollingPolicy names = new FixedWindowRollingPolicy();
        names.setContext(context);
        names.setParent(output);
        names.setFileNamePattern(file + ".%i");
        names.setMaxIndex(OLD_FILES);
        names.start();
        SizeBasedTriggeringPolicy<String> size = new SizeBasedTriggeringPolicy<>();
        size.setContext(context);
        size.setMaxFileSize(FileSize.valueOf(FILE_SIZE));
        size.start();
        output.setRollingPolicy(names);
        output.setTriggeringPolicy(size);
        return output;
    }

    @Override
    public void accept(String line) {
        queue.doAppend(line);
    }

    @Override
    public void close() {
        queue.stop();
    }
}
