package io.lograft.broker.log;

import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.FileStore;
import java.io.IOException;
import java.util.Optional;

/**
 * Stores a log's {@link CompactionCheckpoint} in two files. Without it, a compacted log could neither repair other replicas nor be
 * repaired by them, and its segments do not tell what it said.
 */
record CompactionCheckpointFiles(FileStore store, String directory) {
    private static final String FIRST = "/compaction-checkpoint";
    private static final String COPY = "/compaction-checkpoint-copy";

    /** Returns the checkpoint, or empty if the log was compacted and neither file is intact. */
    Optional<CompactionCheckpoint> read() throws IOException {
        Optional<CompactionCheckpoint> first = read(FIRST);
        if (first.isPresent()) {
            return first;
        }
        return wasCompacted() ? read(COPY) : Optional.of(CompactionCheckpoint.NOTHING);
    }

    /** Returns true if one file is intact, and the other must be written again. */
    boolean differ() throws IOException {
        return !read(FIRST).equals(read(COPY));
    }

    /** Writes both files. The log may act on the checkpoint only afterwards, so either file is true after a crash. */
    void write(CompactionCheckpoint checkpoint) throws IOException {
        AtomicFileIo.replace(store, directory + FIRST, checkpoint.encode());
        AtomicFileIo.replace(store, directory + COPY, checkpoint.encode());
    }

    private boolean wasCompacted() throws IOException {
        return store.exists(directory + FIRST)
                || store.exists(directory + COPY)
                || store.exists(directory + "/" + PartitionFiles.TOMBSTONE_HORIZON);
    }

    private Optional<CompactionCheckpoint> read(String name) throws IOException {
        return store.exists(directory + name)
                ? CompactionCheckpoint.decode(AtomicFileIo.readOrEmpty(store, directory + name))
                : Optional.empty();
    }
}
