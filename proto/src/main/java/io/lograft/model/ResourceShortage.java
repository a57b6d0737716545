package io.lograft.model;

import java.nio.file.FileSystemException;
import java.util.Locale;
import java.util.Optional;

/**
 * What the operating system can run out of. Such an error passes, and says nothing about the files. The JDK and RocksDB
 * report it only in their messages, and this is the one place that looks for it there. It is for internal use.
 */
public enum ResourceShortage {
    DESCRIPTORS("too many open files"),
    MEMORY("cannot allocate memory"),
    THREADS("unable to create native thread");

    private final String message;

    ResourceShortage(String message) {
        this.message = message;
    }

    /** Returns the shortage that this failure or one of its causes reports. */
    public static Optional<ResourceShortage> behind(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            for (ResourceShortage shortage : values()) {
                if (shortage.isReportedBy(cause)) {
                    return Optional.of(shortage);
                }
            }
        }
        return Optional.empty();
    }

    /** Leaves out the causes, and the path if it can, because users choose parts of it. */
    public boolean isReportedBy(Throwable failure) {
        String reason = failure instanceof FileSystemException named ? named.getReason() : failure.getMessage();
        return String.valueOf(reason).toLowerCase(Locale.ROOT).contains(message);
    }
}
