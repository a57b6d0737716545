package io.lograft.broker.host;

import io.lograft.broker.log.io.DiskTimer;
import io.lograft.broker.log.io.FileStore;
import io.lograft.metadata.command.DirectoryId;
import java.io.IOException;

/** A configured log directory before it is opened: a path of the machine, or a simulated disk. Prints as its path. */
public interface Disk {
    FileStore open() throws IOException;

    /** Times the operations of the store that {@link #open} has returned. */
    DiskTimer timer();

    /** Changes with each start of the machine; empty where the platform does not tell. */
    String bootId() throws IOException;

    /** Changes when the file system loses its page cache without a reboot; empty where the platform does not tell. */
    default String mountId() throws IOException {
        return "";
    }

    /** The id of a directory that has never been used. */
    DirectoryId newId();

    /** Gives a regular file a second name, which takes no room; does nothing where that name exists. */
    void link(String file, String secondName) throws IOException;
}
