package io.lograft.cli.reassign;

import io.lograft.broker.report.BalanceFindings;
import io.lograft.broker.report.BalanceJson;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.ParentOnlyCommand;
import io.lograft.cli.TextTable;
import io.lograft.client.BalanceDescription;
import io.lograft.client.Lograft;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code cluster balance …}: the CLI command that shows the controller's automatic replica moves. */
@Command(
        name = "balance",
        description = "Show how the cluster heals and balances itself.",
        subcommands = BalanceCommand.Status.class)
public final class BalanceCommand extends ParentOnlyCommand {

    /** {@code cluster balance status}. */
    @Command(
            name = "status",
            description = "Show what is moving, why and for how long, and why other replicas stay.",
            footer = {"", "Example:", "  lograft cluster balance status"})
    static final class Status extends ConnectedCommand {
        @Option(
                names = "--topic",
                paramLabel = "NAME",
                description = "Only the partitions of this topic, and all of them.")
        private String topic = "";

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            if (!topic.isEmpty()) {
                cluster.admin().describeTopics(List.of(topic)); // A mistyped name must not look as if nothing moved.
            }
            BalanceDescription status = cluster.admin().balance().status(topic);
            return CliCommandResult.of(BalanceJson.of(status), out -> {
                out.println("balance.mode is " + status.mode());
                BalanceFindings.sentences(status).forEach(out::println);
                status.notes().forEach(out::println);
                if (status.moves().isEmpty()) {
                    out.println("nothing is moving");
                } else {
                    out.print(table(status));
                }
            });
        }

        private static TextTable table(BalanceDescription status) {
            TextTable table = new TextTable("TOPIC", "PARTITION", "FROM", "TO", "BYTES-LEFT", "TIME-LEFT", "BECAUSE");
            status.moves()
                    .forEach(move -> table.row(
                            move.partition().topic(),
                            move.partition().partition(),
                            TextTable.numbers(move.formerReplicas()),
                            TextTable.numbers(move.targetReplicas()),
                            move.bytesLeft(),
                            BalanceFindings.timeLeft(move),
                            move.why()));
            return table;
        }
    }
}
