package io.lograft.cli.kafka;

import io.lograft.cli.Result;
import io.lograft.cli.perf.PerfJson;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Prints the figures of our load tools in the lines of Kafka's. Pure. */
final class PerformanceShapes {
    private static final double MEBIBYTE = 1 << 20;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss:SSS", Locale.ROOT).withZone(ZoneId.systemDefault());

    private PerformanceShapes() {}

    static String produced(Result result) {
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

    /** There is no group to join, so all of the time is for fetching. */
    static String consumed(Result result, boolean isWithHead, Instant end) {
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
