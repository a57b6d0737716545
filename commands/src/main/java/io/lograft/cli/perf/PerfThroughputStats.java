package io.lograft.cli.perf;

import io.lograft.cli.TextTable;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * The throughput and CPU time of a {@code perf} run.
 *
 * @param bytes the total size of the keys and values
 * @param seconds the time from the start of producing or consuming to the last record
 * @param clientCpuSeconds the CPU time that this process used during the run
 * @param brokerCpuSeconds the CPU time that all brokers used during the run; empty unless every broker reports it
 */
record PerfThroughputStats(
        long records, long bytes, double seconds, double clientCpuSeconds, OptionalDouble brokerCpuSeconds) {
    private static final double MEGABYTE = 1e6;

    double recordsPerSecond() {
        return seconds == 0 ? 0 : records / seconds;
    }

    double megabytesPerSecond() {
        return seconds == 0 ? 0 : bytes / MEGABYTE / seconds;
    }

    PerfJson.Throughput json() {
        Optional<Double> brokers =
                brokerCpuSeconds.stream().mapToObj(PerfThroughputStats::rounded).findAny();
        return new PerfJson.Throughput(
                records,
                bytes,
                rounded(seconds),
                rounded(recordsPerSecond()),
                rounded(megabytesPerSecond()),
                new PerfJson.Cpu(rounded(clientCpuSeconds), brokers));
    }

    void addTo(TextTable table) {
        table.row("records", grouped(records));
        table.row("seconds", decimal(seconds));
        table.row("records/s", grouped(Math.round(recordsPerSecond())));
        table.row("MB/s (10^6 bytes)", decimal(megabytesPerSecond()));
        table.row("client CPU seconds", decimal(clientCpuSeconds));
        table.row("brokers' CPU seconds", brokerCpuSeconds.isPresent() ? decimal(brokerCpuSeconds.getAsDouble()) : "-");
    }

    static double rounded(double value) {
        return Math.round(value * 1000) / 1000.0;
    }

    static String grouped(long count) {
        return String.format(Locale.ROOT, "%,d", count);
    }

    static String decimal(double value) {
        return String.format(Locale.ROOT, "%,.2f", value);
    }
}
