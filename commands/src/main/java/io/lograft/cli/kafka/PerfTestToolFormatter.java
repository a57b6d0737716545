package io.lograft.cli.kafka;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.perf.PerfJson;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats the results of {@code lograft perf} as Kafka's producer and consumer perf tests do. Pure. */
final class PerfTestToolFormatter {
    private static final double MEBIBYTE = 1 << 20;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss:SSS", Locale.ROOT).withZone(ZoneId.systemDefault());

    private PerfTestToolFormatter() {}

    static String produced(CliCommandResult result) {
        PerfJson.Produced produced = result.as(PerfJson.Produced.class);
        PerfJson.Throughput run = produced.throughput();
        PerfJson.Latency latency = produced.acknowledged().latencyMs();
        return String.format(
                Locale.ROOT,
                "%d records sent, %.1f records/sec (%.2f MB/sec), %.2f ms avg latency, %.2f ms max latency, %.0f ms 50th,"
                        + " %.0f ms 95th, %.0f ms 99th, %.0f ms 99.9th.\n",
                run.records(),
                run.recordsPerSecond(),
                run.megabytesPerSecond() * 1e6 / MEBIBYTE,
                latency.mean(),
                latency.max(),
                latency.p50(),
                latency.p95(),
                latency.p99(),
                latency.p999());
    }

    /** Formats a consumer's result. No group is joined, so the whole time counts as fetch time. */
    static String consumed(CliCommandResult result, boolean isWithHead, Instant end) {
        PerfJson.Throughput run = result.as(PerfJson.Consumed.class).throughput();
        double seconds = run.seconds();
        double mebibytes = run.bytes() / MEBIBYTE;
        long records = run.records();
        double perSecond = seconds == 0 ? 0 : 1 / seconds;
        String head = "start.time, end.time, data.consumed.in.MB, MB.sec, data.consumed.in.nMsg, nMsg.sec,"
                + " rebalance.time.ms, fetch.time.ms, fetch.MB.sec, fetch.nMsg.sec\n";
        return (isWithHead ? head : "")
                + String.format(
                        Locale.ROOT,
                        "%s, %s, %.4f, %.4f, %d, %.4f, 0, %.0f, %.4f, %.4f\n",
                        TIME.format(end.minusMillis(Math.round(seconds * 1000))),
                        TIME.format(end),
                        mebibytes,
                        mebibytes * perSecond,
                        records,
                        records * perSecond,
                        seconds * 1000,
                        mebibytes * perSecond,
                        records * perSecond);
    }
}
