package io.lograft.cli;

import io.lograft.cli.apply.ApplyCommand;
import io.lograft.cli.apply.ExportCommand;
import io.lograft.cli.table.IcebergJobRunner;
import io.lograft.options.Extensions;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;

/** The main class of the {@code lograft} command line: the {@link RootCommand} with all options. */
public final class Main {
    private Main() {}

    public static void main(String[] args) {
        runAndExit(args, IcebergJobRunner.MISSING);
    }

    /** Runs the command line and exits the JVM. The calling main class supplies the engine for {@code table run}. */
    public static void runAndExit(String[] args, IcebergJobRunner tables) {
        RootCommand.runAndExit(catalog(Extensions.all(tables)), args);
    }

    /** Runs one command line and returns its exit status; never exits the JVM. */
    public static int run(String[] args, Map<String, String> environment, OutputStream out, PrintStream err) {
        return RootCommand.run(catalog(), args, environment, CommandOutputStream.to(out), err);
    }

    /** Reads a command line without running it, and returns the command that it names; throws ParameterException. */
    static CommandSpec parse(String... args) {
        return RootCommand.parse(catalog(), args);
    }

    /** Returns all commands. */
    public static CommandCatalog catalog() {
        return catalog(Extensions.all());
    }

    /** The commands {@code apply} and {@code export} are added here, because they span the core and several options. */
    private static CommandCatalog catalog(List<CliExtension> extensions) {
        CommandCatalog catalog = CommandCatalog.of(extensions);
        catalog.addBefore("client", "apply", ApplyCommand::new);
        catalog.addBefore("client", "export", ExportCommand::new);
        return catalog;
    }
}
