package io.lograft.cli.apply;

import io.lograft.cli.CliContext;
import io.lograft.cli.CliFailure;
import io.lograft.cli.GracefulExit;
import io.lograft.cli.RootCommand;
import io.lograft.cli.WaitNotice;
import io.lograft.cli.apply.file.DeclarationFileReader;
import io.lograft.cli.apply.model.ClusterSnapshot;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.cli.apply.plan.ApplyPlan;
import io.lograft.cli.apply.plan.ApplyPlanner;
import io.lograft.cli.apply.plan.ApplyStep;
import io.lograft.cli.apply.plan.ApplyStepBatches;
import io.lograft.cli.apply.plan.PruneMode;
import io.lograft.client.Admin;
import io.lograft.client.Lograft;
import io.lograft.client.LograftException;
import io.lograft.model.Amount;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code apply}: makes the cluster match some files. It reads, plans and validates everything before the first change. */
@Command(
        name = "apply",
        description = "Make topics, queues, subjects, roles, ACLs, quotas and settings match YAML or JSON files.",
        footer = {
            "",
            "It prints each step, and names those that can delete records. \"lograft export\" shows the format.",
            "",
            "Examples:",
            "  lograft apply cluster.yaml --dry-run",
            "  lograft apply teams/ --prune"
        })
public final class ApplyCommand implements Callable<Integer> {
    /** The exit status of a dry run that has found a difference. */
    private static final int DIFFERENT = 3;

    private static final int SIGNALLED = 130;
    private static final Duration BATCH_WAIT_AFTER_SIGNAL = Duration.ofSeconds(5);
    private static final String INTERRUPTED = "interrupted before the last step; a new run continues with the rest";

    @Parameters(
            paramLabel = "FILE",
            arity = "1..*",
            description = "A file, a folder with .yaml, .yml and .json files, or - for standard input.")
    private List<String> files;

    @Option(names = "--dry-run", description = "Only print the steps. The exit status is 3 if there are any.")
    private boolean isDryRun;

    @Option(
            names = "--prune",
            description = "Also remove what the files own and do not list, except topics. They own the names under"
                    + " 'owns', and the settings of what they list.")
    private boolean prunes;

    @Option(names = "--delete-topics", description = "With --prune, also delete such topics, with all their records.")
    private boolean deletesTopics;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        if (deletesTopics && !prunes) {
            throw new CliFailure(CliFailure.USAGE, "--delete-topics needs --prune");
        }
        PruneMode mode = deletesTopics ? PruneMode.ALL : prunes ? PruneMode.ALL_BUT_TOPICS : PruneMode.NOTHING;
        Declarations declarations = DeclarationFileReader.read(files, System.in);
        CliContext context = CliContext.of(spec);
        try (Lograft cluster = context.connect()) {
            Admin admin = cluster.admin();
            ApplyPlan plan = plan(declarations, mode, admin, context.err());
            ApplyPlanPrinter printer = new ApplyPlanPrinter(context, plan);
            printer.printSteps();
            if (isDryRun) {
                printer.printDryRun();
                return plan.steps().isEmpty() ? RootCommand.DONE : DIFFERENT;
            }
            return run(plan.steps(), new ApplyStepExecutor(admin, context.err()), printer, context.err())
                    ? RootCommand.DONE
                    : SIGNALLED;
        }
    }

    private ApplyPlan plan(Declarations declarations, PruneMode mode, Admin admin, PrintStream err) {
        ApplyPlanValidator validator;
        try (var _ = WaitNotice.of(err, "comparing the files with the cluster")) {
            ClusterSnapshot snapshot = new ClusterSnapshotReader(admin).readFor(declarations);
            validator = new ApplyPlanValidator(admin, ApplyPlanner.plan(declarations, snapshot, mode));
        }
        try (var _ = WaitNotice.of(err, "validating the plan", validator::progress)) {
            return isDryRun ? validator.forDryRun() : validator.forRun();
        }
    }

    /** Returns false if a signal has ended the run before its last step. */
    private static boolean run(
            List<ApplyStep> steps, ApplyStepExecutor executor, ApplyPlanPrinter printer, PrintStream err) {
        BitSet done = new BitSet();
        AtomicInteger sentCount = new AtomicInteger();
        AtomicBoolean isInterrupted = new AtomicBoolean();
        GracefulExit exit = new GracefulExit();
        exit.onSignal(() -> isInterrupted.set(true), BATCH_WAIT_AFTER_SIGNAL, () -> err.println(INTERRUPTED));
        try (var _ = WaitNotice.of(err, "applying", () -> sentCount + " of " + Amount.of(steps.size(), "step"))) {
            for (List<ApplyStep> batch : ApplyStepBatches.of(steps)) {
                if (isInterrupted.get()) {
                    err.println(INTERRUPTED);
                    return false;
                }
                List<Optional<LograftException>> failures = executor.execute(batch);
                int start = sentCount.getAndAdd(batch.size());
                for (int index = 0; index < batch.size(); index++) {
                    done.set(start + index, failures.get(index).isEmpty());
                }
                int failed = done.nextClearBit(start) - start;
                if (failed < batch.size()) {
                    throw ApplyPlanValidator.failure(
                            batch.get(failed),
                            failures.get(failed).orElseThrow(),
                            "; the steps before it are done, and a new run continues with the rest");
                }
            }
            return true;
        } finally {
            printer.printOutcome(done);
            exit.close();
        }
    }
}
