package io.lograft.cli.kubernetes;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.Deadline;
import io.lograft.cli.reassign.BrokerDecommissioner;
import io.lograft.client.Admin;
import io.lograft.client.ClusterDescription;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code kubernetes check-upgrade}: fails a Helm upgrade that would remove a broker that is not decommissioned, stop
 * a broker while another is down, or restart a broker that could not join its cluster again.
 */
@Command(
        name = "check-upgrade",
        description = {
            "Exit with status 1 if a change of the StatefulSet would remove a broker that is not decommissioned.",
            "The same holds if it could stop a broker while another one is down."
        },
        footer = {"", "Example:", "  lograft kubernetes check-upgrade shop --brokers 3 --account /account"})
final class CheckHelmUpgradeCommand extends KubernetesSubcommand {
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
    CliCommandResult run(CliContext context, KubernetesApi api) throws IOException, InterruptedException {
        int present = api.replicas(name);
        List<Boolean> isReady = new ArrayList<>();
        for (int pod = 0; pod < Math.min(present, wanted); pod++) {
            isReady.add(api.isReady(name + "-" + pod));
        }
        List<String> risks = new ArrayList<>(StatefulSetChangeChecker.restartRisks(name, isReady));
        if (present > 1 && isReady.contains(true)) {
            runningVersion(context)
                    .ifPresent(version -> risks.addAll(StatefulSetChangeChecker.versionRisks(name, version)));
        }
        // Otherwise the brokers are not asked, because the change may be what repairs them.
        if (wanted < present && risks.isEmpty()) {
            try (Lograft cluster = context.connect()) {
                risks.addAll(prepareShrinking(context, cluster.admin(), present));
            }
        }
        if (!risks.isEmpty()) {
            throw new CliFailure(ErrorCode.UNSAFE_CHANGE.name(), "nothing was changed: " + String.join("; ", risks));
        }
        record Resizing(int brokersBefore, int brokersAfter) {}
        return CliCommandResult.of(new Resizing(present, wanted), "the change is safe");
    }

    /** Returns empty if the brokers do not tell, because the change may be what repairs that. A broker checks again at its start. */
    private static OptionalInt runningVersion(CliContext context) {
        try (Lograft cluster = context.connect()) {
            return OptionalInt.of(cluster.admin().describeCluster().metadataVersion());
        } catch (LograftException unanswered) {
            context.messageStream().println("note: the metadata version is not checked: " + unanswered.getMessage());
            return OptionalInt.empty();
        }
    }

    /**
     * Decommissions the leaving brokers if that was requested, and returns the remaining risks of removing their pods.
     */
    private List<String> prepareShrinking(CliContext context, Admin admin, int present) throws InterruptedException {
        List<ClusterDescription.Broker> brokers = admin.describeCluster().brokers();
        if (!decommissions) {
            List<String> risks = new ArrayList<>(StatefulSetChangeChecker.scaleDownRisks(brokers, present, wanted));
            if (!risks.isEmpty()) {
                risks.add("with decommissionOnScaleDown=true, \"helm upgrade\" takes these steps itself");
            }
            return risks;
        }
        List<Integer> leaving = StatefulSetChangeChecker.leaving(brokers, present, wanted).stream()
                .map(ClusterDescription.Broker::id)
                .toList();
        BrokerDecommissioner.decommissionAll(context, admin, leaving);
        QuorumResizer transfer = new QuorumResizer(context, admin);
        transfer.execute(QuorumResizePlan.toShrink(transfer.voters(), leaving, voterCount));
        // Emptying several brokers may take hours, in which the first one can get replicas again.
        return StatefulSetChangeChecker.replicaLossRisks(
                Deadline.retryThroughOutage(admin::describeCluster).brokers(), present, wanted);
    }
}
