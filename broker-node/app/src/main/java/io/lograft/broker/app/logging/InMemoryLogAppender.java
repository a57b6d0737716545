package io.lograft.broker.app.logging;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import ch.qos.logback.core.encoder.Encoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.stream.Collectors;
import org.slf4j.Logger;

/**
 * A Logback appender that keeps the broker's most recent log lines in memory, for a debug bundle. The real log may go
 * to a file, journald or a container's output, where the broker cannot read it. Thread-safe.
 */
public final class InMemoryLogAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    public static final InMemoryLogAppender OF_PROCESS = new InMemoryLogAppender(1 << 20);

    private final int bytesMax;
    private final Deque<byte[]> entries = new ArrayDeque<>();
    private int bytes;
    private volatile Encoder<ILoggingEvent> encoder;

    InMemoryLogAppender(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Keeps all that is logged from now on. A second call does nothing. */
    synchronized void listenTo(LoggerContext logging) {
        if (encoder == null) {
            encoder = LoggingSetup.text(logging);
            setContext(logging);
            start();
            logging.getLogger(Logger.ROOT_LOGGER_NAME).addAppender(this);
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        keep(encoder.encode(event));
    }

    private synchronized void keep(byte[] entry) {
        entries.addLast(entry);
        bytes += entry.length;
        while (bytes > bytesMax) {
            bytes -= entries.removeFirst().length;
        }
    }

    /** Returns the retained lines, oldest first. */
    public synchronized String text() {
        return entries.stream()
                .map(entry -> new String(entry, StandardCharsets.UTF_8))
                .collect(Collectors.joining());
    }
}
