package io.lograft.cli;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Objects;
import picocli.CommandLine.Option;

/** The option {@code --start-timeout} of the commands that can run as services. */
public final class StartTimeoutOption {
    /** The default of a command that runs until it is stopped. */
    public static final Duration UNLIMITED = ChronoUnit.FOREVER.getDuration();

    /** The default of a worker that ends by itself, for which a scheduler must learn of an outage. */
    public static final Duration OF_JOB = Duration.ofMinutes(1);

    @Option(
            names = "--start-timeout",
            paramLabel = "TIME",
            converter = DurationConverter.class,
            description = "How long to keep trying at the start while the cluster is not there. A command that runs"
                    + " until it is stopped has no limit by default.")
    private Duration timeout;

    public Duration orElse(Duration otherwise) {
        return Objects.requireNonNullElse(timeout, otherwise);
    }
}
