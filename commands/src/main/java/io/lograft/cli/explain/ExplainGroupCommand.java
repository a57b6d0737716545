package io.lograft.cli.explain;

import io.lograft.broker.report.ExplainFindingsCollector;
import io.lograft.broker.report.Finding;
import io.lograft.broker.report.ShareGroupAdminMisuseChecker;
import io.lograft.cli.CliContext;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.client.group.GroupDescription;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code group explain}: diagnoses why a consumer group makes no progress, by comparing two samples of its state. */
@Command(
        name = "explain",
        description = "Explain why a group makes no progress, and what to do. The command compares two samples"
                + " of the group's state.",
        footer = {"", "Example:", "  lograft group explain billing"})
public final class ExplainGroupCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Parameters(paramLabel = "GROUP", description = "Id of the group.")
    private String group;

    @Option(
            names = "--seconds",
            paramLabel = "N",
            defaultValue = "5",
            description = "Time between the two samples; choose more than the members' commit interval."
                    + " Default: ${DEFAULT-VALUE}.")
    private int seconds;

    @Override
    public Integer call() throws InterruptedException {
        CliContext context = CliContext.of(spec);
        Duration passed = Duration.ofSeconds(Math.max(0, seconds));
        try (Lograft cluster = context.connect()) {
            Admin admin = cluster.admin();
            List<Finding> waits = new ExplainFindingsCollector(admin, context.findingRules()).ofStreams(group);
            if (!waits.isEmpty()
                    && admin.groups().list().stream()
                            .noneMatch(known -> known.groupId().equals(group))) {
                context.print(ExplainCommandOutput.of("group " + group, waits));
                return 0;
            }
            GroupDescription before = describe(admin);
            if (ShareGroupAdminMisuseChecker.isQueue(before.kind())) {
                throw ShareGroupAdminMisuseChecker.refusal(group, "explain");
            }
            try (var _ =
                    WaitNotice.of(context.err(), "watching group " + group + " for " + passed.toSeconds() + " s")) {
                Thread.sleep(passed.toMillis());
            }
            GroupDescription now = admin.groups().describe(group);
            context.print(ExplainCommandOutput.of(
                    "group " + group,
                    new ExplainFindingsCollector(admin, context.findingRules()).ofGroup(before, now, passed)));
        }
        return 0;
    }

    /**
     * The coordinator that let the offsets expire says so in a detail of the failure. Otherwise the cause is open.
     */
    private GroupDescription describe(Admin admin) {
        try {
            return admin.groups().describe(group);
        } catch (LograftException failed) {
            if (failed.code() != ErrorCode.UNKNOWN_GROUP) {
                throw failed;
            }
            String causes = failed.failure().detail(Failure.EXPIRED_AGO_MS).isEmpty()
                    ? ": it never committed, was deleted, or its offsets expired" + " (offsets.retention.minutes)"
                    : "";
            throw new LograftException(
                    failed.failure().withSuffix(causes).withAdvice("lograft group reset-offsets sets where it begins"),
                    failed);
        }
    }
}
