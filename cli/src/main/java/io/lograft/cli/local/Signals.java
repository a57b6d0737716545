package io.lograft.cli.local;

import io.lograft.cli.CliFailure;

/** Ends processes of this machine. */
public final class Signals {
    private Signals() {}

    /**
     * Asks a process to end, as SIGTERM does. Throws CliFailure where it belongs to another user, so that waiting for
     * its end would be in vain.
     */
    public static void end(ProcessHandle process) {
        check(process.destroy(), process);
    }

    /** Ends a process at once, as SIGKILL does. Throws as {@link #end}. */
    public static void kill(ProcessHandle process) {
        check(process.destroyForcibly(), process);
    }

    private static void check(boolean isAsked, ProcessHandle process) {
        if (!isAsked && process.isAlive()) {
            String owner = process.info().user().orElse("another user");
            throw new CliFailure(
                    "PERMISSION_DENIED",
                    "process " + process.pid() + " belongs to " + owner + "; run the command as " + owner);
        }
    }
}
