package io.lograft.broker.log;

import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.DiskFullException;
import java.io.IOException;

/**
 * An empty file which says that batches below the log start are lost, with their producer state. The replica must start over
 * with its leader's state before it rejoins the ISR.
 */
record LostProducersMark(PartitionFiles files) {
    private static final String NAME = "lost-producers";

    /** Creates the mark durably. */
    void create() throws IOException {
        AtomicFileIo.replace(files.store(), files.pathOf(NAME), new byte[0]);
    }

    boolean exists() throws IOException {
        return files.store().exists(files.pathOf(NAME));
    }

    void delete() throws IOException {
        try {
            files.store().delete(files.pathOf(NAME));
            files.store().syncDirectory(files.directory());
        } catch (DiskFullException full) {
            throw new IOException(files.directory() + ": no room to start over", full);
        }
    }
}
