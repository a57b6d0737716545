package io.lograft.cli.queue;

import io.lograft.broker.report.QueueHoldup;
import io.lograft.broker.report.QueueJson;
import io.lograft.broker.report.QueueWords;
import io.lograft.cli.ResultStream;
import io.lograft.cli.Table;
import io.lograft.client.queue.QueueDescription;
import io.lograft.model.Amount;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Formats queues as text tables for the CLI. The counts come from the JSON records, so that both formats agree on which
 * values are unknown.
 */
final class QueueTables {
    private QueueTables() {}

    /** Two lines: what the queue reads, and its rules. The first begins with {@code prefix}. */
    static void printSummary(ResultStream out, String prefix, QueueDescription queue) {
        out.println(prefix + "queue " + queue.name()
                + (queue.topics().isEmpty() ? "" : " on " + String.join(", ", queue.topics())));
        out.println(QueueWords.rules(queue));
    }

    static Table queues(List<QueueJson.ListedQueue> rows) {
        Table table = new Table("QUEUE", "TOPICS", "ORDER", "WORKERS", "UNFINISHED", "DEAD", "EXPIRED", "OLDEST");
        rows.forEach(row -> table.row(
                row.queue(),
                cell(row.topics()),
                cell(row.ordered().map(isOrdered -> isOrdered ? "key" : "none")),
                row.workerCount(),
                cell(row.counts().lag()),
                cell(row.counts().dead()),
                cell(row.counts().expired()),
                oldest(row.counts())));
        return table;
    }

    static void print(ResultStream out, QueueDescription queue) {
        printSummary(out, "", queue);
        if (queue.workers().isEmpty()) {
            out.println("no workers");
        } else {
            out.print(workers(queue.workers()));
        }
        out.print(partitions(queue.partitions()));
        queue.partitions().stream()
                .filter(progress -> !progress.obstacle().isEmpty())
                .forEach(progress -> out.println(progress.partition() + ": " + progress.obstacle()));
        queue.partitions().stream()
                .filter(progress -> progress.unreadableDelays() > 0)
                .forEach(progress -> out.println(
                        progress.partition() + ": the delay of " + Amount.of(progress.unreadableDelays(), "record")
                                + " was ignored, as lograft-deliver-at is no time"));
    }

    private static Table workers(List<QueueDescription.Worker> workers) {
        Table table = new Table("WORKER", "CLIENT", "HOST", "JOINED", "TOPICS");
        workers.forEach(worker -> table.row(
                worker.id(),
                cell(worker.clientId()),
                cell(worker.host()),
                Instant.ofEpochMilli(worker.joinedAtMs()).truncatedTo(ChronoUnit.SECONDS),
                cell(worker.topics())));
        return table;
    }

    private static Table partitions(List<QueueDescription.Progress> partitions) {
        Table table =
                new Table("TOPIC PARTITION START END READY LEASED WAITING DELAYED BEHIND DYING DEAD EXPIRED OLDEST"
                        .split(" ", -1));
        for (QueueDescription.Progress progress : partitions) {
            QueueJson.QueuePartition row = QueueJson.partition(progress);
            QueueJson.QueueCounts counts = row.counts();
            table.row(
                    row.partition().topic(),
                    row.partition().partition(),
                    cell(row.startOffset()),
                    cell(row.endOffset()),
                    cell(counts.ready()),
                    cell(counts.leased()),
                    cell(counts.waiting()),
                    cell(counts.delayed()),
                    cell(counts.behind()),
                    cell(counts.dying()),
                    cell(counts.dead()),
                    cell(counts.expired()),
                    oldest(counts));
        }
        return table;
    }

    static Table settings(QueueDescription queue) {
        Table table = new Table("SETTING", "VALUE");
        queue.settings().forEach((key, value) -> table.row(key, cell(value)));
        return table;
    }

    static Table holdups(List<QueueHoldup> holdups, long nowMs) {
        Table table = new Table("TOPIC", "PARTITION", "OFFSET", "KEY", "FAILED", "BEHIND", "STATE", "LAST-FAILURE");
        holdups.forEach(holdup -> table.row(
                holdup.partition().topic(),
                holdup.partition().partition(),
                holdup.held().offset(),
                holdup.held().key().map(QueueWords::key).orElse("-"),
                holdup.held().attempts(),
                holdup.held().behind(),
                holdup.waitsFor(nowMs),
                cell(holdup.held().reason())));
        return table;
    }

    private static String oldest(QueueJson.QueueCounts counts) {
        return cell(counts.oldestAgeMs().filter(ms -> ms != 0).map(ms -> Amount.ofSeconds(ms / 1000)));
    }

    private static String cell(Object value) {
        if (value instanceof Optional<?> optional) {
            return cell(optional.orElse(null));
        }
        String text = value instanceof List<?> names
                ? names.stream().map(String::valueOf).collect(Collectors.joining(","))
                : value == null ? "" : value.toString();
        return text.isEmpty() ? "-" : text;
    }
}
