package io.lograft.cli.reassign;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Lograft;
import io.lograft.model.Amount;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code broker decommission}: moves all replicas off a broker, and then drains the broker, which takes it out of all
 * leaderships and ISRs.
 */
@Command(
        name = "decommission",
        description = {
            "Move all replicas of a broker to the other brokers. The broker may be running or"
                    + " stopped. It is then drained, so that it gets no new replicas.",
            "The command changes nothing if a partition would have fewer replicas, or has no leader.",
            "If this command ends early, the moves continue. Run it again to wait for them and finish."
        },
        footer = {"", "Example:", "  lograft broker decommission 4 --throttle 50000000"})
public final class DecommissionCommand extends BrokerRemovalSubcommand {
    @Parameters(paramLabel = "ID", description = "Id of the broker.")
    private int brokerId;

    @Option(
            names = "--cancel",
            description = "Take a decommission or a replacement back. Replicas that have moved stay there.")
    private boolean cancels;

    private record Cancelled(int brokerId, boolean cancelled) {}

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) throws InterruptedException {
        long throttle = throttle();
        Admin admin = cluster.admin();
        BrokerDecommissioner decommissioner = new BrokerDecommissioner(context, admin, brokerId, startDeadline());
        // A cluster that cannot be reached at all is not waited for.
        ClusterDescription described = admin.describeCluster();
        boolean isDraining = BrokerDecommissioner.require(described, brokerId).isDraining();
        if (cancels) {
            admin.balance().cancelRetirement(brokerId);
            return CliCommandResult.of(
                    new Cancelled(brokerId, true),
                    "broker " + brokerId + " stays in the cluster"
                            + (isDraining ? "; to end its drain: lograft broker undrain " + brokerId : ""));
        }
        decommissioner.checkUnlessRetiring(List.of(brokerId));
        admin.balance().decommission(brokerId, throttle);
        decommissioner.await("decommission broker " + brokerId);
        decommissioner.drain();
        return result(BrokerDecommissioner.require(admin.describeCluster(), brokerId), decommissioner.movedCount());
    }

    private CliCommandResult result(ClusterDescription.Broker broker, int movedCount) {
        List<String> steps = new ArrayList<>();
        if (broker.isVoter()) {
            steps.add("metadata remove-voter " + brokerId);
        }
        if (!broker.isFenced()) {
            steps.add("broker stop");
        }
        steps.add("broker forget " + brokerId);
        return CliCommandResult.of(json(broker, movedCount, steps), out -> {
            out.println("broker " + brokerId + " has no replicas any more; " + Amount.past(movedCount, "partition")
                    + " moved");
            if (broker.isVoter()) {
                out.println("it still votes on the metadata: lograft metadata add-voter OTHER, if there is one, then"
                        + " lograft metadata remove-voter " + brokerId);
            }
            out.println(
                    broker.isFenced()
                            ? "it is stopped; to take it off the cluster's lists: lograft broker forget " + brokerId
                            : "then stop it, on its machine: lograft broker stop, and take it off the cluster's"
                                    + " lists: lograft broker forget " + brokerId);
        });
    }

    private record Decommissioned(
            int brokerId,
            int replicaCount,
            int partitionsMoved,
            boolean voter,
            boolean draining,
            boolean fenced,
            List<String> stepsLeft) {}

    private Decommissioned json(ClusterDescription.Broker broker, int movedCount, List<String> steps) {
        return new Decommissioned(
                brokerId,
                broker.replicaCount(),
                movedCount,
                broker.isVoter(),
                broker.isDraining(),
                broker.isFenced(),
                steps);
    }
}
