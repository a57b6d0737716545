package io.lograft.cli.queue;

import io.lograft.broker.report.queue.QueueJson;
import io.lograft.broker.report.queue.QueueTextFormatter;
import io.lograft.broker.report.queue.UnfinishedQueueRecord;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.TextTable;
import io.lograft.client.queue.QueueDescription;
import io.lograft.model.Amount;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Formats queues as text tables for the CLI. The counts are taken from the objects that the JSON output uses, so that
 * text and JSON agree on which values are unknown.
 */
final class QueueTextTableFormatter {
    private QueueTextTableFormatter() {}

    /** Two lines: what the queue reads, and its rules. The first begins with {@code prefix}. */
    static void printSummary(CommandOutputStream out, String prefix, QueueDescription queue) {
        out.println(prefix + "queue " + queue.name()
                + (queue.topics().isEmpty() ? "" : " on " + String.join(", ", queue.topics())));
        out.println(QueueTextFormatter.rules(queue));
    }

    static TextTable queues(List<QueueJson.ListedQueue> rows) {
        TextTable table =
                new TextTable("QUEUE", "TOPICS", "ORDER", "WORKERS", "UNFINISHED", "DEAD", "EXPIRED", "OLDEST");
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

    static void print(CommandOutputStream out, QueueDescription queue) {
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

    private static TextTable workers(List<QueueDescription.Worker> workers) {
        TextTable table = new TextTable("WORKER", "CLIENT", "HOST", "JOINED", "TOPICS");
        workers.forEach(worker -> table.row(
                worker.id(),
                cell(worker.clientId()),
                cell(worker.host()),
                Instant.ofEpochMilli(worker.joinedAtMs()).truncatedTo(ChronoUnit.SECONDS),
                cell(worker.topics())));
        return table;
    }

    private static TextTable partitions(List<QueueDescription.Progress> partitions) {
        TextTable table =
                new TextTable("TOPIC PARTITION START END READY LEASED WAITING DELAYED BEHIND DYING DEAD EXPIRED OLDEST"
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

    static TextTable settings(QueueDescription queue) {
        TextTable table = new TextTable("SETTING", "VALUE");
        queue.settings().forEach((key, value) -> table.row(key, cell(value)));
        return table;
    }

    static TextTable blockedRecords(List<UnfinishedQueueRecord> blockedRecords, long nowMs) {
        TextTable table =
                new TextTable("TOPIC", "PARTITION", "OFFSET", "KEY", "FAILED", "BEHIND", "STATE", "LAST-FAILURE");
        blockedRecords.forEach(blocked -> table.row(
                blocked.partition().topic(),
                blocked.partition().partition(),
                blocked.held().offset(),
                blocked.held().key().map(QueueTextFormatter::key).orElse("-"),
                blocked.held().attempts(),
                blocked.held().behind(),
                blocked.waitsFor(nowMs),
                cell(blocked.held().reason())));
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
