package io.lograft.broker.app.disk;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes a log directory to the other users of the machine. The launcher's umask protects new files, and this protects
 * those that an earlier version wrote. A directory that is open only to its group stays as it is, because that is a choice.
 */
final class DirectoryModeRestrictor {
    private static final Logger LOG = LoggerFactory.getLogger(DirectoryModeRestrictor.class);
    private static final int OTHERS = 0b111;
    /** Marks a directory such as /tmp, which other programs must still be able to use. */
    private static final int STICKY = 1 << 9;

    private DirectoryModeRestrictor() {}

    /** A broker also runs in a directory whose mode it cannot change, such as a volume that belongs to root. */
    static void restrict(Path directory) {
        try {
            int mode = (int) Files.getAttribute(directory, "unix:mode");
            if ((mode & OTHERS) == 0) {
                return;
            }
            if ((mode & STICKY) == 0) {
                Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwx------"));
            } else if (hasOpenFolder(directory)) {
                LOG.warn(
                        "all users share {}, and may read its older files; give the broker a directory of its own",
                        directory);
            }
        } catch (IOException | UnsupportedOperationException notOurs) {
            LOG.warn(
                    "the mode of {} cannot be set to 700 ({}), so other users may read its older files; make the broker's user its owner",
                    directory,
                    notOurs.toString());
        }
    }

    private static boolean hasOpenFolder(Path directory) throws IOException {
        try (DirectoryStream<Path> folders = Files.newDirectoryStream(directory, Files::isDirectory)) {
            for (Path folder : folders) {
                if (((int) Files.getAttribute(folder, "unix:mode") & OTHERS) != 0) {
                    return true;
                }
            }
            return false;
        }
    }
}
