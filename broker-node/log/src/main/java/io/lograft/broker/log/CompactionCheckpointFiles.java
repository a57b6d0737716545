package io.lograft.broker.log;

import io.lograft.broker.log.compact.CompactionCheckpoint;
import io.lograft.broker.log.io.AtomicFileIo;
import io.lograft.broker.log.io.CheckpointFile;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * Stores a log's {@link CompactionCheckpoint} in two files. Without it, a compacted log could neither repair other replicas nor be
 * repaired by them, and its segments do not tell what it said. A third file says when the next tombstone may be removed.
 */
record CompactionCheckpointFiles(PartitionFiles files) {
    private static final String FIRST = "compaction-checkpoint";
    private static final String COPY = "compaction-checkpoint-copy";
    private static final String TOMBSTONE_HORIZON = "tombstone-horizon";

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
        AtomicFileIo.replace(files.store(), files.pathOf(FIRST), checkpoint.encode());
        AtomicFileIo.replace(files.store(), files.pathOf(COPY), checkpoint.encode());
    }

    /** Returns the earliest delete horizon of the compacted tombstones, or 0 if it is unknown. */
    long readTombstoneHorizon() throws IOException {
        Optional<List<String>> lines = CheckpointFile.read(files.store(), files.pathOf(TOMBSTONE_HORIZON));
        return lines.filter(found -> found.size() == 1)
                .map(found -> PartitionFiles.parseOffset(found.getFirst()).orElse(0))
                .orElse(0L);
    }

    void writeTombstoneHorizon(long horizonMs) throws IOException {
        CheckpointFile.replace(files.store(), files.pathOf(TOMBSTONE_HORIZON), List.of(Long.toString(horizonMs)));
    }

    private boolean wasCompacted() throws IOException {
        return files.store().exists(files.pathOf(FIRST))
                || files.store().exists(files.pathOf(COPY))
                || files.store().exists(files.pathOf(TOMBSTONE_HORIZON));
    }

    private Optional<CompactionCheckpoint> read(String name) throws IOException {
        return files.store().exists(files.pathOf(name))
                ? CompactionCheckpoint.decode(AtomicFileIo.readOrEmpty(files.store(), files.pathOf(name)))
                : Optional.empty();
    }
}
