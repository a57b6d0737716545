package io.lograft.cli.mirror;

import io.lograft.broker.report.mirror.MirrorJson;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.RootCommand;
import io.lograft.cli.WaitNotice;
import io.lograft.client.Lograft;
import io.lograft.client.MirrorFinding;
import io.lograft.model.Amount;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code mirror check}: says what a promotion now would lose or lock out. */
@Command(
        name = "check",
        description = {
            "Say what would be lost or locked out if you promoted a mirror now, and how to prevent it.",
            "It compares topics, groups, queues, ACLs, users, schemas and the brokers' settings with the source's, and names the producers that still write there. The exit status is 3 if it finds a problem."
        },
        footer = {"", "Example:", "  lograft mirror check old"})
final class CheckMirrorCommand implements Callable<Integer> {
    private static final int HAS_PROBLEMS = 3;

    @Parameters(paramLabel = "NAME", description = "The name of the mirror.")
    private String name;

    @Option(names = "--topic", paramLabel = "NAME", description = "Only this topic; may be repeated.")
    private List<String> topics = List.of();

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        CliContext context = CliContext.of(spec);
        List<MirrorFinding> findings;
        try (Lograft cluster = context.connect();
                var _ = WaitNotice.of(context.err(), "comparing the clusters, and watching the source's producers")) {
            findings = cluster.admin().mirrors().check(name, topics);
        }
        long problemCount = findings.stream().filter(MirrorFinding::isSerious).count();
        context.print(CliCommandResult.of(MirrorJson.checked(findings), out -> {
            MirrorStatusFormatter.printFindings(out, findings);
            out.println("mirror " + name + ": "
                    + (problemCount == 0 ? "nothing would be lost or locked out" : Amount.of(problemCount, "problem")));
        }));
        return problemCount == 0 ? RootCommand.DONE : HAS_PROBLEMS;
    }
}
