package io.lograft.cli.diagnostics;

import io.lograft.broker.report.ClientJson;
import io.lograft.broker.report.Json;
import io.lograft.cli.Result;
import io.lograft.cli.ResultStream;
import io.lograft.cli.Table;
import io.lograft.client.Diagnostics;
import io.lograft.client.Operations;
import io.lograft.model.Amount;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * One screen of {@code cluster top}. Pure.
 *
 * @param warnings what is missing from it
 */
record TopView(
        Instant time,
        Map<String, Operations.Load> topics,
        List<Diagnostics.Client> clients,
        List<GroupRow> groups,
        List<String> warnings) {

    /** The lag and the committed records per second are null while they are not known. */
    record GroupRow(String name, int memberCount, Long lag, Double recordsRate) {}

    /** With so many rows in each table. */
    Result result(int rows) {
        List<Map.Entry<String, Operations.Load>> topTopics = topics.entrySet().stream()
                .sorted(Comparator.comparingDouble(topic ->
                        -topic.getValue().producedBytesRate() - topic.getValue().fetchedBytesRate()))
                .limit(rows)
                .toList();
        List<Diagnostics.Client> topClients = clients.stream().limit(rows).toList();
        List<GroupRow> topGroups = groups.stream()
                .sorted(Comparator.<GroupRow>comparingDouble(
                                group -> -Objects.requireNonNullElse(group.recordsRate(), 0.0))
                        .thenComparingLong(group -> -Objects.requireNonNullElse(group.lag(), 0L)))
                .limit(rows)
                .toList();
        Map<String, Object> json = Json.object(
                "timeMs", time.toEpochMilli(),
                "topics",
                        topTopics.stream()
                                .map(topic -> json(topic.getKey(), topic.getValue()))
                                .toList(),
                "clients", topClients.stream().map(ClientJson::client).toList(),
                "groups", topGroups.stream().map(TopView::json).toList(),
                "warnings", warnings);
        return Result.of(json, out -> {
            printTotals(out);
            for (Table table : List.of(topicTable(topTopics), clientTable(topClients), groupTable(topGroups))) {
                out.println();
                out.print(table);
            }
        });
    }

    private void printTotals(ResultStream out) {
        Operations.Load sum = topics.values().stream().reduce(Operations.Load.NONE, Operations.Load::plus);
        out.println(time.truncatedTo(ChronoUnit.SECONDS) + "  in " + ClientCells.kilobytes(sum.producedBytesRate())
                + " KB/s, out " + ClientCells.kilobytes(sum.fetchedBytesRate()) + " KB/s, "
                + Amount.of(
                        clients.stream()
                                .mapToLong(Diagnostics.Client::connectionCount)
                                .sum(),
                        "connection"));
        warnings.forEach(warning -> out.println("warning: " + warning));
    }

    private static Table topicTable(List<Map.Entry<String, Operations.Load>> topics) {
        Table table = new Table("IN-KB/S", "OUT-KB/S", "RECORDS/S", "TOPIC");
        topics.forEach(topic -> table.row(
                ClientCells.kilobytes(topic.getValue().producedBytesRate()),
                ClientCells.kilobytes(topic.getValue().fetchedBytesRate()),
                ClientCells.decimal(topic.getValue().producedRecordsRate()),
                topic.getKey()));
        return table;
    }

    private static Table clientTable(List<Diagnostics.Client> clients) {
        Table table = ClientCells.table("HOST", "CONNECTIONS");
        clients.forEach(client -> table.row(
                ClientCells.row(client.who(), client.rates(), client.who().host(), client.connectionCount())));
        return table;
    }

    private static Table groupTable(List<GroupRow> groups) {
        Table table = new Table("RECORDS/S", "LAG", "MEMBERS", "GROUP");
        groups.forEach(group -> table.row(
                group.recordsRate() == null ? "-" : ClientCells.decimal(group.recordsRate()),
                Objects.toString(group.lag(), "-"),
                group.memberCount(),
                group.name()));
        return table;
    }

    private static Map<String, Object> json(String topic, Operations.Load load) {
        return Json.object(
                "topic", topic,
                "producedRecordsRate", load.producedRecordsRate(),
                "producedBytesRate", load.producedBytesRate(),
                "fetchedBytesRate", load.fetchedBytesRate());
    }

    private static Map<String, Object> json(GroupRow group) {
        return Json.object(
                "group", group.name(),
                "memberCount", group.memberCount(),
                "lag", group.lag(),
                "committedRecordsRate", group.recordsRate());
    }
}
