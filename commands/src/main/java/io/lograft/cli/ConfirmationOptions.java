package io.lograft.cli;

import picocli.CommandLine.Option;

/** The options of a command that acts at once in a script, and asks for confirmation on a terminal. */
public final class ConfirmationOptions {
    @Option(names = "--execute", description = "Do not ask for confirmation.")
    private boolean isExecute;

    @Option(names = "--dry-run", description = "Show what would change, and change nothing.")
    private boolean isDryRun;

    public boolean isDryRun() {
        return isDryRun;
    }

    /** Returns true if the user must confirm a change before it is made. */
    public boolean needsConfirmation() {
        return !isExecute && Terminal.isInteractive();
    }
}
