package io.lograft.cli.log;

import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code log …}: the CLI commands that dump, verify and repair the log files of a broker on this machine. */
@Command(
        name = "log",
        description = "Show, check and repair files of a broker on this machine.",
        subcommands = {LogDumpCommand.class, LogRepairCommand.class})
public final class LogCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() {
        throw new ParameterException(spec.commandLine(), "a verb is missing");
    }
}
