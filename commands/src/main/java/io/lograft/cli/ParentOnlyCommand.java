package io.lograft.cli;

import java.util.concurrent.Callable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * The superclass of CLI commands that only group subcommands, such as {@code topic}. Running one without a subcommand
 * is a usage error.
 */
public abstract class ParentOnlyCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public final Integer call() {
        throw new ParameterException(spec.commandLine(), "a verb is missing");
    }
}
