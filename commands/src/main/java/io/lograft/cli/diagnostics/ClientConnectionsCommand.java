package io.lograft.cli.diagnostics;

import io.lograft.broker.report.ClientConnectionsJson;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.ParentOnlyCommand;
import io.lograft.cli.TextTable;
import io.lograft.client.Diagnostics;
import io.lograft.client.Lograft;
import io.lograft.model.AddressText;
import io.lograft.model.Amount;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code client …}: the CLI command that lists the cluster's client connections. */
@Command(
        name = "client",
        description = "List the clients of the cluster.",
        subcommands = ClientConnectionsCommand.ListClients.class)
public final class ClientConnectionsCommand extends ParentOnlyCommand {
    /** {@code client list}. */
    @Command(
            name = "list",
            description = {
                "List the connections of Kafka clients and gRPC clients, the busiest first.",
                "IN is what a client sends to the brokers. Rates are averaged over about 15 seconds."
            },
            footer = {"", "Example:", "  lograft client list --user billing"})
    static final class ListClients extends ConnectedCommand {
        @Option(names = "--user", paramLabel = "USER", description = "Only the connections of this user.")
        private String user = "";

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            Diagnostics.Clients all = cluster.admin().diagnostics().clientsOf(user.replaceFirst("^User:", ""));
            return CliCommandResult.of(ClientConnectionsJson.clients(all), table(all))
                    .then(() -> notes(all).forEach(context.err()::println));
        }
    }

    private static TextTable table(Diagnostics.Clients all) {
        TextTable table = ClientTrafficTableFormatter.table("ADDRESS", "BROKER", "AGE", "SOFTWARE");
        Instant now = Instant.now();
        for (Diagnostics.Connection open : all.connections()) {
            String host = open.who().host();
            table.row(ClientTrafficTableFormatter.row(
                    open.who(),
                    open.rates(),
                    open.port() == 0 ? host + " (via a broker)" : AddressText.of(host, open.port()),
                    open.brokerId(),
                    Amount.ofSeconds(
                            Math.max(0, Duration.between(open.since(), now).toSeconds())),
                    ClientTrafficTableFormatter.software(open.software())));
        }
        return table;
    }

    /** Returns notes about the clients that the table omits. */
    static List<String> notes(Diagnostics.Clients all) {
        List<String> notes = new ArrayList<>();
        if (!all.silentBrokers().isEmpty()) {
            notes.add("warning: the clients of broker " + TextTable.numbers(all.silentBrokers())
                    + " are missing: no answer");
        }
        if (all.omittedConnections() > 0) {
            notes.add("note: " + Amount.present(all.omittedConnections(), "less busy connection") + " not listed");
        }
        all.clients().stream()
                .findFirst()
                .filter(busiest ->
                        busiest.connectionCount() == 0 && busiest.rates().requests() >= 1)
                .map(Diagnostics.Client::who)
                .ifPresent(who -> notes.add("note: the busiest client has no connection right now: user " + who.user()
                        + ", client id '" + who.clientId() + "', at " + who.host() + "; see 'lograft cluster top'"));
        return notes;
    }
}
