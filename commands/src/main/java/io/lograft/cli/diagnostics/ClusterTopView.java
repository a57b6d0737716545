package io.lograft.cli.diagnostics;

import io.lograft.broker.report.ClientConnectionsJson;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.TextTable;
import io.lograft.client.Diagnostics;
import io.lograft.client.Operations;
import io.lograft.model.Amount;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * One screen of {@code cluster top}, which shows the busiest topics, clients and groups. Pure.
 *
 * @param warnings messages about data that is missing from the screen
 */
record ClusterTopView(
        Instant time,
        Map<String, Operations.Load> topics,
        List<Diagnostics.Client> clients,
        List<GroupRow> groups,
        List<String> warnings) {

    /** The lag and the committed records per second are null while they are not known. */
    record GroupRow(String name, int memberCount, Long lag, Double recordsRate) {}

    private record Screen(
            Instant timeMs,
            List<TopicRates> topics,
            List<ClientConnectionsJson.Client> clients,
            List<GroupRates> groups,
            List<String> warnings) {}

    private record TopicRates(
            String topic, double producedRecordsRate, double producedBytesRate, double fetchedBytesRate) {}

    private record GroupRates(
            String group, int memberCount, Optional<Long> lag, Optional<Double> committedRecordsRate) {}

    /** Renders the screen with at most this many rows in each table. */
    CliCommandResult result(int rows) {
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
        Screen json = new Screen(
                time,
                topTopics.stream()
                        .map(topic -> json(topic.getKey(), topic.getValue()))
                        .toList(),
                topClients.stream().map(ClientConnectionsJson::client).toList(),
                topGroups.stream().map(ClusterTopView::json).toList(),
                warnings);
        return CliCommandResult.of(json, out -> {
            printTotals(out);
            for (TextTable table : List.of(topicTable(topTopics), clientTable(topClients), groupTable(topGroups))) {
                out.println();
                out.print(table);
            }
        });
    }

    private void printTotals(CommandOutputStream out) {
        Operations.Load sum = topics.values().stream().reduce(Operations.Load.NONE, Operations.Load::plus);
        out.println(time.truncatedTo(ChronoUnit.SECONDS) + "  in "
                + ClientTrafficTableFormatter.kilobytes(sum.producedBytesRate())
                + " KB/s, out " + ClientTrafficTableFormatter.kilobytes(sum.fetchedBytesRate()) + " KB/s, "
                + Amount.of(
                        clients.stream()
                                .mapToLong(Diagnostics.Client::connectionCount)
                                .sum(),
                        "connection"));
        warnings.forEach(warning -> out.println("warning: " + warning));
    }

    private static TextTable topicTable(List<Map.Entry<String, Operations.Load>> topics) {
        TextTable table = new TextTable("IN-KB/S", "OUT-KB/S", "RECORDS/S", "TOPIC");
        topics.forEach(topic -> table.row(
                ClientTrafficTableFormatter.kilobytes(topic.getValue().producedBytesRate()),
                ClientTrafficTableFormatter.kilobytes(topic.getValue().fetchedBytesRate()),
                ClientTrafficTableFormatter.decimal(topic.getValue().producedRecordsRate()),
                topic.getKey()));
        return table;
    }

    private static TextTable clientTable(List<Diagnostics.Client> clients) {
        TextTable table = ClientTrafficTableFormatter.table("HOST", "CONNECTIONS");
        clients.forEach(client -> table.row(ClientTrafficTableFormatter.row(
                client.who(), client.rates(), client.who().host(), client.connectionCount())));
        return table;
    }

    private static TextTable groupTable(List<GroupRow> groups) {
        TextTable table = new TextTable("RECORDS/S", "LAG", "MEMBERS", "GROUP");
        groups.forEach(group -> table.row(
                group.recordsRate() == null ? "-" : ClientTrafficTableFormatter.decimal(group.recordsRate()),
                Objects.toString(group.lag(), "-"),
                group.memberCount(),
                group.name()));
        return table;
    }

    private static TopicRates json(String topic, Operations.Load load) {
        return new TopicRates(topic, load.producedRecordsRate(), load.producedBytesRate(), load.fetchedBytesRate());
    }

    private static GroupRates json(GroupRow group) {
        return new GroupRates(
                group.name(),
                group.memberCount(),
                Optional.ofNullable(group.lag()),
                Optional.ofNullable(group.recordsRate()));
    }
}
