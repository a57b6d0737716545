package io.lograft.cli.kubernetes;

import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.Patience;
import io.lograft.cli.Result;
import io.lograft.cli.reassign.Evacuation;
import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Lograft;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code kubernetes check-upgrade}: fails a Helm upgrade that would remove a broker that is not decommissioned, or stop
 * a broker while another is down.
 */
@Command(
        name = "check-upgrade",
        description = {
            "Exit with status 1 if a change of the StatefulSet would remove a broker that is not decommissioned.",
            "The same holds if it could stop a broker while another one is down."
        },
        footer = {"", "Example:", "  lograft kubernetes check-upgrade shop --brokers 3 --account /account"})
final class CheckUpgradeCommand extends KubernetesVerb {
    @Parameters(paramLabel = "NAME", description = "The StatefulSet.")
    private String name;

    @Option(
            names = "--brokers",
            paramLabel = "N",
            required = true,
            description = "The number of brokers after the change.")
    private int wanted;

    @Option(
            names = "--decommission",
            description =
                    "Decommission the brokers that would be removed, and take their votes. The cluster forgets them once they are stopped.")
    private boolean decommissions;

    @Option(
            names = "--voters",
            paramLabel = "N",
            defaultValue = "3",
            description = "The number of voters that remain, if --decommission removes a voter. Default: 3.")
    private int voterCount;

    @Override
    Result run(CliContext context, KubernetesApi api) throws IOException, InterruptedException {
        int present = api.replicas(name);
        List<Boolean> isReady = new ArrayList<>();
        for (int pod = 0; pod < Math.min(present, wanted); pod++) {
            isReady.add(api.isReady(name + "-" + pod));
        }
        List<String> troubles = new ArrayList<>(UpgradeRules.againstRestarting(name, isReady));
        // Otherwise the brokers are not asked, because the change may be what repairs them.
        if (wanted < present && troubles.isEmpty()) {
            try (Lograft cluster = context.connect()) {
                troubles.addAll(prepareShrinking(context, cluster.admin(), present));
            }
        }
        if (!troubles.isEmpty()) {
            throw new CliFailure(ErrorCode.UNSAFE_CHANGE.name(), "nothing was changed: " + String.join("; ", troubles));
        }
        record Resizing(int brokersBefore, int brokersAfter) {}
        return Result.of(new Resizing(present, wanted), "the change is safe");
    }

    /**
     * Decommissions the leaving brokers if that was requested, and returns the remaining risks of removing their pods.
     */
    private List<String> prepareShrinking(CliContext context, Admin admin, int present) throws InterruptedException {
        List<ClusterDescription.Broker> brokers = admin.describeCluster().brokers();
        if (!decommissions) {
            List<String> troubles = new ArrayList<>(UpgradeRules.againstShrinking(brokers, present, wanted));
            if (!troubles.isEmpty()) {
                troubles.add("with decommissionOnScaleDown=true, \"helm upgrade\" takes these steps itself");
            }
            return troubles;
        }
        List<Integer> leaving = UpgradeRules.leaving(brokers, present, wanted).stream()
                .map(ClusterDescription.Broker::id)
                .toList();
        Evacuation.beforeRemoval(context, admin, leaving);
        VoteTransfer transfer = new VoteTransfer(context, admin);
        transfer.carryOut(VotePlan.toShrink(transfer.voters(), leaving, voterCount));
        // Emptying several brokers may take hours, in which the first one can get replicas again.
        return UpgradeRules.againstLosingReplicas(
                Patience.throughOutage(admin::describeCluster).brokers(), present, wanted);
    }
}
