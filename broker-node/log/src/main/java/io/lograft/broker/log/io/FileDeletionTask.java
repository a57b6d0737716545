package io.lograft.broker.log.io;

import java.io.IOException;

/** A deferred deletion of obsolete segment files. It may run on any thread that may block. */
public interface FileDeletionTask {
    /** Closes and deletes the files. */
    void run() throws IOException;

    /** Returns the size of the batches that are deleted, or 0 if other files have replaced them. */
    default long recordBytes() {
        return 0;
    }
}
