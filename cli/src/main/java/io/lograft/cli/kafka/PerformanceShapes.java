package io.lograft.cli.kafka;

import com.google.gson.JsonObject;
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

    static String produced(String json) {
        JsonObject run = Documents.objects(json).get(0);
        JsonObject latency = run.getAsJsonObject("latencyMs");
        return String.format(
                Locale.ROOT,
                "%d records sent, %.1f records/sec (%.2f MB/sec), %.2f ms avg latency, %.2f ms max latency, %.0f ms 50th,"
                        + " %.0f ms 95th, %.0f ms 99th, %.0f ms 99.9th.\n",
                run.get("records").getAsLong(),
                run.get("recordsPerSecond").getAsDouble(),
                run.get("megabytesPerSecond").getAsDouble() * 1e6 / MEBIBYTE,
                latency.get("mean").getAsDouble(),
                latency.get("max").getAsDouble(),
                latency.get("p50").getAsDouble(),
                latency.get("p95").getAsDouble(),
                latency.get("p99").getAsDouble(),
                latency.get("p999").getAsDouble());
    }

    /** There is no group to join, so all of the time is for fetching. */
    static String consumed(String json, boolean isWithHead, Instant end) {
        JsonObject run = Documents.objects(json).get(0);
        double seconds = run.get("seconds").getAsDouble();
        double mebibytes = run.get("bytes").getAsDouble() / MEBIBYTE;
        long records = run.get("records").getAsLong();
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
