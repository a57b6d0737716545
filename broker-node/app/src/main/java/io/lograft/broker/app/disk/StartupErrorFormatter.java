package io.lograft.broker.app.disk;

import io.lograft.broker.log.io.DiskFault;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Turns the exception of a failed broker start into a one-line message that names the file and the cause. The JDK's
 * file exceptions have only a path as their message, and libraries wrap them.
 */
public final class StartupErrorFormatter {
    private static final int CAUSES_MAX = 20;

    private StartupErrorFormatter() {}

    /** The error code at the head of the message. */
    public static ErrorCode code(Throwable failure) {
        return fileFailure(failure).isPresent() ? ErrorCode.STORAGE_ERROR : ErrorCode.UNAVAILABLE;
    }

    /** Returns the file and the cause for a file error, and otherwise the exception's message. */
    public static String describe(Throwable failure) {
        Optional<FileSystemException> file = fileFailure(failure);
        if (file.isEmpty()) {
            return DiskFault.describe(failure);
        }
        String owner = file.get() instanceof AccessDeniedException
                ? owner(String.valueOf(file.get().getFile()))
                : "";
        return DiskFault.describe(file.get()) + owner;
    }

    private static Optional<FileSystemException> fileFailure(Throwable failure) {
        Throwable cause = failure;
        for (int i = 0; i < CAUSES_MAX && cause != null; i++) {
            if (cause instanceof FileSystemException found) {
                return Optional.of(found);
            }
            cause = cause.getCause();
        }
        return Optional.empty();
    }

    /** Most files that are denied belong to another user, after one start as root. */
    private static String owner(String file) {
        try {
            String name = System.getProperty("user.name");
            // A container's user often has only a number.
            String self =
                    name.equals("?") ? Files.getOwner(Path.of("/proc/self")).getName() : name;
            String owner = Files.getOwner(Path.of(file)).getName();
            return owner.equals(self) ? "" : ", which belongs to " + owner + " while this process runs as " + self;
        } catch (IOException | UnsupportedOperationException e) {
            return ""; // In a directory that may not be read, say: the path is what counts.
        }
    }
}
