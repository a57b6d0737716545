package io.lograft.cli.reassign;

import io.lograft.cli.ByteRateConverter;
import io.lograft.cli.Deadline;
import java.time.Duration;
import picocli.CommandLine.Option;

/**
 * The superclass of {@code broker decommission} and {@code broker replace}, with their throttle and timeout options.
 */
abstract class BrokerRemovalSubcommand extends ReplicaMoveSubcommand {
    @Option(
            names = "--throttle",
            converter = ByteRateConverter.class,
            paramLabel = "BYTES_PER_SECOND",
            description =
                    "The total rate at which each leader sends to new replicas. Default: balance.copy.bytes.per.second.")
    private Long throttle;

    @Option(
            names = "--timeout",
            paramLabel = "SECONDS",
            description = "How long to wait until all are moved. Default: as long as it takes.")
    private Integer timeoutSeconds;

    /** Returns the throttle in bytes per second, or 0 if none was given. */
    final long throttle() {
        return throttle(throttle);
    }

    /** Starts the deadline of {@code --timeout}. */
    final Deadline startDeadline() {
        if (timeoutSeconds != null && timeoutSeconds < 1) {
            throw wrongUsage("--timeout " + timeoutSeconds + " is not 1 second or more");
        }
        return timeoutSeconds == null ? Deadline.unlimited() : new Deadline(Duration.ofSeconds(timeoutSeconds));
    }
}
