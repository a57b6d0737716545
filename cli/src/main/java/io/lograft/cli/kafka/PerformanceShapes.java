package io.lograft.cli.kafka;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Prints the figures of our load tools in the lines of Kafka's. Pure. */
final class PerformanceShapes {
    private static final double MEBIBYTE = 1 << 20;
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss:SSS").withZone(ZoneId.systemDefault());

    private PerformanceShapes() {}

    static String produced(Fields run) {
        Fields latency = run.part("latencyMs");
        return String.format(
                Locale.ROOT,
                "%d records sent, %.1f records/sec (%.2f MB/sec), %.2f ms avg latency, %.2f ms max latency, %.0f ms 50th,"
                        + " %.0f ms 95th, %.0f ms 99th, %.0f ms 99.9th.\n",
                run.number("records").longValue(),
                run.number("recordsPerSecond").doubleValue(),
                run.number("megabytesPerSecond").doubleValue() * 1e6 / MEBIBYTE,
                latency.number("mean").doubleValue(),
                latency.number("max").doubleValue(),
                latency.number("p50").doubleValue(),
                latency.number("p95").doubleValue(),
                latency.number("p99").doubleValue(),
                latency.number("p999").doubleValue());
    }

    /** There is no group to join, so all of the time is for fetching. */
    static String consumed(Fields run, boolean isWithHead, Instant end) {
        double seconds = run.number("seconds").doubleValue();
        double mebibytes = run.number("bytes").doubleValue() / MEBIBYTE;
        long records = run.number("records").longValue();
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
