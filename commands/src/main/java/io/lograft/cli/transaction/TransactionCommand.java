package io.lograft.cli.transaction;

import io.lograft.broker.report.TransactionJson;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CommandOutputStream;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.ParentOnlyCommand;
import io.lograft.cli.TextTable;
import io.lograft.client.Lograft;
import io.lograft.client.TransactionAdmin;
import io.lograft.client.TransactionDescription;
import io.lograft.model.Amount;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code transaction …}: the CLI commands that list, describe and abort transactions. */
@Command(
        name = "transaction",
        description = "List, describe and abort transactions.",
        subcommands = {
            TransactionCommand.ListTransactions.class,
            TransactionCommand.DescribeTransaction.class,
            TransactionCommand.AbortTransaction.class
        })
public final class TransactionCommand extends ParentOnlyCommand {

    /** {@code transaction list}. */
    @Command(
            name = "list",
            description = "List transactional ids, with the oldest open transaction first.",
            footer = {"", "Example:", "  lograft transaction list --open"})
    static final class ListTransactions extends ConnectedCommand {
        @Option(names = "--open", description = "Only ids with a transaction that is open or still ending.")
        private boolean isOpenOnly;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            TransactionAdmin admin = cluster.admin().transactions();
            List<TransactionDescription> all =
                    TransactionJson.oldestFirst(isOpenOnly ? admin.listOpen() : admin.list());
            Instant now = Instant.now();
            TextTable table = new TextTable(
                    "TRANSACTIONAL-ID",
                    "STATE",
                    "OPEN-SECONDS",
                    "TIMEOUT-SECONDS",
                    "PARTITIONS",
                    "GROUPS",
                    "COORDINATOR");
            all.forEach(one -> table.row(
                    one.transactionalId(),
                    one.state(),
                    TransactionJson.age(one, now)
                            .map(age -> Long.toString(age.toSeconds()))
                            .orElse("-"),
                    one.timeout().toSeconds(),
                    one.partitions().size(),
                    one.groups().size(),
                    one.coordinator()));
            return CliCommandResult.of(
                    all.stream().map(one -> TransactionJson.of(one, now)).toList(), table);
        }
    }

    /** {@code transaction describe}. */
    @Command(
            name = "describe",
            description = "Show a transactional id's producer, and the partitions and groups of its open transaction.",
            footer = {"", "Example:", "  lograft transaction describe billing-1"})
    static final class DescribeTransaction extends ConnectedCommand {
        @Parameters(paramLabel = "ID", description = "The transactional id.")
        private String id;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            TransactionDescription transaction = cluster.admin().transactions().describe(id);
            Instant now = Instant.now();
            return CliCommandResult.of(TransactionJson.of(transaction, now), out -> print(out, transaction, now));
        }

        private static void print(CommandOutputStream out, TransactionDescription transaction, Instant now) {
            out.println("transactional id " + transaction.transactionalId() + ": " + transaction.state()
                    + ", producer " + transaction.producerId() + ", epoch " + transaction.producerEpoch()
                    + ", timeout " + transaction.timeout().toMillis() + " ms, coordinator "
                    + transaction.coordinator());
            if (transaction.started().isEmpty()) {
                out.println("no open transaction; last used at "
                        + transaction.updated().truncatedTo(ChronoUnit.SECONDS));
                return;
            }
            out.println("open since " + transaction.started().get().truncatedTo(ChronoUnit.SECONDS) + ", for "
                    + Amount.ofSeconds(
                            TransactionJson.age(transaction, now).orElseThrow().toSeconds()));
            TextTable participants = new TextTable("KIND", "NAME");
            transaction.partitions().forEach(partition -> participants.row("partition", partition));
            transaction.groups().forEach(group -> participants.row("group", group));
            out.print(participants);
        }
    }

    /** {@code transaction abort}. */
    @Command(
            name = "abort",
            description = {
                "Abort the open transaction of a transactional id, as its timeout would.",
                "Its records and offsets are discarded, and its producer's commit fails."
            },
            footer = {"", "Example:", "  lograft transaction abort billing-1"})
    static final class AbortTransaction extends ConnectedCommand {
        @Parameters(paramLabel = "ID", description = "The transactional id.")
        private String id;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            TransactionDescription aborted = cluster.admin().transactions().abort(id);
            record Aborted(TransactionJson.Transaction aborted) {}
            return CliCommandResult.of(
                    new Aborted(TransactionJson.of(aborted, Instant.now())),
                    "aborted the transaction of " + id + " in "
                            + Amount.of(aborted.partitions().size(), "partition") + " and "
                            + Amount.of(aborted.groups().size(), "group"));
        }
    }
}
