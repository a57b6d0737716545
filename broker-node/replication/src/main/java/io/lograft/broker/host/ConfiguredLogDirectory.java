package io.lograft.broker.host;

import io.lograft.broker.log.io.DiskOperationTimer;
import io.lograft.broker.log.io.FileStore;
import io.lograft.metadata.command.DirectoryId;
import java.io.IOException;

/**
 * A configured log directory before it is opened: either a file system path or a simulated disk. Its {@code toString}
 * returns the path.
 */
public interface ConfiguredLogDirectory {
    FileStore open() throws IOException;

    /** Times the operations of the store that {@link #open} has returned. */
    DiskOperationTimer timer();

    /** Returns an id that changes with each reboot, or an empty string if the platform has none. */
    String bootId() throws IOException;

    /**
     * Returns an id that changes when the file system loses its page cache without a reboot, or an empty string if the
     * platform has none.
     */
    default String mountId() throws IOException {
        return "";
    }

    /** Generates the id for a directory that has never been used. */
    DirectoryId newId();

    /** Creates a hard link to a regular file. Does nothing if the link's name exists. */
    void link(String file, String secondName) throws IOException;
}
