package io.lograft.cli.reassign;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code partition reassign …}: the CLI commands that plan, execute, monitor and cancel partition reassignments. */
@Command(
        name = "reassign",
        description = {
            "Move replicas, or change the replication factor, while partitions are in use.",
            "The files have the format of kafka-reassign-partitions."
        },
        subcommands = {
            ReassignPlanCommand.class,
            ReassignExecuteCommand.class,
            ReassignStatusCommand.class,
            ReassignCancelCommand.class
        })
public final class ReassignCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        throw new ParameterException(spec.commandLine(), "a verb is missing: plan, execute, status or cancel");
    }
}
