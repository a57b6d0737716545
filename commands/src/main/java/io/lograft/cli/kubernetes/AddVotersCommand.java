package io.lograft.cli.kubernetes;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.Deadline;
import io.lograft.client.Lograft;
import io.lograft.model.Amount;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code kubernetes add-voters}: waits for the StatefulSet's rollout, and then grows the metadata quorum to the given
 * size.
 */
@Command(
        name = "add-voters",
        description = {
            "Wait until the StatefulSet is rolled out, and then add voters until the metadata quorum has so many.",
            "The brokers with the lowest ids get the votes. No vote is taken away."
        },
        footer = {"", "Example:", "  lograft kubernetes add-voters shop --voters 5 --account /account"})
final class AddVotersCommand extends KubernetesSubcommand {
    private static final long POLL_MS = 2_000;
    private static final Duration OUTAGE_MAX = Duration.ofMinutes(15);

    @Parameters(paramLabel = "NAME", description = "The StatefulSet.")
    private String name;

    @Option(names = "--voters", paramLabel = "N", required = true, description = "The number of voters.")
    private int wanted;

    @Override
    CliCommandResult run(CliContext context, KubernetesApi api) throws IOException, InterruptedException {
        context.err().println("waiting until all pods of " + name + " are up to date and ready");
        awaitRollout(api, name, POLL_MS, context.err());
        try (Lograft cluster = context.connect()) {
            QuorumResizer transfer = new QuorumResizer(context, cluster.admin());
            QuorumResizePlan plan = QuorumResizePlan.toGrow(transfer.voters(), wanted);
            transfer.execute(plan);
            record AddedVoters(List<Integer> brokerIds) {}
            return CliCommandResult.of(
                    new AddedVoters(plan.added()), Amount.past(plan.added().size(), "voter") + " added");
        }
    }

    /** A rolling restart may take hours, and the job has only a few attempts, so a failed call does not end the wait. */
    static void awaitRollout(KubernetesApi api, String name, long pollMs, PrintStream err)
            throws IOException, InterruptedException {
        Deadline outage = new Deadline(OUTAGE_MAX);
        while (true) {
            try {
                if (api.isRolledOut(name)) {
                    return;
                }
                outage.reset();
            } catch (IOException failed) {
                if (outage.isExpired()) {
                    throw failed;
                }
                err.println("trying again: " + failed.getMessage());
            }
            outage.sleep(pollMs);
        }
    }
}
