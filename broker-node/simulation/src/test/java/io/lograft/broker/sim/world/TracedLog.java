package io.lograft.broker.sim.world;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.helpers.MessageFormatter;

/** Puts the log lines of simulated brokers into their world's trace instead of the console. */
public final class TracedLog extends TurboFilter {
    // The threads of tasks inherit both.
    private static final ThreadLocal<SimWorld> WORLD = new InheritableThreadLocal<>();
    private static final ThreadLocal<List<String>> WARNINGS = new InheritableThreadLocal<>();

    static {
        ((LoggerContext) LoggerFactory.getILoggerFactory()).addTurboFilter(new TracedLog());
    }

    /** Traces a whole run, and then ends its world. */
    public static <T> T during(SimWorld world, Supplier<T> run) {
        WORLD.set(world);
        try {
            return run.get();
        } finally {
            world.end();
            WORLD.remove();
        }
    }

    /** Returns the warnings and errors that simulated brokers log during the run, each with its level in front. */
    public static List<String> warningsOf(Runnable run) {
        List<String> lines = new ArrayList<>();
        WARNINGS.set(lines);
        try {
            run.run();
        } finally {
            WARNINGS.remove();
        }
        return lines;
    }

    @Override
    public FilterReply decide(
            Marker marker, Logger logger, Level level, String format, Object[] values, Throwable cause) {
        if (WORLD.get() == null) {
            return FilterReply.NEUTRAL;
        }
        if (format == null) {
            // A logger is only asked whether its level is enabled.
            return FilterReply.DENY;
        }
        if (WARNINGS.get() != null && level.isGreaterOrEqual(Level.WARN)) {
            WARNINGS.get().add(level + " " + MessageFormatter.basicArrayFormat(format, values));
        }
        WORLD.get().trace(() -> level + " " + MessageFormatter.basicArrayFormat(format, values));
        return FilterReply.DENY;
    }
}
