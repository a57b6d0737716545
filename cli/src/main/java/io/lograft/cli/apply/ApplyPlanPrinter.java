package io.lograft.cli.apply;

import io.lograft.cli.CliCommandResult;
import io.lograft.cli.CliContext;
import io.lograft.cli.apply.model.FilePosition;
import io.lograft.cli.apply.plan.ApplyChange;
import io.lograft.cli.apply.plan.ApplyPlan;
import io.lograft.cli.apply.plan.ApplyStep;
import io.lograft.model.Amount;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Prints a plan and its outcome. People see the steps before the first change. JSON is one document at the end. */
record ApplyPlanPrinter(CliContext context, ApplyPlan plan) {
    private record Applied(boolean dryRun, List<Step> steps, List<String> notes) {}

    private record Step(
            String action,
            Optional<String> name,
            Optional<String> source,
            String title,
            List<String> details,
            List<String> canDelete,
            List<String> warnings,
            boolean done) {}

    void printSteps() {
        context.print(CliCommandResult.onlyAsText(out -> {
            for (ApplyStep step : plan.steps()) {
                out.println(step.title());
                step.details().forEach(detail -> out.println("    " + detail));
                step.losses().forEach(loss -> out.println("    CAN DELETE RECORDS: " + loss));
                step.warnings().forEach(warning -> out.println("    warning: " + warning));
            }
            plan.notes().forEach(note -> out.println("note: " + note));
            out.flush();
        }));
    }

    void printDryRun() {
        long lossCount =
                plan.steps().stream().filter(step -> !step.losses().isEmpty()).count();
        print(
                new Applied(true, steps(new BitSet()), plan.notes()),
                "dry run: " + Amount.of(plan.steps().size(), "step") + " to apply"
                        + (lossCount == 0 ? "" : ", of which " + lossCount + " can delete records"));
    }

    /** {@code done} has the numbers of the steps that are done. */
    void printOutcome(BitSet done) {
        int doneCount = done.cardinality();
        String count = Amount.of(plan.steps().size(), "step");
        print(
                new Applied(false, steps(done), plan.notes()),
                "applied " + (doneCount == plan.steps().size() ? count : doneCount + " of " + count));
    }

    private void print(Applied document, String summary) {
        context.print(CliCommandResult.of(document, plan.steps().isEmpty() ? "nothing to change" : summary));
    }

    private List<Step> steps(BitSet done) {
        List<Step> steps = new ArrayList<>();
        for (ApplyStep step : plan.steps()) {
            steps.add(new Step(
                    action(step.change()),
                    Optional.of(step.change().name()).filter(name -> !name.isEmpty()),
                    step.position().map(FilePosition::toString),
                    step.title(),
                    step.details(),
                    step.losses(),
                    step.warnings(),
                    done.get(steps.size())));
        }
        return steps;
    }

    private static String action(ApplyChange change) {
        return change.getClass()
                .getSimpleName()
                .replaceAll("(?<=.)(?=[A-Z])", "-")
                .toLowerCase(Locale.ROOT);
    }
}
