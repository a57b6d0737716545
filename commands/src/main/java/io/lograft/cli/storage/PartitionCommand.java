package io.lograft.cli.storage;

import io.lograft.cli.explain.ExplainPartitionCommand;
import io.lograft.cli.reassign.ReassignCommand;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * {@code partition …}: the CLI commands that move replicas between brokers and log directories, and diagnose a
 * partition.
 */
@Command(
        name = "partition",
        description =
                "Move replicas between brokers and log directories, explain a partition's problems, and give up damaged records.",
        subcommands = {
            ReassignCommand.class,
            MoveReplicaLogDirCommand.class,
            ExplainPartitionCommand.class,
            GiveUpRangeCommand.class
        })
public final class PartitionCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        throw new ParameterException(spec.commandLine(), "a verb is missing");
    }
}
