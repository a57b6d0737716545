package io.lograft.cli.cluster;

import io.lograft.broker.report.ClusterJson;
import io.lograft.broker.report.SickBrokerFindings;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.ConnectedCommand;
import io.lograft.cli.ParentOnlyCommand;
import io.lograft.cli.TextTable;
import io.lograft.cli.broker.BrokerStartCommand;
import io.lograft.cli.broker.BrokerStopCommand;
import io.lograft.cli.broker.CheckUpgradeCommand;
import io.lograft.cli.explain.SafeToStopCommand;
import io.lograft.cli.reassign.BrokerMaintenanceCommand;
import io.lograft.cli.reassign.BrokerReplaceCommand;
import io.lograft.cli.reassign.DecommissionCommand;
import io.lograft.cli.storage.LogDirectoriesCommand;
import io.lograft.client.BrokerFencing;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Lograft;
import io.lograft.model.AddressText;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code broker …}: the CLI commands that administer the cluster's brokers, or start and stop one on this machine. */
@Command(
        name = "broker",
        description = "Start, stop, list, configure, drain, decommission and replace brokers.",
        subcommands = {
            BrokerStartCommand.class,
            BrokerStopCommand.class,
            CheckUpgradeCommand.class,
            BrokerCommand.ListBrokers.class,
            BrokerConfigCommand.class,
            BrokerDrainCommand.class,
            BrokerDrainCommand.Undrain.class,
            BrokerMaintenanceCommand.class,
            DecommissionCommand.class,
            BrokerReplaceCommand.class,
            BrokerCommand.Forget.class,
            LogDirectoriesCommand.class,
            BrokerCommand.FenceStatus.class,
            SafeToStopCommand.class
        })
public final class BrokerCommand extends ParentOnlyCommand {

    /** {@code broker list}. */
    @Command(
            name = "list",
            description = "List the brokers of the cluster.",
            footer = {"", "Example:", "  lograft broker list"})
    static final class ListBrokers extends ConnectedCommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            ClusterDescription description = cluster.admin().describeCluster();
            return CliCommandResult.of(
                    description.brokers().stream().map(ClusterJson::broker).toList(), out -> {
                        out.print(table(description));
                        noteEmptyBrokers(context, description);
                    });
        }
    }

    /** {@code broker forget}. */
    @Command(
            name = "forget",
            description = {
                "Remove a broker that is gone for good from the cluster's lists.",
                "It must be stopped, have no replicas (broker decommission) and no vote (metadata remove-voter)."
            },
            footer = {"", "Example:", "  lograft broker forget 4"})
    static final class Forget extends ConnectedCommand {
        @Parameters(paramLabel = "ID", description = "Id of the broker.")
        private int brokerId;

        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            cluster.admin().forgetBroker(brokerId);
            record Forgotten(int forgotten) {}
            return CliCommandResult.of(new Forgotten(brokerId), "broker " + brokerId + " was removed from the cluster");
        }
    }

    /** {@code broker fence-status}. */
    @Command(
            name = "fence-status",
            description = "Show which brokers are live and which are fenced, since when and why.",
            footer = {"", "Example:", "  lograft broker fence-status"})
    static final class FenceStatus extends ConnectedCommand {
        @Override
        protected CliCommandResult run(CliContext context, Lograft cluster) {
            List<BrokerFencing> brokers = cluster.admin().describeFencing();
            TextTable table = new TextTable("ID", "ADDRESS", "STATE", "EPOCH", "LEADERS", "IN-SYNC", "SINCE", "REASON");
            brokers.forEach(broker -> table.row(
                    broker.brokerId(),
                    broker.address(),
                    ClusterJson.state(broker.isFenced(), broker.isDraining()),
                    broker.brokerEpoch(),
                    broker.leaderCount(),
                    broker.inSyncCount(),
                    broker.since().map(Instant::toString).orElse("-"),
                    broker.reason().isEmpty() ? "-" : broker.reason()));
            return CliCommandResult.of(brokers.stream().map(BrokerCommand::json).toList(), table);
        }
    }

    private record Fencing(
            int brokerId,
            String address,
            String state,
            long brokerEpoch,
            int leaderCount,
            int inSyncCount,
            Optional<Instant> sinceMs,
            String reason) {}

    private static Fencing json(BrokerFencing broker) {
        return new Fencing(
                broker.brokerId(),
                broker.address(),
                ClusterJson.state(broker.isFenced(), broker.isDraining()),
                broker.brokerEpoch(),
                broker.leaderCount(),
                broker.inSyncCount(),
                broker.since(),
                broker.reason());
    }

    static TextTable table(ClusterDescription cluster) {
        TextTable table =
                new TextTable("ID", "ADDRESS", "STATE", "VOTER", "CONTROLLER", "REPLICAS", "LEADERS", "EPOCH");
        for (ClusterDescription.Broker broker : cluster.brokers()) {
            table.row(
                    broker.id(),
                    AddressText.of(broker.host(), broker.port()),
                    state(broker),
                    broker.isVoter() ? "yes" : "no",
                    broker.isController() ? "yes" : "no",
                    broker.replicaCount(),
                    broker.leaderCount(),
                    broker.epoch());
        }
        return table;
    }

    /**
     * Prints a hint on rebalancing if a live broker has no replicas, because a new broker is filled only after a delay,
     * or not at all.
     */
    static void noteEmptyBrokers(CliContext context, ClusterDescription cluster) {
        List<Integer> live = cluster.brokers().stream()
                .filter(broker -> !broker.isFenced() && !broker.isDraining() && !broker.isControllerOnly())
                .map(ClusterDescription.Broker::id)
                .toList();
        List<Integer> empty = cluster.brokers().stream()
                .filter(broker -> live.contains(broker.id()) && broker.replicaCount() == 0)
                .map(ClusterDescription.Broker::id)
                .toList();
        if (!empty.isEmpty() && empty.size() < live.size()) {
            context.err()
                    .println("note: broker " + TextTable.numbers(empty) + (empty.size() == 1 ? " has" : " have")
                            + " no replicas; to see how to rebalance, run: lograft cluster rebalance --dry-run");
        }
    }

    private static String state(ClusterDescription.Broker broker) {
        return ClusterJson.state(broker.isFenced(), broker.isDraining())
                + SickBrokerFindings.label(broker.sicknesses())
                        .map(word -> ", " + word)
                        .orElse("")
                + (broker.rack().isEmpty() ? "" : ", rack " + broker.rack())
                + (broker.offlineDirectories() > 0 ? ", " + broker.offlineDirectories() + " log dirs offline" : "")
                + (broker.fullDirectories() > 0 ? ", " + broker.fullDirectories() + " log dirs full" : "");
    }
}
