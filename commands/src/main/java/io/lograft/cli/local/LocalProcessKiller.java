package io.lograft.cli.local;

import io.lograft.cli.CliFailure;

/** Sends SIGTERM or SIGKILL to processes on this machine. */
public final class LocalProcessKiller {
    private LocalProcessKiller() {}

    /**
     * Sends SIGTERM. Throws CliFailure if the process belongs to another user, so that the caller does not wait for an
     * exit that cannot come.
     */
    public static void terminate(ProcessHandle process) {
        check(process.destroy(), process);
    }

    /** Ends a process at once, as SIGKILL does. Throws as {@link #terminate}. */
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
