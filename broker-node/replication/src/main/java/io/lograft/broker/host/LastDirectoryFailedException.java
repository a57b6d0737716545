package io.lograft.broker.host;

import io.lograft.broker.log.io.DiskFault;
import io.lograft.broker.log.io.DiskFullException;
import java.io.IOException;

/**
 * Signals that the broker's last usable log directory has failed, or that a shortage keeps it from opening one, so the process must exit. The message explains what
 * to do before restarting.
 */
public final class LastDirectoryFailedException extends IOException {
    private static final long serialVersionUID = 1L;

    LastDirectoryFailedException(String directory, Throwable cause) {
        super(
                "log directory " + directory + (isShortage(cause) ? " cannot be used now: " : " has failed: ")
                        + DiskFault.describe(cause) + "; " + remedy(cause),
                cause);
    }

    private static boolean isShortage(Throwable cause) {
        return cause instanceof IOException failed && DiskFault.of(failed) == DiskFault.SHORTAGE;
    }

    private static String remedy(Throwable cause) {
        if (isShortage(cause)) {
            return "raise the limit on open files (ulimit -n) or free memory, and start the broker again";
        }
        if (cause instanceof DiskFullException) {
            return "free some room on its disk, remove its file failed-boot-id if there is one, and start the broker again";
        }
        return DiskFault.isPermissionDenied(cause)
                ? "give it to the user that runs the broker, and start the broker again"
                : "check the disk and how it is mounted; the directory is used again after the next start of the"
                        + " machine, or once its file failed-boot-id is removed";
    }
}
