package io.lograft.cli.transaction;

import io.lograft.broker.report.TransactionJson;
import io.lograft.cli.CliContext;
import io.lograft.cli.ClusterVerb;
import io.lograft.cli.NounCommand;
import io.lograft.cli.Result;
import io.lograft.cli.ResultStream;
import io.lograft.cli.Table;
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
public final class TransactionCommand extends NounCommand {

    /** {@code transaction list}. */
    @Command(
            name = "list",
            description = "List transactional ids, with the oldest open transaction first.",
            footer = {"", "Example:", "  lograft transaction list --open"})
    static final class ListTransactions extends ClusterVerb {
        @Option(names = "--open", description = "Only ids with a transaction that is open or still ending.")
        private boolean isOpenOnly;

        @Override
        protected Result run(CliContext context, Lograft cluster) {
            TransactionAdmin admin = cluster.admin().transactions();
            List<TransactionDescription> all =
                    TransactionJson.oldestFirst(isOpenOnly ? admin.listOpen() : admin.list());
            Instant now = Instant.now();
            Table table = new Table(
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
            return Result.of(
                    all.stream().map(one -> TransactionJson.of(one, now)).toList(), table);
        }
    }

    /** {@code transaction describe}. */
    @Command(
            name = "describe",
            description = "Show a transactional id's producer, and the partitions and groups of its open transaction.",
            footer = {"", "Example:", "  lograft transaction describe billing-1"})
    static final class DescribeTransaction extends ClusterVerb {
        @Parameters(paramLabel = "ID", description = "The transactional id.")
        private String id;

        @Override
        protected Result run(CliContext context, Lograft cluster) {
            TransactionDescription transaction = cluster.admin().transactions().describe(id);
            Instant now = Instant.now();
            return Result.of(TransactionJson.of(transaction, now), out -> print(out, transaction, now));
        }

        private static void print(ResultStream out, TransactionDescription transaction, Instant now) {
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
            Table participants = new Table("KIND", "NAME");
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
    static final class AbortTransaction extends ClusterVerb {
        @Parameters(paramLabel = "ID", description = "The transactional id.")
        private String id;

        @Override
        protected Result run(CliContext context, Lograft cluster) {
            TransactionDescription aborted = cluster.admin().transactions().abort(id);
            record Aborted(TransactionJson.Transaction aborted) {}
            return Result.of(
                    new Aborted(TransactionJson.of(aborted, Instant.now())),
                    "aborted the transaction of " + id + " in "
                            + Amount.of(aborted.partitions().size(), "partition") + " and "
                            + Amount.of(aborted.groups().size(), "group"));
        }
    }
}
