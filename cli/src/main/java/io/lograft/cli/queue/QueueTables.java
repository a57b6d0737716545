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
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Queues as text. The counts come from their JSON, so that both forms agree on what is not known. */
final class QueueTables {
    private QueueTables() {}

    /** Two lines: what the queue reads, and its rules. The first begins with {@code prefix}. */
    static void printSummary(ResultStream out, String prefix, QueueDescription queue) {
        out.println(prefix + "queue " + queue.name()
                + (queue.topics().isEmpty() ? "" : " on " + String.join(", ", queue.topics())));
        out.println(QueueWords.rules(queue));
    }

    static Table queues(List<Map<String, Object>> rows) {
        Table table = new Table("QUEUE", "TOPICS", "ORDER", "WORKERS", "UNFINISHED", "DEAD", "EXPIRED", "OLDEST");
        rows.forEach(row -> table.row(
                cells(row, "queue", "topics", "ordered", "workerCount", "lag", "dead", "expired", "oldestAgeMs")));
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
        String[] fields =
                "topic partition startOffset endOffset ready leased waiting delayed behind dying dead expired oldestAgeMs"
                        .split(" ", -1);
        partitions.forEach(progress -> table.row(cells(QueueJson.partition(progress), fields)));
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

    private static Object[] cells(Map<String, Object> json, String... fields) {
        return Stream.of(fields)
                .map(field -> switch (json.get(field)) {
                    case Boolean isOrdered -> isOrdered ? "key" : "none";
                    case Long ms when field.equals("oldestAgeMs") -> ms == 0 ? "-" : Amount.ofSeconds(ms / 1000);
                    case null, default -> cell(json.get(field));
                })
                .toArray();
    }

    private static String cell(Object value) {
        String text = value instanceof List<?> names
                ? names.stream().map(String::valueOf).collect(Collectors.joining(","))
                : value == null ? "" : value.toString();
        return text.isEmpty() ? "-" : text;
    }
}
