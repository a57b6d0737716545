package io.lograft.cli.quickstart;

import io.lograft.cli.TextTable;
import io.lograft.model.Amount;
import java.util.List;
import java.util.Locale;

/**
 * The measurements of the CLI's quickstart demo, printed at its end as a table or as JSON. The demo produces each line
 * of a file as a record, and reads the lines back with a consumer group. Meanwhile it kills one broker and one
 * consumer.
 *
 * @param topic the topic that was written
 * @param lines how many lines were written, read twice, and left unread
 * @param writeMs the time from sending the first line to the last acknowledgement
 * @param latencies the times from sending a line to its acknowledgement
 * @param broker the failover and rejoin times of the killed broker
 * @param reading how long the group took to read all lines, and to take over from the killed consumer
 * @param faults the problems found; empty if every line came back exactly once and in order
 */
record QuickstartResult(
        String topic,
        Lines lines,
        long writeMs,
        Latencies latencies,
        Broker broker,
        Reading reading,
        List<String> faults) {

    /** The times of some lines, in microseconds. */
    record Latency(long count, long p50, long p99, long max) {
        String text() {
            return count == 0 ? "no lines" : "p50 " + millis(p50) + ", p99 " + millis(p99) + ", longest " + millis(max);
        }

        Acknowledgements json() {
            return new Acknowledgements(count, p50, p99, max);
        }
    }

    /** The times of the lines that were sent before the broker was killed, of the others, and of all. */
    record Latencies(Latency beforeKill, Latency fromKillOn, Latency all) {}

    /**
     * The lines of the file, each a record.
     *
     * @param keyCount different keys among them
     * @param againCount read by the killed member and by the one that took over, as they were not committed
     * @param lag not read at the end
     */
    record Lines(int count, int keyCount, int againCount, long lag) {}

    /**
     * The broker that was killed.
     *
     * @param leaderlessMs longest time that a partition had no leader after it
     * @param rejoinMs time from its new start until it was in sync everywhere
     */
    record Broker(int id, long leaderlessMs, long rejoinMs) {}

    /**
     * The group of two.
     *
     * @param tookMs from the first line written to the last one read
     * @param takeOverMs from the kill of a member until the other one had all partitions
     */
    record Reading(long tookMs, long takeOverMs) {}

    boolean isGood() {
        return faults.isEmpty() && lines.lag() == 0;
    }

    /** The faults, in one line. */
    String faultSummary() {
        return faults.isEmpty() ? "the group lags by " + Amount.of(lines.lag(), "line") : String.join("; ", faults);
    }

    TextTable table() {
        TextTable table = new TextTable("WHAT", "RESULT");
        table.row("lines written, acks=all", lines.count() + " in " + seconds(writeMs) + ", at a steady rate");
        table.row("acknowledged before the kill", latencies.beforeKill().text());
        table.row(
                "broker " + broker.id() + " killed",
                "its partitions had new leaders after " + broker.leaderlessMs() + " ms");
        table.row("acknowledged from the kill on", latencies.fromKillOn().text());
        table.row(
                "one of two consumers killed",
                "its partitions resumed after " + reading.takeOverMs() + " ms; "
                        + Amount.of(lines.againCount(), "uncommitted line") + " read again");
        table.row(
                "lines read by their group",
                lines.count() + " in " + seconds(reading.tookMs()) + ", lag " + lines.lag());
        table.row("broker " + broker.id() + " started again", "in sync everywhere after " + seconds(broker.rejoinMs()));
        table.row(
                "each line back, once, in order per key",
                isGood() ? "yes (" + lines.keyCount() + " keys)" : "NO: " + faultSummary());
        return table;
    }

    record Acknowledgements(long records, long ackP50Us, long ackP99Us, long ackMaxUs) {}

    /** The outcome as JSON. */
    record Summary(
            boolean ok,
            String topic,
            String bootstrap,
            int records,
            int keys,
            long writeMs,
            long writeRecordsPerSecond,
            long ackP50Us,
            long ackP99Us,
            long ackMaxUs,
            Acknowledgements beforeKill,
            Acknowledgements fromKillOn,
            int killedBroker,
            long leaderlessMs,
            long memberTakeOverMs,
            int readAgain,
            long readMs,
            long readRecordsPerSecond,
            long lag,
            long rejoinMs,
            List<String> faults) {}

    Summary json(String bootstrap) {
        return new Summary(
                isGood(),
                topic,
                bootstrap,
                lines.count(),
                lines.keyCount(),
                writeMs,
                perSecond(writeMs),
                latencies.all().p50(),
                latencies.all().p99(),
                latencies.all().max(),
                latencies.beforeKill().json(),
                latencies.fromKillOn().json(),
                broker.id(),
                broker.leaderlessMs(),
                reading.takeOverMs(),
                lines.againCount(),
                reading.tookMs(),
                perSecond(reading.tookMs()),
                lines.lag(),
                broker.rejoinMs(),
                faults);
    }

    private long perSecond(long ms) {
        return Math.round(lines.count() * 1000.0 / Math.max(1, ms));
    }

    private static String seconds(long ms) {
        return String.format(Locale.ROOT, "%.1f s", ms / 1000.0);
    }

    private static String millis(long us) {
        return String.format(Locale.ROOT, "%.1f ms", us / 1000.0);
    }
}
