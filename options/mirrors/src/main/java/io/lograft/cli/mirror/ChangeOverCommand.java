package io.lograft.cli.mirror;

import io.lograft.broker.report.mirror.CheckedChangeOver;
import io.lograft.broker.report.mirror.MirrorJson;
import io.lograft.broker.text.TerminalEscaper;
import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.WaitNotice;
import io.lograft.cli.mirror.MirrorCommand.MirrorSubcommand;
import io.lograft.client.Lograft;
import io.lograft.client.MirrorAdmin;
import io.lograft.model.Amount;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code mirror promote} and {@code mirror failover}: the commands that make mirrored topics writable. */
abstract class ChangeOverCommand extends MirrorSubcommand {
    @Option(
            names = "--topic",
            paramLabel = "NAME",
            description = "Only this topic; may be repeated. Default: all, and the mirror ends.")
    List<String> topics = List.of();

    @Option(names = "--wait", paramLabel = "SECONDS", description = "Give up after this time. Default: 60.")
    private int seconds = 60;

    @Option(
            names = "--dry-run",
            description = "Show the present state and the groups that would be rewound, and change nothing.")
    boolean isDryRun;

    abstract CheckedChangeOver plan(MirrorAdmin mirrors);

    abstract CheckedChangeOver execute(MirrorAdmin mirrors, Duration timeout);

    /** Throws if the command must fail after it has printed its result. */
    abstract void requireSuccess(CheckedChangeOver result);

    @Override
    protected CliCommandResult run(CliContext context, Lograft cluster) {
        if (seconds < 1 || seconds > 3_600) {
            throw wrongUsage("--wait is " + seconds + ", allowed are 1 to 3600");
        }
        MirrorAdmin mirrors = cluster.admin().mirrors();
        try (var _ = isDryRun
                ? WaitNotice.of(context.err(), "comparing the clusters")
                : WaitNotice.of(
                        context.err(),
                        "waiting",
                        () -> mirrors.changeOverWait(name).orElse("the clusters are being compared"))) {
            return result(context, isDryRun ? plan(mirrors) : execute(mirrors, Duration.ofSeconds(seconds)));
        }
    }

    private CliCommandResult result(CliContext context, CheckedChangeOver done) {
        MirrorAdmin.Ending answer = done.ending();
        List<MirrorAdmin.GroupToRewind> groups = answer.groupsAtRisk().stream()
                .map(group -> new MirrorAdmin.GroupToRewind(
                        group.group(), group.topics(), context.againstThisCluster(group.command())))
                .toList();
        MirrorAdmin.Ending ending =
                new MirrorAdmin.Ending(answer.partitions(), answer.notes(), groups, answer.skippedRecords());
        return CliCommandResult.of(MirrorJson.of(ending, done.findings()), out -> {
                    out.print(MirrorStatusFormatter.partitions(ending.partitions()));
                    MirrorStatusFormatter.printNotes(out, ending.notes());
                    MirrorStatusFormatter.printFindings(out, done.findings());
                    ending.skippedRecords()
                            .forEach(loss -> out.println(TerminalEscaper.escapeLine(
                                    "group " + loss.group() + (isDryRun ? " would skip" : " skips") + " up to "
                                            + Amount.of(loss.recordCount(), "deleted record") + " of "
                                            + Amount.some(loss.topics()))));
                    if (!groups.isEmpty()) {
                        out.println("These groups could skip records. Stop their consumers, and rewind them:");
                        groups.forEach(group -> out.println("  " + TerminalEscaper.escapeLine(group.command())));
                    }
                })
                .then(() -> requireSuccess(done));
    }

    /** {@code mirror promote}. */
    @Command(
            name = "promote",
            description = {
                "Make mirrored topics writable, without losing a record. Stop the source's producers first.",
                "It waits until the source stands still and everything is copied. A source that is a Lograft is made read-only.",
                "If \"mirror check\" would then find a problem, it refuses, and leaves the source as it was. A --dry-run fails at such a problem too."
            },
            footer = {"", "Example:", "  lograft mirror promote old"})
    static final class Promote extends ChangeOverCommand {
        @Option(
                names = "--accept",
                paramLabel = "KIND",
                split = ",",
                description = "Promote although the check finds a problem of this kind; may be repeated.")
        private List<String> accepted = List.of();

        /** What a dry run has found. */
        private Optional<String> refusal = Optional.empty();

        @Override
        CheckedChangeOver plan(MirrorAdmin mirrors) {
            MirrorAdmin.Ending ending = mirrors.planPromotion(name, topics);
            MirrorAdmin.PromotionCheck check = mirrors.checkPromotion(name, topics, accepted);
            refusal = check.refusal();
            return new CheckedChangeOver(ending, check.findings());
        }

        @Override
        CheckedChangeOver execute(MirrorAdmin mirrors, Duration timeout) {
            return CheckedChangeOver.promote(mirrors, name, topics, timeout, accepted);
        }

        @Override
        void requireSuccess(CheckedChangeOver result) {
            if (refusal.isPresent()) {
                throw new CliFailure("UNSAFE_CHANGE", "the promotion would be refused, because " + refusal.get());
            }
        }
    }

    /** {@code mirror failover}. */
    @Command(
            name = "failover",
            description = {
                "Make mirrored topics writable without waiting for the source, because it is gone.",
                "Records that were not copied yet are missing. It prints the lag that was last known, and rewinds the groups that could skip records."
            },
            footer = {"", "Example:", "  lograft mirror failover old"})
    static final class FailOver extends ChangeOverCommand {
        @Override
        CheckedChangeOver plan(MirrorAdmin mirrors) {
            return new CheckedChangeOver(
                    mirrors.planFailover(name, topics),
                    CheckedChangeOver.findingsOf(() -> mirrors.checkQuickly(name, topics)));
        }

        @Override
        CheckedChangeOver execute(MirrorAdmin mirrors, Duration timeout) {
            return CheckedChangeOver.failOver(mirrors, name, topics, timeout);
        }

        @Override
        void requireSuccess(CheckedChangeOver result) {
            int groupCount = result.ending().groupsAtRisk().size();
            if (!isDryRun && groupCount > 0) {
                throw new CliFailure(
                        "UNSAFE_CHANGE",
                        "the topics are writable, but " + Amount.present(groupCount, "group")
                                + " not rewound; stop their consumers, and run the printed reset-offsets commands, unless you have done that since the failover");
            }
        }
    }
}
