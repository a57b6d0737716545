package io.lograft.broker.log.io;

import io.lograft.model.ResourceShortage;
import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Classifies a failed file operation as a full disk, a shortage in the process, a failure of one file, or a failure of the whole log
 * directory. Nothing else in the broker reads the system's messages to decide that. A directory fails only after a failed write or fsync, which leaves the state of all its files unknown, or after an
 * error that would hit every file. Anything else, such as an overlong name or a wrong owner, concerns one file. A disk
 * whose reads all fail is detected at its next write.
 */
public enum DiskFault {
    /** The disk is full: it works again once there is room. */
    ROOM,
    /**
     * The process or the system lacks descriptors or memory. That passes, and says nothing about the files. Only a write or an
     * fsync that fails for lack of memory counts as {@link #DIRECTORY}, because it may have dropped earlier writes.
     */
    SHORTAGE,
    /** One file or directory cannot be used as it should; the others can. */
    FILE,
    /** Nothing in the directory is to be trusted or used any more. */
    DIRECTORY;

    /** The system's messages that concern the whole disk; the JDK tells these apart by the text only, which is kept English. */
    private static final List<String> OF_ALL_FILES = List.of(
            "input/output error",
            "read-only file system",
            "stale file handle",
            "structure needs cleaning",
            "no such device",
            "endpoint is not connected",
            "remote i/o error");

    /** A file that is there and open cannot be read. */
    static final class UnreadableException extends IOException {
        private static final long serialVersionUID = 1L;

        private final String path;

        UnreadableException(String path, String reason, IOException cause) {
            super(path + " cannot be read: " + reason, cause);
            this.path = path;
        }
    }

    /** Classifies a failure. */
    public static DiskFault of(IOException failed) {
        return switch (failed) {
            case IOException any when isShortage(any) -> SHORTAGE;
            case DiskFullException full -> ROOM;
            case UnreadableException unreadable -> FILE;
            case FileNotFoundException missing -> FILE;
            case EOFException cut -> FILE;
            case FileSystemException named when !isOfAllFiles(named.getReason()) -> FILE;
            // One log was being changed when the disk got full, and cannot be used before that is finished.
            default -> failed.getCause() instanceof DiskFullException ? FILE : DIRECTORY;
        };
    }

    private static boolean isShortage(IOException failed) {
        boolean hasWrittenNothing = failed instanceof FileSystemException || failed instanceof UnreadableException;
        return isLackOfDescriptors(failed)
                || (hasWrittenNothing && ResourceShortage.MEMORY.isReportedBy(failed))
                || (failed.getCause() instanceof IOException cause && isShortage(cause));
    }

    private static boolean isOfAllFiles(String reason) {
        String text = String.valueOf(reason).toLowerCase(Locale.ROOT);
        return OF_ALL_FILES.stream().anyMatch(text::contains);
    }

    /** The failure in one line: messages of {@link FileSystemException}s are often the path alone. */
    public static String describe(Throwable failed) {
        return switch (failed) {
            case AccessDeniedException denied -> "permission denied: " + denied.getFile();
            case NoSuchFileException gone -> "no such file or directory: " + gone.getFile();
            case FileSystemException other
            when other.getReason() != null -> other.getReason().toLowerCase(Locale.ROOT) + ": " + other.getFile();
            default -> failed.getMessage() == null ? failed.toString() : failed.getMessage();
        };
    }

    /** Returns true for the one {@link #SHORTAGE} that closing another file can end. */
    static boolean isLackOfDescriptors(IOException failed) {
        return ResourceShortage.DESCRIPTORS.isReportedBy(failed);
    }

    /** Returns true if the failure is a missing file permission, which casts no doubt on earlier writes. */
    public static boolean isPermissionDenied(Throwable failed) {
        return failed instanceof AccessDeniedException;
    }

    /** Returns the path of the file whose content is lost, if the failure is a failed read or a missing file. */
    public static Optional<String> unreadableFile(IOException failed) {
        return switch (failed) {
            case UnreadableException unreadable when of(failed) == FILE -> Optional.of(unreadable.path);
            case NoSuchFileException missing -> Optional.ofNullable(missing.getFile());
            default -> Optional.empty();
        };
    }
}
