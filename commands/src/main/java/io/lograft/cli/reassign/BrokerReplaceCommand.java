package io.lograft.cli.reassign;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.Deadline;
import io.lograft.cli.TextTable;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Admin;
import io.lograft.client.BalanceDescription;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Lograft;
import io.lograft.model.Amount;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code broker replace}: moves a broker's replicas and its quorum vote to another broker, and removes it from the
 * cluster.
 */
@Command(
        name = "replace",
        description = {
            "Give a broker's replicas and its vote to another broker, and forget it. It may be dead or running. A running"
                    + " broker is drained, and is forgotten when you stop it.",
            "The controller does the work. If this command ends early, the work continues. Run it again to wait for it."
        },
        footer = {"", "Example:", "  lograft broker replace 3 --with 4"})
public final class BrokerReplaceCommand extends BrokerRemovalSubcommand {
    private static final long PAUSE_MS = 250;

    @Parameters(paramLabel = "OLD", description = "Id of the broker that leaves.")
    private int oldId;

    @Option(
            names = "--with",
            paramLabel = "NEW",
            required = true,
            description = "Id of the running broker that takes its place.")
    private int newId;

    private record Replaced(
            int brokerId, int successorId, int partitionsMoved, boolean forgotten, List<Integer> voters) {}

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException {
        long throttle = throttle();
        Deadline deadline = startDeadline();
        Admin admin = cluster.admin();
        ClusterDescription before = admin.describeCluster();
        BrokerDecommissioner.require(before, newId);
        if (BrokerDecommissioner.find(before, oldId).isEmpty()) {
            return CliCommandResult.of(
                    new Replaced(oldId, newId, 0, true, before.voters()),
                    "the cluster has no broker " + oldId + ", so there is nothing to replace");
        }
        BrokerDecommissioner decommissioner = new BrokerDecommissioner(context, admin, oldId, deadline);
        decommissioner.checkUnlessRetiring(List.of(oldId));
        admin.balance().replace(oldId, newId, throttle);
        decommissioner.await("replace broker " + oldId);
        ClusterDescription after;
        try (var _ = WaitNotice.of(context.err(), "waiting for the last steps", () -> outlook(admin))) {
            after = awaitLastSteps(admin, decommissioner, deadline);
        }
        boolean isForgotten = BrokerDecommissioner.find(after, oldId).isEmpty();
        return CliCommandResult.of(
                new Replaced(oldId, newId, decommissioner.movedCount(), isForgotten, after.voters()), out -> {
                    out.println("broker " + newId + " has replaced broker " + oldId + "; "
                            + Amount.past(decommissioner.movedCount(), "partition") + " moved, and the voters are "
                            + TextTable.numbers(after.voters()));
                    out.println(
                            isForgotten
                                    ? "broker " + oldId + " was removed from the cluster"
                                    : "now stop broker " + oldId
                                            + ", on its machine: lograft broker stop; the cluster then forgets it");
                });
    }

    private String outlook(Admin admin) {
        return admin.balance()
                .status()
                .broker(oldId)
                .map(old -> "broker " + oldId + " " + old.outlook())
                .orElse("");
    }

    /**
     * Waits until the old broker is no longer a voter, and is either unregistered or drained and ready to be stopped.
     */
    private ClusterDescription awaitLastSteps(Admin admin, BrokerDecommissioner decommissioner, Deadline deadline)
            throws InterruptedException {
        while (true) {
            ClusterDescription cluster = Deadline.retryThroughOutage(admin::describeCluster);
            if (!cluster.voters().contains(oldId)
                    && BrokerDecommissioner.find(cluster, oldId).stream()
                            .allMatch(old -> old.isDraining() && !old.isFenced())) {
                return cluster;
            }
            BalanceDescription status = decommissioner.checkedStatus();
            if (!deadline.sleep(PAUSE_MS)) {
                throw new CliFailure(
                        "REQUEST_TIMED_OUT",
                        "after " + deadline.limit().toSeconds() + " s broker " + oldId + " "
                                + status.broker(oldId)
                                        .map(BalanceDescription.Broker::outlook)
                                        .orElse("is not replaced yet"));
            }
        }
    }
}
