package io.lograft.cli.kubernetes;

import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.Result;
import io.lograft.cli.reassign.Evacuation;
import io.lograft.client.Lograft;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code kubernetes check-upgrade}. */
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
                    "Decommission the brokers that would be removed, unless one of them votes. The cluster forgets them once they are stopped.")
    private boolean decommissions;

    @Override
    Result run(CliContext context, KubernetesApi api) throws IOException, InterruptedException {
        int present = api.replicas(name);
        List<Boolean> isReady = new ArrayList<>();
        for (int pod = 0; pod < Math.min(present, wanted); pod++) {
            isReady.add(api.isReady(name + "-" + pod));
        }
        List<String> troubles = new ArrayList<>(UpgradeRules.againstRestarting(name, isReady));
        // Otherwise the brokers are not asked, because the change may be what repairs them.
        if (wanted < present) {
            try (Lograft cluster = context.connect()) {
                if (decommissions && troubles.isEmpty()) {
                    Evacuation.beforeRemoval(
                            context,
                            cluster.admin(),
                            UpgradeRules.toDecommission(
                                    cluster.admin().describeCluster().brokers(), present, wanted));
                }
                troubles.addAll(UpgradeRules.againstShrinking(
                        cluster.admin().describeCluster().brokers(), present, wanted));
            }
        }
        if (!troubles.isEmpty()) {
            throw new CliFailure(ErrorCode.UNSAFE_CHANGE.name(), "nothing was changed: " + String.join("; ", troubles));
        }
        record Resizing(int brokersBefore, int brokersAfter) {}
        return Result.of(new Resizing(present, wanted), "the change is safe");
    }
}
