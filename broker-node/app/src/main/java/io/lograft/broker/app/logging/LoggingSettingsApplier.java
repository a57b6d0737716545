package io.lograft.broker.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** Applies {@code logging.level} and {@code logging.format} to Logback. Thread-safe. */
public final class LoggingSettingsApplier {
    public static final LoggingSettingsApplier OF_PROCESS = new LoggingSettingsApplier();

    private static final String USUAL_LEVEL = "info";

    /** The levels of loggers before a setting named them; null for one that follows its parent. */
    private final Map<String, Level> replaced = new HashMap<>();

    private String level = USUAL_LEVEL;
    private String format = "text";

    private LoggingSettingsApplier() {}

    /**
     * The defaults change nothing, so that a Logback file of the operator's own holds until a setting says otherwise.
     */
    public synchronized void use(String newLevel, String newFormat) {
        InMemoryLogAppender.OF_PROCESS.listenTo(context());
        if (!newLevel.equals(level)) {
            level = newLevel;
            replaced.forEach((name, former) -> context().getLogger(name).setLevel(former));
            replaced.clear();
            if (!level.equalsIgnoreCase(USUAL_LEVEL)) {
                Stream.of(level.split(", *", -1)).forEach(this::setLevel);
            }
        }
        if (!newFormat.equalsIgnoreCase(format)) {
            format = newFormat.toLowerCase(Locale.ROOT);
            if (context().getLogger(Logger.ROOT_LOGGER_NAME).getAppender(LoggingSetup.APPENDER)
                    instanceof ConsoleAppender<ILoggingEvent> output) {
                output.setEncoder(format.equals("json") ? json() : LoggingSetup.text(context()));
            }
        }
    }

    private void setLevel(String item) {
        int equals = item.indexOf('=');
        Logger logger = context().getLogger(equals < 0 ? Logger.ROOT_LOGGER_NAME : item.substring(0, equals));
        if (!replaced.containsKey(logger.getName())) {
            replaced.put(logger.getName(), logger.getLevel());
        }
        logger.setLevel(Level.toLevel(item.substring(equals + 1)));
    }

    private static JsonEncoder json() {
        JsonEncoder encoder = new JsonEncoder();
        encoder.setContext(context());
        encoder.setWithFormattedMessage(true);
        encoder.setWithMessage(false);
        encoder.setWithArguments(false);
        encoder.setWithContext(false);
        encoder.start();
        return encoder;
    }

    private static LoggerContext context() {
        return (LoggerContext) LoggerFactory.getILoggerFactory();
    }
}
