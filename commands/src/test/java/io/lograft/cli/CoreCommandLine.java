package io.lograft.cli;

import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;

/** The command line without any option, on which the core's commands are tested. */
public final class CoreCommandLine {
    private CoreCommandLine() {}

    public static void main(String[] args) {
        RootCommand.runAndExit(CommandCatalog.of(List.of()), args);
    }

    /** Runs one command line in this process, and returns its exit status. */
    public static int run(String[] args, Map<String, String> environment, OutputStream out, PrintStream err) {
        return RootCommand.run(CommandCatalog.of(List.of()), args, environment, CommandOutputStream.to(out), err);
    }
}
