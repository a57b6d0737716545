package io.lograft.broker.app.logging;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.logging.Filter;
import java.util.logging.LogRecord;

/**
 * A log filter that replaces gRPC's name resolution errors with one line per address and minute. A stopped container's
 * name does not resolve, the broker retries many times a second, and gRPC would log a stack trace each time.
 */
final class DnsFailureLogFilter implements Filter {
    private static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

    private final Map<String, Instant> reportedAt = new HashMap<>();
    private final Consumer<String> report;

    DnsFailureLogFilter(Consumer<String> report) {
        this.report = report;
    }

    @Override
    public synchronized boolean isLoggable(LogRecord entry) {
        Object[] parameters = entry.getParameters();
        if (parameters == null || parameters.length == 0 || !entry.getMessage().contains("Failed to resolve name")) {
            return true;
        }
        // gRPC names a channel "Channel<8>: (broker-2:7400)".
        String address = String.valueOf(parameters[0]).replaceFirst("^[^(]*\\((.*)\\)$", "$1");
        Instant now = entry.getInstant();
        reportedAt.values().removeIf(at -> Duration.between(at, now).abs().compareTo(REPORT_INTERVAL) >= 0);
        if (reportedAt.putIfAbsent(address, now) == null) {
            report.accept("the name in " + address + " does not resolve; the broker keeps trying");
        }
        return false;
    }
}
